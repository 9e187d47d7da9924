"""Reads and follows the leader of an election."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Generic, TypeVar

from clusterkit.calls import Calls
from clusterkit.errors import Closed, ClusterKitError
from clusterkit.messages import Answer
from clusterkit.plans import Pause, Plan
from clusterkit.retrying import SHORT_PAUSE
from clusterkit.session import CLEANUP_TIMEOUT
from clusterkit.term import LockOptions, deadline_after
from clusterkit.watch import Change, WatchFeed

CallsT = TypeVar("CallsT")


@dataclass(frozen=True)
class Leader:
    """The leader of an election, with the `value` of its campaign and its fencing token `index`."""

    value: bytes
    index: int


def read_locked_key(options: LockOptions, timeout: float | None) -> Plan[Answer | None]:
    """Reads the key linearizably. Returns None if it does not exist or is not locked."""
    try:
        response = yield from options.nodes.read(options.target, timeout=timeout, max_pause=SHORT_PAUSE)
    except ClusterKitError as error:
        if error.code == "not_found":
            return None
        raise
    return response if response.number("x-clusterkit-lock-index") else None


def _leader_in(response: Answer | None) -> Leader | None:
    return Leader(response.body, response.number("x-clusterkit-lock-index")) if response else None


def read_leader(options: LockOptions) -> Plan[Leader | None]:
    """Returns the current leader, or None if there is none. Raises ClusterKitError."""
    return _leader_in((yield from read_locked_key(options, None)))


class _KeyChanges(WatchFeed):
    max_pause = SHORT_PAUSE

    def take_rest(self) -> list[Change]:
        rest = list(self._pending)
        self._pending.clear()
        return rest


class ObserverPlans:
    """Follows the key with a watch. A plan that is cancelled loses no change.

    It reads the leader again after a write, because the watch does not say whether the key is locked.
    """

    def __init__(self, options: LockOptions) -> None:
        self._options, self._changes = options, _KeyChanges(options.nodes, options.key, None, None)
        self._must_read = True
        self._has_returned = False
        self._last: Leader | None = None
        self._version = 0  # The last read has covered the changes up to this version.
        self._read_problem: ClusterKitError | None = None

    @property
    def problem(self) -> ClusterKitError | None:
        """The error of the last request, or None if it succeeded."""
        return self._read_problem if self._must_read else self._changes.problem

    def begin(self) -> Plan[None]:
        """Starts the watch, or raises ClusterKitError."""
        return self._changes.begin()

    def next(self, timeout: float | None) -> Plan[Leader | None]:
        """Returns the next different state. Raises TimeoutError, and errors other than outages."""
        deadline = deadline_after(timeout)
        while True:
            if not self._must_read:
                change = yield from self._changes.next(deadline - time.monotonic())
                if change is not None and self._apply([change, *self._changes.take_rest()]):
                    return self._last
            if self._must_read and (yield from self._read(deadline)):
                return self._last
            if time.monotonic() >= deadline:
                raise TimeoutError(f"no new state of the election '{self._options.key}' in {timeout} s")

    def _apply(self, changes: list[Change]) -> bool:
        """Returns whether the changes alone show a new state, or else notes if a read is needed."""
        if any(change.kind not in ("set", "deleted") for change in changes):
            self._must_read = True
        elif changes[-1].version > self._version:
            if changes[-1].kind == "deleted":
                return self._show(None)
            self._must_read = True
        return False

    def _read(self, deadline: float) -> Plan[bool]:
        """Returns whether there is a new state."""
        self._changes.take_rest()
        timeout = min(self._options.nodes.timeout, max(deadline - time.monotonic(), CLEANUP_TIMEOUT))
        try:
            response = yield from read_locked_key(self._options, timeout)
        except ClusterKitError as error:
            if not error.is_outage:
                raise
            self._read_problem = error
            yield Pause(min(SHORT_PAUSE, max(deadline - time.monotonic(), 0.0)))
            return False
        self._version = response.number("x-clusterkit-version") if response else 0
        self._must_read, self._read_problem = False, None
        return self._show(_leader_in(response))

    def _show(self, leader: Leader | None) -> bool:
        is_new = leader != self._last or not self._has_returned
        self._last, self._has_returned = leader, True
        return is_new


class ObserverBase(Generic[CallsT]):
    """The part of an observer that is the same with and without asyncio."""

    def __init__(self, calls: CallsT, plans: ObserverPlans) -> None:
        self._calls, self._plans = calls, plans

    @property
    def problem(self) -> ClusterKitError | None:
        """The error of the last request during an outage, or None if that request succeeded."""
        return self._plans.problem


class Observer(ObserverBase[Calls]):
    """Yields the current leader of an election and then each different one, or None while nobody leads.

    It continues through outages and restores, and never returns to a former leader. It skips a state that is
    over before it is read. Only one thread at a time may use it. It needs no closing.
    """

    def next(self, timeout: float | None = None) -> Leader | None:
        """Waits for the next state, and returns its leader, or None if nobody leads.

        It raises TimeoutError after `timeout` seconds without a change, also during an outage, and can then
        be called again. Permanent errors, such as `forbidden`, are raised as ClusterKitError.
        """
        return self._calls.run(self._plans.next(timeout))

    def __iter__(self) -> Iterator[Leader | None]:
        """Yields each state until the client is closed."""
        while True:
            try:
                leader = self.next()
            except Closed:
                return
            yield leader
