"""Runs several machines on loopback addresses. Each has a node and an rsync daemon."""
import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "common"))
from local_cluster import Cluster, Machine  # noqa: E402


class FileServers(Cluster):
    service = "files"
    files = [HERE / "node.ini", HERE / "hook.sh"]

    def server_command(self, machine: Machine) -> list[str]:
        files = machine.directory / "files"
        (files / "incoming").mkdir(parents=True, exist_ok=True)
        user = "uid = 0\ngid = 0\n" if os.getuid() == 0 else ""  # The hook and the daemon share the files.
        (machine.directory / "rsyncd.conf").write_text(
            f"{user}use chroot = no\nreverse lookup = no\nlog file = {machine.directory}/rsync.log\n"
            f"[files]\npath = {files}\nread only = no\n")
        return ["rsync", "--daemon", "--no-detach", "--config=rsyncd.conf", f"--address={machine.host}", "--port=8730"]
