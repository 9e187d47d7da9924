"""A lock that all programs of a cluster share."""

from __future__ import annotations

import logging
import math
import time
from collections.abc import Callable
from types import TracebackType
from urllib.parse import quote

from clusterkit.calls import Calls
from clusterkit.errors import ClusterKitError, LockDelayed
from clusterkit.events import Event, EventFeed
from clusterkit.feed import GRACE, LONGEST_POLL
from clusterkit.messages import Answer
from clusterkit.nodes import Nodes
from clusterkit.plans import Pause, Plan
from clusterkit.session import GOODBYE, Session

_OUTAGE_PAUSE = 0.5  # seconds

_log = logging.getLogger("clusterkit")


class LockPlans:
    """At most one program holds the lock on a key.

    A holder that is silent for `ttl` seconds loses the lock, and others can have it after as long again.
    A program that stands still may not notice that. So show `index` to whatever the lock protects, and have
    it refuse a lower number than it has seen. `on_lost` is called when the lock cannot be kept; a third of
    `ttl` is left then.

    After a fork the parent keeps what it holds. The child's object holds nothing, releases nothing, and may
    acquire the lock as any other program.
    """

    def __init__(
        self, nodes: Nodes, key: str, ttl: float, name: str, on_lost: Callable[[], object] | None
    ) -> None:
        if not key:
            raise ValueError("a lock needs a key")
        if not isinstance(ttl, int | float):
            raise TypeError(f"ttl {ttl!r}: expected a number of seconds")
        self.index = 0  # the fencing number: rises with each acquisition
        self._nodes, self._key, self._ttl, self._name, self._on_lost = nodes, key, ttl, name, on_lost
        self._last_session: Session | None = None

    @property
    def held(self) -> bool:
        """False as soon as the lock cannot be kept any more."""
        session = self._session
        return session is not None and session.holds and session.lives

    def fence(self) -> dict[str, str]:
        """The parameters of a fenced write."""
        if self.index == 0:
            raise ValueError(f"the lock '{self._key}' was never acquired, so it cannot fence a write")
        return {"lock": self._key, "lock_index": str(self.index)}

    @property
    def _session(self) -> Session | None:
        session = self._last_session
        return session if session is not None and session.process.is_current else None

    def _acquire(self, timeout: float | None) -> Plan[bool]:
        try:
            if (yield from self._outlast_outages(timeout)):
                return True
        except GeneratorExit:
            raise
        except BaseException:  # also a cancellation
            yield from self._end_session()
            raise
        yield from self._end_session()
        return False

    def _release(self) -> Plan[None]:
        try:
            if (session := self._session) is not None and session.lives:
                yield from self._put("release", session, self._nodes.timeout)
        except GeneratorExit:
            raise
        except BaseException:
            yield from self._end_session()
            raise
        yield from self._end_session()

    def _outlast_outages(self, timeout: float | None) -> Plan[bool]:
        deadline = math.inf if timeout is None else time.monotonic() + timeout
        last = math.inf if timeout is None or timeout <= 0 else deadline + GRACE
        is_told = False
        while True:
            try:
                return (yield from self._contend(deadline, last))
            except ClusterKitError as error:
                if not error.is_outage or time.monotonic() >= deadline:
                    raise
                if not is_told:
                    _log.warning("still waiting for the lock %r: %s", self._key, error)
                is_told = True
            yield Pause(min(_OUTAGE_PAUSE, max(deadline - time.monotonic(), 0.0)))

    def _contend(self, deadline: float, last: float) -> Plan[bool]:
        """No request goes on beyond `last`."""

        def limit() -> float:
            return min(self._nodes.timeout, max(last - time.monotonic(), GOODBYE))

        events: EventFeed | None = None
        while True:
            former, session = self._session, (yield from self._living_session(limit))
            if session is not former:
                events = None  # a cluster that was founded anew numbers its events anew
            try:
                session.may_hold = True
                index = (yield from self._put("acquire", session, limit())).number("x-clusterkit-lock-index")
                if not session.hold(index):
                    continue
                self.index = index
                return True
            except ClusterKitError as refusal:
                if refusal.code not in ("locked", "lock_delayed", "no_session"):
                    raise
                session.may_hold = False
                if refusal.code == "no_session":
                    session.stop_renewing()
                    self._last_session = None
                    continue
                delay = refusal.seconds if isinstance(refusal, LockDelayed) else math.inf
            if time.monotonic() >= deadline:
                return False
            if events is None:  # before the next attempt, so that no release is missed
                events = EventFeed(self._nodes, types="session_change")
                yield from events.begin(limit())
            else:
                until = min(deadline, time.monotonic() + delay)
                yield from self._wait(events, session, until, delay == math.inf)

    def _living_session(self, limit: Callable[[], float]) -> Plan[Session]:
        if (session := self._session) is not None and session.lives:
            return session
        yield from self._end_session()
        session = Session(self._nodes, self._ttl, self._on_lost)
        yield from session.create(self._name, limit())
        self._last_session = session
        return session

    def _put(self, what: str, session: Session, timeout: float) -> Plan[Answer]:
        target = f"/v1/kv/{quote(self._key, safe='')}?{what}={session.id}"
        return self._nodes.change("PUT", target, timeout=timeout)

    def _wait(self, events: EventFeed, session: Session, until: float, for_release: bool) -> Plan[None]:
        while session.lives and (left := until - time.monotonic()) > 0:
            event = yield from events.next(min(left, self._ttl, LONGEST_POLL))
            if event is not None and for_release and self._is_release(event):
                return

    def _is_release(self, event: Event) -> bool:
        if event.type == "gap":  # it may be among the lost ones
            return True
        return bool(event.data["change"] == "released" and event.data["key"] == self._key)

    def _end_session(self) -> Plan[None]:
        """If the session has got the lock unnoticed, its end alone would keep others out for `ttl`."""
        session, self._last_session = self._session, None
        if session is None:
            return
        session.stop_renewing()
        if session.may_hold and not session.holds:
            try:
                yield from self._put("release", session, GOODBYE)
            except ClusterKitError:
                pass  # it did not hold the lock, or the lock ends with it
        yield from session.end()


class Lock(LockPlans):
    """For one thread at a time, but for `held` and `index`. `on_lost` is called on another thread."""

    def __init__(
        self, calls: Calls, nodes: Nodes, key: str, ttl: float, name: str, on_lost: Callable[[], None] | None
    ) -> None:
        super().__init__(nodes, key, ttl, name, on_lost)
        self._calls = calls

    def acquire(self, timeout: float | None = None) -> bool:
        """False: others held it for `timeout` seconds. Without a timeout it waits for as long as it takes.

        It waits also while the cluster does not answer, and raises that error only when the time is over.
        """
        return self._calls.run(self._acquire(timeout))

    def release(self) -> None:
        """Another program can have it at once. Raises ClusterKitError if the lock was lost unnoticed."""
        self._calls.run(self._release())

    def __enter__(self) -> Lock:
        self.acquire()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.release()
