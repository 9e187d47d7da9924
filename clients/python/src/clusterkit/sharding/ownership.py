"""Who has what of every partition, as the map tells it with `handoff = safe`. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from clusterkit.cluster_map import partitions_after
from clusterkit.errors import ClusterKitError
from clusterkit.shared_array import SharedArray


@dataclass(frozen=True)
class PartitionOwnership:
    """Nodes are named by their ids."""

    epoch: int
    primary: str | None  # whole and up; None: nobody is
    owners: tuple[str, ...]  # also those that are down
    whole: tuple[str, ...]
    filling: Mapping[str, int]  # with the number of the order to copy
    out_of_sync: tuple[str, ...] = ()
    merge_from: tuple[str, ...] = ()  # while nobody is whole: what the filling owner copies
    waits_for: tuple[str, ...] = ()  # without a primary

    def is_source(self, node: str) -> bool:
        """Returns whether a copy or a merge may read from the node now."""
        return self.primary is not None and node in self.whole if self.whole else node in self.merge_from


@dataclass(frozen=True)
class StoreStatus:
    """What the cluster knows of a store."""

    state: str = "unknown"
    run: int = 0
    start: int = 0
    problem: str = ""

    @property
    def has_failed(self) -> bool:
        return self.state in ("silent", "failing")

    @property
    def is_known(self) -> bool:
        return self.has_failed or self.state == "running"


@dataclass(frozen=True)
class OwnershipMap:
    epoch: int  # rises with every change of any partition
    partitions: SharedArray[PartitionOwnership]
    cluster: int = 0
    index: int = 0  # of the state
    stores: Mapping[str, StoreStatus] = field(default_factory=dict)

    def is_newer_than(self, other: OwnershipMap) -> bool:
        """A map of another cluster counts as newer: the node has begun a new life."""
        return self.cluster != other.cluster or (self.epoch, self.index) > (other.epoch, other.index)

    def store_of(self, node: str) -> StoreStatus:
        return self.stores.get(node, StoreStatus())


NO_MAP = OwnershipMap(0, SharedArray())


def ownership_of(answer: Mapping[str, Any], epoch: int, index: int, known: OwnershipMap) -> OwnershipMap:
    """Applies a response to the known map. The stores are listed only together with the nodes."""
    stores = known.stores
    if "nodes" in answer["cluster"]:
        stores = {store["node"]: _parse_status(store) for store in answer.get("stores", ())}
    partitions = partitions_after(answer, known.partitions, _partition)
    return OwnershipMap(epoch, partitions, int(answer["cluster"]["id"], 16), index, stores)


def _parse_status(record: Mapping[str, Any]) -> StoreStatus:
    run = int(record.get("run", "0"), 16)
    return StoreStatus(record["state"], run, record["start"], record.get("problem", ""))


def _partition(record: Mapping[str, Any]) -> PartitionOwnership:
    if "whole" not in record:
        raise ClusterKitError(
            "not_safe", "the cluster has no `handoff = safe`: clusterkit rebalance settings handoff=safe"
        )
    primary = record["primary_node"]
    return PartitionOwnership(
        record["epoch"],
        primary if primary and "waits_for" not in record else None,
        (*([primary] if primary else []), *record["replica_nodes"]),
        tuple(record["whole"]),
        {copier["node"]: copier["handoff"] for copier in record["filling"]},
        tuple(record.get("out_of_sync", ())),
        tuple(record.get("merge_from", ())),
        tuple(record.get("waits_for", ())),
    )
