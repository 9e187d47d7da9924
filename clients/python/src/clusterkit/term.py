"""Plans for one term of a lock: the wait, the time of holding, and the release. They do no I/O."""

from __future__ import annotations

import math
import time
import uuid
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from urllib.parse import quote

from clusterkit.errors import ClusterKitError, Outcome
from clusterkit.messages import Answer
from clusterkit.nodes import GRACE, Nodes
from clusterkit.plans import Pause, Plan, Signal, Until
from clusterkit.releases import Release
from clusterkit.retrying import SHORT_PAUSE
from clusterkit.session import CLEANUP_TIMEOUT, Purpose, Session, refuse_zero_ttl

_REFUSALS = ("locked", "lock_delayed", "no_session")
_MAX_WAIT = 5.0  # A waiter repeats its request after this many seconds, in case its node hangs.


@dataclass(frozen=True)
class LockOptions:
    """What all terms of one Lock or Election share. `on_outage` is called once for each delayed wait."""

    nodes: Nodes
    key: str
    ttl: float
    name: str
    on_outage: Callable[[ClusterKitError], object]

    def __post_init__(self) -> None:
        """Raises ValueError for an empty key or a `ttl` of 0, and TypeError if `ttl` is not a number."""
        if not self.key:
            raise ValueError("a lock needs a key")
        if not isinstance(self.ttl, int | float):
            raise TypeError(f"ttl {self.ttl!r}: expected a number of seconds")
        refuse_zero_ttl(self.ttl, "1 to 172800 seconds")

    @property
    def target(self) -> str:
        """The path of the key in the HTTP API."""
        return f"/v1/kv/{quote(self.key, safe='')}"


def deadline_after(timeout: float | None) -> float:
    """Returns the monotonic time at which a wait ends. It is infinite for None."""
    return math.inf if timeout is None else time.monotonic() + timeout


