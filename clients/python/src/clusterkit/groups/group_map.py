"""Which worker holds which key, computed from a group's map and its changes. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from clusterkit.cluster_map import is_full, may_follow, partition_number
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
    def __init__(self, told: Mapping[str, Any], etag: str, known: GroupMap | None = None) -> None:
        """A response with changes applies to `known`. An older node names its cluster in the ETag."""
        self.etag = etag
        self.cursor: str = told.get("cursor", "")
        self._cluster = int(told.get("cluster_id", etag).removeprefix("W/").strip('"').partition("-")[0], 16)
        self._name: str = told["name"]
        self._version: int = told["version"]
        self._has_tasks = told["kind"] == "tasks"
        self._count: int = told["partition_count"]
        base = None if is_full(told) else known
        self._workers: dict[str, Holder] = base._workers.copy() if base else {}
        self.owners: dict[str, Owner] = base.owners.copy() if base else {}
        for name in told.get("removed_workers", ()):
            self._workers.pop(name, None)
        for name in told.get("removed_partitions", ()):
            self.owners.pop(name, None)
        self._put_workers({w["id"]: Holder(w["id"], w["address"], w["zone"]) for w in told["workers"]})
        for one in told["partitions"]:
            if one.get("removed"):
                self.owners.pop(one["partition"], None)
                continue
            worker = self._workers[one["worker"]] if one["state"] in ("held", "releasing") else None
            self.owners[one["partition"]] = Owner(one["partition"], one["epoch"], one["state"], worker)

    def _put_workers(self, workers: Mapping[str, Holder]) -> None:
        """The partitions are scanned only if a known worker has a new address or zone."""
        if any(self._workers.get(name, worker) != worker for name, worker in workers.items()):
            for name, owner in self.owners.items():
                if owner.worker and owner.worker.id in workers:
                    self.owners[name] = replace(owner, worker=workers[owner.worker.id])
        self._workers.update(workers)

    def may_replace(self, known: GroupMap) -> bool:
        if self._cluster == known._cluster:
            return self._version >= known._version
        return may_follow(self._cluster, known._cluster)

    def owner(self, key: str) -> Owner:
        is_numbered = not self._has_tasks and self._count > 0
        owner = self.owners.get(f"partition-{partition_number(key, self._count)}" if is_numbered else key)
        if owner is None:
            what = "task" if self._has_tasks else "partition for"
            raise ClusterKitError("not_found", f"group '{self._name}' has no {what} '{key}'")
        return owner
