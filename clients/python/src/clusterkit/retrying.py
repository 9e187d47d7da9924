"""Decides when a request is retried, and what its failed attempts mean together. It does no I/O."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

from clusterkit.errors import (
    ClusterKitError,
    Fenced,
    HistoryCut,
    LockDelayed,
    Outcome,
    Unreachable,
    VersionConflict,
)
from clusterkit.messages import Answer, NoAnswer, Request

FIRST_PAUSE = 0.05
MAX_PAUSE = 1.0
SHORT_PAUSE = 0.25  # This replaces MAX_PAUSE where others wait for a request, as for the release of a lock.
# A slower refusal may answer a proxy's retry of a write that was applied, and whose key is forgotten by now.
MAX_REFUSAL_DELAY = 1.0


def pause_before(attempt: int, addresses: int, chance: float, max_pause: float = MAX_PAUSE) -> float:
    """Returns the seconds to wait before an attempt.

    Each round tries every address without a pause. `chance`, from 0 to 1, adds jitter.
    """
    rounds, place = divmod(attempt, addresses)
    if rounds == 0 or place > 0:
        return 0.0
    return min(max_pause, FIRST_PAUSE * 2.0 ** min(rounds - 1, 10)) * (0.5 + chance / 2)


class Refused(Exception):
    """A response that is not a success. `passing` says whether a retry may succeed."""

    def __init__(self, status: int, error: ClusterKitError, retry_after: float = 0.0) -> None:
        super().__init__(str(error))
        self.error = error
        self.retry_after = retry_after  # A rate limit asks the client to wait this many seconds.
        # Another node, or the same one a moment later, may accept it. `gone` comes from a removed node.
        self.passing = status in (408, 429, 500, 502, 503, 504) or error.code == "gone"
        # The log has decided for this idempotency key, so an attempt without a response was refused too.
        self.decided = status in (404, 409) and error.outcome == Outcome.NOT_APPLIED


def refusal_of(answer: Answer, changes: bool) -> Refused:
    """Converts an error response. `changes` says whether the request was a write."""
    try:
        details: dict[str, Any] = json.loads(answer.body)["error"]
        code, message, outcome = str(details["code"]), str(details["message"]), Outcome(details["outcome"])
    except (ValueError, KeyError, TypeError):
        return not_from_a_node(answer, changes)
    if code in ("version_conflict", "fenced"):
        version = int(details.get("version", 0))
        failed = Fenced(message, outcome) if code == "fenced" else VersionConflict(message, outcome, version)
        failed.condition = details.get("condition")
        return Refused(answer.status, failed)
    if code == "lock_delayed":
        return Refused(answer.status, LockDelayed(message, outcome, answer.number("retry-after")))
    if code == "history_cut":
        oldest = answer.number("x-clusterkit-oldest-seq")
        return Refused(answer.status, HistoryCut(message, oldest, answer.index))
    error = ClusterKitError(code, message, outcome if changes else Outcome.NONE_ASKED)
    return Refused(answer.status, error, answer.number("retry-after") if answer.status == 429 else 0.0)


def not_from_a_node(answer: Answer, changes: bool) -> Refused:
    """Returns the refusal for a server that is not a node. Another address may lead to one."""
    outcome = Outcome.UNKNOWN if changes else Outcome.NONE_ASKED
    message = f"this is not how a node responds: status {answer.status}"
    return Refused(502, ClusterKitError("unexpected_answer", message, outcome))


class Failures:
    """The failed attempts at one request."""

    def __init__(self, changes: bool) -> None:
        self._changes = changes
        self._maybe_applied = False
        self._refusal: ClusterKitError | None = None
        self._silence: dict[str, None] = {}  # The keys are the distinct reasons for missing responses.
        self.retry_after = 0.0  # The last attempt asked for a pause of this many seconds.

    def unanswered(self, failure: NoAnswer) -> None:
        """Records an attempt that got no response."""
        self._maybe_applied |= failure.reached
        self._silence[str(failure)] = None
        self.retry_after = 0.0

    def refused(self, refusal: Refused) -> None:
        """Records an attempt that was refused."""
        self._maybe_applied |= refusal.error.outcome == Outcome.UNKNOWN
        self._refusal = refusal.error
        self.retry_after = refusal.retry_after

    def outcome(self) -> Outcome:
        """Returns whether any attempt may have been applied."""
        if not self._changes:
            return Outcome.NONE_ASKED
        return Outcome.UNKNOWN if self._maybe_applied else Outcome.NOT_APPLIED

    def time_is_over(self, silence_hint: str = "") -> ClusterKitError:
        """Returns the error for an expired timeout. It has `silence_hint` if no node has responded."""
        reasons = "; ".join(self._silence) + (f" ({silence_hint})" if silence_hint else "")
        error = self._refusal or Unreachable("no address responded: " + reasons)
        error.outcome, error.is_outage = self.outcome(), True
        return error

    def ended_by(self, refusal: Refused) -> ClusterKitError:
        """Returns the error to raise for a refusal that no retry changes."""
        if self._maybe_applied and not refusal.decided:
            refusal.error.outcome = Outcome.UNKNOWN
        return refusal.error


class WriteIndex:
    """The log index that accompanies one write.

    A cluster that may have forgotten idempotency keys since that index refuses the write instead of applying
    it again. The first attempt needs it too: a paused node may deliver that long after a retry has succeeded.
    """

    def __init__(self, failures: Failures, addresses: int) -> None:
        self._failures, self._probes_left, self._renewals_left = failures, addresses, 3
        self._header: dict[str, str] = {}

    @property
    def _may_change(self) -> bool:
        return self._failures.outcome() == Outcome.NOT_APPLIED

    @property
    def may_probe(self) -> bool:
        """Whether it is of use to read a newer index before the next attempt."""
        return self._may_change and self._probes_left > 0

    def probe_refused(self) -> None:
        """Counts a refused probe.

        After one refusal per address, the write is sent anyway, because a proxy may not forward that read.
        """
        self._probes_left -= 1

    def added_to(self, request: Request, seen: int) -> Request:
        """Returns the write with the index `seen`, or the former one if it may have been applied."""
        if self._may_change:
            self._header = {"X-ClusterKit-Index": str(seen)}
        return replace(request, headers={**request.headers, **self._header})

    def renews_after(self, refusal: Refused, delay: float) -> bool:
        """Returns whether the write was refused only for its old index, and may be sent with a newer one."""
        if refusal.error.code != "idempotency_expired" or not self._may_change or delay > MAX_REFUSAL_DELAY:
            return False
        self._renewals_left -= 1
        return self._renewals_left >= 0
