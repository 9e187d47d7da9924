"""The linearizable lookup of a key's owners, for clients of servers that copy hooks shard."""

from __future__ import annotations

from dataclasses import dataclass
from urllib.parse import quote

from clusterkit.nodes import Nodes
from clusterkit.plans import Plan

__all__ = ["KeyOwner", "KeyOwners"]


@dataclass(frozen=True)
class KeyOwner:
    """One owner of a key, as a linearizable lookup reports it.

    Attributes:
        node: The ID of the owning node.
        address: The HOST:PORT of the followed service on that node, or an empty string if it has none.
        in_sync: Whether the owner has all data of the partition. It is False while the owner catches up.
    """

    node: str
    address: str
    in_sync: bool


@dataclass(frozen=True)
class KeyOwners:
    """The current owners of a key, as a linearizable lookup reports them.

    Attributes:
        partition: The name of the key's partition, such as `partition-7`.
        epoch: The fencing token, which increases with every change of this partition.
        map_epoch: A number that increases with every change of any partition. Hook calls carry it too.
        cluster_id: The ID of the cluster that responded.
        owners: The owners that a write must reach. The first is the primary, and an offline partition has
            none.
    """

    partition: str
    epoch: int
    map_epoch: int
    cluster_id: str
    owners: tuple[KeyOwner, ...]


def look_up(nodes: Nodes, key: str) -> Plan[KeyOwners]:
    response = yield from nodes.read(f"/v1/lookup?consistency=linearizable&key={quote(key, safe='')}")
    body, cluster_id = response.json(), response.headers.get("x-clusterkit-cluster", "")
    [found] = body["keys"]
    owners = tuple(KeyOwner(one["node"], one["address"], one["in_sync"]) for one in found["owners"])
    return KeyOwners(found["partition"], found["epoch"], body["map_epoch"], cluster_id, owners)
