"""The rules that a store beside a node keeps so that nothing is lost: clients/cpp/sharding/protocol.md.

For all its partitions, as primary, as another owner, and while it copies. All of it runs on one event loop
and does no I/O: StorePorts reaches the other stores and the cluster, StoreData is the application's data.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable

from clusterkit.sharding.copies import Copies
from clusterkit.sharding.marks import Marks, mark_key
from clusterkit.sharding.messages import Code, Kind, StoreReply, StoreRequest, VersionedValue
from clusterkit.sharding.ownership import OwnershipMap, PartitionOwnership
from clusterkit.sharding.registration import Claim, Registration, Started
from clusterkit.sharding.shards import TIMEOUT_TICKS, TICK, End, Result, Shard, Shards, StoreData, StorePorts
from clusterkit.sharding.watched_data import WatchedData
from clusterkit.sharding.writes import Update, UpdateFunction, Write, Writes

CATCH_UP_LIMIT = 2.0  # seconds that a request waits for this node to hear of its epoch
_STOP_POLL = 0.01  # seconds


class StoreRules:
    def __init__(self, node: str, run: int, data: StoreData, ports: StorePorts) -> None:
        """`run` differs after each start."""
        self._data = WatchedData(data)
        self._ports = ports
        self._shards = Shards(node, run)
        self._marks = Marks(self._data, self._shards)
        self._registration = Registration(self._shards, self._marks, self._data, ports, self._begin_to_serve)
        self._writes = Writes(self._shards, self._marks, self._data, ports)
        self._copies = Copies(self._shards, self._marks, self._data, ports)
        self._map_changed = asyncio.Event()  # set when there is a newer map, or the store has started
        self._ticks: asyncio.Task[None] | None = None

    def start(self, claim: Claim, started: Started) -> None:
        """First of all."""
        self._registration.start(claim, started)
        self._ticks = self._ticks or asyncio.create_task(self._tick())

    def cancel_start(self) -> None:
        if not self._shards.started:
            self._registration.cancel()

    def is_in_sync(self) -> bool:
        """The store serves, and is in sync for every partition that it owns."""
        known, node = self._shards.map, self._shards.node
        if not self._shards.started or not self._registration.is_running:
            return False
        return all(node in now.whole for now in known.partitions if node in now.owners)

    async def stop(self) -> bool:
        """Hands the partitions over, and returns whether none depends on this store any more."""
        shards, loop = self._shards, asyncio.get_running_loop()
        self._registration.stop()
        report_deadline = loop.time() + TIMEOUT_TICKS * TICK  # Failure detection would not have taken longer.
        while shards.started:
            if self._registration.is_running:
                if loop.time() >= report_deadline:
                    break
            elif self._writes.is_idle:
                needed = [now for now in shards.map.partitions if shards.node in now.whole + now.merge_from]
                if not any(map(self._gets_successor, needed)):
                    return not needed
            await asyncio.sleep(_STOP_POLL)
        return False

    async def close(self) -> bool:
        """Hands the primaries over, but stays in sync. Returns whether the cluster has accepted that."""
        shards = self._shards
        if not (shards.started and await self._registration.close()):
            return False
        while not self._writes.is_idle or any(map(self._is_last_source, shards.map.partitions)):
            await asyncio.sleep(_STOP_POLL)
        return True

    def _is_last_source(self, now: PartitionOwnership) -> bool:
        """Another owner is copying, and no other store serves the partition."""
        node = self._shards.node
        return bool(now.filling) and now.primary in (node, None) and node in now.whole + now.merge_from

    def _gets_successor(self, now: PartitionOwnership) -> bool:
        """Another owner is copying, or is the primary and has yet to confirm that it works."""
        return bool(now.filling) or self._shards.map.store_of(now.primary or "").state == "running"

    def follow(self, ownership: OwnershipMap) -> None:
        """The newest that this node knows, as often as it likes."""
        if not ownership.is_newer_than(self._shards.map):  # The map is a repetition, or outdated.
            return
        if self._registration.is_forgotten_in(ownership):
            self._stop_serving()  # rule ReportAgainWhenForgotten
        changed = ownership.partitions.changed_since(self._shards.map.partitions)
        self._shards.map = ownership
        self._writes.is_behind = False
        self._registration.on_map()
        self._follow_changes(changed if self._shards.started else ())

    def primary_of(self, key: str) -> str | None:
        shards = self._shards
        return shards.ownership(shards.partition_of(key)).primary if shards.map.partitions else None

    async def write(self, key: str, data: bytes | None, deadline: float) -> Result:
        """As the primary. Ends once every owner has it, or at `deadline`, a time of the event loop."""
        return await self._submit(key, data, None, deadline)

    async def update(self, key: str, function: UpdateFunction, deadline: float) -> Result:
        """Atomically writes what `function` makes of the value. It runs at most once, and must not raise."""
        return await self._submit(key, None, Update(function), deadline)

    async def _submit(self, key: str, data: bytes | None, update: Update | None, deadline: float) -> Result:
        if not self._shards.started:
            return Result(End.NOT_PRIMARY)
        partition = self._shards.partition_of(key)
        if key == mark_key(partition):
            return Result(End.REFUSED, reason=f"the key {key} is the library's own")
        return await self._writes.carry_out(Write(partition, key, data, update=update), deadline)

    async def read(self, key: str, deadline: float) -> Result:
        """As the primary. Linearizable."""
        if not await self._ports.catch_up() or not self._shards.started:
            return Result(End.NOT_PRIMARY)
        partition = self._shards.partition_of(key)
        if why := self._shards.why_not_primary(partition):
            return why
        value = None if key == mark_key(partition) else self._data.read(partition, key)
        if value is None or value.version.epoch >= self._shards.shards[partition].primary_since:
            return Result(End.DONE, value=value)
        # A value of an earlier primary may not have reached every owner (rule RewriteInheritedValue).
        return await self._writes.carry_out(Write(partition, key, None, for_read=True), deadline)

    async def receive(self, request: StoreRequest) -> StoreReply:
        """Of another store or a client."""
        try:
            async with asyncio.timeout(CATCH_UP_LIMIT):
                while self._is_early(request):
                    await self._map_changed.wait()
        except TimeoutError:
            return StoreReply(Code.NOT_READY)
        epoch = self._shards.shards[request.partition].epoch
        try:
            if request.kind == Kind.FINISH:
                return StoreReply(await self._finish(request), epoch, self._shards.run)
            if request.kind == Kind.SETTLE:
                return await self._settle(request, epoch)
            return self._answer(request) if request.epoch == epoch else StoreReply(Code.OLD_EPOCH, epoch)
        except Exception:  # of the application, and logged
            return StoreReply(Code.NOT_READY, epoch)

    def _is_early(self, request: StoreRequest) -> bool:
        shards = self._shards
        if not shards.started or request.cluster not in (0, shards.map.cluster):
            return True
        partition = request.partition
        return partition >= len(shards.shards) or request.epoch > shards.shards[partition].epoch

    async def _finish(self, request: StoreRequest) -> Code:
        if self._shards.why_not_primary(request.partition):
            return Code.OLD_EPOCH
        write = Write(request.partition, request.key, request.value.data, earlier=request.value.version)
        result = await self._writes.carry_out(write, asyncio.get_running_loop().time() + CATCH_UP_LIMIT)
        if result.end == End.DONE:
            return Code.DONE
        return Code.REPLACED if result.end == End.UNKNOWN and result.value is not None else Code.NOT_READY

    async def _settle(self, request: StoreRequest, epoch: int) -> StoreReply:
        if self._shards.why_not_primary(request.partition):
            return StoreReply(Code.OLD_EPOCH, epoch)
        write = Write(request.partition, request.key, None, settles=True)
        result = await self._writes.carry_out(write, asyncio.get_running_loop().time() + CATCH_UP_LIMIT)
        if result.end != End.DONE or result.value is None:
            return StoreReply(Code.NOT_READY, epoch)
        return StoreReply(Code.DONE, epoch, self._shards.run, VersionedValue(result.value.version, None))

    def _answer(self, request: StoreRequest) -> StoreReply:
        partition, run = request.partition, self._shards.run
        shard = self._shards.shards[partition]
        if request.kind in (Kind.BEGIN_COPY, Kind.END_COPY):
            if shard.whole or self._shards.ownership(partition).merge_from:
                self._marks.try_to_mark(partition)  # a full disk must not keep the last copy here
            code = Code.DONE if shard.whole else Code.NOT_WHOLE
            return StoreReply(code, shard.epoch, run + shard.generation)
        now = self._shards.ownership(partition)
        if not now.whole:
            return StoreReply(Code.NOT_READY, shard.epoch)
        if request.kind == Kind.READ:
            # A client that asks all owners itself begins with this request, and cannot report a closed one.
            if now.primary == self._shards.node:
                for owner in now.whole:
                    self._writes.in_sync.needs(owner)
            return StoreReply(Code.DONE, shard.epoch, run, self._data.read(partition, request.key))
        if request.key == mark_key(partition):
            return StoreReply(Code.NOT_READY, shard.epoch)
        self._marks.mark(partition)
        self._data.keep(partition, request.key, request.value)
        return StoreReply(Code.DONE, shard.epoch, run)

    async def _tick(self) -> None:
        behind_for = 0
        while True:
            if self._shards.started and self._marks.sees_again():
                self._stop_serving()
            self._registration.tick()
            if self._shards.started:
                self._writes.tick()
            behind_for = behind_for + 1 if self._writes.is_behind else 0
            if behind_for and behind_for % TIMEOUT_TICKS == 0:
                self._registration.report_failure("its node does not get the newest changes of the cluster")
            await asyncio.sleep(TICK)

    def _begin_to_serve(self) -> None:
        shards = self._shards
        shards.shards = [
            Shard(may_have_data=self._may_have_data(partition), generation=next(shards.generations))
            for partition in range(len(shards.map.partitions))
        ]
        shards.started = True
        self._follow_changes(range(len(shards.shards)))

    def _may_have_data(self, partition: int) -> bool:
        """Returns whether the partition is to be dropped, should this store turn out not to own it."""
        mark = self._marks.known.get(partition)
        # If the marks could not be read, the cluster has not learned of this data. By the main rule of the
        # protocol, that is no reason to drop it.
        return mark.has_data if mark else not self._marks.is_blind

    def _stop_serving(self) -> None:
        for shard in self._shards.shards:
            shard.end()
        self._shards.shards = []
        self._shards.out_of_sync.clear()
        self._shards.started = False
        self._registration.start_over()

    def _follow_changes(self, partitions: Iterable[int]) -> None:
        for partition in partitions:
            shard, now = self._shards.shards[partition], self._shards.ownership(partition)
            if now.out_of_sync:
                self._shards.out_of_sync.add(partition)
            else:
                self._shards.out_of_sync.discard(partition)
            if shard.epoch != now.epoch:
                self._follow_one(partition, shard)
        self._map_changed.set()
        self._map_changed = asyncio.Event()

    def _follow_one(self, partition: int, shard: Shard) -> None:
        """What came between this epoch and the last one known needs no attention.

        A store that was away meanwhile copies by a new order.
        """
        now, node = self._shards.ownership(partition), self._shards.node
        shard.epoch = now.epoch
        if shard.whole and node not in now.whole:
            shard.generation = next(self._shards.generations)  # rule SourceWholeThroughoutCopy
        shard.whole = node in now.whole
        shard.may_have_data |= node in now.owners
        if shard.may_have_data:
            self._copies.schedule_mark_or_drop(partition)
        mark = self._marks.known.get(partition)
        has_data_as_non_owner = node not in now.owners and mark is not None and mark.has_data
        if not now.whole and has_data_as_non_owner:
            self._registration.offer()  # This may be the only copy (rule OfferingStoreIsOwner).
        shard.primary_since = (shard.primary_since or shard.epoch) if now.primary == node else 0
        order = now.filling.get(node, 0)
        if order != shard.order:
            if shard.copying:
                shard.copying.cancel()
            shard.copying = asyncio.create_task(self._copies.copy(partition, order)) if order else None
        shard.order = order
        shard.changed.set()  # writes under way begin again, or at the new primary
        shard.changed = asyncio.Event()
