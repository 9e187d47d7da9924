"""Plans that release a lock and then delete its session, in the background if the cluster does not respond.

The order matters: the deletion of a session that still holds a lock starts the lock delay.
"""

from __future__ import annotations

import logging
from collections.abc import Callable

from clusterkit.background.duty import Duty
from clusterkit.errors import Closed, ClusterKitError, Forked
from clusterkit.plans import AfterClose, Pause, Plan, Start
from clusterkit.retrying import MAX_PAUSE, SHORT_PAUSE
from clusterkit.session import CLEANUP_TIMEOUT, Session

_ATTEMPT = 3.0  # One attempt in the background takes at most this many seconds.

_log = logging.getLogger("clusterkit")

Free = Callable[[Session, float], Plan[object]]


def _is_undecided(error: ClusterKitError) -> bool:
    return error.is_outage or error.code == "idempotency_expired"


class Release:
    """Gives up one session. Its requests name that session or its fence, so they affect no later holder.

    `free` releases the session's lock within a timeout. The constructor ends the session's renewals.
    """

    def __init__(self, session: Session, free: Free) -> None:
        self._session, self._free = session, free
        self._may_hold = session.may_hold
        session.stop_renewing()

    def confirmed(self, timeout: float) -> Plan[None]:
        """Releases the lock. Raises ClusterKitError if the cluster refuses or does not respond in time."""
        try:
            yield from self._free(self._session, timeout)
        except GeneratorExit:
            raise
        except BaseException as error:
            if isinstance(error, ClusterKitError) and _is_undecided(error):
                yield from self.in_background()
            else:  # The cluster has refused, or the caller was cancelled.
                self._may_hold = not isinstance(error, ClusterKitError)
                yield from self.briefly()
            raise
        self._may_hold = False
        yield from self.briefly()

    def briefly(self, despite_close: bool = False) -> Plan[None]:
        """Tries for a moment and leaves the rest to the background. It raises no ClusterKitError.

        If the client is closed, the session expires by itself, unless `despite_close` gives it one attempt.
        """
        try:
            yield from self._attempt(CLEANUP_TIMEOUT)
        except Closed:
            if despite_close:
                yield AfterClose(self._last_attempt())
        except Forked:
            pass  # The session belongs to the parent.
        except GeneratorExit:
            raise
        except BaseException as error:
            yield from self.in_background()
            if not isinstance(error, ClusterKitError):
                raise

    def with_lock_delay(self) -> Plan[None]:
        """Only deletes the session, in the way of briefly(), so that the lock delay applies."""
        self._may_hold = False
        return self.briefly()

    def in_background(self) -> Plan[None]:
        """Starts a plan that retries until the cluster has decided, or until the client is closed."""
        duty = Duty(f"the attempts to give up the session {self._session.id}", resume=self._retry)
        yield Start(self._retry(), "clusterkit-release", duty)

    def _retry(self) -> Plan[None]:
        while True:
            try:
                return (yield from self._attempt(_ATTEMPT))
            except (Closed, Forked):
                return
            except ClusterKitError as error:
                pause = MAX_PAUSE if error.code == "too_many_requests" else SHORT_PAUSE / 2
            yield Pause(pause)

    def _last_attempt(self) -> Plan[None]:
        try:
            yield from self._attempt(CLEANUP_TIMEOUT)
        except ClusterKitError as error:
            _log.info("the session %s of a closed client is left to expire: %s", self._session.id, error)

    def _attempt(self, timeout: float) -> Plan[None]:
        if self._may_hold:
            yield from self._decide(self._free(self._session, timeout))
            self._may_hold = False
        yield from self._decide(self._session.delete(timeout))

    def _decide(self, request: Plan[object]) -> Plan[None]:
        """Raises ClusterKitError unless the cluster has applied or refused the request."""
        try:
            yield from request
        except ClusterKitError as error:
            if _is_undecided(error) or isinstance(error, Closed | Forked):
                raise
            if error.code not in ("locked", "not_locked", "no_session", "not_found"):
                _log.warning("the session %s was not given up cleanly: %s", self._session.id, error)
