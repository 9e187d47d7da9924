"""Operations on the largest partition map. With three nodes, a change of one node affects every partition."""

import json

from gray.systems import query, until
from turns.cluster import Cluster, send
from turns.recorder import Recorder

SETTINGS = {"cluster.partition_count": "65536", "rebalance.delay": "1h", "rebalance.grace": "1h"}
VIEWS = "/v1/map /partitions/stats /ready /health/detailed /metrics /v1/rebalance /v1/stores /v1/nodes/node-1".split()
MAX_REPORTS = 1024  # in one request


def read_views(port: int) -> None:
    for target in VIEWS:
        send(port, "GET", target)


def has_moved_all(port: int) -> bool:
    status = query(port, "/v1/rebalance")
    return status.get("state") == "idle" and "partitions_deferred" not in status["last"]


def report_copies(port: int, node: str) -> None:
    """Acts as the node's store, which has nothing to copy."""
    rows = json.loads(send(port, "GET", f"/v1/nodes/{node}/partitions"))["partitions"]
    reports = [
        {"partition": int(row["id"].removeprefix("partition-")), "handoff": order["handoff"]}
        for row in rows
        for order in row["filling"]
        if order["node"] == node
    ]
    for first in range(0, len(reports), MAX_REPORTS):
        send(port, "POST", "/v1/partitions/ready", {"node": node, "reports": reports[first:first + MAX_REPORTS]})


def large_map(cluster: Cluster, recorder: Recorder) -> None:
    with recorder.row("three nodes form a cluster with 65,536 partitions"):
        cluster.grow(3, SETTINGS)
    port = cluster.http[0]
    with recorder.row("a rebalance moves all of them"):
        send(port, "POST", "/v1/rebalance", status=202)
        until("the rebalance ends", lambda: has_moved_all(port))
    with recorder.row("the views of the map"):
        read_views(port)
    with recorder.row("a node dies"):
        cluster.kill(3)
        cluster.settle()
    with recorder.row("the handoff mode becomes safe, and all replicas must catch up"):
        send(port, "PATCH", "/v1/rebalance/settings", {"handoff": "safe"})
        cluster.settle()
    with recorder.row("the views of that map"):
        read_views(port)
    with recorder.row("the dead node is removed"):
        send(port, "DELETE", "/v1/nodes/node-3")
        cluster.settle()


def await_primaries(port: int, nodes: set[str]) -> None:
    """Waits until exactly these nodes are the primaries of a sample of keys."""
    target = "/v1/lookup?" + "&".join(f"key=key-{number}" for number in range(100))
    until(f"{sorted(nodes)} are the primaries",
          lambda: {row["primary"]["id"] for row in query(port, target).get("keys", [])} == nodes)


def large_service(cluster: Cluster, recorder: Recorder) -> None:
    cluster.grow(3, {**SETTINGS, "rebalance.follow": "web", "rebalance.delay": "1s"})
    port = cluster.http[0]
    send(port, "POST", "/v1/rebalance", status=202)
    until("the rebalance ends", lambda: has_moved_all(port))
    cluster.settle()
    with recorder.row("a followed service passes on one node, which gets all 65,536 primaries"):
        send(cluster.http[1], "PUT", "/v1/services/web/web", {"port": 80})
        await_primaries(port, {"node-2"})
        cluster.settle()
    with recorder.row("it passes on a second node"):
        send(cluster.http[2], "PUT", "/v1/services/web/web", {"port": 80})
        await_primaries(port, {"node-2", "node-3"})
        cluster.settle()
    with recorder.row("the first instance is deregistered"):
        send(cluster.http[1], "DELETE", "/v1/services/web/web")
        await_primaries(port, {"node-3"})
        cluster.settle()


def large_stores(cluster: Cluster, recorder: Recorder) -> None:
    with recorder.row("three nodes form a cluster with 65,536 partitions and handoff = safe"):
        cluster.grow(3, {**SETTINGS, "rebalance.handoff": "safe", "rebalance.max_moves": "4096"})
    port = cluster.http[0]
    with recorder.row("a new leader takes over"):
        cluster.await_voters(3)
        send(port, "POST", "/v1/consensus/transfer?to=node-2")
        cluster.settle()
    with recorder.row("the stores start"):
        for number in 1, 2, 3:
            send(port, "POST", f"/v1/nodes/node-{number}/store?complete=false")
        cluster.settle()
    with recorder.row("a rebalance begins, and the stores report 8,192 copies"):
        send(port, "POST", "/v1/rebalance", status=202)
        cluster.settle()
        for node in "node-2", "node-3":
            report_copies(port, node)
        read_views(port)
    with recorder.row("a node dies during the rebalance"):
        cluster.kill(3)
        cluster.settle()
