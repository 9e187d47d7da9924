#!/usr/bin/env python3
"""Times a route, and the growth from three nodes to five, for programs with merge and drop callbacks.

python3 bench/callbacks.py [--build build/bench] [--only routes|growth] [--language NAME]... [--partitions P]...

README.md describes the tables. The programs are in callback_programs. Their merges take MERGE_MS milliseconds, and each
callback prints its name and the time of its end in nanoseconds. After SIGUSR1, a program prints
"time local|remote FUNCTION NANOSECONDS" for each round of lookups, and then "timed".
"""

import argparse
import collections
import contextlib
import os
import pathlib
import signal
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import NamedTuple

from cluster_size import TICKS, ticks_of
from gray.systems import query
from hook_growth import TIMEOUT, completion_time
from rebalance import PYTHON_CLIENT, Cluster

SOURCE = pathlib.Path(__file__).resolve().parent.parent
PROGRAMS = SOURCE / "bench/callback_programs"
LANGUAGES = "go", "blocking", "asyncio", "embedded"
ROUTE_PARTITIONS, GROWTH_PARTITIONS, MERGE_MS = (64, 4096), (64, 1024, 4096), (0, 10)
FIXED_WAITS = 4  # seconds: one after a new owner is listed, and one after a takeover


class Growth(NamedTuple):
    seconds: float
    until_dropped: float
    merges: int
    drops: int
    cpu_seconds: float


class CallbackCluster(Cluster):
    """Each node has a program in `language`. The service's address is never used."""

    def __init__(self, build: str, language: str, partitions: int, merge_ms: int) -> None:
        super().__init__(argparse.Namespace(build=build, timeout=TIMEOUT, python=False), partitions)
        os.environ["MERGE_MS"] = str(merge_ms)
        self.is_embedded = language == "embedded"
        if self.is_embedded:
            self.nodes.daemon = f"{build}/bin/callback_node"
        python = [sys.executable, "-B", str(PROGRAMS / "program.py"), language]
        self.store_command = [f"{build}/bin/callback_go"] if language == "go" else python

    def has_stores(self) -> bool:
        return True

    def start_store(self, node: int, port: int) -> None:
        if self.is_embedded:
            return
        environment = os.environ | {"PYTHONPATH": str(PYTHON_CLIENT / "src"), "CLUSTERKIT_ADDRESS": f"127.0.0.1:{node}"}
        with open(f"{self.nodes.folder}/store-{port}.log", "ab") as log:
            self.stores.append(subprocess.Popen(self.store_command, env=environment, stdout=log, stderr=log))

    def printed(self, first_word: str) -> list[list[str]]:
        """Returns the words of the programs' lines that begin with this one."""
        logs = pathlib.Path(self.nodes.folder).glob("*.log")
        lines = (line.split() for log in logs for line in log.read_text("utf-8").splitlines())
        return [words for words in lines if words[:1] == [first_word]]

    def is_even(self) -> bool:
        """Asks nothing while merges are running, because a response lists all moves, which would add to the time."""
        def merges() -> int:
            return sum(log.read_bytes().count(b"\nmerge ") for log in pathlib.Path(self.nodes.folder).glob("*.log"))

        before = merges()
        time.sleep(0.5)
        return merges() == before and super().is_even()

    def is_at_rest(self) -> bool:
        def is_idle(port: int) -> bool:
            programs = query(port, "/v1/sinks").get("programs", [])
            return [(each["runs"], each["pending_calls"]) for each in programs] == [(1, 0)]

        return (all(map(is_idle, self.nodes.http)) and self.is_even()
                and not any("in_sync" in row for row in self.get("/partitions")["partitions"])
                and all(map(is_idle, self.nodes.http)))

    def grow(self, count: int) -> None:
        super().grow(count)
        self.wait("all callbacks have returned", self.is_at_rest)

    def cpu_seconds(self) -> float:
        return sum(map(ticks_of, self.nodes.processes + self.stores)) / TICKS


@contextlib.contextmanager
def three_nodes(build: str, language: str, partitions: int, merge_ms: int) -> Iterator[CallbackCluster]:
    cluster = CallbackCluster(build, language, partitions, merge_ms)
    try:
        cluster.grow(1)
        cluster.grow(3)
        yield cluster
    finally:
        cluster.stop(False)


