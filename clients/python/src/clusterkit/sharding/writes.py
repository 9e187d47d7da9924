"""Writes of a primary: to all owners, one after the other for each key, also while owners change.

The rules and sections that comments name are in clients/cpp/sharding/protocol.md.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace

from clusterkit.sharding import lineage
from clusterkit.sharding.in_sync import InSyncWatch
from clusterkit.sharding.marks import Marks
from clusterkit.sharding.messages import Code, Kind, StoreReply, StoreRequest, VersionedValue, WriteVersion
from clusterkit.sharding.shards import RETRY, End, Result, Shard, Shards, StoreData, StorePorts

UpdateFunction = Callable[[bytes | None], bytes | None]


def _foreign_value(write: Write, present: VersionedValue) -> Result:
    """Data without marks has come into a new cluster: `keep` would ignore the write."""
    return Result(
        End.UNKNOWN if write.value else End.REFUSED,
        reason=f"the key has a value of epoch {present.version.epoch}, which this cluster has not reached: "
        "if the data is of an earlier cluster, run 'clusterkit adopt --above EPOCH' with the highest epoch "
        "in all stores",
    )


@dataclass
class Update:
    """An update is never written over another value than the one that its function has seen."""

    function: UpdateFunction
    base: lineage.Attempt = (0, 0)
    attempts: set[lineage.Attempt] = field(default_factory=set)


@dataclass(eq=False)
class Write:
    partition: int
    key: str
    data: bytes | None
    for_read: bool = False  # A read has found a value from before this store became the primary.
    earlier: WriteVersion | None = None  # The write had this version when another primary took over.
    update: Update | None = None
    settles: bool = False  # It stores the present value at all owners, to decide on an interrupted update.
    first_epoch: int = 0
    value: VersionedValue | None = None  # as it was sent last
    missing: set[str] = field(default_factory=set)  # owners that have not stored it
    waited: Counter[str] = field(default_factory=Counter)  # ticks, for each of them


class Writes:
    def __init__(self, shards: Shards, marks: Marks, data: StoreData, ports: StorePorts) -> None:
        self.in_sync = InSyncWatch(shards, ports)
        self.is_behind = False  # another store has shown a newer epoch than the node's
        self._shards = shards
        self._marks = marks
        self._data = data
        self._ports = ports
        self._begun: dict[tuple[int, str], Write] = {}  # by partition and key

    @property
    def is_idle(self) -> bool:
        return not self._begun

    def tick(self) -> None:
        max_waits: Counter[str] = Counter()
        for write in self._begun.values():
            write.waited = Counter({owner: write.waited[owner] + 1 for owner in sorted(write.missing)})
            max_waits |= write.waited
        self.in_sync.tick(max_waits)

    async def carry_out(self, write: Write, deadline: float) -> Result:
        """`deadline` is a time of the running event loop."""
        shard = self._shards.shards[write.partition]
        queue = shard.write_queues.setdefault(write.key, asyncio.Lock())
        name = (write.partition, write.key)
        try:
            async with asyncio.timeout_at(deadline), queue:
                if not shard.epoch:
                    return Result(End.NOT_PRIMARY)
                if why := self._shards.why_not_primary(write.partition):
                    return why
                self._begun[name] = write
                try:
                    return await self._run_to_completion(write, shard)
                finally:
                    if self._begun.get(name) is write:
                        del self._begun[name]
        except TimeoutError:
            first = write if write.value else self._begun.get(name, write)
            silent = ", ".join(sorted(first.missing))
            reason = silent and f"the store of {silent} did not take the write in time"
            # Whoever is sent to a primary asks it at once, and this one has its hands full.
            return Result(End.UNKNOWN if write.value else End.NOT_PRIMARY, reason=reason)

    async def _run_to_completion(self, write: Write, shard: Shard) -> Result:
        while shard.epoch:  # else the store does not serve any more
            is_primary = self._shards.why_not_primary(write.partition) is None
            if result := await (self._store(write, shard) if is_primary else self._hand_over(write, shard)):
                return result
        return Result(End.UNKNOWN)

    async def _store(self, write: Write, shard: Shard) -> Result | None:
        """Makes one attempt as the primary.

        Returns None if the epoch changes meanwhile. The caller then tries again with the new owners (rule
        RestartWriteOnNewEpoch).
        """
        self._marks.mark(write.partition)  # rule MarkBeforeNewEpoch
        present = self._data.read(write.partition, write.key)
        if present is not None and present.version.epoch > shard.epoch:
            return _foreign_value(write, present)
        if write.update:
            if not write.update.attempts:
                write.update.base = lineage.attempt_of(present)
                write.data = write.update.function(present.data if present else None)
            # If the value has changed since the function saw it, another attempt would overwrite that change.
            # The key is settled instead, which decides on the earlier attempts (rule UpdateKeepsItsBase).
            write.settles = lineage.attempt_of(present) != write.update.base
        value = self._choose_value(write, shard, present)
        if isinstance(value, Result):
            return value
        write.value = value
        owners = self._shards.ownership(write.partition)
        write.missing = {*owners.whole, *owners.filling} - {self._shards.node}  # rule WriteToFillingOwners
        request = replace(self._shards.request(Kind.KEEP, write.partition, write.key), value=value)
        if not await shard.unless_changed(self._store_at(write, sorted(write.missing), request)):
            return None
        # Reads are served from this store, and must not see what only it has (rule PrimaryWritesLast).
        self._data.keep(write.partition, write.key, value)
        return self._result_of(write, value)

    def _choose_value(
        self, write: Write, shard: Shard, present: VersionedValue | None
    ) -> VersionedValue | Result:
        """Returns the value of the next attempt, or the result if nothing has to be sent.

        `present` is the key's value in this store. A write that was handed over is decided by the table in
        the section "A new primary during a write".
        """
        if write.earlier is not None:
            written = lineage.written_as(present)
            if lineage.before_rewrite(written) == write.earlier:
                # This store has the write already, but other owners may lack it.
                return self._rewrite_present(write, shard, present)
            if lineage.may_have_replaced(written, write.earlier):
                # Either the write took effect and was overwritten, and then it must not come back, or it is
                # in no store. This store cannot tell which.
                return Result(End.UNKNOWN, self._shards.node, present)
        if write.settles or write.for_read:
            return self._rewrite_present(write, shard, present)
        return self._with_new_version(write, shard, present)

    def _rewrite_present(
        self, write: Write, shard: Shard, present: VersionedValue | None
    ) -> VersionedValue | Result:
        """Returns the present value for all owners to store, or the result if that is not necessary."""
        # All owners have a value that this store wrote as the primary (rule PrimaryWritesLast). To settle a
        # key, the value must also be of the present epoch, so that no attempt of an older one can replace it.
        min_epoch = shard.epoch if write.settles else shard.primary_since
        if present and present.version.epoch >= min_epoch:
            return self._result_of(write, present)
        # A read has nothing to rewrite for a missing key. Settling writes it as deleted (section "Updates").
        if present is None and not write.settles:
            return Result(End.DONE)
        # With the number 0, the value is older than every write of this epoch (rule RewriteInheritedValue).
        version = WriteVersion(shard.epoch, 0, lineage.rewrite_of(lineage.written_as(present)))
        return VersionedValue(version, present.data if present else None)

    def _with_new_version(self, write: Write, shard: Shard, present: VersionedValue | None) -> VersionedValue:
        """Returns the write's data with a version above that of `present` (rule UniqueVersionPerWrite).

        The version's `writer` records where the value comes from, which a later primary needs to decide on
        an interrupted write.
        """
        # Clients that write to all owners themselves have numbers of their own.
        shard.last_number = max(shard.last_number, present.version.number if present else 0) + 1
        write.first_epoch = write.first_epoch or shard.epoch
        if write.update:
            writer = lineage.update_of(present, shard.primary_since)
            write.update.attempts.add((shard.epoch, shard.last_number))
        elif write.earlier:
            writer = lineage.rewrite_of(write.earlier)
        elif write.first_epoch != shard.epoch:
            writer = lineage.retry_since(write.first_epoch)
        else:
            writer = b""
        return VersionedValue(WriteVersion(shard.epoch, shard.last_number, writer), write.data)

    def _result_of(self, write: Write, stored: VersionedValue) -> Result:
        """Returns the result of a write, given that all owners have `stored`."""
        if not write.update:
            return Result(End.DONE, value=stored)
        applied = lineage.was_applied(write.update.attempts, stored)
        if applied is None:
            reason = "the primary changed during the update, and the key has been overwritten since"
            return Result(End.UNKNOWN, reason=reason)
        if applied:
            return Result(End.DONE, value=replace(stored, data=write.data))
        # No attempt can take effect any more, so the client may safely repeat the update at the primary.
        return Result(End.NOT_PRIMARY, self._shards.ownership(write.partition).primary)

    async def _store_at(self, write: Write, owners: Iterable[str], request: StoreRequest) -> bool:
        """Asks silent owners again, until the cluster takes them out: then there is a new epoch."""
        missing, shard = write.missing, self._shards.shards[write.partition]

        async def store_at(owner: str) -> None:
            while True:
                self.in_sync.needs(owner)
                reply = await self._ports.send(owner, request)
                if reply is not None and reply.code != Code.NOT_READY:
                    self.in_sync.answered(owner)
                    del write.waited[owner]
                    self.is_behind |= 0 < shard.epoch < reply.epoch
                if reply is not None and reply.code == Code.DONE:
                    return missing.discard(owner)
                await asyncio.sleep(RETRY)

        async with asyncio.TaskGroup() as group:
            for owner in owners:
                group.create_task(store_at(owner))
        return True

    async def _hand_over(self, write: Write, shard: Shard) -> Result | None:
        """Has the new primary decide on a write that this store began, and that some owners may have.

        Returns None if the epoch changes before the new primary has responded. The caller then tries again.
        """
        primary = self._shards.ownership(write.partition).primary
        write.missing = set()
        if write.update:
            # Finishing an update could overwrite a value that its function has not seen. The new primary only
            # settles the key, and the settled version shows the outcome (rule UpdateIsNotHandedOver).
            request = self._shards.request(Kind.SETTLE, write.partition, write.key)
            reply = await shard.unless_changed(self._ask_primary(primary, request))
            if reply is None:
                return None
            return self._result_of(write, reply.value) if reply.value else Result(End.UNKNOWN)
        only_rewrites = write.for_read or write.settles
        if only_rewrites or write.value is None:
            # No owner has got new data from this write, so the caller can simply ask the new primary.
            return Result(End.NOT_PRIMARY, primary)
        # The new primary finishes a set, so that a move fails no write (section "A new primary during a
        # write"). After several handovers, the write is still named by the version that it had at the first.
        write.earlier = write.earlier or write.value.version
        value = VersionedValue(write.earlier, write.data)
        request = replace(self._shards.request(Kind.FINISH, write.partition, write.key), value=value)
        reply = await shard.unless_changed(self._ask_primary(primary, request))
        if reply is None:
            return None
        return Result(End.DONE if reply.code == Code.DONE else End.UNKNOWN, value=value)

    async def _ask_primary(self, primary: str | None, request: StoreRequest) -> StoreReply:
        while True:
            reply = await self._ports.send(primary, request) if primary else None
            if reply is not None and reply.code in (Code.DONE, Code.REPLACED):
                return reply
            await asyncio.sleep(RETRY)
