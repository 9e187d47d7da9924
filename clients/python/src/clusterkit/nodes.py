"""Plans for requests to the cluster: to whichever address answers, until the time is over. Thread-safe."""

from __future__ import annotations

import itertools
import logging
import random
import time
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import replace

from clusterkit.addresses import Address
from clusterkit.errors import Closed, ClusterKitError
from clusterkit.messages import NO_HEADERS, Answer, NoAnswer, Request
from clusterkit.plans import Ask, Pause, Plan
from clusterkit.retrying import Failures, Refused, not_from_a_node, pause_before, refusal_of

_log = logging.getLogger("clusterkit")


class Nodes:
    def __init__(self, addresses: Sequence[Address], timeout: float, preferred: int = 0) -> None:
        self.addresses = tuple(addresses)
        self.timeout = timeout
        self.preferred = preferred  # the place of the address that answered last
        self._plain: set[Address] = set()  # those that may be, and have failed the handshake

    def read(
        self,
        target: str,
        at_least: int = 0,
        headers: Mapping[str, str] = NO_HEADERS,
        timeout: float | None = None,
    ) -> Plan[Answer]:
        """From a node that has applied the log up to `at_least`."""
        return self._send(Request("GET", target, headers=headers), at_least, timeout)

    def change(
        self,
        method: str,
        target: str,
        body: bytes | None = None,
        headers: Mapping[str, str] = NO_HEADERS,
        timeout: float | None = None,
    ) -> Plan[Answer]:
        """Applied once, however often it has to be sent."""
        request = Request(method, target, body, {"Idempotency-Key": str(uuid.uuid4()), **headers})
        return self._send(request, 0, timeout)

    def remove(self, target: str) -> Plan[bool]:
        """False: it was not there."""
        try:
            yield from self.change("DELETE", target)
        except ClusterKitError as error:
            if error.code == "not_found":
                return False
            raise
        return True

    def ask(self, place: int, request: Request, timeout: float, at_least: int = 0) -> Plan[Answer]:
        """Once, and only this address. Raises NoAnswer, Refused and Closed."""
        answer = yield from self._exchange(self.addresses[place], request, timeout)
        if answer.status >= 400:
            raise refusal_of(answer, request.changes)
        if "x-clusterkit-index" not in answer.headers:
            raise not_from_a_node(answer, request.changes)
        if answer.index < at_least:
            raise Refused(503, ClusterKitError("not_ready", "the node is behind the others"))
        return answer

    def _exchange(self, address: Address, request: Request, timeout: float) -> Plan[Answer]:
        """Released programs name nodes without TLS beside https ones, and give them no scheme."""
        answer: Answer
        if address not in self._plain:
            deadline = time.monotonic() + timeout
            try:
                answer = yield Ask(address, request, timeout)
                return answer
            except NoAnswer as failure:
                timeout = deadline - time.monotonic()
                if not (address.may_be_plain and failure.is_of_handshake and timeout > 0):
                    raise
                _log.warning("%s; going on without TLS: give this address http:// or https://", failure)
            self._plain.add(address)
        try:
            answer = yield Ask(replace(address, scheme="http"), request, timeout)
        except NoAnswer:
            self._plain.discard(address)  # it may come back with TLS
            raise
        return answer

    def _send(self, request: Request, at_least: int, timeout: float | None) -> Plan[Answer]:
        timeout = self.timeout if timeout is None else timeout
        failures, deadline = Failures(request.changes), time.monotonic() + timeout
        first, count = self.preferred, len(self.addresses)
        for attempt in itertools.count():
            pause = max(pause_before(attempt, count, random.random()), failures.retry_after)
            left = deadline - time.monotonic() - pause
            if left <= 0:
                break
            if pause > 0:
                yield Pause(pause)
            place = (first + attempt) % count
            try:
                # A frozen node leaves time for the others.
                answer = yield from self.ask(place, request, min(left, timeout / count), at_least)
            except Closed:
                raise Closed(failures.outcome()) from None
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
