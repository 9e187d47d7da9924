#!/usr/bin/env python3
"""The longest turn of the node loop and of the HTTP loop during the largest operations within the default limits.

python3 bench/loop_turns.py [--build build/release] [--only CASE]... [--functions]

The figures are CPU time, so other processes hardly change them. This needs perf and root. README.md has the method.
"""

import argparse
import os
import shutil
import signal
import sys
import tempfile

from turns.cases import CASES
from turns.cluster import Cluster
from turns.recorder import GOAL, HTTP_LOOP, NODE_LOOP, Recorder, Row


def measure(case: str, options: argparse.Namespace) -> list[Row]:
    recorder, cluster = Recorder(), Cluster(options.build)
    try:
        CASES[case](cluster, recorder)
    finally:
        cluster.nodes.stop(options.keep)
        recorder.finish(cluster.nodes.processes)
    return recorder.rows


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/release", help="a build or an installation, with bin/clusterkitd")
    parser.add_argument("--only", choices=CASES, action="append", help="run this case; may be repeated")
    parser.add_argument("--functions", action="store_true", help=f"name the busiest functions of turns over {GOAL} ms")
    parser.add_argument("--keep", action="store_true", help="keep logs and data")
    options = parser.parse_args()
    if not os.access(f"{options.build}/bin/clusterkitd", os.X_OK):
        parser.error(f"--build {options.build}: there is no bin/clusterkitd")
    if not shutil.which("perf"):
        parser.error("perf is not installed; Debian has it in linux-perf")
    if "TMPDIR" not in os.environ and os.path.isdir("/dev/shm"):
        tempfile.tempdir = "/dev/shm"  # the loops do not wait for the disk, but the setups would
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # unwinds, so that the nodes are stopped
    print("| case | operation | node loop | HTTP loop |\n| --- | --- | --- | --- |", flush=True)
    for case in options.only or CASES:
        for row in measure(case, options):
            cells = [row.longest[loop].describe(options.functions) for loop in (NODE_LOOP, HTTP_LOOP)]
            print("|", " | ".join([case, row.title, *cells]), "|", flush=True)


if __name__ == "__main__":
    main()
