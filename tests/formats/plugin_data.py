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
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

ETCD = str(pathlib.Path(__file__).resolve().parents[2] / "scripts" / "etcd")
HOST = f"127.84.{os.getpid() >> 8 & 255}.{os.getpid() % 254 + 1}"  # so that parallel runs can use the same ports
ETCD_CLIENT, ETCD_PEER = f"http://{HOST}:19879", f"http://{HOST}:19880"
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


def eventually(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while True:
        with contextlib.suppress(OSError):
            if condition():
                return
        if time.monotonic() > deadline:
            raise AssertionError(f"not within a minute: {what}")
        time.sleep(0.02)


@contextlib.contextmanager
def running(command: list[str], log: pathlib.Path) -> Iterator[subprocess.Popen[bytes]]:
    """The process is killed at the end. Its log is printed after a failure."""
    with open(log, "ab") as output, subprocess.Popen(command, stdout=output, stderr=output) as process:
        try:
            yield process
        except Exception:
            print(log.read_text()[-4000:], file=sys.stderr)
            raise
        finally:
            process.kill()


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
    with running([ETCD, "etcd", *member, *urls, f"--listen-peer-urls={ETCD_PEER}", *timeouts], directory / "etcd.log"):
        eventually("etcd is healthy", lambda: urllib.request.urlopen(f"{ETCD_CLIENT}/health", timeout=5).read())
        yield


class Node:
    def __init__(self, build: str, variant: str, data: pathlib.Path, number: int = 1) -> None:
        self.address, self.log = f"{HOST}:{19880 + number}", data.with_suffix(".log")
        settings = {
            "node.id": f"node-{number}",
            "node.data_dir": str(data),
            "http.listen": self.address,
            "transport.listen": f"{HOST}:{19890 + number}",
            "cluster.partition_count": "8",
            "consensus.snapshot_entries": "50",
            **({"cluster.seeds": f"{HOST}:19881"} if number > 1 else {}),
            **VARIANTS[variant],
        }
        self.command = [f"{build}/bin/clusterkitd", *(w for k, v in settings.items() for w in ("--set", f"{k}={v}"))]

    @contextlib.contextmanager
    def started(self) -> Iterator[None]:
        """The node must stop cleanly at the end."""
        with running(self.command, self.log) as process:
            eventually("the node is ready", lambda: process.poll() is not None or self.request("GET", "/readyz"))
            yield
            process.terminate()
            if process.wait(60) != 0:
                raise AssertionError(f"the node exited with {process.returncode}")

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
    eventually("a grant", lambda: node.request("POST", f"/v1/groups/{name}/workers/pod-1", report)["grants"])


def write_archive(build: str, variant: str, directory: pathlib.Path, archive: pathlib.Path) -> None:
    """The resources named `early` are in a snapshot, and those named `late` only in the log."""
    node = Node(build, variant, directory / "data")
    with running_etcd(directory) if variant == "etcd" else contextlib.nullcontext():
        with node.started():
            create_resources(node, "early")
            for _ in range(150):  # enough for etcd's log to be trimmed
                node.request("PUT", "/v1/kv/filler", "x" * 100)
            eventually("a snapshot", lambda: node.request("GET", "/v1/status")["snapshot_index"] > 100)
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
