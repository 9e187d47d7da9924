"""What a store does with whole partitions: it copies, merges, marks and drops them."""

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
        self._chores: OrderedDict[int, None] = OrderedDict()  # partitions to mark or to drop
        self._calls: set[asyncio.Task[bool]] = set()  # of the application's `copy`
        self._turn = asyncio.Lock()
        self._unreported: deque[tuple[Copied, asyncio.Future[None]]] = deque()
        self._reporting: asyncio.Task[None] | None = None

    async def copy(self, partition: int, order: int) -> None:
        """From one whole owner, or in a merge from everybody who has offered data. Until it is accepted."""
        sources: list[str] = []  # still to copy from
        for attempt in itertools.count():
            now = self._shards.ownership(partition)
            sources = [now.whole[attempt % len(now.whole)]] if now.whole else sources or [*now.merge_from]
            sources = [source for source in sources if source != self._shards.node]
            if sources and await self._mark_in_turn(partition):
                while sources and await self._has_copied(partition, sources[-1]):
                    sources.pop()
                is_ready = not sources and self._marks.try_to_mark(partition)
                if is_ready and await self._report(Copied(partition, order)):
                    return
            await asyncio.sleep(RETRY)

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
        """One in each turn of the loop, as chores are."""
        async with self._turn:
            await asyncio.sleep(0)
            return self._marks.try_to_mark(partition)

    async def _has_copied(self, partition: int, source: str) -> bool:
        """The source knows of this copy: what it lacks by then comes here as a new write."""
        before = await self._ask(source, Kind.BEGIN_COPY, partition)
        if before is None:
            return False
        call = asyncio.create_task(self._call(partition, source))  # it goes on when the order ends
        self._calls.add(call)
        call.add_done_callback(self._calls.discard)
        # A source that has started anew, or was not whole all the time, may have lost what was still to come.
        return await asyncio.shield(call) and await self._ask(source, Kind.END_COPY, partition) == before

    async def _ask(self, source: str, kind: Kind, partition: int) -> int | None:
        """The source's `run`. In a merge nobody is whole."""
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
        allowed = (Code.DONE,) if self._shards.ownership(partition).whole else (Code.DONE, Code.NOT_WHOLE)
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
            self.add_chore(partition)
        return bool(copied)

    def add_chore(self, partition: int) -> None:
        """One in each turn of the loop, so that thousands hold up neither writes nor heartbeats."""
        if not self._chores:
            asyncio.get_running_loop().call_soon(self._do_next_chore)
        self._chores[partition] = None

    def _do_next_chore(self) -> None:
        partition = self._chores.popitem(last=False)[0]
        if self._chores:
            asyncio.get_running_loop().call_soon(self._do_next_chore)
        if not self._shards.started or partition >= len(self._shards.shards):
            return
        now = self._shards.ownership(partition)
        if self._shards.node not in now.owners:
            self._drop_if_others_have_it(partition)
        elif self._shards.node in now.whole and not self._marks.is_current(partition):
            self._marks.try_to_mark(partition)

    def _drop_if_others_have_it(self, partition: int) -> None:
        known, shard = self._shards.map, self._shards.shards[partition]
        mark = self._marks.known.get(partition)
        is_forgotten = not known.tracks_stores and mark is not None and mark.cluster != known.cluster
        if not shard.may_have_data or not self._shards.ownership(partition).primary or is_forgotten:
            return
        shard.may_have_data = False
        shard.life = next(self._shards.lives)
        try:
            self._data.drop(partition)
            if mark is not None:
                self._marks.mark(partition, Holding.DROPPED)
        except Exception:  # it is logged, and data that is too much does no harm
            return
