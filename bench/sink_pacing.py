#!/usr/bin/env python3
"""Compares how long two builds take to reach even shares when every node has a file sink.

python3 bench/sink_pacing.py BASELINE BUILD [--nodes 60] [--partitions 64] [--rounds 5]

All nodes join the first at once. The builds take turns, and each goes first in every other round.
"""

import argparse
import os
import signal
import statistics
import sys
import time
from collections.abc import Callable

from rebalance import Cluster


def seconds_until_even(build: str, options: argparse.Namespace) -> float:
    if not 3 <= options.nodes <= options.partitions:
        raise SystemExit("--nodes must be between 3 and the number of partitions")
    cluster = Cluster(argparse.Namespace(build=build, timeout=options.timeout, python=False), options.partitions)
    cluster.nodes.settings |= {"sink.audit.plugin": "file", "sink.audit.path": f"{cluster.nodes.folder}/{{node}}.jsonl"}
    try:
        cluster.grow(1)
        start = time.monotonic()
        cluster.grow(options.nodes)
        seconds = time.monotonic() - start
        # A sink that fails delays nothing, and would make the result meaningless.
        files = [f"{cluster.nodes.folder}/node-{number + 1}.jsonl" for number in range(options.nodes)]
        cluster.wait("all sinks write", lambda: all(os.path.exists(file) and os.path.getsize(file) for file in files))
        return seconds
    finally:
        cluster.stop(False)


def parse_comparison(parser: argparse.ArgumentParser, rounds: int) -> argparse.Namespace:
    """Adds the arguments `baseline`, `build` and `--rounds` to `parser`, and returns the checked options."""
    parser.add_argument("baseline", help="a build or an installation, with bin/clusterkitd")
    parser.add_argument("build", help="the one to compare with it")
    parser.add_argument("--rounds", type=int, default=rounds, help="the number of runs of each build")
    options = parser.parse_args()
    for build in options.baseline, options.build:
        if not os.access(f"{build}/bin/clusterkitd", os.X_OK):
            parser.error(f"{build}: there is no bin/clusterkitd")
    if options.rounds < 1:
        parser.error("--rounds must be at least 1")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # unwinds, so that the nodes are stopped
    return options


def compare(parser: argparse.ArgumentParser, rounds: int, measure: Callable[[str, argparse.Namespace], float]) -> None:
    """Prints the seconds that `measure` returns for both builds."""
    options = parse_comparison(parser, rounds)
    builds = (options.baseline, options.build)
    times: list[list[float]] = [[], []]
    print(f"| round | {builds[0]} | {builds[1]} |\n| --- | --- | --- |", flush=True)
    for number in range(options.rounds):
        for side in (number % 2, 1 - number % 2):
            times[side].append(measure(builds[side], options))
        print(f"| {number + 1} | {times[0][-1]:.2f} s | {times[1][-1]:.2f} s |", flush=True)
    before, after = (statistics.median(each) for each in times)
    print(f"| median | {before:.2f} s | {after:.2f} s, {after / before:.2f} times as long |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--nodes", type=int, default=60, help="the final number of nodes")
    parser.add_argument("--partitions", type=int, default=64, help="the number of partitions")
    parser.add_argument("--timeout", type=float, default=900, help="the limit for one run, in seconds")
    compare(parser, 5, seconds_until_even)


if __name__ == "__main__":
    main()
