"""Which worker holds which key, computed from what GET /v1/groups/{group} says. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from clusterkit.cluster_map import may_follow, partition_number
from clusterkit.errors import ClusterKitError


@dataclass(frozen=True)
class Holder:
    """A worker as a router sees it."""

    id: str
    address: str
    zone: str


@dataclass(frozen=True)
class Owner:
    """`worker` is None while nobody holds the partition."""

    partition: str
    epoch: int
    state: str
    worker: Holder | None


class GroupMap:
    def __init__(self, told: Mapping[str, Any], etag: str) -> None:
        self.etag = etag
        self._cluster = int(etag.removeprefix("W/").strip('"').partition("-")[0], 16)
        self._name: str = told["name"]
        self._version: int = told["version"]
        self._has_tasks = told["kind"] == "tasks"
        self._count: int = told["partition_count"]
        workers = {one["id"]: Holder(one["id"], one["address"], one["zone"]) for one in told["workers"]}
        self.owners = {
            one["partition"]: Owner(
                one["partition"],
                one["epoch"],
                one["state"],
                workers[one["worker"]] if one["state"] in ("held", "releasing") else None,
            )
            for one in told["partitions"]
            if not one.get("removed")
        }

    def is_newer_than(self, known: GroupMap) -> bool:
        if self._cluster == known._cluster:
            return self._version > known._version
        return may_follow(self._cluster, known._cluster)

    def owner(self, key: str) -> Owner:
        is_numbered = not self._has_tasks and self._count > 0
        owner = self.owners.get(f"partition-{partition_number(key, self._count)}" if is_numbered else key)
        if owner is None:
            what = "task" if self._has_tasks else "partition for"
            raise ClusterKitError("not_found", f"group '{self._name}' has no {what} '{key}'")
        return owner
