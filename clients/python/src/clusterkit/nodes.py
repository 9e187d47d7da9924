"""Plans for requests that try one address after another until their timeout."""

from __future__ import annotations

import itertools
import math
import posixpath
import random
import time
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import replace
from urllib.parse import unquote

from clusterkit.addresses import Address
from clusterkit.connections import CONNECT_TIMEOUT
from clusterkit.endpoints import Endpoint, Endpoints
from clusterkit.errors import Closed, ClusterKitError, Outcome
from clusterkit.identity import ANY, Identity
from clusterkit.messages import NO_HEADERS, Answer, NoAnswer, Request, duration_text
from clusterkit.plans import Ask, Pause, Plan
from clusterkit.retrying import (
    MAX_PAUSE,
    Failures,
    Refused,
    WriteIndex,
    not_from_a_node,
    pause_before,
    refusal_of,
)
from clusterkit.token_renewal import exchange

GRACE = 3.0  # The response to a request that waits may take this many seconds longer.
_MAX_INDEX_AGE = 5.0  # Seconds. With an older index, a busy cluster would refuse a retry that is new to it.


def _leaves_prefix(target: str) -> bool:
    """A proxy normalizes a path before it chooses the backend, which would then get the token."""
    return posixpath.normpath("." + unquote(target.partition("?")[0])).partition("/")[0] == ".."


def _was_refused(failure: Exception, took: float, timeout: float) -> bool:
    """Returns whether a connection was refused or reset before its timeout."""
    if not isinstance(failure, NoAnswer):
        return False
    return took < 0.9 * (timeout if failure.reached else min(timeout, CONNECT_TIMEOUT))


