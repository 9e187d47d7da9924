"""Goes through all eight combinations of consensus, transport and disk store under load: swap_torture.py BUILD"""

import json
import sys
from pathlib import Path

from swap_cluster import SwapCluster, eventually
from swap_load import Holders, Writers

# Each step changes one plugin, and the last one returns to the defaults.
TOUR = [("consensus", "etcd"), ("transport", "tls"), ("consensus", "raft"), ("store", "rocksdb"),
        ("consensus", "etcd"), ("transport", "zmq"), ("consensus", "raft"), ("store", "sqlite"),
        ("transport", "tls"), ("transport", "zmq")]
SINK = {"sink.audit.plugin": "file", "sink.audit.path": "NODE.jsonl", "sink.audit.scope": "leader"}


def versions_in_sink(cluster: SwapCluster) -> set[int]:
    events = (json.loads(line) for file in cluster.folder.glob("*.jsonl") for line in file.read_text().split("\n")[:-1])
    return {event["version"] for event in events if event["type"] == "value_change"}


def owners(cluster: SwapCluster) -> list[set[str]]:
    partitions = cluster.get(cluster.nodes[0], "/partitions")["partitions"]
    return [{each["primary_node"], *each["replica_nodes"]} for each in partitions]


def run_tour(cluster: SwapCluster, tour: list[tuple[str, str]]) -> None:
    """The cluster must be running, with the settings SINK."""
    first = cluster.nodes[0]
    eventually(lambda: all(len(each) == 3 for each in owners(cluster)), what="the first rebalance")
    holders, owned = Holders(cluster), owners(cluster)
    with Writers(cluster) as writers:
        for kind, plugin in tour:
            cursor = eventually(lambda: cluster.get(first, "/v1/watch?key=step").get("cursor"))
            cluster.change(kind, plugin)
            writers.await_progress()
            eventually(lambda: cluster.ask(first, "PUT", "/v1/kv/step", plugin.encode())[0] == 200, what="a write")
            changes = eventually(lambda: cluster.get(first, f"/v1/watch?key=step&cursor={cursor}").get("changes"))
            assert (changes[0]["change"], changes[0].get("value")) == ("set", plugin), changes
            holders.check()
            print(f"{kind} = {plugin}: {len(writers.history)} operations", flush=True)
    versions = writers.check()
    # On a busy machine the sink lags far behind, so only a lack of progress is a failure.
    while missing := versions - versions_in_sink(cluster):
        eventually(lambda: min(missing) in versions_in_sink(cluster), what=f"the sink has write {min(missing)}")
    eventually(lambda: len({cluster.status(node)["state_hash"] for node in cluster.nodes}) == 1, what="equal states")
    assert owners(cluster) == owned, "partitions have moved"
    holders.check()


if __name__ == "__main__":
    with SwapCluster(Path(sys.argv[1]), SINK) as tortured:
        tortured.start_etcd()
        tortured.start()
        run_tour(tortured, TOUR)
    print("the history is linearizable, no lease was lost, and the sink has missed nothing")
