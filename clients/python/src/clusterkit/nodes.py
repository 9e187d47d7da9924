"""Plans for requests to the cluster: to whichever address answers, until the time is over. Thread-safe."""

from __future__ import annotations

import itertools
import random
import time
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import replace

from clusterkit.addresses import Address
from clusterkit.errors import Closed, ClusterKitError, Outcome
from clusterkit.messages import NO_HEADERS, Answer, NoAnswer, Request
from clusterkit.plans import Ask, Pause, Plan
from clusterkit.retrying import Failures, Refused, not_from_a_node, pause_before, refusal_of


class Nodes:
    def __init__(self, addresses: Sequence[Address], timeout: float, preferred: int = 0) -> None:
        self.addresses = tuple(addresses)
        self.timeout = timeout
        self.preferred = preferred  # the place of the address that answered last
        self._seen: tuple[int, float] | None = None  # The log index of the last response, and its time.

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
        answer: Answer = yield Ask(self.addresses[place], request, timeout)
        if answer.status >= 400:
            raise refusal_of(answer, request.changes)
        if "x-clusterkit-index" not in answer.headers:
            raise not_from_a_node(answer, request.changes)
        if answer.index < at_least:
            raise Refused(503, ClusterKitError("not_ready", "the node is behind the others"))
        self._seen = answer.index, time.monotonic()
        return answer

    def _recent_index(self) -> dict[str, str]:
        """With this header, a cluster that has forgotten an idempotency key refuses the retry instead of
        applying it again. A stale index is left out: a busy cluster would refuse a write that is new."""
        if self._seen is None or time.monotonic() - self._seen[1] >= self.timeout:
            return {}
        return {"X-ClusterKit-Index": str(self._seen[0])}

    def _send(self, request: Request, at_least: int, timeout: float | None) -> Plan[Answer]:
        timeout = self.timeout if timeout is None else timeout
        failures, deadline = Failures(request.changes), time.monotonic() + timeout
        first, count = self.preferred, len(self.addresses)
        known = self._recent_index() if request.changes else {}
        for attempt in itertools.count():
            pause = max(pause_before(attempt, count, random.random()), failures.retry_after)
            left = deadline - time.monotonic() - pause
            if left <= 0:
                break
            if pause > 0:
                yield Pause(pause)
            place = (first + attempt) % count
            if failures.outcome() == Outcome.UNKNOWN:
                request = replace(request, headers={**request.headers, **known})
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
