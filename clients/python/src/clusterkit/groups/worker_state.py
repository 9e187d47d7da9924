"""What a worker may work on, and what it has to tell the cluster. Pure; one thread.

The twin of clients/cpp/client/worker_state.cpp. core/groups/README.md has the rules that the comments name.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple

_MAX_STOP_TIME = 60.0  # This is a group's default release_timeout.
_MAX_FAILURES_PER_REQUEST = 256
# Work that fails this many times in a row, however long each attempt ran, gives its partition back.
_MAX_FAILED_STARTS = 4


class Granted(NamedTuple):
    partition: str
    epoch: int
    release: bool = False


class Failure(NamedTuple):
    partition: str
    epoch: int
    reason: str


class Step(NamedTuple):
    kind: Literal["start", "stop"]
    partition: str
    epoch: int


@dataclass(frozen=True)
class Report:
    """The part of a request that the rules decide."""

    number: int
    sent: float
    version: int
    released: Sequence[Granted]
    leaving: bool
    wait: float  # how long the cluster may hold the response back
    confirmed_count: int = 0  # Unless this is 0, no work uses another partition count.
    failed: Sequence[Failure] = ()


@dataclass(frozen=True)
class Response:
    version: int
    lease: float
    grants: Sequence[Granted]
    partition_count: int = 0  # This is 0 in a group of tasks.


class WorkerState:
    """Times are seconds of a clock that goes on during a suspend."""

    def __init__(self, stop_time: float, follows_count: bool = False) -> None:
        """Work is told to stop `stop_time` before the lease ends.

        `follows_count` means that the work takes the partition count from its grants.
        """
        self.partition_count = 0  # Work that starts now uses this count.
        self._follows_count, self._count_was_refused, self._sent_count = follows_count, False, 0
        self._counts: dict[str, int] = {}  # This has the count that each partition's work uses.
        self.lease_end = -math.inf  # no work may run beyond it
        self._stop_time = stop_time
        self._grants: dict[str, Granted] = {}  # as last heard
        self._work: dict[str, int] = {}  # the epoch of each partition's work
        self._stopping: dict[str, float] = {}  # This has the time at which each work was told to stop.
        self._forfeited: set[str] = set()  # The cluster has already taken these partitions from their work.
        self._failures: dict[str, Failure] = {}
        self._sent_failures: set[Failure] = set()
        self._failed_starts: dict[Granted, int] = {}
        self._sent_releases: set[Granted] = set()  # the releases of the last request
        self._version = self._last_request = self._last_ignored = 0
        self._lease = 0.0
        self._has_lease = self._leaving = self._sent_leaving = False

    def request(self, now: float) -> Report:
        """Requests may overlap: a release must not wait behind a request that waits."""
        self._last_request += 1
        self._sent_releases, self._sent_leaving = self._released(), self._leaving
        # Two waits pass from one request to the response of the next. Half the lease is left for other nodes.
        spare = self.lease_end - now - self._lease / 2
        wait = min(max(spare, 0.0), self._lease / 4) if self._has_lease else 0.0
        count = self._sent_count = self._count_to_confirm()
        self._sent_failures = self._failures_to_report()
        released = sorted(self._sent_releases)
        failed = sorted(self._sent_failures)[:_MAX_FAILURES_PER_REQUEST]
        return Report(self._last_request, now, self._version, released, self._leaving, wait, count, failed)

    def has_unsent_changes(self) -> bool:
        """Whether a request would carry something that the last one did not."""
        if self._count_to_confirm() not in (0, self._sent_count):
            return True
        if not self._failures_to_report() <= self._sent_failures:
            return True
        return self._leaving != self._sent_leaving or not self._released() <= self._sent_releases

    def heard(self, request: Report, response: Response, now: float) -> bool:
        """False: the response is ignored."""
        end = request.sent + response.lease  # rule Sent
        if request.number <= self._last_ignored or (not self._has_lease and now >= end - self._stop_time):
            return False
        if response.version < self._version:  # rule Order
            return False
        self._version, self._lease, self._has_lease = response.version, response.lease, True
        self.partition_count = response.partition_count
        self._count_was_refused = False
        # A split also changes an epoch, so a new one shows the end of a grant only after the lease has ended.
        if now >= self.lease_end:
            for partition, epoch, _ in response.grants:
                if self._work.get(partition, epoch) != epoch:
                    self._forfeited.add(partition)
        self.lease_end = max(self.lease_end, end)
        self._grants = {grant.partition: grant for grant in response.grants}
        return True

    def ended(self, request: Report) -> None:
        """The cluster has said that it renews the lease no more."""
        if request.number > self._last_ignored:
            self.lapse()

    def count_refused(self, request: Report) -> bool:
        """Stops confirming the count until the next response. Returns True if the worker needs a new run.

        The cluster ties an expired run to the count that it had then.
        """
        self._count_was_refused = True
        if request.confirmed_count or request.number <= self._last_ignored:
            return False
        self.lapse()
        return True

    def advance(self, now: float) -> list[Step]:
        """What to begin now, and what to end. stopped() follows each stop when that work has ended."""
        if now >= self.stops_at:
            self.lapse()
        self._review_failures(now)
        steps = []
        for partition, epoch in self._work.items():
            goes_on = not self._leaving and self._grants.get(partition) == Granted(partition, epoch)
            goes_on &= self._counts[partition] == self.partition_count and partition not in self._failures
            if not goes_on and partition not in self._stopping:
                self._stopping[partition] = now
                steps.append(Step("stop", partition, epoch))
        if self._uses_other_count():  # That work also covers the keys of the new partitions.
            return steps
        for partition, epoch, release in self._grants.values():
            if not (self._leaving or release or partition in self._work or partition in self._failures):
                self._work[partition], self._counts[partition] = epoch, self.partition_count
                steps.append(Step("start", partition, epoch))
        return steps

    def stopped(self, partition: str) -> None:
        del self._work[partition], self._counts[partition]
        self._stopping.pop(partition, None)
        self._forfeited.discard(partition)

    def fail(self, partition: str, epoch: int, reason: str) -> None:
        """Stops the work on a grant, and reports the failure until the cluster orders the release."""
        self._failures.setdefault(partition, Failure(partition, epoch, reason))

    def start_failed(self, partition: str, epoch: int, reason: str) -> None:
        """Counts a failure of work that will be started again, and fails the grant after too many."""
        count = self._failed_starts.get(Granted(partition, epoch), 0) + 1
        self._failed_starts[Granted(partition, epoch)] = count
        if count >= _MAX_FAILED_STARTS:
            self.fail(partition, epoch, reason)

    def leave(self) -> None:
        """Everything is stopped, and nothing is begun any more."""
        self._leaving = True

    @property
    def is_leaving(self) -> bool:
        return self._leaving

    @property
    def is_done(self) -> bool:
        """It leaves, and all work has ended."""
        return self._leaving and not self._work

    @property
    def stops_at(self) -> float:
        """When advance() stops all work unless a response comes. Infinite without a lease."""
        return self.lease_end - self._stop_time if self._has_lease else math.inf

    def _failures_to_report(self) -> set[Failure]:
        failures = self._failures.values()
        return {one for one in failures if self._grants.get(one.partition) == Granted(*one[:2])}

    def _review_failures(self, now: float) -> None:
        """Forgets the settled failures, and fails the grants that cannot start because earlier work hangs."""
        for start in [one for one in self._failed_starts if self._grants.get(one.partition) != one]:
            del self._failed_starts[start]
        for partition, epoch, _ in list(self._failures.values()):
            if partition not in self._grants or self._grants[partition].epoch != epoch:
                del self._failures[partition]
        if not self._has_lease:
            return
        self._forfeited |= self._work.keys() - self._grants.keys()
        for partition, since in self._stopping.items():
            if now < since + (self._lease if partition in self._forfeited else _MAX_STOP_TIME):
                continue
            blocks_all = self._counts[partition] != self.partition_count
            reason = f"the earlier work on {partition} has not stopped"
            for name in self._grants.keys() if blocks_all else self._grants.keys() & {partition}:
                self.fail(name, self._grants[name].epoch, reason)

    def _uses_other_count(self) -> bool:
        return not set(self._counts.values()) <= {self.partition_count}

    def _count_to_confirm(self) -> int:
        may_confirm = self._follows_count and not self._count_was_refused and not self._leaving
        return self.partition_count if may_confirm and not self._uses_other_count() else 0

    def _released(self) -> set[Granted]:
        """Rules Stop and Unseen."""
        abandoned = self._forfeited & self._failures.keys()
        return {
            Granted(partition, epoch)
            for partition, epoch, release in self._grants.values()
            if (release or self._leaving) and (partition not in self._work or partition in abandoned)
        }

    def lapse(self) -> None:
        """Forgets the version: a cluster that was founded anew has lower ones. Earlier requests are void."""
        self._has_lease, self._grants, self._version, self.partition_count = False, {}, 0, 0
        self._last_ignored = self._last_request