def time_routes(cluster: CallbackCluster) -> dict[str, dict[str, float]]:
    """Returns the median nanoseconds of each function, for the local keys and for the remote ones."""
    (cluster.stores or cluster.nodes.processes)[0].send_signal(signal.SIGUSR1)
    cluster.wait("the lookups are timed", lambda: cluster.printed("timed"))
    rounds: dict[str, dict[str, list[float]]] = {kind: collections.defaultdict(list) for kind in ("local", "remote")}
    for _, kind, function, nanoseconds in cluster.printed("time"):
        rounds[kind][function].append(float(nanoseconds))
    return {kind: {name: statistics.median(times) for name, times in each.items()} for kind, each in rounds.items()}


def time_growth(cluster: CallbackCluster) -> Growth:
    start, cpu_seconds = time.time(), cluster.cpu_seconds()
    cluster.grow(5)
    cpu_seconds = cluster.cpu_seconds() - cpu_seconds
    merges, drops = ([end for _, ns in cluster.printed(callback) if (end := int(ns) / 1e9) > start]
                     for callback in ("merge", "drop"))
    if not merges or not drops:
        raise SystemExit(f"the growth has made {len(merges)} merges and {len(drops)} drops")
    end = max(completion_time(cluster), *merges)
    return Growth(end - start, max(drops) - start, len(merges), len(drops), cpu_seconds)


def print_row(*cells: object) -> None:
    print("| " + " | ".join(map(str, cells)) + " |", flush=True)


def print_heading(*cells: str) -> None:
    print()
    print_row(*cells)
    print_row(*["---"] * len(cells))


def print_routes(build: str, languages: list[str], sizes: list[int]) -> None:
    print_heading("program", "partitions", "keys", "route", "lookup", "ratio")
    for language in languages:
        for partitions in sizes:
            with three_nodes(build, language, partitions, 0) as cluster:
                medians = time_routes(cluster)
            for kind, lookups in medians.items():
                route = lookups.pop("route")
                ratio = route / min(lookups.values())
                print_row(language, partitions, kind, f"{route:.0f} ns",
                          ", ".join(f"{name} {each:.0f} ns" for name, each in sorted(lookups.items())),
                          f"{ratio:.2f}, {'met' if ratio <= 2 else 'missed'}")


def print_growth(build: str, languages: list[str], sizes: list[int], merge_times: list[int]) -> None:
    print_heading("program", "merge", "partitions", "time", "beyond the waits, per partition",
                  "CPU time per partition", "merges", "drops", "last drop after")
    for language in languages:
        for merge_ms in merge_times:
            for partitions in sizes:
                with three_nodes(build, language, partitions, merge_ms) as cluster:
                    run = time_growth(cluster)
                print_row(language, f"{merge_ms} ms", partitions, f"{run.seconds:.2f} s",
                          f"{(run.seconds - FIXED_WAITS) / partitions * 1000:.2f} ms",
                          f"{run.cpu_seconds / partitions * 1000:.2f} ms", run.merges, run.drops,
                          f"{run.until_dropped:.2f} s")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/bench", help="a build with the targets clusterkitd and callback_node")
    parser.add_argument("--only", choices=("routes", "growth"), help="prints only this table")
    parser.add_argument("--language", choices=LANGUAGES, action="append", help="may be repeated")
    parser.add_argument("--merge-ms", type=int, action="append", help="may be repeated")
    parser.add_argument("--partitions", type=int, action="append", help="may be repeated")
    options = parser.parse_args()
    build, languages = os.path.abspath(options.build), options.language or list(LANGUAGES)
    for program in ["clusterkitd", *(["callback_node"] if "embedded" in languages else [])]:
        if not os.access(f"{build}/bin/{program}", os.X_OK):
            parser.error(f"--build {options.build}: there is no bin/{program}; build that target")
    if "go" in languages:
        command = [f"{SOURCE}/tests/clients/go/go", build, "build", "-o", f"{build}/bin/callback_go"]
        subprocess.run([*command, f"{PROGRAMS}/program.go"], cwd=SOURCE / "clients/go", check=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # It unwinds, so that the nodes are stopped.
    if options.only != "growth":
        print_routes(build, languages, options.partitions or list(ROUTE_PARTITIONS))
    if options.only != "routes":
        print_growth(build, languages, options.partitions or list(GROWTH_PARTITIONS),
                     options.merge_ms or list(MERGE_MS))


if __name__ == "__main__":
    main()
