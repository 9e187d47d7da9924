"""Computes which worker holds a key from a group's map and its changes. It does no I/O."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from clusterkit.cluster_map import may_follow, partition_number
from clusterkit.errors import ClusterKitError
from clusterkit.groups.shared_dict import SharedDict

__all__ = ["Holder", "Owner"]


@dataclass(frozen=True)
class Holder:
    """The worker that holds a partition, as a router sees it.

    Attributes:
        id: The worker's ID.
        address: The address that the worker has advertised, or an empty string.
        zone: The zone that the worker has advertised, or an empty string.
    """

    id: str
    address: str
    zone: str


@dataclass(frozen=True)
class Owner:
    """A partition of a group with its worker, according to the client's cached map.

    Attributes:
        partition: The partition's name, such as `partition-7`, or the task's name.
        epoch: The fencing token, which increases with every grant of the partition.
        state: One of `free`, `held`, `releasing` and `reserved`. A `releasing` partition is still held, but
            its worker was told to release it. A `reserved` one waits for its worker to return.
        worker: The worker that holds the partition, or None while it is `free` or `reserved`.
    """

    partition: str
    epoch: int
    state: str
    worker: Holder | None


class GroupMap:
    def __init__(self, body: Mapping[str, Any], known: GroupMap | None = None) -> None:
        """A response with changes applies to `known`."""
        self.cursor: str = body["cursor"]
        self._cluster = int(body["cluster_id"], 16)
        self._name: str = body["name"]
        self._version: int = body["version"]
        self._has_tasks = body["kind"] == "tasks"
        self._count: int = body["partition_count"]
        base = None if body["full"] else known
        self._workers: SharedDict[Holder] = base._workers if base else SharedDict()
        self.owners: SharedDict[Owner] = base.owners if base else SharedDict()
        self._workers = self._workers.replaced(dict.fromkeys(body.get("removed_workers", ())))
        self._put_workers({w["id"]: Holder(w["id"], w["address"], w["zone"]) for w in body["workers"]})
        changes = {one["partition"]: self._parse_owner(one) for one in body["partitions"]}
        self.owners = self.owners.replaced(dict.fromkeys(body.get("removed_partitions", ())) | changes)

    def _parse_owner(self, record: Mapping[str, Any]) -> Owner | None:
        if record.get("removed"):
            return None
        worker = self._workers[record["worker"]] if record["state"] in ("held", "releasing") else None
        return Owner(record["partition"], record["epoch"], record["state"], worker)

    def _put_workers(self, workers: Mapping[str, Holder]) -> None:
        """The partitions are scanned only if a known worker has a new address or zone."""
        if any(self._workers.get(name, worker) != worker for name, worker in workers.items()):
            moved = {
                name: replace(owner, worker=workers[owner.worker.id])
                for name, owner in self.owners.items()
                if owner.worker and owner.worker.id in workers
            }
            self.owners = self.owners.replaced(moved)
        self._workers = self._workers.replaced(workers)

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
