"""What a store does with whole partitions: it copies, merges, marks and drops them.

The rules that comments name are in clients/cpp/sharding/protocol.md.
"""

from __future__ import annotations

import asyncio
import itertools
from collections import OrderedDict, deque

from clusterkit.sharding.marks import Marks
from clusterkit.sharding.messages import Code, Kind
from clusterkit.sharding.reports import Copied, CopiedBatch, Holding
from clusterkit.sharding.shards import RETRY, Shards, StorePorts
from clusterkit.sharding.watched_data import WatchedData

MAX_BATCH = 1024  # A node accepts this many reports in one request.
BATCH_PAUSE = 0.05  # Batches are this many seconds apart, because each makes all stores read the map.


class Copies:
    def __init__(self, shards: Shards, marks: Marks, data: WatchedData, ports: StorePorts) -> None:
        self._shards = shards
        self._marks = marks
        self._data = data
        self._ports = ports
        self._to_mark_or_drop: OrderedDict[int, None] = OrderedDict()  # This is a queue of partitions.
        self._calls: set[asyncio.Task[bool]] = set()  # of the application's `copy`
        self._turn = asyncio.Lock()
        self._unreported: deque[tuple[Copied, asyncio.Future[None]]] = deque()
        self._reporting: asyncio.Task[None] | None = None

    async def copy(self, partition: int, order: int) -> None:
        """Copies or merges the partition, and tries again until the cluster has accepted the report."""
        sources: list[str] = []  # These have not been copied yet.
        for attempt in itertools.count():
            sources = self._choose_sources(partition, attempt, remaining=sources)
            if sources and await self._mark_in_turn(partition):  # rule MarkBeforeNewEpoch
                while sources and await self._has_copied(partition, sources[-1]):
                    sources.pop()
                # The copy may have replaced this store's mark with its source's (rule CopiedMarkIsPartial).
                is_ready = not sources and self._marks.try_to_mark(partition)
                if is_ready and await self._report(Copied(partition, order)):
                    return
            await asyncio.sleep(RETRY)

    def _choose_sources(self, partition: int, attempt: int, remaining: list[str]) -> list[str]:
        """Returns the nodes that this attempt must copy from. The previous attempt has left `remaining`."""
        now = self._shards.ownership(partition)
        if now.whole:
            # Any in-sync owner has all data (rule CopyFromWholeOwner). Each attempt takes the next one, so
            # that one broken source does not block the copy.
            sources = [now.whole[attempt % len(now.whole)]]
        else:
            # Nobody is in sync, so each store in `merge_from` may have writes that the others lack (rules
            # MergeUnknownMarks and MergeBeforePromote). An interrupted merge continues with the rest.
            sources = remaining or list(now.merge_from)
        return [source for source in sources if source != self._shards.node]

    async def _report(self, copied: Copied) -> bool:
        """A batch that is accepted ends the order, which cancels this task. Otherwise it reports singly."""
        sent: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._unreported.append((copied, sent))
        if self._reporting is None or self._reporting.done():
            self._reporting = asyncio.create_task(self._report_batches())
        await sent
        return await self._ports.report(copied)

    async def _report_batches(self) -> None:
        while self._unreported:
            batch = [self._unreported.popleft() for _ in range(min(len(self._unreported), MAX_BATCH))]
            try:
                if copies := [copied for copied, sent in batch if not sent.cancelled()]:
                    await self._ports.report(CopiedBatch(copies))
            finally:
                for _, sent in batch:
                    if not sent.cancelled():
                        sent.set_result(None)
            await asyncio.sleep(BATCH_PAUSE)

    async def _mark_in_turn(self, partition: int) -> bool:
        """Marks at most one partition per turn of the loop, for the reason in schedule_mark_or_drop()."""
        async with self._turn:
            await asyncio.sleep(0)
            return self._marks.try_to_mark(partition)

    async def _has_copied(self, partition: int, source: str) -> bool:
        """Copies the partition from `source`, and returns whether that copy counts."""
        # A source that agrees knows the epoch of this copy (rule CopyRequestsCheckEpoch). So a write that
        # the copy misses is also sent to this store (rule WriteToFillingOwners).
        run_before = await self._ask(source, Kind.BEGIN_COPY, partition)
        if run_before is None:
            return False
        call = asyncio.create_task(self._call(partition, source))  # It continues when the order ends.
        self._calls.add(call)
        call.add_done_callback(self._calls.discard)
        if not await asyncio.shield(call):
            return False
        # Another `run` means that the source has restarted or was not in sync all the time. It may then have
        # lost data that was still to be copied (rule SourceWholeThroughoutCopy).
        return await self._ask(source, Kind.END_COPY, partition) == run_before

    async def _ask(self, source: str, kind: Kind, partition: int) -> int | None:
        """Returns the source's `run`, or None if it is silent, refuses, or is no longer a source."""
        shard = self._shards.shards[partition]
        # The requests to a source that hangs time out a few at a time, which would take minutes.
        sending = asyncio.create_task(self._ports.send(source, self._shards.request(kind, partition)))
        try:
            while not sending.done():
                if not self._shards.ownership(partition).is_source(source):
                    return None
                await shard.unless_changed(asyncio.wait([sending]))
        finally:
            sending.cancel()
        reply = sending.result()
        is_merge = not self._shards.ownership(partition).whole  # No source of a merge is in sync.
        allowed = (Code.DONE, Code.NOT_WHOLE) if is_merge else (Code.DONE,)
        return reply.run if reply is not None and reply.code in allowed else None

    async def _call(self, partition: int, source: str) -> bool:
        cluster, raised = self._shards.map.cluster, None
        copied: bool | None = False
        try:
            copied = await self._ports.copy(partition, source)
        except Exception as error:
            raised = error
        if copied is not None and not copied:
            self._data.log_raised("copy", partition, raised, f" from node {source}")
        if self._shards.started and self._shards.map.cluster == cluster:
            self._marks.doubt(partition)
            self.schedule_mark_or_drop(partition)
        return bool(copied)

    def schedule_mark_or_drop(self, partition: int) -> None:
        """One runs per turn of the loop, so that thousands of them delay neither writes nor heartbeats."""
        if not self._to_mark_or_drop:
            asyncio.get_running_loop().call_soon(self._mark_or_drop_next)
        self._to_mark_or_drop[partition] = None

    def _mark_or_drop_next(self) -> None:
        partition = self._to_mark_or_drop.popitem(last=False)[0]
        if self._to_mark_or_drop:
            asyncio.get_running_loop().call_soon(self._mark_or_drop_next)
        if not self._shards.started or partition >= len(self._shards.shards):
            return
        now = self._shards.ownership(partition)
        if self._shards.node not in now.owners:
            self._drop_if_others_have_it(partition)
        elif self._shards.node in now.whole and not self._marks.is_current(partition):
            self._marks.try_to_mark(partition)

    def _drop_if_others_have_it(self, partition: int) -> None:
        """Drops a partition that this store does not own, unless its data may still be needed."""
        shard = self._shards.shards[partition]
        mark = self._marks.known.get(partition)
        # A partition without a primary may be waiting for this store's data (rule DropOnlyWhenOthersServe).
        is_served_by_others = bool(self._shards.ownership(partition).primary)
        if not shard.may_have_data or not is_served_by_others:
            return
        shard.may_have_data = False
        # A copy that is still reading from this store must not count (rule SourceWholeThroughoutCopy).
        shard.generation = next(self._shards.generations)
        try:
            self._data.drop(partition)
            if mark is not None:  # The drop deletes the mark too, so the new one is written afterwards.
                self._marks.mark(partition, Holding.DROPPED)
        except Exception:  # The error is already logged. Surplus data does no harm.
            return
