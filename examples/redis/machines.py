"""Runs several machines on loopback addresses. Each has a node, and a Redis that keeps nothing on disk."""
import sys
from contextlib import closing
from pathlib import Path

from client import Client

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "common"))
import local_cluster  # noqa: E402


class Cluster(local_cluster.Cluster):
    service = "kv"
    files = [HERE / "node.ini", HERE / "check.sh", HERE / "hook.sh"]

    def server_command(self, machine: local_cluster.Machine) -> list[str]:
        return ["redis-server", "--bind", machine.host, "--save", ""]

    def client(self, timeout: float = 30) -> Client:
        return self.clients.enter_context(closing(Client(self.seeds, timeout)))
