#!/usr/bin/env python3
"""Writes one node's data directory for each storage and consensus plugin: plugin_data.py BUILD DIRECTORY

Each archive DIRECTORY/with-VARIANT.tar.gz holds the data directory (`data`), the node's last responses
(`responses.json`), and with etcd a snapshot of etcd (`etcd.db`). plugin_data_test.py opens the archives.
"""

import contextlib
import json
import os
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import nodes  # noqa: E402

ETCD = str(pathlib.Path(__file__).resolve().parents[2] / "scripts" / "etcd")
# An archive records its node's addresses, so they must be ones at which no other test listens later.
HOST = f"127.84.{os.getpid() >> 8 & 255}.{os.getpid() % 254 + 1}"
ETCD_CLIENT, ETCD_PEER = (f"http://{HOST}:{port}" for port in nodes.free_ports(2))
ETCD_MEMBER = [f"--initial-advertise-peer-urls={ETCD_PEER}", f"--initial-cluster=default={ETCD_PEER}"]
VARIANTS = {
    "sqlite": {"consensus.trailing_entries": "5"},
    "rocksdb": {"consensus.trailing_entries": "5", "plugins.store": "rocksdb"},
    "etcd": {"plugins.consensus": "etcd", "consensus.endpoints": ETCD_CLIENT, "consensus.lease": "2s"},
}
TARGETS = [
    *(f"/v1/{name}" for name in ("kv", "sessions", "locks", "tokens", "cluster/settings", "services/search")),
    *(f"/v1/kv/{key}" for key in ("early/value", "early/lock", "late/value", "late/lock")),
    *(f"/v1/groups/{name}" for name in ("early", "late")),
]
SKIPPED = {"data/plugins", "data/operator.token"}  # every start writes them again


def eventually(condition: Callable[[], object], what: str) -> None:
    """A request that fails counts as a false result."""
    nodes.eventually(condition, what=what, ignoring=OSError)


@contextlib.contextmanager
def running(program: nodes.Program) -> Iterator[None]:
    """The program is killed at the end. Its log is printed after a failure."""
    program.start()
    try:
        yield
    except Exception:
        print(program.log.read_text()[-4000:], file=sys.stderr)
        raise
    finally:
        program.kill()


def etcdctl(*words: str) -> None:
    command = [ETCD, "etcdctl", f"--endpoints={ETCD_CLIENT}", "--dial-timeout=30s", "--command-timeout=30s", *words]
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode != 0:
        raise AssertionError(f"etcdctl failed: {done.stderr}")


@contextlib.contextmanager
def running_etcd(directory: pathlib.Path) -> Iterator[None]:
    """Starts one member, from the snapshot `etcd.db` if the directory has one."""
    member = [f"--data-dir={directory / 'etcd'}", *ETCD_MEMBER]
    if (directory / "etcd.db").exists():
        etcdctl("snapshot", "restore", str(directory / "etcd.db"), *member)
    urls = [f"--listen-client-urls={ETCD_CLIENT}", f"--advertise-client-urls={ETCD_CLIENT}"]
    timeouts = ["--heartbeat-interval=20", "--election-timeout=200"]
    command = [ETCD, "etcd", *member, *urls, f"--listen-peer-urls={ETCD_PEER}", *timeouts]
    with running(nodes.Program(directory / "etcd.log", command)):
        eventually(lambda: urllib.request.urlopen(f"{ETCD_CLIENT}/health", timeout=5).read(), "etcd is healthy")
        yield


class Node(nodes.Node):
    """This is node-1, or node-2 if it has the address of a `seed` to join."""

    def __init__(self, build: str, variant: str, data: pathlib.Path, seed: str = "") -> None:
        settings = {
            "cluster.partition_count": "8",
            "consensus.snapshot_entries": "50",
            **({"cluster.seeds": seed} if seed else {}),
            **VARIANTS[variant],
        }
        super().__init__(f"{build}/bin/clusterkitd", "node-2" if seed else "node-1", data, settings, HOST)

    @contextlib.contextmanager
    def started(self) -> Iterator[None]:
        """The node must stop cleanly at the end."""
        with running(self):
            eventually(lambda: self.process.poll() is not None or self.request("GET", "/readyz"), "the node is ready")
            yield
            self.process.terminate()
            if self.process.wait(60) != 0:
                raise AssertionError(f"the node exited with {self.process.returncode}")

    def request(self, method: str, target: str, body: Any = None) -> Any:
        """Sends `body` as JSON and parses the response as JSON. Raises OSError unless the request succeeds."""
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://{self.address}{target}", data, method=method)
        with urllib.request.urlopen(request, timeout=30) as response:
            return json.load(response)


def create_resources(node: Node, name: str) -> None:
    node.request("PUT", f"/v1/kv/{name}/value", [name, "Küche"])
    session = node.request("POST", "/v1/sessions", {"name": name, "ttl": "0s"})["id"]
    node.request("PUT", f"/v1/kv/{name}/lock?acquire={session}", name)
    node.request("PUT", f"/v1/tokens/{name}", {"rules": ["nodes=read", f"values:{name}/=write"]})
    node.request("PUT", f"/v1/services/search/{name}", {"address": "192.0.2.1", "port": 7000, "tags": [name]})
    node.request("PUT", f"/v1/groups/{name}", {"tasks": ["acme", "globex"], "max_ttl": "10m"})
    report = {"run": "1", "address": "192.0.2.2:9000", "ttl": "10m"}
    eventually(lambda: node.request("POST", f"/v1/groups/{name}/workers/pod-1", report)["grants"], "a grant")


def write_archive(build: str, variant: str, directory: pathlib.Path, archive: pathlib.Path) -> None:
    """The resources named `early` are in a snapshot, and those named `late` only in the log."""
    node = Node(build, variant, directory / "data")
    with running_etcd(directory) if variant == "etcd" else contextlib.nullcontext():
        with node.started():
            create_resources(node, "early")
            for _ in range(150):  # enough for etcd's log to be trimmed
                node.request("PUT", "/v1/kv/filler", "x" * 100)
            eventually(lambda: node.request("GET", "/v1/status")["snapshot_index"] > 100, "a snapshot")
            create_resources(node, "late")
            responses = {target: node.request("GET", target) for target in TARGETS}
        if variant == "etcd":
            etcdctl("snapshot", "save", str(directory / "etcd.db"))
    (directory / "responses.json").write_text(json.dumps(responses, indent=1))
    with tarfile.open(archive, "w:gz") as tar:
        for name in ["data", "responses.json", *(["etcd.db"] if variant == "etcd" else [])]:
            tar.add(directory / name, name, filter=lambda f: None if f.name in SKIPPED else f)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    for each in VARIANTS:
        with tempfile.TemporaryDirectory() as scratch:
            write_archive(sys.argv[1], each, pathlib.Path(scratch), pathlib.Path(sys.argv[2]) / f"with-{each}.tar.gz")
