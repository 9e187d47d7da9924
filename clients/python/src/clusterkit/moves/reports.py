"""Plans that report to a program's own node, from the start of a shard to its sign-off."""

from __future__ import annotations

import json
import logging
import re
import secrets
import time
from collections.abc import Callable

from clusterkit.background.duty import Duty
from clusterkit.clock import lease_clock
from clusterkit.errors import Closed, ClusterKitError, Forked
from clusterkit.followed_map import FollowedMap
from clusterkit.forks import Process
from clusterkit.identity import parse_cluster_id
from clusterkit.messages import JSON, NoAnswer, Request
from clusterkit.moves.admission import admission_after
from clusterkit.moves.call_table import CallTable, Launch, parse_call
from clusterkit.moves.route import Router
from clusterkit.nodes import Nodes
from clusterkit.plans import Plan, Signal, Until
from clusterkit.retrying import Refused, not_from_a_node

# All times are in seconds.
_REPORT_TIMEOUT = 1.0  # This leaves time for another attempt before the node counts the program as down.
_SIGN_OFF_TIMEOUT = 2.0
_ADMISSION_TIMEOUT = 4.0
_HEARTBEAT = 0.5
_MIN_START_PAUSE, _MAX_START_PAUSE = 0.001, 0.1
_PAUSE_AFTER_FAILURE = 0.25
_PAUSE_AFTER_REFUSAL = 1.0

_log = logging.getLogger("clusterkit")


