"""A lock that all programs of a cluster share."""

from __future__ import annotations

import json
import math
import threading
import time
from collections.abc import Callable
from types import TracebackType
from urllib.parse import quote

from clusterkit.calls import Calls
from clusterkit.connections import Answer
from clusterkit.errors import ClusterKitError, LockDelayed
from clusterkit.events import Event, Events

GOODBYE = 1.0  # seconds, for what would end by itself


class Lock:
    """At most one program holds the lock on a key. For one thread at a time, but for `held` and `index`.

    A holder that is silent for `ttl` seconds loses the lock, and others can have it after as long again.
    A program that stands still may not notice that. So show `index` to whatever the lock protects, and have
    it refuse a lower number than it has seen. `on_lost` is called on another thread when the lock cannot be
    kept; a third of `ttl` is left then.
    """

    def __init__(
        self, calls: Calls, key: str, ttl: float, name: str, on_lost: Callable[[], None] | None
    ) -> None:
        if not key:
            raise ValueError("a lock needs a key")
        if not isinstance(ttl, int | float):
            raise TypeError(f"ttl {ttl!r}: allowed is a number of seconds")
        self.index = 0  # the fencing number: rises with each acquisition
        self._calls, self._key = calls, key
        self._begin: Callable[[], _Session] = lambda: _Session(calls, ttl, name, on_lost)
        self._session: _Session | None = None

    @property
    def held(self) -> bool:
        """False as soon as the lock cannot be kept any more."""
        session = self._session
        return session is not None and session.holds and session.lives

    def acquire(self, timeout: float | None = None) -> bool:
        """False: others held it for `timeout` seconds. Without a timeout it waits for as long as it takes."""
        acquired = False
        try:
            acquired = self._acquire(math.inf if timeout is None else time.monotonic() + timeout)
        finally:
            if not acquired:
                self._end_session()
        return acquired

    def release(self) -> None:
        """Another program can have it at once. Raises ClusterKitError if the lock was lost unnoticed."""
        try:
            if self._session is not None and self._session.lives:
                self._put("release")
        finally:
            self._end_session()

    def fence(self) -> dict[str, str]:
        """The parameters of a fenced write."""
        if self.index == 0:
            raise ValueError(f"the lock '{self._key}' was never acquired, so it cannot fence a write")
        return {"lock": self._key, "lock_index": str(self.index)}

    def __enter__(self) -> Lock:
        self.acquire()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.release()

    def _acquire(self, deadline: float) -> bool:
        events: Events | None = None
        while True:
            if self._session is None or not self._session.lives:
                self._end_session()
                self._session = self._begin()
            try:
                index = self._put("acquire").number("x-clusterkit-lock-index")
                if not self._session.hold(index):
                    continue
                self.index = index
                return True
            except ClusterKitError as refusal:
                if refusal.code == "no_session":
                    self._session = None
                    continue
                if refusal.code not in ("locked", "lock_delayed"):
                    raise
                delay = refusal.seconds if isinstance(refusal, LockDelayed) else math.inf
            if time.monotonic() >= deadline:
                return False
            if events is None:  # before the next attempt, so that no release is missed
                events = Events(self._calls, types="session_change")
            else:
                self._wait(events, min(deadline, time.monotonic() + delay), delay == math.inf)

    def _put(self, what: str) -> Answer:
        assert self._session is not None
        return self._calls.change("PUT", f"/v1/kv/{quote(self._key, safe='')}?{what}={self._session.id}")

    def _wait(self, events: Events, until: float, for_release: bool) -> None:
        while (left := until - time.monotonic()) > 0:
            event = events.next(left)
            if event is not None and for_release and self._is_release(event):
                return

    def _is_release(self, event: Event) -> bool:
        if event.type == "gap":  # it may be among the lost ones
            return True
        return bool(event.data["change"] == "released" and event.data["key"] == self._key)

    def _end_session(self) -> None:
        session, self._session = self._session, None
        if session is not None:
            session.end()


class _Session:
    """Renewed on a thread of its own after a third of its time; given up after two thirds."""

    def __init__(self, calls: Calls, ttl: float, name: str, on_lost: Callable[[], None] | None) -> None:
        self._calls, self._ttl, self._on_lost = calls, ttl, on_lost
        self._mutex = threading.Lock()  # guards the next two
        self._lock = 0  # the fencing number of the lock that it holds
        self._lost = False
        self._ending = threading.Event()
        self._renewed = time.monotonic()
        time_text = f"{round(ttl * 1000)}ms"
        body = json.dumps({"name": name, "ttl": time_text, "lock_delay": time_text}).encode()
        kind = {"Content-Type": "application/json"}
        self.id = str(calls.change("POST", "/v1/sessions", body, kind).json()["id"])
        threading.Thread(target=self._keep, name="clusterkit-lock", daemon=True).start()

    def hold(self, lock: int) -> bool:
        """False: it was lost before."""
        with self._mutex:
            self._lock = lock
            return not self._lost

    @property
    def holds(self) -> bool:
        return self._lock != 0

    @property
    def lives(self) -> bool:
        return not self._lost and time.monotonic() < self._renewed + self._ttl

    def end(self) -> None:
        self._ending.set()
        try:
            self._calls.change("DELETE", f"/v1/sessions/{self.id}", timeout=GOODBYE)
        except ClusterKitError:
            pass  # it ends when its time is over

    def _keep(self) -> None:
        while not self._ending.wait(self._renewed + self._ttl / 3 - time.monotonic()):
            began = time.monotonic()
            if not self._renew(self._renewed + self._ttl * 2 / 3 - began):
                with self._mutex:
                    self._lost, held = True, self.holds
                if held and self._on_lost is not None and not self._ending.is_set():
                    self._on_lost()
                return
            self._renewed = began

    def _renew(self, timeout: float) -> bool:
        lock = self._lock
        try:
            session = self._calls.change("POST", f"/v1/sessions/{self.id}/renew", timeout=timeout).json()
        except ClusterKitError:
            return False
        return lock == 0 or any(held["index"] == lock for held in session["locks"])
