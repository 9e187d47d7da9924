"""Three nodes of ClusterKit or three members of etcd with default settings, behind one interface."""

import abc
import base64
import json
import os
import shutil
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Callable
from typing import Any

from cluster_size import Nodes, free_ports

NODES = range(3)
HOLDERS = 6
LEASE = 10  # seconds: the default of clusterkit work and of etcdctl lock
ETCD = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../scripts/etcd")

Request = tuple[str, str, bytes]  # method, target, body


def until(what: str, condition: Callable[[], object], timeout: float = 60) -> None:
    deadline = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"not within {timeout:.0f} s: {what}")
        time.sleep(0.1)


def query(port: int, target: str, body: bytes | None = None) -> Any:
    """Returns the JSON response, or an empty object if the request fails."""
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}{target}", body, timeout=2) as response:
            return json.load(response)
    except (OSError, ValueError):
        return {}


def encoded(data: bytes) -> str:
    return base64.b64encode(data).decode()


class System(abc.ABC):
    """The constructor starts the nodes, which are numbered from 0. stop() ends every process."""

    def __init__(self, directory: str, ports: list[int], peer_ports: list[int]) -> None:
        self.folder, self.ports, self.peer_ports = directory, ports, peer_ports
        self.processes: list[subprocess.Popen[bytes]] = []
        self.holders: list[subprocess.Popen[bytes]] = []

    @staticmethod
    @abc.abstractmethod
    def put(key: str, value: bytes) -> Request: ...

    @abc.abstractmethod
    def status(self, node: int) -> tuple[int, bool]:
        """Returns the node's term and whether it leads. The term is 0 if the node does not respond."""

    @abc.abstractmethod
    def is_healthy(self) -> bool: ...

    @abc.abstractmethod
    def holder_command(self, number: int, addresses: str) -> list[str]:
        """A command that takes a lease, prints one line, and keeps the lease."""

    @abc.abstractmethod
    def still_holds(self, number: int, line: str, nodes: list[int]) -> bool: ...

    def spawn(self, command: Any, name: str) -> subprocess.Popen[bytes]:
        with open(f"{self.folder}/{name}.out", "ab") as out, open(f"{self.folder}/{name}.log", "ab") as log:
            return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=out, stderr=log)

    def term(self, nodes: list[int]) -> int:
        return max(self.status(node)[0] for node in nodes)

    def settled_leader(self) -> int:
        until("three healthy nodes with one leader", lambda: self.is_healthy() and len(self._leaders()) == 1)
        return self._leaders()[0]

    def _leaders(self) -> list[int]:
        return [node for node in NODES if self.status(node)[1]]

    def restart(self, node: int) -> None:
        self.processes[node].wait()
        self.processes[node] = self.spawn(self.processes[node].args, f"node-{node + 1}")

    def hold_leases(self, nodes: list[int]) -> None:
        """Starts the system's own CLI as lease holders, which are clients of these nodes."""
        for number in range(HOLDERS):
            first = number % len(nodes)
            addresses = ",".join(f"127.0.0.1:{self.ports[node]}" for node in nodes[first:] + nodes[:first])
            self.holders.append(self.spawn(self.holder_command(number, addresses), f"holder-{number}"))
        until("all holders have a lease", lambda: all(self._printed(number) for number in range(HOLDERS)))

    def lost_leases(self, nodes: list[int]) -> int:
        return sum(
            holder.poll() is not None or not self.still_holds(number, self._printed(number), nodes)
            for number, holder in enumerate(self.holders)
        )

    def _printed(self, number: int) -> str:
        with open(f"{self.folder}/holder-{number}.out", encoding="utf-8") as file:
            return file.readline().strip()

    def stop(self, keep: bool) -> None:
        for process in self.holders + self.processes:
            process.kill()
            process.wait()
        if keep:
            print("logs:", self.folder)
        else:
            shutil.rmtree(self.folder)


class ClusterKit(System):
    def __init__(self, build: str) -> None:
        nodes = Nodes(len(NODES), build, False, False, False, {})
        super().__init__(nodes.folder, nodes.http, nodes.peers)
        self.processes, self.cli = nodes.processes, f"{build}/bin/clusterkit"

    @staticmethod
    def put(key: str, value: bytes) -> Request:
        return "PUT", f"/v1/kv/{key}", value

    def status(self, node: int) -> tuple[int, bool]:
        stats = query(self.ports[node], "/consensus/stats")
        return int(stats.get("term", 0)), stats.get("state") == "Leader"

    def is_healthy(self) -> bool:
        def serves(port: int) -> bool:
            return bool(query(port, "/readyz")) and len(query(port, "/v1/status").get("voters", [])) == len(NODES)

        return all(map(serves, self.ports))

    def holder_command(self, number: int, addresses: str) -> list[str]:
        """Half of the holders are workers and half hold a lock. The CLI ends its command when it loses the lease."""
        lease = ["work", f"group-{number}", "--partitions", "1"] if number < HOLDERS // 2 else ["lock", f"l{number}"]
        command = ["sh", "-c", "echo $$; exec sleep 3600"]
        return [self.cli, "--address", addresses, *lease, "--ttl", f"{LEASE}s", "--", *command]

    def still_holds(self, number: int, line: str, nodes: list[int]) -> bool:
        return os.path.exists(f"/proc/{line}")


class Etcd(System):
    def __init__(self, count: int = len(NODES)) -> None:
        ports = free_ports(2 * count)
        super().__init__(tempfile.mkdtemp(prefix="clusterkit-etcd-"), ports[::2], ports[1::2])
        members = ",".join(f"node-{node + 1}=http://127.0.0.1:{self.peer_ports[node]}" for node in range(count))
        for node in range(count):
            name = f"node-{node + 1}"
            client, peer = f"http://127.0.0.1:{self.ports[node]}", f"http://127.0.0.1:{self.peer_ports[node]}"
            command = [ETCD, "etcd", "--name", name, "--data-dir", f"{self.folder}/{name}"]
            command += ["--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", peer]
            command += ["--initial-advertise-peer-urls", peer, "--initial-cluster", members]
            self.processes.append(self.spawn(command, name))

    @staticmethod
    def put(key: str, value: bytes) -> Request:
        return "POST", "/v3/kv/put", json.dumps({"key": encoded(key.encode()), "value": encoded(value)}).encode()

    def status(self, node: int) -> tuple[int, bool]:
        status = query(self.ports[node], "/v3/maintenance/status", b"{}")
        leads = "leader" in status and status["leader"] == status["header"]["member_id"]
        return int(status.get("raftTerm", 0)), leads

    def is_healthy(self) -> bool:
        return all(query(port, "/health").get("health") == "true" for port in self.ports)

    def holder_command(self, number: int, addresses: str) -> list[str]:
        return [ETCD, "etcdctl", "--endpoints", addresses, "lock", "--ttl", str(LEASE), f"l{number}"]

    def still_holds(self, number: int, line: str, nodes: list[int]) -> bool:
        """etcdctl exits when it notices the loss. The cluster may have revoked the lease earlier."""
        request = json.dumps({"key": encoded(line.encode()), "serializable": True}).encode()
        responses = [query(self.ports[node], "/v3/kv/range", request) for node in nodes]
        return all("kvs" in response for response in responses if response)
