#!/usr/bin/env python3
"""Compares how long two builds take to grow from three nodes to five, with data hooks and without.

python3 bench/hook_growth.py BASELINE BUILD [--rounds 3] [--only CASE]...

The builds take turns, and each goes first in every other round. README.md describes the cases.
"""

import argparse
import datetime
import pathlib
import statistics
import sys
import time
from typing import NamedTuple

from gray.systems import query
from rebalance import Cluster
from sink_pacing import parse_comparison

HOOK = pathlib.Path(__file__).resolve().with_name("copying_hook.py")
TIMEOUT = 900  # seconds for one run


class Case(NamedTuple):
    partitions: int
    copies: int
    copy_ms: int | None  # It is None without hooks.

    def name(self) -> str:
        speed = "none" if self.copy_ms is None else "fast" if self.copy_ms == FAST_MS else "slow"
        return f"{speed}-{self.partitions}-{self.copies}"

    def limit(self, baseline: float) -> float:
        """Returns the seconds that growth should take at most."""
        return 1.1 * baseline if self.copy_ms is None else 2.3 * baseline + 6


class Run(NamedTuple):
    seconds: float
    fetches: int


FAST_MS = 1
SLOW_MS = {64: 500, 640: 50}  # Both sizes hold the same amount of data.
CASES = {case.name(): case for partitions in SLOW_MS for copies in (3, 1)
         for case in (Case(partitions, copies, ms) for ms in (None, FAST_MS, SLOW_MS[partitions]))}


def has_finished(cluster: Cluster, has_hooks: bool) -> bool:
    """The baseline may end a rebalance when it has ordered the last copy, so the sinks must be idle too."""
    if not cluster.is_even():
        return False
    newest = query(cluster.nodes.http[0], "/v1/events").get("last_seq")
    sinks = (query(port, "/v1/sinks").get("sinks") for port in cluster.nodes.http if has_hooks)
    return (all(each and each[0]["delivered"] >= newest for each in sinks) and cluster.is_even()
            and not any("in_sync" in row for row in cluster.get("/partitions")["partitions"])
            and query(cluster.nodes.http[0], "/v1/events").get("last_seq") == newest)


def completion_time(cluster: Cluster) -> float:
    """Returns when the last rebalance has ended, in seconds since the epoch."""
    return datetime.datetime.fromisoformat(cluster.get("/v1/rebalance")["last"]["finished_at"]).timestamp()


def measure(build: str, case: Case) -> Run:
    cluster = Cluster(argparse.Namespace(build=build, timeout=TIMEOUT, python=False), case.partitions)
    folder, has_hooks = pathlib.Path(cluster.nodes.folder), case.copy_ms is not None
    cluster.nodes.settings["cluster.replication_factor"] = str(case.copies)
    if has_hooks:
        sink = {"plugin": "script", "mode": "stream", "events": "partition_change", "command": sys.executable,
                "args": f"-IS,{HOOK}", "directory": str(folder)}
        cluster.nodes.settings |= {f"sink.store.{key}": value for key, value in sink.items()}
    try:
        for size in 1, 3:
            cluster.grow(size)
            cluster.wait("the copies are made", lambda: has_finished(cluster, has_hooks))
        (folder / "fetches").write_text("", "utf-8")
        (folder / "copy-ms").write_text(str(case.copy_ms), "utf-8")
        start = time.time()
        cluster.grow(5)
        cluster.wait("the copies are made", lambda: has_finished(cluster, has_hooks))
        ends = [float(line) for line in (folder / "fetches").read_text("utf-8").split()]
        if has_hooks and not ends:
            raise SystemExit(f"{build}: no hook has copied anything")
        return Run(max([completion_time(cluster), *ends]) - start, len(ends))
    finally:
        cluster.stop(False)


def compare(builds: tuple[str, str], case: Case, rounds: int) -> str:
    runs: list[list[Run]] = [[], []]
    for number in range(rounds):
        for side in (number % 2, 1 - number % 2):
            runs[side].append(measure(builds[side], case))
    before, after = (statistics.median(run.seconds for run in side) for side in runs)
    cells = [f"{median:.2f} s ({min(side).seconds:.2f} to {max(side).seconds:.2f})"
             for median, side in zip((before, after), runs)]
    fetches = " and ".join(str(statistics.median_low(run.fetches for run in side)) for side in runs)
    limit = f"{case.limit(before):.2f} s, {'met' if after <= case.limit(before) else 'missed'}"
    return f"| {case.name()} | {cells[0]} | {cells[1]} | {after / before:.2f} | {limit} | {fetches} |"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", action="append", choices=CASES, metavar="CASE", help=", ".join(CASES))
    options = parse_comparison(parser, rounds=3)
    builds = (options.baseline, options.build)
    print("| case | baseline | build | ratio | target | copies made |\n" + "| --- " * 6 + "|", flush=True)
    for name in options.only or CASES:
        print(compare(builds, CASES[name], options.rounds), flush=True)


if __name__ == "__main__":
    main()
