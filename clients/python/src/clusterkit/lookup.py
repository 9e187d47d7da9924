"""The linearizable lookup of a key's owners, for clients of servers that copy hooks shard."""

from __future__ import annotations

from dataclasses import dataclass
from urllib.parse import quote

from clusterkit.nodes import Nodes
from clusterkit.plans import Plan


@dataclass(frozen=True)
class KeyOwner:
    node: str
    address: str  # This is the followed service's HOST:PORT, or empty if the node has none.
    in_sync: bool


@dataclass(frozen=True)
class KeyOwners:
    """A write must reach all `owners`. The first is the primary, and an offline partition has none."""

    partition: str
    epoch: int  # This rises with each change of the partition.
    map_epoch: int  # This rises with each change of any partition. Hook calls carry it too.
    cluster_id: str
    owners: tuple[KeyOwner, ...]


def look_up(nodes: Nodes, key: str) -> Plan[KeyOwners]:
    response = yield from nodes.read(f"/v1/lookup?consistency=linearizable&key={quote(key, safe='')}")
    body, cluster_id = response.json(), response.headers.get("x-clusterkit-cluster", "")
    [found] = body["keys"]
    owners = tuple(KeyOwner(one["node"], one["address"], one["in_sync"]) for one in found["owners"])
    return KeyOwners(found["partition"], found["epoch"], body["map_epoch"], cluster_id, owners)
