"""What a store tells the cluster, each as a POST to its node. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any
from urllib.parse import quote

Post = tuple[str, dict[str, Any]]  # the target, and the body


class Holding(StrEnum):
    """How much of a partition a store has."""

    COMPLETE = "complete"  # every write that it has taken
    PARTIAL = "partial"
    DROPPED = "dropped"


@dataclass(frozen=True)
class Mark:
    """What a store has written beside the data of a partition before it last acted on it."""

    partition: int
    cluster: int
    partition_count: int
    epoch: int
    holding: Holding
    author: str  # copies bring the marks of their sources along
    whole: tuple[str, ...]  # the whole owners in that epoch
    filling: tuple[str, ...]  # they may have become whole without this store hearing of it

    @property
    def has_data(self) -> bool:
        return self.holding != Holding.DROPPED


def store_path(node: str) -> str:
    return f"/v1/nodes/{quote(node, safe='')}/store"


@dataclass(frozen=True)
class Start:
    complete: bool
    run: int
    cluster: int
    after: int  # the start that the cluster knows, so that a late one does not count
    marks: Sequence[Mark]

    def post(self, node: str) -> Post:
        target = f"{store_path(node)}?complete={str(self.complete).lower()}"
        places: dict[str, int] = {}
        marks = [
            {
                "partition": mark.partition,
                "cluster": f"{mark.cluster:x}",
                "epoch": mark.epoch,
                "holding": mark.holding,
                "whole": [places.setdefault(owner, len(places)) for owner in mark.whole],
                "filling": [places.setdefault(owner, len(places)) for owner in mark.filling],
            }
            for mark in self.marks
        ]
        newest = max(self.marks, key=lambda mark: mark.has_data, default=None)
        count = newest.partition_count if newest else 0
        names = {"run": f"{self.run:x}", "cluster": f"{self.cluster:x}", "after": self.after}
        return target, names | {"partition_count": count, "nodes": list(places), "marks": marks}


@dataclass(frozen=True)
class Copied:
    partition: int
    order: int

    def post(self, node: str) -> Post:
        return f"/v1/partitions/{self.partition}/ready", {"node": node, "handoff": self.order}


@dataclass(frozen=True)
class CopiedBatch:
    """The cluster skips the copies that it does not wait for."""

    copies: Sequence[Copied]

    def post(self, node: str) -> Post:
        reports = [{"partition": one.partition, "handoff": one.order} for one in self.copies]
        return "/v1/partitions/ready", {"node": node, "reports": reports}


@dataclass(frozen=True)
class Failure:
    run: int
    problem: str
    closing: bool = False  # The store stays in sync for now.

    def post(self, node: str) -> Post:
        body: dict[str, Any] = {"run": f"{self.run:x}", "problem": self.problem}
        return f"{store_path(node)}/failure", body | ({"closing": True} if self.closing else {})


@dataclass(frozen=True)
class OwnerSync:
    """For all partitions of this primary: the owner does not take its writes, or answers again."""

    owner: str
    in_sync: bool

    def post(self, node: str) -> Post:
        return f"{store_path(self.owner)}/sync", {"primary": node, "in_sync": self.in_sync}


Report = Start | Copied | CopiedBatch | Failure | OwnerSync
