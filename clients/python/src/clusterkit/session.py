"""Plans that create, renew and delete a session."""

from __future__ import annotations

import json
import logging
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Literal

from clusterkit.background.duty import Duty
from clusterkit.clock import lease_clock
from clusterkit.errors import ClusterKitError
from clusterkit.forks import Process
from clusterkit.messages import JSON, Answer
from clusterkit.nodes import Nodes
from clusterkit.plans import Call, Plan, Sleep, Start
from clusterkit.retrying import SHORT_PAUSE

_log = logging.getLogger("clusterkit")

CLEANUP_TIMEOUT = 1.0  # A call waits this many seconds for a cleanup.
_RELEASE_WAIT = 0.05  # After a stop of the renewals, the program has at least this many seconds to release.

Purpose = Literal["lock", "election", "keys"]


def refuse_zero_ttl(ttl: float, allowed: str) -> None:
    """Raises ValueError for a TTL of 0 ms. The cluster would never expire it, but checks all others."""
    if abs(ttl) <= 0.0005:
        raise ValueError(f"ttl {ttl!r}: expected {allowed}")


class Session:
    """A session that a background plan renews after a third of its TTL.

    It is lost if no renewal has succeeded after two thirds of the TTL. A second plan calls `on_lost`, so that
    a request which hangs does not delay the call. It is also lost if one of the two plans is stopped.
    """

    def __init__(
        self, nodes: Nodes, ttl: float, on_lost: Callable[[], object] | None, purpose: Purpose, key: str = ""
    ) -> None:
        self.id, self.process = "", Process()
        self.may_hold = False  # A request for the lock has succeeded, or has had no response.
        self.may_wait = False  # A request that waits for the lock has had no final response.
        self._nodes, self._ttl, self._on_lost, self._purpose = nodes, ttl, on_lost, purpose
        what = f"the renewals of the {purpose} {key!r}" if key else "the renewals of an ephemeral session"
        self._duty = Duty(what, lambda: not self._is_ending, wind_up=self._wind_up, valid_until=self._lost_at)
        self._mutex = threading.Lock()  # It orders an acquisition and the loss.
        self.lock_index = 0  # This is the fencing token of the lock that the program was given.
        self._lost = False
        self._renewed = lease_clock()
        self._is_ending = False
        self._wakers: list[Callable[[], object]] = []

    def create(self, name: str, timeout: float) -> Plan[None]:
        """Creates the session and starts its renewals, or raises ClusterKitError."""
        ttl = f"{round(self._ttl * 1000)}ms"
        fields = {"name": name, "ttl": ttl, "lock_delay": "0s" if self._purpose == "keys" else ttl}
        body = json.dumps(fields | ({} if self._purpose == "lock" else {"behavior": "delete"})).encode()
        response = yield from self._nodes.change("POST", "/v1/sessions", body, JSON, timeout, SHORT_PAUSE)
        self.id = str(response.json()["id"])
        if self._on_lost is not None:
            self._wakers.append((yield Start(self._await_loss(), "clusterkit-loss", self._duty)))
        self._wakers.append((yield Start(self._keep(), "clusterkit-lock", self._duty)))

    def hold(self, lock_index: int) -> bool:
        """Records an acquisition for the program. Returns False instead if the session is lost."""
        with self._mutex:
            if is_alive := self.is_alive:
                self.lock_index = lock_index
            return is_alive

    @property
    def is_alive(self) -> bool:
        """Whether the session is neither lost nor ended. Once it is False, it stays False."""
        if self._time_left() <= 0:
            self._lost = True
        return not (self._lost or self._is_ending)

    @property
    def holds(self) -> bool:
        """Whether the program was given the lock, and the session has not ended since."""
        return self.lock_index != 0 and self.is_alive

    @property
    def is_renewal_due(self) -> bool:
        """Whether a third of the TTL has passed since the last renewal, or since the creation began."""
        return lease_clock() >= self._renewed + self._ttl / 3

    def stop_renewing(self) -> None:
        """Ends the renewals without a call of `on_lost`."""
        self._is_ending = True
        self._wake()

    def delete(self, timeout: float) -> Plan[Answer]:
        """Deletes the session, or raises ClusterKitError."""
        return self._nodes.change("DELETE", f"/v1/sessions/{self.id}", timeout=timeout, max_pause=SHORT_PAUSE)

    def end(self) -> Plan[None]:
        """Ends the renewals, and tries briefly to delete the session."""
        self.stop_renewing()
        try:
            yield from self.delete(CLEANUP_TIMEOUT)
        except ClusterKitError:
            pass  # The session expires by itself.

    def _lost_at(self) -> float:
        return self._renewed + self._ttl * 2 / 3

    def _time_left(self) -> float:
        return self._lost_at() - lease_clock()

    def _wake(self) -> None:
        for wake in self._wakers:
            wake()

    def _await_loss(self) -> Plan[None]:
        with suppress(ClusterKitError):  # The client is closed, or this is the child of a fork.
            while self.is_alive:
                yield Sleep(self._lost_at())
        yield from self._report_loss()

    def _wind_up(self) -> Plan[None]:
        if self.is_alive:
            with suppress(ClusterKitError):
                yield Sleep(lease_clock() + _RELEASE_WAIT)
        yield from self._report_loss()

    def _report_loss(self) -> Plan[None]:
        if not self.process.is_current:
            return
        with self._mutex:
            self._lost, held = True, self.lock_index != 0 or self._purpose == "keys"
            on_lost, self._on_lost = self._on_lost, None
        self._wake()
        if on_lost is not None and held and not self._is_ending:
            try:
                yield Call(on_lost)
            except GeneratorExit:
                raise
            except BaseException:  # SystemExit would end only this thread.
                _log.exception("on_lost has failed")

    def _keep(self) -> Plan[None]:
        try:
            while (yield from self._renew_in_time()):
                pass
        except ClusterKitError as error:  # on_lost reports the loss, but has no cause.
            if error.code in ("unauthorized", "forbidden") and not self._is_ending:
                _log.warning("the session %s was not renewed: %s", self.id, error)
        self._lost = True
        if self.process.is_current:
            self._wake()

    def _renew_in_time(self) -> Plan[bool]:
        while not self._is_ending and not self.is_renewal_due:
            yield Sleep(self._renewed + self._ttl / 3)
        if not self.is_alive:
            return False
        began, lock, target = lease_clock(), self.lock_index, f"/v1/sessions/{self.id}/renew"
        timeout = self._time_left()
        response = yield from self._nodes.change("POST", target, timeout=timeout, max_pause=SHORT_PAUSE)
        if lock != 0 and all(held["index"] != lock for held in response.json()["locks"]):
            return False
        if is_alive := self.is_alive:  # A late response does not undo a loss.
            self._renewed = began
        return is_alive
