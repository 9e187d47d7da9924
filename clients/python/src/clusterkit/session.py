"""Plans for a session at the cluster, with the lock that it may hold."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable

from clusterkit.clock import LONGEST_SLEEP, lease_clock
from clusterkit.errors import ClusterKitError
from clusterkit.forks import Process
from clusterkit.messages import JSON
from clusterkit.nodes import Nodes
from clusterkit.plans import Call, Plan, Sleep, Start

GOODBYE = 1.0  # seconds, for what would end by itself


class Session:
    """Renewed by a plan of its own after a third of its time; given up after two thirds."""

    def __init__(
        self, nodes: Nodes, ttl: float, on_lost: Callable[[], object] | None, deletes_keys: bool = False
    ) -> None:
        self.id, self.process = "", Process()
        self.may_hold = False  # a request for the lock has had no answer
        self._nodes, self._ttl, self._on_lost, self._deletes_keys = nodes, ttl, on_lost, deletes_keys
        self._mutex = threading.Lock()  # guards the next two
        self._lock = 0  # the fencing number of the lock that it holds
        self._lost = False
        self._is_ending = False
        self._wake: Callable[[], object] = lambda: None
        self._renewed = lease_clock()

    def create(self, name: str, timeout: float) -> Plan[None]:
        time_text = f"{round(self._ttl * 1000)}ms"
        end = {"lock_delay": "0s", "behavior": "delete"} if self._deletes_keys else {"lock_delay": time_text}
        body = json.dumps({"name": name, "ttl": time_text} | end).encode()
        response = yield from self._nodes.change("POST", "/v1/sessions", body, JSON, timeout)
        self.id = str(response.json()["id"])
        self._wake = yield Start(self._keep(), "clusterkit-lock")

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
        return not self._lost and lease_clock() < self._renewed + self._ttl

    def stop_renewing(self) -> None:
        self._is_ending = True
        self._wake()

    def end(self) -> Plan[None]:
        self.stop_renewing()
        try:
            yield from self._nodes.change("DELETE", f"/v1/sessions/{self.id}", timeout=GOODBYE)
        except ClusterKitError:
            pass  # it ends when its time is over

    def _keep(self) -> Plan[None]:
        try:
            while (yield from self._renew_in_time()):
                pass
        except ClusterKitError:
            pass  # on_lost tells
        finally:
            if self.process.is_current:
                with self._mutex:
                    self._lost, held = True, self.holds or self._deletes_keys
        if self.process.is_current and held and self._on_lost is not None and not self._is_ending:
            yield Call(self._on_lost)

    def _renew_in_time(self) -> Plan[bool]:
        while not self._is_ending and (left := self._renewed + self._ttl / 3 - lease_clock()) > 0:
            yield Sleep(min(left, LONGEST_SLEEP))
        if self._is_ending:
            return False
        began, lock = lease_clock(), self._lock
        timeout = self._renewed + self._ttl * 2 / 3 - began
        response = yield from self._nodes.change("POST", f"/v1/sessions/{self.id}/renew", timeout=timeout)
        if lock != 0 and all(held["index"] != lock for held in response.json()["locks"]):
            return False
        self._renewed = began
        return True
