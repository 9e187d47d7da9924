#!/usr/bin/env python3
"""Rebalances with real nodes: their duration, a client's traffic, and the spread of a failover.

python3 bench/rebalance.py [--build build/bench] [--nodes N] [--partitions P]... [--turns] [--only CASE]...

README.md describes the cases and their default sizes.
"""

import argparse
import collections
import contextlib
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

from cluster_size import Nodes, free_ports, ticks_of, TICKS
from gray.systems import query, until
from turns.cluster import CALM, send
from turns.recorder import NODE_LOOP, Recorder

PYTHON_CLIENT = pathlib.Path(__file__).resolve().parent.parent / "clients/python"


class Cluster:
    """Starts without nodes. All requests go to the first node."""

    def __init__(self, options: argparse.Namespace, partitions: int) -> None:
        self.partitions, self.timeout = partitions, options.timeout
        self.nodes = Nodes(0, options.build, False, False, False, {"cluster.partition_count": str(partitions)})
        python_store = [sys.executable, str(PYTHON_CLIENT / "examples/store.py")]
        self.store_command = python_store if options.python else [f"{options.build}/bin/memory_store"]
        self.stores: list[subprocess.Popen[bytes]] = []

    def stop(self, keep: bool) -> None:
        for store in self.stores:
            store.kill()
            store.wait()
        self.nodes.stop(keep)

    def get(self, target: str) -> Any:
        return json.loads(send(self.nodes.http[0], "GET", target))

    def primaries(self) -> collections.Counter[str]:
        return collections.Counter(row["primary_node"] for row in self.get("/partitions")["partitions"])

    def has_stores(self) -> bool:
        return self.nodes.settings.get("rebalance.handoff") == "safe"

    def grow(self, count: int) -> None:
        """Starts the missing nodes at once, and returns when nothing is left to move."""
        ports = free_ports(3 * (count - len(self.nodes.http)))
        self.nodes.settings["cluster.seeds"] = f"127.0.0.1:{(self.nodes.http + ports)[0]}"
        with_stores = self.has_stores()
        for http, peers, store in zip(ports[::3], ports[1::3], ports[2::3]):
            if with_stores:
                self.nodes.settings["service.store.address"] = f"127.0.0.1:{store}"
            self.nodes.start(http, peers)
        for http, store in zip(ports[::3], ports[2::3]):
            self.wait("a new node is ready", lambda: query(http, "/readyz"))
            if with_stores:
                self.start_store(http, store)
        self.wait("the map is even", self.is_even)

    def start_store(self, node: int, port: int) -> None:
        command = [*self.store_command, f"127.0.0.1:{node}", f"127.0.0.1:{port}"]
        environment = {**os.environ, "PYTHONPATH": str(PYTHON_CLIENT / "src")}
        with open(f"{self.nodes.folder}/store-{port}.log", "wb") as log:
            self.stores.append(subprocess.Popen(command, env=environment, stdout=log, stderr=log))
        self.wait("a store is ready", lambda: "ready" in pathlib.Path(log.name).read_text("utf-8").split())

    def wait(self, what: str, condition: Callable[[], object]) -> None:
        def holds() -> object:
            self.nodes.require_running()
            if codes := [store.returncode for store in self.stores if store.poll() is not None]:
                raise SystemExit(f"a store has exited with {codes[0]}; --keep keeps its log")
            return condition()

        until(what, holds, self.timeout)

    def is_even(self) -> bool:
        """Asks the cheap questions first, so that polling does not slow the rebalance."""
        port = self.nodes.http[0]
        if query(port, "/v1/rebalance").get("state") != "idle":
            time.sleep(0.2)
            return False
        counts = query(port, "/partitions/stats").get("partitions_per_node", {}).values()
        if len(counts) < len(self.nodes.http) or max(counts) - min(counts) > 1:
            return False
        return bool(query(port, "/v1/rebalance?dry_run=true").get("moves") == [])


def growth(cluster: Cluster, count: int) -> str:
    cluster.grow(1)
    term, start, ticks = cluster.get("/v1/status")["term"], time.monotonic(), sum(cluster.nodes.ticks())
    cluster.grow(count)
    seconds, cpu = time.monotonic() - start, (sum(cluster.nodes.ticks()) - ticks) / TICKS
    elections = cluster.get("/v1/status")["term"] - term
    return f"even after {seconds:.1f} s; {elections} elections; CPU time of the nodes {cpu:.1f} s"


def growth_with_stores(cluster: Cluster, count: int) -> str:
    cluster.nodes.settings["rebalance.handoff"] = "safe"
    return f"{growth(cluster, count)}, of the stores {sum(map(ticks_of, cluster.stores)) / TICKS:.1f} s"


