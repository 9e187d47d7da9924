"""Requests to the cluster: to whichever address answers, until the time is over. Thread-safe."""

from __future__ import annotations

import itertools
import random
import time
import uuid
from collections.abc import Iterator, Mapping, Sequence
from types import MappingProxyType

from clusterkit.access import Access
from clusterkit.connections import Answer, Connections, NoAnswer, Request
from clusterkit.errors import Closed, ClusterKitError
from clusterkit.retrying import Failures, Refused, not_from_a_node, pause_before, refusal_of

NO_HEADERS: Mapping[str, str] = MappingProxyType({})


class Calls:
    def __init__(self, addresses: Sequence[str], timeout: float, access: Access) -> None:
        self.addresses = tuple(addresses)
        self.connections = Connections(access)
        self.preferred = 0  # the place of the address that answered last
        self.timeout = timeout
        self._access = access

    def apart(self) -> Calls:
        """To the same nodes, over connections that are closed by themselves."""
        other = Calls(self.addresses, self.timeout, self._access)
        other.preferred = self.preferred
        return other

    def read(self, target: str, at_least: int = 0, headers: Mapping[str, str] = NO_HEADERS) -> Answer:
        """From a node that has applied the log up to `at_least`."""
        return self._send(Request("GET", target, headers=headers), at_least)

    def change(
        self,
        method: str,
        target: str,
        body: bytes | None = None,
        headers: Mapping[str, str] = NO_HEADERS,
        timeout: float | None = None,
    ) -> Answer:
        """Applied once, however often it has to be sent."""
        request = Request(method, target, body, {"Idempotency-Key": str(uuid.uuid4()), **headers})
        return self._send(request, timeout=timeout)

    def ask(self, place: int, request: Request, timeout: float, at_least: int = 0) -> Answer:
        """Once, and only this address. Raises NoAnswer and Refused."""
        answer = self.connections.ask(self.addresses[place], request, timeout)
        if answer.status >= 400:
            raise refusal_of(answer, request.changes)
        if "x-clusterkit-index" not in answer.headers:
            raise not_from_a_node(answer, request.changes)
        if answer.index < at_least:
            raise Refused(503, ClusterKitError("not_ready", "the node is behind the others"))
        return answer

    def _send(self, request: Request, at_least: int = 0, timeout: float | None = None) -> Answer:
        failures = Failures(request.changes)
        for place, limit in self._attempts(failures, self.timeout if timeout is None else timeout):
            if self.connections.closed:
                raise Closed(failures.outcome())
            try:
                answer = self.ask(place, request, limit, at_least)
            except NoAnswer as failure:
                failures.unanswered(failure)
            except Refused as refusal:
                if not refusal.passing:
                    raise failures.ended_by(refusal) from None
                failures.refused(refusal)
            else:
                self.preferred = place
                return answer
        raise failures.time_is_over()

    def _attempts(self, failures: Failures, timeout: float) -> Iterator[tuple[int, float]]:
        """The place of each address to ask, and how long it may take."""
        first, count = self.preferred, len(self.addresses)
        deadline = time.monotonic() + timeout
        for attempt in itertools.count():
            pause = max(pause_before(attempt, count, random.random()), failures.retry_after)
            left = deadline - time.monotonic() - pause
            if left <= 0:
                return
            self.connections.pause(pause)
            # A frozen node leaves time for the others.
            yield (first + attempt) % count, min(left, timeout / count)
