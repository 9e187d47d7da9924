"""A store's registration: it reports its start with its marks, and says when it cannot write.

It reports again whenever the cluster has forgotten it or counts it as failed.
"""

from __future__ import annotations

import asyncio
import logging
from collections.abc import Callable
from enum import Enum, auto

from clusterkit.sharding.backoff import Backoff
from clusterkit.sharding.marks import Marks
from clusterkit.sharding.ownership import OwnershipMap, StoreStatus
from clusterkit.sharding.reports import Failure, Start
from clusterkit.sharding.shards import RETRY, Shards, StorePorts
from clusterkit.sharding.watched_data import Verdict, WatchedData

_MAX_PROBLEM_LENGTH = 128  # characters: each may take four bytes

_log = logging.getLogger("clusterkit")


class Claim(Enum):
    """Has the store every write that it ever took?"""

    COMPLETE = auto()
    INCOMPLETE = auto()
    COMPLETE_UNLESS_WIPED = auto()  # its marks tell


# Gets the reason when the store's data is of another cluster, and None when the start is accepted.
Started = Callable[[str | None], None]


class Registration:
    def __init__(
        self, shards: Shards, marks: Marks, data: WatchedData, ports: StorePorts, begin: Callable[[], None]
    ) -> None:
        """`begin` is called when the store may act."""
        self._shards = shards
        self._marks = marks
        self._data = data
        self._ports = ports
        self._begin = begin
        self._claim = Claim.INCOMPLETE
        self._started: Started | None = None
        self._attempts: asyncio.Task[None] | None = None
        self._reporting: asyncio.Task[bool] | None = None
        self._sent: tuple[int, int] | None = None  # in which cluster, after which start
        self._serves_in: int | None = None
        self._refused_in: int | None = None
        self._has_failed = self._was_accepted = self._is_stopping = self._is_closing = False
        self._backoff = Backoff()

    def start(self, claim: Claim, started: Started) -> None:
        """Tries until it is accepted; after a refusal again when the cluster has adopted the data."""
        self._is_stopping = False
        if self._serves_in is not None:  # the caller has given up waiting, and tries again
            return started(None)
        self.cancel()
        self._claim, self._started = Claim.COMPLETE if self._was_accepted else claim, started
        self._attempt()

    def cancel(self) -> None:
        """Of a start that is not accepted yet."""
        if self._attempts:
            self._attempts.cancel()
        self._attempts = self._started = self._refused_in = None

    def stop(self) -> None:
        """Reports the store as failing, so that the other owners take over until the next start()."""
        self._is_stopping = True
        if self.is_running:
            self.report_failure("it was stopped")

    async def close(self) -> bool:
        """Reports once that the store is being closed. Returns False if the cluster has not accepted that."""
        self._is_closing = True
        report = Failure(self._shards.run, "it was closed", closing=True)
        return not self.is_running or await self._ports.report(report)

    @property
    def is_running(self) -> bool:
        """The cluster regards this run of the store as working."""
        return self._own.state == "running" and self._own.run == self._shards.run

    def is_forgotten_in(self, ownership: OwnershipMap) -> bool:
        """The cluster of this map does not know the store's start."""
        is_known = ownership.store_of(self._shards.node).is_known
        return self._serves_in is not None and (ownership.cluster != self._serves_in or not is_known)

    def start_over(self) -> None:
        self._serves_in = None
        self._attempt()

    def offer(self) -> None:
        """The store has data that a partition without a whole owner may need."""
        self._attempt()

    def on_map(self) -> None:
        known = self._shards.map
        if self._own.has_failed and not self._has_failed:
            self._backoff.failed()
        self._has_failed = self._own.has_failed
        if self._refused_in is not None:
            if self._refused_in != known.cluster or not self._is_refused():
                self._attempt()
        elif self._serves_in is not None and not self._own.run:
            self._attempt()  # The cluster forgets the runs when the handoff mode changes.

    def tick(self) -> None:
        if self._serves_in is not None or self._attempts or self._refused_in is not None:
            self._ports.heartbeat(self._shards.run)
        if self._is_stopping:
            return self.stop()
        if self._serves_in is None or self._attempts or self._is_closing:
            return
        if self._own.has_failed:
            if self._backoff.is_over() and self._marks.can_write():
                self._attempt()
            return
        verdict = self._data.judge()
        if verdict == Verdict.BROKEN or (verdict == Verdict.DOUBTFUL and not self._marks.can_write()):
            self.report_failure(self._data.problem)

    def report_failure(self, problem: str) -> None:
        """Others are to go on without this store for a while."""
        if self._reporting is None or self._reporting.done():
            line = "".join(c if c.isprintable() else "?" for c in problem[:_MAX_PROBLEM_LENGTH])
            self._reporting = asyncio.create_task(self._ports.report(Failure(self._shards.run, line)))

    @property
    def _own(self) -> StoreStatus:
        return self._shards.map.store_of(self._shards.node)

    def _is_refused(self) -> bool:
        return self._own.state == "foreign" and self._own.run == self._shards.run

    def _attempt(self) -> None:
        if self._is_stopping or self._is_closing:
            return
        self._refused_in = None
        self._attempts = self._attempts or asyncio.create_task(self._register())

    async def _register(self) -> None:
        while not (await self._ports.refresh() and await self._is_decided()):
            await asyncio.sleep(RETRY)
        self._attempts = self._sent = None
        if self._is_refused():
            self._refused_in, refusal = self._shards.map.cluster, self._own.problem
            _log.error("the store is refused: %s", refusal)
            if self._started:
                self._started(refusal)
            return
        self._claim, self._was_accepted = Claim.COMPLETE, True
        self._data.clear_faults()
        started, self._started = self._started, None
        if started:
            started(None)
        served, self._serves_in = self._serves_in is not None, self._shards.map.cluster
        if not served:
            self._begin()
        self.on_map()

    async def _is_decided(self) -> bool:
        """An attempt whose answer was lost must not count twice, or all copies would restart."""
        if self._sent is None or self._own.run != self._shards.run or not self._has_outcome():
            start = self._describe()
            if start is None:
                return False
            self._sent = (self._shards.map.cluster, self._own.start)
            if not await self._ports.report(start):
                return False
        sent, self._sent = self._sent, None
        is_known = self._own.is_known or self._is_refused()
        return sent is not None and sent[0] == self._shards.map.cluster and is_known

    def _has_outcome(self) -> bool:
        return self._sent is not None and (self._is_refused() or self._own.start != self._sent[1])

    def _describe(self) -> Start | None:
        """None: the application raises, which is logged."""
        try:
            self._marks.read_all()
            if self._claim == Claim.COMPLETE_UNLESS_WIPED:
                self._claim = Claim.COMPLETE if self._marks.has_own() else Claim.INCOMPLETE
            if self._claim == Claim.INCOMPLETE:
                self._marks.mark_all_partial()
        except Exception:
            return None
        known, complete = self._shards.map, self._claim == Claim.COMPLETE
        marks = list(self._marks.known.values())
        return Start(complete, self._shards.run, known.cluster, self._own.start, marks)