def traffic(cluster: Cluster, count: int) -> str:
    cluster.nodes.settings |= CALM
    cluster.grow(1)
    cluster.grow(count)
    port = cluster.nodes.http[0]
    whole = send(port, "GET", "/v1/map")
    update = json.loads(whole)
    replica = update["cluster"]["partition_map"]["partitions"]["partition-0"]["replica_nodes"][0]
    send(port, "PUT", "/v1/partitions/partition-0/pin", {"node": replica})
    size = 0
    for _ in range(10):
        body = send(port, "GET", f"/v1/map?since={update['cursor']}&wait=5s")
        size, update = size + len(body), json.loads(body)
        if changed := update["cluster"]["partition_map"]["partitions"]:
            return f"{size / 1000:.1f} kB for {len(changed)} changed; the whole map has {len(whole) / 1000:.0f} kB"
    raise SystemExit("the pin has changed no partition")


def failover(cluster: Cluster, count: int) -> str:
    cluster.nodes.settings |= CALM | {"rebalance.grace": "1h"}
    for size in range(1, count + 1):
        cluster.grow(size)
    rows = [row for row in cluster.get("/partitions")["partitions"] if row["primary_node"] != "node-1"]
    pairs = collections.Counter((row["primary_node"], row["replica_nodes"][0]) for row in rows)
    before = cluster.primaries()
    victim, _ = max(pairs, key=lambda pair: pairs[pair] + before[pair[1]])
    cluster.nodes.processes[int(victim.removeprefix("node-")) - 1].kill()
    until("the failover", lambda: victim not in cluster.primaries())
    ratio = max(cluster.primaries().values()) * (count - 1) / cluster.partitions
    return f"the busiest survivor has {ratio:.2f} times the mean of primaries"


# Each case has its default number of nodes, and its default numbers of partitions.
CASES: dict[str, tuple[Callable[[Cluster, int], str], int, list[int]]] = {
    "growth": (growth, 100, [4096]),
    "stores": (growth_with_stores, 10, [4096, 40960]),
    "traffic": (traffic, 3, [4096]),
    "failover": (failover, 12, [256]),
}


def measure(case: str, count: int, partitions: int, options: argparse.Namespace) -> str:
    recorder = Recorder() if options.turns else None
    cluster = Cluster(options, partitions)
    try:
        with recorder.row(case) if recorder else contextlib.nullcontext():
            result = CASES[case][0](cluster, count)
    finally:
        cluster.stop(options.keep)
        if recorder:
            recorder.finish(cluster.nodes.processes)
    return result + (f"; longest turn {recorder.rows[0].longest[NODE_LOOP].describe(True)}" if recorder else "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/bench", help="a build or an installation, with bin/clusterkitd")
    parser.add_argument("--only", choices=CASES, action="append", help="run this case; may be repeated")
    parser.add_argument("--nodes", type=int, help="the final number of nodes")
    parser.add_argument("--partitions", type=int, action="append", help="the number of partitions; may be repeated")
    parser.add_argument("--timeout", type=float, default=900, help="the limit for one rebalance, in seconds")
    parser.add_argument("--turns", action="store_true", help="measure the longest turn of a node loop; needs perf")
    parser.add_argument("--python", action="store_true", help="use the Python example store, not bin/memory_store")
    parser.add_argument("--keep", action="store_true", help="keep logs and data")
    options = parser.parse_args()
    if not os.access(f"{options.build}/bin/clusterkitd", os.X_OK):
        parser.error(f"--build {options.build}: there is no bin/clusterkitd")
    needs_store = "stores" in (options.only or CASES) and not options.python
    if needs_store and not os.access(f"{options.build}/bin/memory_store", os.X_OK):
        parser.error(f"--build {options.build}: there is no bin/memory_store; build that target, or pass --python")
    if options.nodes is not None and options.nodes < 3:
        parser.error(f"--nodes {options.nodes}: must be at least 3")
    if options.turns and not shutil.which("perf"):
        parser.error("perf is not installed; Debian has it in linux-perf")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # unwinds, so that the nodes are stopped
    print("| case | nodes | partitions | result |\n| --- | --- | --- | --- |", flush=True)
    for case in options.only or CASES:
        count = options.nodes or CASES[case][1]
        for partitions in options.partitions or CASES[case][2]:
            print(f"| {case} | {count} | {partitions} | {measure(case, count, partitions, options)} |", flush=True)


if __name__ == "__main__":
    main()
