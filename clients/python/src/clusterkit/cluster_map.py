"""Computes the owners of a key from responses to GET /v1/map. It does no I/O."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Mapping, Sequence, Set
from dataclasses import dataclass
from typing import Any, TypeVar

from clusterkit.shared_array import SharedArray

__all__ = ["Node", "Owners"]

T = TypeVar("T")


@dataclass(frozen=True)
class Node:
    """A member of the cluster, as it was when the client read it.

    Attributes:
        id: The node's unique name.
        address: The HOST:PORT of the node's HTTP API.
        status: One of `joining`, `active`, `suspect`, `draining`, `down` and `left`. The first four count as
            live.
        services: The addresses of the applications that run beside the node, by service name.
    """

    id: str
    address: str
    status: str
    services: Mapping[str, str]


@dataclass(frozen=True)
class Owners:
    """The nodes that own a key's partition, according to the client's cached partition map.

    Attributes:
        partition: The partition's name, such as `partition-7`.
        epoch: The fencing token, which increases with every change of the partition's owners. A store should
            refuse a lower epoch than it has seen.
        state: One of `active`, `moving`, `under_replicated`, `offline` and `unassigned`.
        primary: The node that serves the partition, or None if it has no primary.
        replicas: The other owners.
    """

    partition: str
    epoch: int
    state: str
    primary: Node | None
    replicas: tuple[Node, ...]


def node_of(record: Mapping[str, Any]) -> Node:
    return Node(record["id"], record["ip"], record["status"], record.get("services", {}))


def partition_number(key: str, partitions: int) -> int:
    digest = hashlib.md5(key.encode("utf-8"), usedforsecurity=False).digest()
    return int.from_bytes(digest[:4], "big") % partitions


def may_follow(cluster: int, known: int) -> bool:
    """Returns False if the ID `cluster` is an earlier generation of `known`."""
    is_recovered = cluster >> 32 == known >> 32  # the lower half begins with the generation
    return not is_recovered or cluster >> 16 >= known >> 16


def partitions_after(
    answer: Mapping[str, Any], known: SharedArray[T], parse: Callable[[Mapping[str, Any]], T]
) -> SharedArray[T]:
    """Applies a response to the known partitions."""
    records = answer["cluster"]["partition_map"]["partitions"]
    if answer["full"]:
        return SharedArray([parse(records[f"partition-{number}"]) for number in range(len(records))])
    return known.replaced({int(name.removeprefix("partition-")): parse(one) for name, one in records.items()})


class ClusterMap:
    """The partition map as of the log's entry `index`."""

    def __init__(
        self, answer: Mapping[str, Any], nodes: Sequence[Node], index: int, known: ClusterMap | None = None
    ) -> None:
        """A response with changes applies to `known`. Empty `nodes` then means that they are unchanged."""
        base = None if answer["full"] else known
        self.index: int = max(index, base.index) if base else index
        self.cluster = int(answer["cluster"]["id"], 16)
        before: SharedArray[Mapping[str, Any]] = base._partitions if base else SharedArray()
        self._partitions: SharedArray[Mapping[str, Any]] = partitions_after(answer, before, lambda one: one)
        self.nodes: Mapping[str, Node] = base.nodes if base and not nodes else {n.id: n for n in nodes}
        flagged = (one["id"] for one in answer["cluster"].get("nodes", ()) if one.get("no_data_hook"))
        # No program runs beside these nodes, so they cannot confirm a write.
        self.without_data_hook: Set[str] = base.without_data_hook if base and not nodes else set(flagged)

    def is_newer_than(self, known: ClusterMap) -> bool:
        """Returns False for the map of a node that lags, or that a recovery has left behind."""
        if self.cluster == known.cluster:
            return self.index > known.index
        return may_follow(self.cluster, known.cluster)

    @property
    def failing_nodes(self) -> list[str]:
        """The IDs of the nodes that are suspect or down."""
        return [node.id for node in self.nodes.values() if node.status in ("suspect", "down")]

    def partition_of(self, key: str) -> Mapping[str, Any]:
        """Returns the partition of a key, as the HTTP API has it."""
        return self._partitions[partition_number(key, len(self._partitions))]

    def owners(self, key: str) -> Owners:
        partition = self.partition_of(key)
        return Owners(
            partition["id"],
            partition["epoch"],
            partition["state"],
            self.nodes.get(partition["primary_node"]),
            tuple(self.nodes[node] for node in partition["replica_nodes"] if node in self.nodes),
        )
