import json
import unittest

from clusterkit import Outcome
from clusterkit.messages import Answer, NoAnswer
from clusterkit.retrying import Failures, pause_before, refusal_of

SILENCE = NoAnswer("a:1", True, "it has the request")
REFUSED_CONNECTION = NoAnswer("a:1", False, "refused")


def answer(status: int, code: str, outcome: str = "not_applied") -> Answer:
    error = {"code": code, "message": code, "outcome": outcome, "version": 9}
    return Answer(status, {}, json.dumps({"error": error}).encode())


class OutcomeTest(unittest.TestCase):
    """Whether a write that failed may have happened."""

    def outcome(self, *attempts: NoAnswer | Answer) -> tuple[str, Outcome]:
        """Of a write that ends with the last of these, or because its time is over."""
        failures = Failures(changes=True)
        for attempt in attempts:
            if isinstance(attempt, NoAnswer):
                failures.unanswered(attempt)
                continue
            refusal = refusal_of(attempt, changes=True)
            if not refusal.passing:
                error = failures.ended_by(refusal)
                return error.code, error.outcome
            failures.refused(refusal)
        error = failures.time_is_over()
        return error.code, error.outcome

    def test_not_applied_when_nobody_was_reached(self) -> None:
        self.assertEqual(self.outcome(REFUSED_CONNECTION), ("unreachable", Outcome.NOT_APPLIED))

    def test_unknown_when_a_node_got_it_and_did_not_answer(self) -> None:
        self.assertEqual(self.outcome(SILENCE, REFUSED_CONNECTION), ("unreachable", Outcome.UNKNOWN))

    def test_not_applied_when_all_say_so(self) -> None:
        self.assertEqual(self.outcome(answer(503, "no_leader")), ("no_leader", Outcome.NOT_APPLIED))

    def test_unknown_when_a_later_attempt_finds_no_leader(self) -> None:
        self.assertEqual(self.outcome(SILENCE, answer(503, "no_leader")), ("no_leader", Outcome.UNKNOWN))

    def test_not_applied_when_the_log_refuses_the_repetition(self) -> None:
        attempts = SILENCE, answer(409, "version_conflict")
        self.assertEqual(self.outcome(*attempts), ("version_conflict", Outcome.NOT_APPLIED))

    def test_unknown_when_its_result_is_no_longer_kept(self) -> None:
        attempts = SILENCE, answer(409, "idempotency_expired", "unknown")
        self.assertEqual(self.outcome(*attempts), ("idempotency_expired", Outcome.UNKNOWN))

    def test_unknown_when_something_else_than_a_node_answers(self) -> None:
        self.assertEqual(self.outcome(Answer(404, {}, b"<html>")), ("unexpected_answer", Outcome.UNKNOWN))


class PauseTest(unittest.TestCase):
    def test_every_address_is_asked_at_once_then_with_growing_pauses(self) -> None:
        pauses = [pause_before(attempt, addresses=3, chance=1.0) for attempt in range(9)]
        self.assertEqual(pauses, [0, 0, 0, 0.05, 0, 0, 0.1, 0, 0])
        self.assertEqual(pause_before(3000, addresses=3, chance=1.0), 1.0)


if __name__ == "__main__":
    unittest.main()