class Term:
    """One acquisition of a lock. The next acquisition uses another Term, and with it another session.

    Any thread may read the properties, and release the lock once acquire() has returned. In the child of a
    fork, the term is not held and releases nothing.
    """

    _purpose: Purpose = "lock"
    _value: bytes | None = None  # An acquisition writes this to the key.

    def __init__(self, options: LockOptions, on_lost: Callable[[], object] | None = None) -> None:
        self._options, self._nodes, self._on_lost = options, options.nodes, on_lost
        self.index = 0  # This is the fencing token, or 0 if the lock was not acquired.
        self._session: Session | None = None
        self._unreleased: list[Session] = []  # Of two threads that release, only one pops the session.
        self._has_released, self._released = False, Signal()

    @property
    def held(self) -> bool:
        """Whether the lock was acquired, and has been neither released nor lost."""
        session = self._session
        return session is not None and session.process.is_current and session.holds

    def fence(self) -> dict[str, str]:
        """Returns the parameters of a fenced write. Raises ValueError if the lock was not acquired."""
        if self.index == 0:
            raise ValueError(f"the lock '{self._options.key}' was never acquired, so it cannot fence a write")
        return {"lock": self._options.key, "lock_index": str(self.index)}

    def acquire(self, deadline: float) -> Plan[bool]:
        """Waits for the lock, also through outages. Returns False if others hold it until the deadline."""
        try:
            if (yield from self._contend_through_outages(deadline)):
                return True
        except GeneratorExit:
            raise
        except BaseException:  # This includes a cancellation.
            yield from self._give_up()
            raise
        yield from self._give_up()
        return False

    def confirm(self, deadline: float) -> Plan[bool]:
        """Asks the cluster whether the lock is still held. In an outage, the last renewal decides."""
        session = self._session
        if session is None or not self.held:
            return False
        try:
            return (yield from self._take(session, self._timeout_until(deadline)))
        except ClusterKitError as error:
            if not error.is_outage and error.code not in _REFUSALS:
                raise
            return error.is_outage and self.held

    def release(self) -> Plan[None]:
        """Releases the lock, or waits for a release that is in progress.

        It raises ClusterKitError only in the first call, and only if the lock was not known to be lost.
        """
        was_held, timeout = self.held, self._nodes.timeout
        if release := self._take_release():
            try:
                yield from release.confirmed(timeout) if was_held else self._end_after_loss(release)
            finally:
                self._has_released = True
                self._released.notify()
        elif self._session is not None and self._session.process.is_current:
            yield Until(self._released, lambda: self._has_released, timeout + CLEANUP_TIMEOUT)

    def make_way(self) -> Plan[None]:
        """Ends a lost term before the next one. The lock delay applies, because the work may still run."""
        if self._unreleased and self._session is not None and self._session.process.is_current:
            yield from self._session.end()

    def _end_after_loss(self, release: Release) -> Plan[None]:
        """Keeps the lock delay, because programs release at the loss while their work is still stopping."""
        return release.with_lock_delay()

    def _take_release(self) -> Release | None:
        try:
            session = self._unreleased.pop()
        except IndexError:
            return None
        return Release(session, self._free) if session.process.is_current else None

    def _give_up(self) -> Plan[None]:
        if release := self._take_release():
            yield from release.briefly(despite_close=True)

    def _free(self, session: Session, timeout: float) -> Plan[object]:
        target = f"{self._options.target}?release={session.id}"
        return self._nodes.change("PUT", target, timeout=timeout, max_pause=SHORT_PAUSE)

    def _request(self, session: Session, key: str, timeout: float, wait: float | None) -> Plan[Answer]:
        """Asks for the lock under an idempotency key. With `wait`, it takes its turn in the lock's queue."""
        target, headers = f"{self._options.target}?acquire={session.id}", {"Idempotency-Key": key}
        session.may_wait |= wait is not None
        try:
            response = yield from self._nodes.change(
                "PUT", target, self._value, headers, timeout, SHORT_PAUSE, wait
            )
        except ClusterKitError as error:
            session.may_wait &= error.code not in _REFUSALS
            raise
        session.may_wait = False
        return response

    def _take(self, session: Session, timeout: float, wait: float | None = None) -> Plan[bool]:
        """Requests the lock. Returns False if the session was lost meanwhile."""
        key = str(uuid.uuid4())
        try:
            response = yield from self._request(session, key, timeout, wait)
        except (GeneratorExit, Exception):
            raise
        except BaseException:
            # The caller was cancelled. If _free() overtook this request, the deletion of the session would
            # start the lock delay. A response to the same idempotency key prevents that.
            with suppress(ClusterKitError):
                yield from self._request(session, key, CLEANUP_TIMEOUT, None if wait is None else 0.0)
            raise
        index = response.number("x-clusterkit-lock-index")
        if is_held := session.hold(index):
            self.index = index
        return is_held

    def _end_wait(self, session: Session, timeout: float) -> Plan[int]:
        """Keeps an abandoned request from being granted later. Returns the fencing token, or else 0."""
        try:
            response = yield from self._request(session, str(uuid.uuid4()), timeout, 0.0)
        except ClusterKitError as error:
            if error.code in _REFUSALS:
                return 0
            raise
        return response.number("x-clusterkit-lock-index")

    def _timeout_until(self, last: float) -> float:
        return min(self._nodes.timeout, max(last - time.monotonic(), CLEANUP_TIMEOUT))

    def _contend_through_outages(self, deadline: float) -> Plan[bool]:
        waits, is_reported = deadline > time.monotonic(), False
        last = deadline + GRACE if waits else math.inf
        while True:
            try:
                return (yield from self._contend(deadline, last, waits))
            except ClusterKitError as error:
                if not error.is_outage or time.monotonic() >= deadline:
                    raise
                if not is_reported:
                    self._options.on_outage(error)
                is_reported = True
            yield Pause(min(SHORT_PAUSE, max(deadline - time.monotonic(), 0.0)))

    def _contend(self, deadline: float, last: float, waits: bool) -> Plan[bool]:
        """No request continues beyond `last`. The session keeps its place from one request to the next."""
        while True:
            session = yield from self._living_session(last)
            was_in_doubt, session.may_hold = session.may_hold, True
            now = time.monotonic()
            wait = min(max(deadline - now, 0.0), self._options.ttl, _MAX_WAIT)
            timeout = self._timeout_until(last - wait)
            try:
                if (yield from self._take(session, timeout, wait if waits else None)):
                    return True
                yield from self._give_up()  # The session was lost, perhaps because the client is closing.
                continue
            except ClusterKitError as refusal:
                if refusal.code in _REFUSALS:
                    session.may_hold = False
                elif refusal.code != "idempotency_expired" or not waits:
                    session.may_hold = was_in_doubt or refusal.is_outage or refusal.outcome == Outcome.UNKNOWN
                    raise
                if refusal.code == "no_session":
                    self._take_release()  # This ends the renewals, and there is nothing to delete.
                    continue
            if time.monotonic() >= deadline:
                return False
            if (early := now + wait - time.monotonic()) > 0:  # The node has not kept the request.
                yield Pause(min(early, SHORT_PAUSE))

    def _living_session(self, last: float) -> Plan[Session]:
        """A session whose creation spanned an outage would be lost at once, so it is replaced."""
        if self._session is not None and self._session.is_alive:
            return self._session
        for _ in range(2):
            if release := self._take_release():
                yield from release.in_background()
            session = Session(self._nodes, self._options.ttl, self._on_lost, self._purpose, self._options.key)
            yield from session.create(self._options.name, self._timeout_until(last))
            self._session, self._unreleased = session, [session]
            if not session.is_renewal_due:
                break
        return session


class Terms:
    """The terms of one Lock or Election. `latest` is the last that was acquired, or one that never was."""

    def __init__(self, options: LockOptions) -> None:
        self.options, self.latest = options, Term(options)

    def begin(self, term: Term, deadline: float) -> Plan[bool]:
        """Ends the latest term, and acquires `term` in its place. Returns False at the deadline."""
        yield from self.latest.make_way()
        if is_acquired := (yield from term.acquire(deadline)):
            self.latest = term
        return is_acquired
