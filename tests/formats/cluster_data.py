#!/usr/bin/env python3
"""Writes the data directories of three nodes: cluster_data.py BUILD VARIANT DIRECTORY

VARIANT is `sqlite` or `etcd`. The archive DIRECTORY/cluster-with-VARIANT.tar.gz holds the directories, the last status
of node-1 (`status.json`), and with etcd a snapshot of etcd (`etcd.db`). migration_test.py opens the archives.
"""

import contextlib
import functools
import json
import pathlib
import sys
import tarfile
import tempfile
import urllib.request
from collections.abc import Iterator
from typing import Any

from plugin_data import VARIANTS, etcdctl, eventually, nodes, running_etcd

KEYS = [f"key-{number}" for number in range(120)]


class Member(nodes.Node):
    """The data records a node's addresses, so they depend only on the variant and the number."""

    def __init__(self, build: str, variant: str, directory: pathlib.Path, number: int) -> None:
        network = f"127.85.{list(VARIANTS).index(variant)}"
        settings = {
            "http.listen": f"{network}.{number}:32100",
            "transport.listen": f"{network}.{number}:32101",
            "cluster.partition_count": "8",
            "consensus.snapshot_entries": "50",
            **({"cluster.seeds": f"{network}.1:32100"} if number > 1 else {}),
            **VARIANTS[variant],
        }
        super().__init__(f"{build}/bin/clusterkitd", f"node-{number}", directory / f"node-{number}", settings)
        self.address = settings["http.listen"]

    def request(self, method: str, target: str, body: Any = None) -> Any:
        """Sends `body` as JSON and parses the response as JSON. Raises OSError unless the request succeeds."""
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://{self.address}{target}", data, method=method)
        with urllib.request.urlopen(request, timeout=30) as response:
            return json.load(response)

    def status(self) -> Any:
        return self.request("GET", "/v1/status")

    def await_ready(self) -> None:
        eventually(lambda: self.request("GET", "/ready"), f"{self.data.name} is ready")


@contextlib.contextmanager
def members(build: str, variant: str, directory: pathlib.Path) -> Iterator[list[Member]]:
    """Yields three nodes that are not started, with etcd running. Their logs are printed after a failure."""
    three = [Member(build, variant, directory, number) for number in (1, 2, 3)]
    with running_etcd(directory) if variant == "etcd" else contextlib.nullcontext():
        try:
            yield three
        except Exception:
            for log in sorted(directory.glob("node-*.log")):
                print(log.name, log.read_text()[-3000:], sep="\n", file=sys.stderr)
            raise
        finally:
            for node in three:
                node.kill()


def fill(three: list[Member]) -> None:
    """Starts a cluster, and writes KEYS. node-3 is stopped halfway, so it lacks some of them."""
    for node in three:
        node.start()
        node.await_ready()
    settled = ["active"] * 3
    eventually(lambda: [node["status"] for node in three[0].request("GET", "/nodes")["nodes"]] == settled, "3 nodes")
    for key in KEYS:
        if key == KEYS[60]:
            three[2].stop()
        eventually(functools.partial(three[0].request, "PUT", f"/v1/kv/{key}", key), "a write")


def unless_rewritten(file: tarfile.TarInfo) -> tarfile.TarInfo | None:
    return None if pathlib.Path(file.name).name in ("plugins", "operator.token") else file


def write_archive(build: str, variant: str, directory: pathlib.Path, archive: pathlib.Path) -> None:
    with members(build, variant, directory) as three:
        fill(three)
        (directory / "status.json").write_text(json.dumps(three[0].status(), indent=1))
        for node in three:
            node.kill()
        if variant == "etcd":
            etcdctl("snapshot", "save", str(directory / "etcd.db"))
    with tarfile.open(archive, "w:gz") as tar:
        for name in ["node-1", "node-2", "node-3", "status.json", *(["etcd.db"] if variant == "etcd" else [])]:
            tar.add(directory / name, name, filter=unless_rewritten)


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    with tempfile.TemporaryDirectory() as scratch:
        target = pathlib.Path(sys.argv[3]) / f"cluster-with-{sys.argv[2]}.tar.gz"
        write_archive(sys.argv[1], sys.argv[2], pathlib.Path(scratch), target)
