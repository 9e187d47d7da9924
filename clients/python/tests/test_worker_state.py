import math
import unittest

from clusterkit.groups.worker_state import Granted, Response, Step, WorkerState

A, A_TO_RELEASE = Granted("a", 5), Granted("a", 5, True)
START, STOP = Step("start", "a", 5), Step("stop", "a", 5)


class WorkerStateTest(unittest.TestCase):
    def setUp(self) -> None:
        self.state = WorkerState(stop_time=2)

    def hear(self, now: float, version: int, *grants: Granted) -> list[Step]:
        self.assertTrue(self.state.heard(self.state.request(now), Response(version, 10, grants), now))
        return self.state.advance(now)

    def test_starts_a_grant_once(self) -> None:
        self.assertEqual([self.hear(0, 1, A), self.hear(1, 1, A)], [[START], []])

    def test_starts_and_confirms_a_new_count_only_after_the_former_work_has_ended(self) -> None:
        for follows in (True, False):
            state = WorkerState(2, follows)
            state.heard(state.request(0), Response(1, 10, [A], 1), 0)
            state.advance(0)
            state.heard(state.request(0), Response(2, 10, [Granted("a", 6), Granted("b", 6)], 2), 0)
            self.assertEqual((state.advance(0), state.request(0).confirmed_count), ([STOP], 0))
            state.stopped("a")
            self.assertEqual((len(state.advance(0)), state.has_unsent_changes()), (2, follows))
            self.assertEqual(state.request(0).confirmed_count, 2 if follows else 0)

    def test_counts_the_lease_from_when_the_request_was_sent(self) -> None:
        self.state.heard(self.state.request(100), Response(1, 10, [A]), 103)
        self.assertEqual((self.state.stops_at, self.state.lease_end), (108, 110))
        self.assertEqual([self.state.advance(107.9), self.state.advance(108)], [[START], [STOP]])
        self.assertEqual(self.state.stops_at, math.inf)

    def test_keeps_its_lease_when_an_earlier_request_is_answered_later(self) -> None:
        early = self.state.request(0)
        self.hear(3, 1, A)
        self.state.heard(early, Response(1, 10, [A]), 4)
        self.assertEqual(self.state.lease_end, 13)

    def test_starts_nothing_on_a_response_that_is_too_late(self) -> None:
        self.assertFalse(self.state.heard(self.state.request(0), Response(1, 10, [A]), 8))
        self.assertEqual(self.state.advance(8), [])

    def test_ignores_a_lower_version(self) -> None:
        self.hear(0, 7)
        self.assertFalse(self.state.heard(self.state.request(1), Response(6, 10, [A]), 1))
        self.assertEqual((self.state.advance(1), self.state.lease_end), ([], 10))

    def test_reports_a_release_from_the_end_of_the_work_until_the_grant_is_gone(self) -> None:
        self.hear(0, 1, A)
        self.assertEqual(self.hear(1, 2, A_TO_RELEASE), [STOP])
        self.assertEqual((self.state.has_unsent_changes(), self.state.request(1).released), (False, []))
        self.state.stopped("a")
        self.assertTrue(self.state.has_unsent_changes())
        self.assertEqual([self.state.request(2).released for _ in range(2)], [[A], [A]])
        self.assertFalse(self.state.has_unsent_changes())
        self.hear(3, 3)
        self.assertEqual(self.state.request(3).released, [])

    def test_releases_a_grant_that_it_sees_first_with_release(self) -> None:
        self.assertEqual(self.hear(0, 1, A_TO_RELEASE), [])
        self.assertEqual(self.state.request(0).released, [A])

    def test_starts_another_epoch_when_the_last_work_has_ended(self) -> None:
        self.hear(0, 1, A)
        self.assertEqual([self.hear(1, 2, Granted("a", 9)), self.state.advance(2)], [[STOP], []])
        self.state.stopped("a")
        self.assertEqual(self.state.advance(2), [Step("start", "a", 9)])

    def test_takes_lower_versions_after_its_end_but_not_from_earlier_requests(self) -> None:
        self.hear(0, 7, A)
        earlier, refused = self.state.request(1), self.state.request(1)
        self.state.ended(refused)
        self.assertEqual(self.state.advance(1), [STOP])
        self.state.stopped("a")
        self.assertFalse(self.state.heard(earlier, Response(7, 10, [A]), 2))
        self.assertEqual(self.hear(2, 1, A), [START])
        self.state.ended(earlier)
        self.assertEqual(self.state.advance(3), [])

    def test_gives_back_a_grant_that_hung_work_from_an_ended_grant_blocks(self) -> None:
        self.hear(0, 1, A)
        self.assertEqual([self.hear(1, 2), self.hear(11, 3, Granted("a", 9))], [[STOP], []])
        self.assertEqual([one.epoch for one in self.state.request(11).failed], [9])
        self.hear(11, 4, Granted("a", 9, True))
        self.assertEqual(self.state.request(11).released, [Granted("a", 9)])

    def test_gives_back_such_a_grant_if_no_response_has_lacked_the_partition(self) -> None:
        self.hear(0, 1, A)
        self.assertEqual([self.state.advance(9), self.hear(19, 3, Granted("a", 9))], [[STOP], []])
        self.assertEqual([one.epoch for one in self.state.request(19).failed], [9])
        self.hear(19, 4, Granted("a", 9, True))
        self.assertEqual(self.state.request(19).released, [Granted("a", 9)])

    def test_leaves_half_of_the_lease_for_other_nodes(self) -> None:
        self.assertEqual(self.state.request(0).wait, 0)
        self.hear(0, 1)
        self.assertEqual([self.state.request(now).wait for now in (0, 2.5, 4, 6)], [2.5, 2.5, 1, 0])

    def test_stops_all_and_starts_nothing_when_it_leaves(self) -> None:
        self.hear(0, 1, A)
        self.state.leave()
        self.assertTrue(self.state.has_unsent_changes())
        self.assertEqual(self.hear(1, 2, A, Granted("b", 6)), [STOP])
        request = self.state.request(1)
        self.assertEqual((request.leaving, request.released), (True, [Granted("b", 6)]))
        self.assertFalse(self.state.is_done)
        self.state.stopped("a")
        self.assertTrue(self.state.is_done)


if __name__ == "__main__":
    unittest.main()
