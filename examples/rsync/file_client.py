"""A client for immutable files on rsync servers. rsync cannot refuse an outdated map, so it confirms the epoch."""
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parent / "../../clients/python/src"))  # It need not be installed.
import clusterkit  # noqa: E402


def rsync(*words: str | Path) -> None:
    done = subprocess.run(["rsync", "--links", "--checksum", "--contimeout=5", "--timeout=20", *words],
                          stderr=subprocess.PIPE, text=True)
    if done.returncode:
        raise ConnectionError(done.stderr.strip())


class FileClient:
    """A file's name is its key. A call raises TimeoutError after `timeout` seconds of failures.

    `options` are those of clusterkit.Client, such as `token_file` and `authorities`."""

    def __init__(self, nodes: list[str], timeout: float = 30, **options: Any) -> None:
        self.cluster, self.timeout = clusterkit.Client(nodes, timeout, **options), timeout

    def upload(self, file: Path) -> None:
        def write(directories: list[str]) -> None:
            for directory in directories:
                rsync("--fsync", "--temp-dir=/incoming", file.absolute(), directory)
        self._confirmed(file.name, write)

    def download(self, name: str, target: Path) -> None:
        self._confirmed(name, lambda directories: rsync(directories[0] + name, target.absolute()))

    def close(self) -> None:
        self.cluster.close()

    def _confirmed(self, name: str, operation: Callable[[list[str]], None]) -> None:
        """Repeats the operation until it succeeds within one epoch. Otherwise it may have missed a new owner."""
        deadline, after = time.monotonic() + self.timeout, self.cluster.lookup(name)
        while True:
            before, failure = after, None
            try:
                if not before.owners:
                    raise ConnectionError("the partition is offline")
                operation([f"rsync://{owner.address}/files/{before.partition}/" for owner in before.owners])
            except ConnectionError as error:
                failure = error
            after = self.cluster.lookup(name)
            if after.epoch != before.epoch:
                continue
            if failure is None:
                return
            if time.monotonic() >= deadline:
                raise TimeoutError(f"{name}: {failure}")
            time.sleep(0.1)
