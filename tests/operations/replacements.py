"""replacements.py BUILD [COUNT]: replacing nodes must leave nothing behind on the node that stays."""
from __future__ import annotations

import re
import sys
import time
from pathlib import Path

from operated_cluster import OperatedCluster
from nodes import Node, eventually

IDLE_LINK_TIMEOUT = 12  # The transport closes an unused link after 10 s.
WINDOW = 10  # seconds


def packets() -> int:
    """Counts all packets on the loopback, so the machine or the network namespace must be idle otherwise."""
    return int(re.findall(r"lo: *\d+ +(\d+)", Path("/proc/net/dev").read_text())[0])


def measure(node: Node) -> dict[str, int]:
    time.sleep(IDLE_LINK_TIMEOUT)
    before = packets()
    time.sleep(WINDOW)
    process = Path(f"/proc/{node.process.pid}")
    return {"packets per second": (packets() - before) // WINDOW, "descriptors": len(list(process.glob("fd/*"))),
            "KiB": int(re.findall(r"RssAnon:\s+(\d+)", (process / "status").read_text())[0])}


def replace(cluster: OperatedCluster, count: int) -> None:
    cluster.run("rebalance", "settings", "remove_after=72h")
    for _ in range(count):
        cluster.lose(cluster.nodes[1])
        cluster.grow(1)


def remove_dead_nodes(cluster: OperatedCluster) -> None:
    cluster.run("rebalance", "settings", "remove_after=1s")
    eventually(lambda: len(cluster.status(cluster.nodes[0])["learners"]) == 1, what="the dead nodes are removed")


def main(count: int) -> None:
    # The event history and the log have limits of their own, which are reached early here.
    cluster = OperatedCluster({"rebalance.grace": "100ms", "cluster.max_voters": "3", "events.retain": "100",
                               "consensus.snapshot_entries": "50", "consensus.trailing_entries": "10"})
    with cluster:
        first = cluster.grow(4)[0]
        # The first snapshots and rebalances add about 4 MiB, mostly in the allocator. Later ones do not.
        replace(cluster, 20)
        remove_dead_nodes(cluster)
        start = measure(first)
        print("at the start", start, flush=True)
        replace(cluster, count)
        listed = measure(first)
        print("with the dead nodes listed", listed, flush=True)
        assert listed["KiB"] <= start["KiB"] + 4096 + 256 * count
        remove_dead_nodes(cluster)
        end = measure(first)
        print("after their removal", end)
        assert end["descriptors"] <= start["descriptors"] + 8  # A link opens two of its lanes only on demand.
        assert end["packets per second"] <= start["packets per second"] * 1.2
        assert end["KiB"] <= start["KiB"] + 4096


if __name__ == "__main__":
    main(int(sys.argv[1]) if sys.argv[1:] else 100)