class Reports:
    """One run of a program. Any thread may call close() while the plans run."""

    def __init__(self, service: str, nodes: Nodes, followed: FollowedMap, launch: Launch) -> None:
        if not isinstance(service, str) or not re.fullmatch(r"[A-Za-z0-9._-]{1,64}", service):
            raise ValueError(f"service {service!r}: expected 1 to 64 letters, digits and ._-")
        self.process, self.followed, self._changed = Process(), followed, Signal()
        self.table = CallTable(service, launch, self._changed)
        self.router = Router(service, followed, self.process)
        self._service, self._target = service, f"/v1/programs/{service}?run={secrets.token_hex(8)}"
        self._home = Nodes(nodes.addresses[:1], nodes.timeout, identity=nodes.identity)
        self._cluster = 0  # The last response came from this cluster.
        self._refusal: ClusterKitError | None = None  # The node has refused the last report.
        self._is_starting = True
        self._may_be_known = False  # A report may have been accepted, so the run must sign off.
        self._start_pause = _MIN_START_PAUSE
        self._is_dismissed = False  # The program has closed the shard.
        what = f"the reports of the shard of {service}"
        self.duty = Duty(what, lambda: not self._is_dismissed, wind_up=self._sign_off)

    def read_node_id(self) -> Plan[str]:
        """Returns the ID of the node at the first address, or raises ClusterKitError."""
        response = yield from self._home.read("/health/detailed")
        return str(response.json()["node_id"])

    def await_admission(self) -> Plan[None]:
        """Waits until the routes may be local, or gives up. It raises the node's refusal, or Closed."""
        router, deadline = self.router, time.monotonic() + min(_ADMISSION_TIMEOUT, self._home.timeout)
        yield from self._wait(lambda: bool(router.admission or self._refusal or router.is_closed), deadline)
        self._is_starting = False
        if (refusal := self._refusal) is not None:
            raise refusal
        problem = "the cluster has not admitted it; it may have no quorum"
        if (admission := router.admission) is not None:
            try:
                if not admission.lets_lead(self.followed.known):
                    yield from self.followed.catch_up(admission.lead_index, deadline - time.monotonic())
                problem = ""
            except ClusterKitError as error:
                problem = f"its partition map is not up to date: {error}"
        if router.is_closed:
            raise Closed()
        if problem:
            _log.warning("this instance of %s serves no key yet, because %s", self._service, problem)

    def live(self) -> Plan[None]:
        """Reports until close() or a cancellation, signs off, and waits for the callbacks."""
        listeners = self.followed.changed.listeners.get()
        listeners.add(self._changed.notify)
        try:
            while not self.router.is_closed:
                yield from self._take_turn()
        except (GeneratorExit, Forked):  # No further step can run, or the run is the parent's.
            raise
        except BaseException:
            yield from self._end()
            raise
        else:
            yield from self._end()
        finally:
            listeners.discard(self._changed.notify)

    def close(self) -> None:
        """Ends the local routes and cancels all calls at once. live() then signs off."""
        self._is_dismissed = True
        self._stop_serving()

    def _stop_serving(self) -> None:
        self.router.is_closed = True
        self.table.close()
        self._changed.notify()

    def _take_turn(self) -> Plan[None]:
        """Sends one report, and waits until the next one is due."""
        began, map_index = time.monotonic(), self._map_index()
        pause = yield from self._report(map_index)
        self._changed.notify()  # The start may be waiting for this response.

        def has_news() -> bool:
            return self.router.is_closed or self.table.has_news or self._map_index() != map_index

        if pause is None:
            yield from self._wait(has_news, began + _HEARTBEAT)
        else:
            yield from self._wait(lambda: self.router.is_closed, time.monotonic() + pause)

    def _map_index(self) -> int:
        """After a restore, the index of the earlier map says nothing about the node's log."""
        known = self.followed.known
        return known.index if self._cluster in (0, known.cluster) else 0

    def _report(self, map_index: int) -> Plan[float | None]:
        """Returns the pause before the next report, or None if that report may follow at any time."""
        try:
            yield from self._exchange(map_index)
        except NoAnswer:
            return _PAUSE_AFTER_FAILURE
        except Refused as refusal:
            if refusal.passing:
                return _PAUSE_AFTER_FAILURE
            self._note_refusal(refusal.error)
            return _PAUSE_AFTER_REFUSAL
        if self.router.admission is not None:
            return None
        pause, self._start_pause = self._start_pause, min(2 * self._start_pause, _MAX_START_PAUSE)
        return pause

    def _exchange(self, map_index: int) -> Plan[None]:
        """Sends a report and applies the response. It raises NoAnswer or Refused."""
        report, sent_at = {"map_index": map_index, **self.table.report()}, lease_clock()
        request = Request("PUT", self._target, json.dumps({"calls": report}).encode(), JSON)
        was_known, self._may_be_known = self._may_be_known, True
        try:
            response = yield from self._home.ask(0, request, _REPORT_TIMEOUT)
        except Refused as refusal:
            self._may_be_known = was_known or refusal.passing
            raise
        cluster = parse_cluster_id(response.headers.get("x-clusterkit-cluster", ""))
        try:
            body = response.json()
            admission = admission_after(self.router.admission, body, cluster, sent_at)
            listed = [parse_call(record) for record in body.get("calls", ())]
        except (ValueError, KeyError, TypeError):
            raise Refused(400, not_from_a_node(response, request.changes).error) from None
        self._cluster, self._refusal, self.router.admission = cluster, None, admission
        self.table.follow(report, listed)

    def _note_refusal(self, error: ClusterKitError) -> None:
        """The start raises a refusal. A later one is logged once for as long as it lasts."""
        before, self._refusal = self._refusal, error
        if not self._is_starting and (before is None or before.code != error.code):
            _log.error("the node refuses the reports of the service %s: %s", self._service, error)

    def _end(self) -> Plan[None]:
        yield from self._sign_off()
        while not self.table.is_idle:
            yield Until(self._changed, lambda: self.table.is_idle, None)

    def _sign_off(self) -> Plan[None]:
        self._stop_serving()
        if self._may_be_known:
            self._may_be_known = False
            try:
                yield from self._home.ask(0, Request("DELETE", self._target), _SIGN_OFF_TIMEOUT)
            except (NoAnswer, Refused) as failure:
                message = "the service %s has not signed off, so other owners take over in a few seconds: %s"
                _log.warning(message, self._service, failure)

    def _wait(self, is_met: Callable[[], bool], deadline: float) -> Plan[None]:
        while not is_met() and (left := deadline - time.monotonic()) > 0:
            yield Until(self._changed, is_met, left)
