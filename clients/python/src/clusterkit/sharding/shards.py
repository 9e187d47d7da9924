"""The state of a store's partitions, and the interfaces that the store's rules call."""

from __future__ import annotations

import asyncio
import itertools
from collections.abc import Coroutine
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any, Protocol, TypeVar
from weakref import WeakValueDictionary

from clusterkit.cluster_map import partition_number
from clusterkit.sharding.messages import Kind, StoreReply, StoreRequest, VersionedValue
from clusterkit.sharding.ownership import NO_MAP, PartitionOwnership
from clusterkit.sharding.reports import Report

__all__ = ["StoreData"]

RETRY = 0.1  # seconds; of a request that nobody answered, or that came too early
TICK = 0.5  # seconds between two heartbeats
TIMEOUT_TICKS = 6  # A store that is silent for this many ticks counts as failed.

T = TypeVar("T")


class StoreData(Protocol):
    """The functions of an application that access its local data.

    The library calls them one at a time on its own thread, and logs their exceptions.
    """

    def keep(self, partition: int, key: str, value: VersionedValue) -> None:
        """Stores `value` under `key`, unless the stored value has the same or a higher version.

        Store a deletion, whose `data` is None, like any other value. Raise an exception if the value cannot
        be stored. If such failures persist, the store counts as failed.
        """

    def read(self, partition: int, key: str) -> VersionedValue | None:
        """Returns the stored value of `key`, or None if the partition has none.

        Return a stored deletion as it was kept, and not as None. Raise an exception if the data cannot be
        read. If such failures persist, the store counts as failed.
        """

    def drop(self, partition: int) -> None:
        """Deletes all local data of a partition that this store no longer needs.

        The library calls it once the partition's new owners have all data. An exception is logged.
        """


class StorePorts(Protocol):
    """The requests of a store. A request that gets no response returns None or False."""

    async def send(self, to: str, request: StoreRequest) -> StoreReply | None:
        ...

    async def copy(self, partition: int, source: str) -> bool | None:
        """Brings everything that the store beside `source` has of the partition. May raise.

        None means that the copy did not begin, because its source or its order was gone by then.
        """

    async def report(self, report: Report) -> bool:
        """To the cluster. True: it was accepted, and StoreRules.follow was called with what came of it."""

    async def refresh(self) -> bool:
        """True: StoreRules.follow was called with what the node knows."""

    def heartbeat(self, run: int) -> None:
        ...

    async def catch_up(self) -> bool:
        """True: StoreRules.follow was called with everything that was committed before the call."""


class End(Enum):
    DONE = auto()
    NOT_PRIMARY = auto()  # `primary` is; nothing was written
    UNKNOWN = auto()  # the write may take effect, or may have; `value` is a later one
    REFUSED = auto()  # nothing was written


@dataclass(frozen=True)
class Result:
    end: End
    primary: str | None = None
    value: VersionedValue | None = None
    reason: str = ""  # for people: which store it is about


@dataclass
class Shard:
    epoch: int = 0  # known last; 0: none yet
    whole: bool = False
    may_have_data: bool = True
    generation: int = 0  # It changes when the store ceases to be in sync, and at a drop.
    primary_since: int = 0  # This store has been the primary since this epoch. It is 0 at other owners.
    order: int = 0  # to copy; 0: none
    last_number: int = 0
    copying: asyncio.Task[None] | None = None
    changed: asyncio.Event = field(default_factory=asyncio.Event)  # set when the epoch is another one
    # The writes of a key wait for its lock, and so run one after the other.
    write_queues: WeakValueDictionary[str, asyncio.Lock] = field(default_factory=WeakValueDictionary)

    def end(self) -> None:
        """The store does not serve any more."""
        if self.copying:
            self.copying.cancel()
        self.epoch = 0
        self.changed.set()

    async def unless_changed(self, work: Coroutine[Any, Any, T]) -> T | None:
        """None when the epoch changes before the work is done."""
        epoch = self.epoch
        changed, task = asyncio.create_task(self.changed.wait()), asyncio.create_task(work)
        try:
            await asyncio.wait((changed, task), return_when=asyncio.FIRST_COMPLETED)
            return task.result() if self.epoch == epoch else None
        finally:
            changed.cancel()
            task.cancel()


class Shards:
    """Of the store beside the node `node`."""

    def __init__(self, node: str, run: int) -> None:
        self.node = node
        self.run = run
        self.generations = itertools.count(1)
        self.started = False
        self.map = NO_MAP
        self.shards: list[Shard] = []
        self.out_of_sync: set[int] = set()  # These partitions have an owner that is out of sync.

    def ownership(self, partition: int) -> PartitionOwnership:
        return self.map.partitions[partition]

    def partition_of(self, key: str) -> int:
        return partition_number(key, len(self.map.partitions))

    def request(self, kind: Kind, partition: int, key: str = "") -> StoreRequest:
        return StoreRequest(kind, partition, self.ownership(partition).epoch, key, cluster=self.map.cluster)

    def why_not_primary(self, partition: int) -> Result | None:
        if not self.started:
            return Result(End.NOT_PRIMARY)
        now = self.ownership(partition)
        if now.primary == self.node:
            return None
        if now.primary:
            return Result(End.NOT_PRIMARY, now.primary)
        waits = f"waits for the store of {', '.join(now.waits_for)}"
        lacks = "has no in-sync owner: see 'clusterkit check'"
        return Result(End.NOT_PRIMARY, reason=f"partition-{partition} {waits if now.waits_for else lacks}")
