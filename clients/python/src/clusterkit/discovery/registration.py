"""A registration that reports its instance's health, and registers the instance again when it is lost."""

from __future__ import annotations

import contextlib
import logging
import math
import secrets
import threading
import uuid
from typing import Generic, TypeVar
from urllib.parse import urlencode

from clusterkit.background.duty import Duty
from clusterkit.blocks import cleanup_timeout, preserving
from clusterkit.calls import Calls
from clusterkit.clock import lease_clock
from clusterkit.discovery.health import HealthFunction, HealthReader
from clusterkit.discovery.requests import Definition, ServicePlans, report_target, require_text
from clusterkit.errors import Closed, ClusterKitError, Forked, Outcome
from clusterkit.forks import Process
from clusterkit.messages import duration_text
from clusterkit.plans import Background, Plan, Sleep, Spawn
from clusterkit.retrying import SHORT_PAUSE
from clusterkit.session import CLEANUP_TIMEOUT

CallsT = TypeVar("CallsT")

_RETRY_PAUSE = 0.5  # The next attempt follows a failure after at most this many seconds.
_MAX_ATTEMPT = 3.0  # A request in the background takes at most this many seconds, with its retries.

_log = logging.getLogger("clusterkit")


class RegistrationPlans(Duty):
    """The plans that both clients share. One background plan reports, and any thread may close."""

    def __init__(
        self,
        services: ServicePlans,
        definition: Definition,
        ttl: float,
        deregister_after: float | None,
        health: HealthFunction | None,
    ) -> None:
        require_text("id", definition.id)
        # The node would take 0 for a check that never expires.
        if isinstance(ttl, int | float) and not 0.01 <= ttl < math.inf:
            raise ValueError(f"ttl {ttl!r}: expected a finite number of seconds, at least 0.01")
        self._check = {"id": definition.heartbeat_id, "ttl": duration_text("ttl", ttl)}
        if deregister_after is not None:
            self._check["deregister_after"] = duration_text("deregister_after", deregister_after)
        self._health = HealthReader(definition.id, health)
        self.id, self.is_closed = definition.id, False
        what = f"the reports of the instance {self.id!r}"
        super().__init__(what, lambda: not self._is_stopped, resume=lambda: self._reports_from(lease_clock()))
        self._services, self._definition, self._ttl = services, definition, ttl
        self.nodes, self._process = services.nodes_for(definition), Process()
        self._slot = ttl / 30  # The reports that are due within this many seconds are sent together.
        self._registrars = services.registrars_for(definition)
        # All addresses share this time, so that a node that hangs does not use up the TTL.
        limit = ttl / 2 if definition.cluster_wide else _MAX_ATTEMPT
        self._timeout = min(self.nodes.timeout, limit, _MAX_ATTEMPT)
        self._node_query: dict[str, str] = {}
        # With this header, the deregistration leaves the instance to other processes that have registered it.
        self._run = {"X-ClusterKit-Run": secrets.token_hex(8)}
        self._cluster: str | None = None
        self._is_registered = False
        self._unanswered: tuple[str, bytes] | None = None  # The idempotency key and body of a registration.
        self._mutex = threading.RLock()  # It keeps a registration from beginning after stop().
        self._is_stopped = self._may_exist = False
        self._reporter: Background | None = None

    def open(self, spawn: Spawn) -> Plan[None]:
        """Registers the instance, reports once, and starts the further reports. Raises ClusterKitError."""
        try:
            began, (status, note) = lease_clock(), (yield from self._health.read())
            yield from self._register(status, self.nodes.timeout)
            due = yield from self._beat(began, status, note)
        except (GeneratorExit, ClusterKitError):
            if not self._is_stopped:  # Otherwise the closing client deregisters the instance.
                self.is_closed = True
            raise
        except BaseException:  # The caller was cancelled, and gets no object that it could close.
            with contextlib.suppress(ClusterKitError):
                yield from self.close(CLEANUP_TIMEOUT)
            raise
        if self._is_stopped:
            raise Closed(Outcome.UNKNOWN)
        self._reporter = spawn(self._reports_from(due), "clusterkit-registration", self)

    def stop(self) -> None:
        """Ends the reports, and prevents any further registration."""
        if self._process.is_current:
            with self._mutex:
                self._is_stopped = True
            if self._reporter is not None:
                self._reporter.stop()

    def close(self, timeout: float | None = None) -> Plan[None]:
        """Ends the reports and deregisters the instance. Only the first complete call raises an error."""
        if self.is_closed or not self._process.is_current:
            return
        self.stop()
        try:
            yield from self._deregister(self.nodes.timeout if timeout is None else timeout)
        except ClusterKitError as error:
            if self.is_closed:  # A concurrent call has finished first, and may have closed the client.
                return
            self.is_closed, self.problem = True, error
            raise
        self.is_closed, self.problem = True, None

    def end_block(self, error: BaseException | None) -> Plan[None]:
        """Closes at the end of a `with` block whose body has raised `error`, if any."""
        with preserving(error, f"the deregistration of {self.id!r}"):
            yield from self.close(cleanup_timeout(error, self.nodes.timeout))

    def _deregister(self, timeout: float) -> Plan[None]:
        if not self._may_exist:
            return
        has_other_nodes = self._registrars is not self.nodes  # They can deregister while the first is down.
        try:
            # An unanswered registration may still arrive. Once its key is known, the cluster ignores it.
            yield from self._send_registration(min(timeout, CLEANUP_TIMEOUT) if has_other_nodes else timeout)
        except ClusterKitError as error:
            if error.is_outage and not has_other_nodes:
                raise
        query = "?" + urlencode(self._node_query) if self._node_query else ""
        yield from self.nodes.remove(self._definition.target + query, timeout, self._run)

    def _reports_from(self, due: float) -> Plan[None]:
        return self._services.reports.apply(self._keep_alive(due))

    def _keep_alive(self, due: float) -> Plan[None]:
        while not self._is_stopped:
            if lease_clock() < due:
                yield Sleep(due, self._slot)
            else:
                began, (status, note) = lease_clock(), (yield from self._health.read())
                due = yield from self._beat(began, status, note)

    def _beat(self, began: float, status: str, note: str) -> Plan[float]:
        """Reports, after a new registration if necessary. Returns the time of the next report."""
        try:
            if self._is_registered:
                yield from self._report(status, note)
            if not self._is_registered:
                yield from self._register(status, self._timeout)
                yield from self._report(status, note, may_be_lost=False)
        except (Closed, Forked):
            raise
        except ClusterKitError as error:
            if not self._is_stopped:
                if self.problem is None or self.has_stopped:
                    _log.warning("the instance %r cannot report its health: %s", self.id, error)
                self.problem = error
            return lease_clock() + min(_RETRY_PAUSE, self._ttl / 10)
        if not self._is_stopped:
            self.problem = None
        return (began + self._ttl / 3) // self._slot * self._slot

    def _report(self, status: str, note: str, may_be_lost: bool = True) -> Plan[None]:
        if self._is_stopped:
            return
        query = {"check": self._check["id"]} | self._node_query
        target = report_target(self._definition.target, status, note, query)
        try:
            response = yield from self.nodes.change(
                "POST", target, headers=self._run, timeout=self._timeout, max_pause=SHORT_PAUSE
            )
        except ClusterKitError as error:
            # After `unavailable`, a node with another ID may have replaced the one that the report names.
            if error.code == "not_found" or (error.code == "unavailable" and self._node_query):
                self._is_registered = False
            if error.code != "not_found" or not may_be_lost:
                raise
            if not self._is_stopped:
                reason = "it was removed, or another program uses the same ID"
                _log.warning("registering the instance %r again: %s", self.id, reason)
            return
        # A restore may have brought back an older definition of the instance.
        self._is_registered = response.headers.get("x-clusterkit-cluster") == self._cluster

    def _register(self, status: str, timeout: float) -> Plan[None]:
        with self._mutex:
            if self._is_stopped:
                return
            if self._unanswered is None:
                self._unanswered = str(uuid.uuid4()), self._definition.body(self._check | {"status": status})
            self._may_exist = True
        yield from self._send_registration(timeout)

    def _send_registration(self, timeout: float) -> Plan[None]:
        """Sends the registration that has had no response yet, if there is one."""
        if (unanswered := self._unanswered) is None:
            return
        key, body = unanswered
        headers = {"Idempotency-Key": key, **self._run}
        try:
            response = yield from self._registrars.change(
                "PUT", self._definition.target, body, headers, timeout, SHORT_PAUSE
            )
        except ClusterKitError as error:
            if not error.is_outage and error.outcome != Outcome.UNKNOWN:
                self._unanswered = None
            raise
        self._cluster = response.headers.get("x-clusterkit-cluster")
        if not self._definition.cluster_wide:  # Otherwise a request could reach a cluster-wide namesake.
            self._node_query = {"node": response.json()["node"]}
        self._services.remember(self._definition)
        self._unanswered, self._is_registered = None, True


