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
from clusterkit.watch import WatchFeed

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


def read_leader(options: LockOptions, timeout: float | None = None) -> Plan[Leader | None]:
    """Returns the current leader, or None if there is none. Raises ClusterKitError."""
    response = yield from read_locked_key(options, timeout)
    return Leader(response.body, response.number("x-clusterkit-lock-index")) if response else None


class _KeyChanges(WatchFeed):
    max_pause = SHORT_PAUSE

    def discard(self) -> None:
        self._pending.clear()


class ObserverPlans:
    """Reads the leader again after each change of the key. A plan that is cancelled loses no change.

    The watch cannot supply the content, because its changes do not say whether the key is locked.
    """

    def __init__(self, options: LockOptions) -> None:
        self._options, self._changes = options, _KeyChanges(options.nodes, options.key, None, None)
        self._must_read = True
        self._has_returned = False
        self._last: Leader | None = None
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
                self._must_read = change is not None
            if self._must_read and (yield from self._read(deadline)):
                return self._last
            if time.monotonic() >= deadline:
                raise TimeoutError(f"no new state of the election '{self._options.key}' in {timeout} s")

    def _read(self, deadline: float) -> Plan[bool]:
        """Returns whether there is a new state."""
        self._changes.discard()
        timeout = min(self._options.nodes.timeout, max(deadline - time.monotonic(), CLEANUP_TIMEOUT))
        try:
            leader = yield from read_leader(self._options, timeout)
        except ClusterKitError as error:
            if not error.is_outage:
                raise
            self._read_problem = error
            yield Pause(min(SHORT_PAUSE, max(deadline - time.monotonic(), 0.0)))
            return False
        is_new = leader != self._last or not self._has_returned
        self._last, self._read_problem = leader, None
        self._has_returned = True
        self._must_read = False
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