class Nodes:
    """The nodes of one client. It is thread-safe. A place is the position of an address in the list."""

    def __init__(
        self,
        addresses: Sequence[Address],
        timeout: float,
        preferred: int = 0,
        *,
        identity: Identity | None = None,
        follow_members: bool = False,
        silence_hint: str = "",
    ) -> None:
        """Without `identity`, the requests name no cluster. `silence_hint` is added to each Unreachable."""
        self.endpoints, self.identity = Endpoints(addresses), identity or Identity(ANY)
        self.timeout, self._silence_hint = timeout, silence_hint
        self._preferred, self._follows_members = preferred, follow_members
        self._seen = 1, -math.inf  # The log index of the last response, and its time.
        self.local_id: str | None = None  # The node at the first address has this ID, once it has sent a map.

    @property
    def addresses(self) -> tuple[Address, ...]:
        """The given addresses, followed by those that members have advertised."""
        return tuple(endpoint.address for endpoint in self.endpoints.all)

    @property
    def preferred(self) -> int:
        """The place of the node that responded last, unless a call has failed there since."""
        return self.endpoints.choose(self._preferred)

    @preferred.setter
    def preferred(self, place: int) -> None:
        self._preferred = place

    def after(self, place: int) -> int:
        """Returns the place to try when `place` was of no use."""
        self.endpoints.all[place].failed_at = time.monotonic()
        return self.endpoints.choose(place + 1)

    def read(
        self,
        target: str,
        at_least: int = 0,
        headers: Mapping[str, str] = NO_HEADERS,
        timeout: float | None = None,
        max_pause: float = MAX_PAUSE,
    ) -> Plan[Answer]:
        """Returns the response of a node that has applied the log up to `at_least`.

        It pauses for at most `max_pause` seconds between attempts, and raises ClusterKitError.
        """
        return self._send(Request("GET", target, headers=headers), at_least, timeout, max_pause, None)

    def change(
        self,
        method: str,
        target: str,
        body: bytes | None = None,
        headers: Mapping[str, str] = NO_HEADERS,
        timeout: float | None = None,
        max_pause: float = MAX_PAUSE,
        wait: float | None = None,
    ) -> Plan[Answer]:
        """Sends a write that is applied once, however often it is retried, and returns the response.

        It pauses for at most `max_pause` seconds between attempts, and raises ClusterKitError. With `wait`,
        the nodes may keep the request for this many seconds in all, and the timeout begins after that.
        """
        request = Request(method, target, body, {"Idempotency-Key": str(uuid.uuid4()), **headers})
        return self._send(request, 0, timeout, max_pause, wait)

    def remove(
        self, target: str, timeout: float | None = None, headers: Mapping[str, str] = NO_HEADERS
    ) -> Plan[bool]:
        """Sends a DELETE, and returns False if the target did not exist. Raises ClusterKitError."""
        try:
            yield from self.change("DELETE", target, headers=headers, timeout=timeout)
        except ClusterKitError as error:
            if error.code == "not_found":
                return False
            raise
        return True

    def ask(
        self, place: int, request: Request, timeout: float, at_least: int = 0, body_timeout: float = 0.0
    ) -> Plan[Answer]:
        """Sends a request once to one address, and returns the response.

        It raises NoAnswer, Refused or Closed.
        """
        endpoint, request = self.endpoints.all[place], replace(request, headers=self._headers_of(request))
        if endpoint.address.path and _leaves_prefix(request.target):
            message = "a name has too many .. segments; a proxy would send it elsewhere"
            raise Refused(400, ClusterKitError("invalid", message, Failures(request.changes).outcome()))
        began = time.monotonic()
        try:
            response = yield from exchange(Ask(endpoint.address, request, timeout, body_timeout))
            self._learn(endpoint, response)
            if response.status >= 400:
                raise refusal_of(response, request.changes)
            if "x-clusterkit-index" not in response.headers:
                raise not_from_a_node(response, request.changes)
            if response.index < at_least:
                raise Refused(503, ClusterKitError("not_ready", "the node is behind the others"))
        except (NoAnswer, Refused) as failure:
            if isinstance(failure, NoAnswer) or failure.passing:
                endpoint.failed_at = time.monotonic()
                endpoint.refuses = _was_refused(failure, endpoint.failed_at - began, timeout)
            raise
        self.endpoints.last = place
        return response

    def _headers_of(self, request: Request) -> dict[str, str]:
        headers, path = {**self.identity.headers(), **request.headers}, request.target.partition("?")[0]
        if "%" in path or "/." in path or "//" in path:  # A proxy may normalize such a path.
            headers["X-ClusterKit-Path"] = path
        if self._follows_members:
            headers["X-ClusterKit-Members"] = "true"
        return headers

    def _learn(self, endpoint: Endpoint, response: Answer) -> None:
        cluster = response.headers.get("x-clusterkit-cluster")
        endpoint.failed_at = -math.inf
        # Any other refusal may come from a cluster that the client has no business with.
        if not response.index or (response.status >= 400 and response.status not in (404, 409)):
            return
        if cluster is None or self.identity.adopt(cluster, response.index):
            self._seen = response.index, time.monotonic()
            if endpoint is self.endpoints.all[0] and (node_id := response.headers.get("x-clusterkit-node")):
                self.local_id = unquote(node_id)
            if self._follows_members and (members := response.headers.get("x-clusterkit-members")):
                self.endpoints.learn(members)

    def _probe(self, place: int, index: WriteIndex, timeout: float) -> Plan[None]:
        """Reads a node's index, unless a recent one is known. Its failures say that no write was sent."""
        if not index.may_probe or time.monotonic() - self._seen[1] < _MAX_INDEX_AGE:
            return
        try:
            yield from self.ask(place, Request("GET", "/v1/access/self"), timeout)
        except NoAnswer as failure:
            failure.reached = False
            raise
        except Refused as refusal:
            if refusal.passing:
                index.probe_refused()
                raise

    def _send(
        self, request: Request, at_least: int, timeout: float | None, max_pause: float, wait: float | None
    ) -> Plan[Answer]:
        timeout, waits_until = self.timeout if timeout is None else timeout, time.monotonic() + (wait or 0.0)
        failures, deadline = Failures(request.changes), waits_until + timeout
        place, count = self.preferred, len(self.endpoints.all)
        share = timeout / min(count, max(self.endpoints.given, 3))  # A frozen node leaves time for others.
        index = WriteIndex(failures, count)
        for attempt in itertools.count():
            pause = max(pause_before(attempt, count, random.random(), max_pause), failures.retry_after)
            left = deadline - time.monotonic() - pause
            if left <= 0:
                break
            if pause > 0:
                yield Pause(pause)
            began = time.monotonic()
            try:
                yield from self._probe(place, index, min(left, share))
                began = time.monotonic()
                left = max(deadline - began, 0.001)
                indexed, limit = index.added_to(request, self._seen[0]), min(left, share)
                if wait is not None:
                    rest = max(math.ceil((waits_until - began) * 1000), 0) / 1000
                    indexed = replace(indexed, target=f"{request.target}&wait={duration_text('wait', rest)}")
                    limit = min(left, rest + min(share, GRACE))
                # A large response on a slow link would take as long from any other node.
                response = yield from self.ask(place, indexed, limit, at_least, left - limit)
            except Closed:
                raise Closed(failures.outcome()) from None
            except NoAnswer as failure:
                failures.unanswered(failure)
            except Refused as refusal:
                if index.renews_after(refusal, time.monotonic() - began):
                    refusal.error.outcome = Outcome.NOT_APPLIED
                elif not refusal.passing:
                    raise failures.ended_by(refusal) from None
                failures.refused(refusal)
            except BaseException:  # The caller's own timeout has ended the wait, as in asyncio.wait_for().
                if time.monotonic() >= waits_until:  # Until then, silence is no fault of the node.
                    self.preferred = self.after(place)
                raise
            else:
                self.preferred = place
                return response
            place = self.after(place)
        raise failures.time_is_over(self._silence_hint)
