"""The registrations and watches that a Services closes. It does no I/O."""

from __future__ import annotations

import logging
import threading
import time

from clusterkit.discovery.registration import RegistrationPlans
from clusterkit.discovery.service_watch import ServiceWatchPlans
from clusterkit.errors import Closed, ClusterKitError, Outcome
from clusterkit.forks import PerProcess
from clusterkit.nodes import Nodes
from clusterkit.plans import Plan
from clusterkit.session import CLEANUP_TIMEOUT

_CLOSE_TIMEOUT = 3.0  # After this many seconds, a closing client waits only briefly for each response.

_log = logging.getLogger("clusterkit")


class Owned:
    """Keeps the registrations and watches of one client. It is thread-safe."""

    def __init__(self, timeout: float) -> None:
        self._timeout = timeout
        self._owned: list[RegistrationPlans | ServiceWatchPlans] = []
        self._mutex = PerProcess(threading.RLock)  # It guards _owned and the next two.
        self._is_closing = False
        self._prune_at = 0  # The closed ones are dropped when the list has this length.

    def adopt(self, plans: RegistrationPlans | ServiceWatchPlans) -> None:
        """Keeps the plans for close(), or raises Closed. A registration must not have begun yet."""
        with self._mutex.get():
            if self._is_closing:
                raise Closed(Outcome.NOT_APPLIED) if isinstance(plans, RegistrationPlans) else Closed()
            if len(self._owned) >= self._prune_at:
                self._owned = [one for one in self._owned if not one.is_closed]
                self._prune_at = 2 * len(self._owned)
            self._owned.append(plans)

    def close(self) -> Plan[None]:
        """Closes all that were adopted, and logs each deregistration that fails."""
        with self._mutex.get():
            owned, self._is_closing = [one for one in self._owned if not one.is_closed], True
        deadline = time.monotonic() + min(self._timeout, _CLOSE_TIMEOUT)
        registrations = [one for one in owned if isinstance(one, RegistrationPlans)]
        for one in owned:
            if isinstance(one, RegistrationPlans):
                one.stop()
            else:
                one.close()
        outages: dict[Nodes, ClusterKitError] = {}  # A further request there would only add its timeout.
        for registration in registrations:
            if (error := outages.get(registration.nodes)) is None:
                try:
                    yield from registration.close(max(deadline - time.monotonic(), CLEANUP_TIMEOUT))
                except ClusterKitError as failure:
                    error = failure
                    if error.is_outage:
                        outages[registration.nodes] = error
            if error is not None:
                registration.is_closed, registration.problem = True, error
                _log.warning("the instance %r was not deregistered: %s", registration.id, error)
