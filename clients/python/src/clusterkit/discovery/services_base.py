"""The state that the blocking Services and the asyncio Services have in common. It does no I/O."""

from __future__ import annotations

import logging
import threading
import time

from clusterkit.access import Access
from clusterkit.discovery.registration import RegistrationPlans
from clusterkit.discovery.requests import ServicePlans
from clusterkit.discovery.service_watch import ServiceWatchPlans
from clusterkit.errors import ClusterKitError
from clusterkit.forks import PerProcess
from clusterkit.options import WithOptions
from clusterkit.plans import Plan

_CLOSE_TIMEOUT = 3.0  # The deregistrations of a closing client share this many seconds.
_MIN_CLOSE_TIMEOUT = 0.3  # Each of them still gets this many.

_log = logging.getLogger("clusterkit")


class ServicesBase(WithOptions):
    """Owns the registrations and watches of a client. A subclass adds the calls that run the plans."""

    def _prepare(self, access: Access) -> None:
        self._plans = ServicePlans(self._nodes)
        self._owned: list[RegistrationPlans | ServiceWatchPlans] = []
        self._mutex = PerProcess(threading.RLock)  # It guards _owned.

    def _adopt(self, plans: RegistrationPlans | ServiceWatchPlans) -> None:
        with self._mutex.get():
            self._owned = [one for one in self._owned if not one.is_closed] + [plans]

    def _close_owned(self) -> Plan[None]:
        owned, deadline = self._owned, time.monotonic() + min(self._nodes.timeout, _CLOSE_TIMEOUT)
        registrations = [one for one in owned if isinstance(one, RegistrationPlans)]
        for one in owned:
            if isinstance(one, RegistrationPlans):
                one.stop()
            else:
                one.close()
        for registration in registrations:
            try:
                yield from registration.close(max(deadline - time.monotonic(), _MIN_CLOSE_TIMEOUT))
            except ClusterKitError as error:
                _log.warning("the instance %r was not deregistered: %s", registration.id, error)