class RegistrationBase(Generic[CallsT]):
    """The part of a registration that is the same with and without asyncio."""

    def __init__(self, calls: CallsT, plans: RegistrationPlans) -> None:
        self._calls, self._plans = calls, plans

    @property
    def problem(self) -> ClusterKitError | None:
        """The error of the last report or registration, or None if it succeeded.

        The code `stopped` means that the reports have ended although the registration is not closed.
        """
        self._look()
        return self._plans.problem

    def _look(self) -> None:
        """Brings `problem` up to date."""


class Registration(RegistrationBase[Calls]):
    """Keeps an instance registered until it is closed. Services.register() creates it.

    It reports the instance's health three times per TTL, on threads that all registrations share. It
    registers the instance again if the cluster has lost it, was restored, or has another node at the first
    address. It retries after every failure, and logs the first one of an outage to the logger `clusterkit`.
    The object is thread-safe. The child of a fork neither reports nor deregisters.
    """

    def close(self) -> None:
        """Stops the reports and deregisters the instance. A second call does nothing.

        The instance stays while another process keeps it registered with the same address and port, or while
        it is in maintenance.

        It raises ClusterKitError if the deregistration fails. The instance then turns critical after its TTL.
        """
        self._calls.run(self._plans.close())

    def __enter__(self) -> Registration:
        """Returns the registration, which is active already."""
        return self

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        """Deregisters the instance. A failure raises ClusterKitError, or is logged if the block raised."""
        self._calls.run(self._plans.end_block(error))
