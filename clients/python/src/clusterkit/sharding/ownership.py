"""Who has what of every partition, as GET /cluster tells it with `handoff = safe`. Pure."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from clusterkit.errors import ClusterKitError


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


@dataclass(frozen=True)
class StoreStanding:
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
    partitions: Sequence[PartitionOwnership]
    cluster: int = 0
    index: int = 0  # of the state
    tracks_stores: bool = False  # the cluster has feature level 2
    stores: Mapping[str, StoreStanding] = field(default_factory=dict)

    def is_newer_than(self, other: OwnershipMap) -> bool:
        """A map of another cluster counts as newer: the node has begun a new life."""
        return self.cluster != other.cluster or (self.epoch, self.index) > (other.epoch, other.index)

    def store_of(self, node: str) -> StoreStanding:
        return self.stores.get(node, StoreStanding())


def ownership_of(answer: Mapping[str, Any], epoch: int, index: int = 0) -> OwnershipMap:
    partitions = answer["cluster"]["partition_map"]["partitions"]
    return OwnershipMap(
        epoch,
        [_partition(partitions[f"partition-{n}"]) for n in range(len(partitions))],
        int(answer["cluster"]["id"], 16),
        index,
        "stores" in answer,
        {store["node"]: _standing(store) for store in answer.get("stores", ())},
    )


def _standing(record: Mapping[str, Any]) -> StoreStanding:
    run = int(record.get("run", "0"), 16)
    return StoreStanding(record["state"], run, record["start"], record.get("problem", ""))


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
