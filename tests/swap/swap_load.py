"""Clients that run while plugins change, and the checks of what they have seen."""

from __future__ import annotations

import dataclasses
import itertools
import json
import threading
import time

from swap_cluster import Node, SwapCluster, eventually


@dataclasses.dataclass(frozen=True)
class Operation:
    key: str
    value: bytes
    version: int
    began: float
    ended: float
    writes: bool


def check_linearizable(history: list[Operation], sent: dict[bytes, float]) -> None:
    """Checks the successful operations on one key. `sent` says when the write of each value began.

    Values are unique, and versions give the order of the writes. So no search is needed.
    """
    pairs = {(each.version, each.value) for each in history}
    assert len(pairs) == len(dict(pairs)) == len({value for _, value in pairs}), "versions and values do not match"
    latest_start = 0.0
    for each in sorted(history, key=lambda one: (one.version, not one.writes, one.began)):
        latest_start = max(latest_start, each.began, sent[each.value])
        assert each.ended >= latest_start, f"{each} ended before an operation that it follows began"


class Writers:
    """A context manager with one thread per node, which writes and reads shared keys at that node."""

    def __init__(self, cluster: SwapCluster) -> None:
        self.cluster = cluster
        self.history: list[Operation] = []
        self.sent: dict[bytes, float] = {}
        self.errors: list[tuple[float, bytes]] = []
        self.stopping = threading.Event()
        self.threads = [threading.Thread(target=self.run, args=(node,)) for node in cluster.nodes]

    def __enter__(self) -> Writers:
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        for thread in self.threads:
            thread.join()

    def run(self, node: Node) -> None:
        for number in itertools.count():
            if self.stopping.wait(0.02):
                return
            key, value, writes = f"shared-{number % 3}", f"{node.port}-{number}".encode(), number % 2 == 0
            began = self.sent[value] = time.monotonic()
            method, sent = ("PUT", value) if writes else ("GET", None)
            status, body, version = self.cluster.ask(node, method, f"/v1/kv/{key}", sent)
            if status == 200 and writes:
                self.history.append(Operation(key, value, json.loads(body)["version"], began, time.monotonic(), True))
            elif status == 200:
                self.history.append(Operation(key, body, version, began, time.monotonic(), False))
            elif status == 404:
                self.sent[b""] = 0
                self.history.append(Operation(key, b"", 0, began, time.monotonic(), False))
            else:
                self.errors.append((began, body))

    def await_progress(self) -> None:
        wanted = len(self.history) + 30
        eventually(lambda: len(self.history) >= wanted, what="requests succeed")

    def longest_pause(self, since: float) -> float:
        """Returns the longest time without an acknowledged write that has ended after `since`."""
        times = sorted(each.ended for each in self.history if each.writes)
        return max(after - before for before, after in zip(times, times[1:]) if after > since)

    def check(self) -> set[int]:
        """Returns the versions of the acknowledged writes."""
        for key in {each.key for each in self.history}:
            check_linearizable([each for each in self.history if each.key == key], self.sent)
        return {each.version for each in self.history if each.writes}


class Holders:
    """Two contenders for a lock, and a worker, with default leases. Each start of their programs leaves a line."""

    PARTITIONS = 4

    def __init__(self, cluster: SwapCluster) -> None:
        self.starts = cluster.folder / "starts"
        self.starts.touch()
        program = ["--", "sh", "-c", "echo started >>starts; exec sleep 3600"]
        commands = [["lock", "job"], ["lock", "job"], ["work", "jobs", "--partitions", str(self.PARTITIONS)]]
        self.programs = [cluster.spawn(f"holder-{number}", *cluster.cli_words(), *words, *program)
                         for number, words in enumerate(commands)]
        eventually(lambda: self.count() == 1 + self.PARTITIONS, what="the lock and all partitions are held")

    def count(self) -> int:
        return len(self.starts.read_text().splitlines())

    def check(self) -> None:
        assert all(program.process.poll() is None for program in self.programs), "a holder has exited"
        assert self.count() == 1 + self.PARTITIONS, "a lease was lost"
