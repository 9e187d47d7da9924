import threading
import unittest

from clusterkit import Event
from fake_node import HANG_UP, Asked, Reply, one_by_one, refusal
from story import Gate, Story


def page(*seqs: int, last: int | None = None) -> Reply:
    events = [{"seq": seq, "type": "node_join"} for seq in seqs]
    return Reply({"events": events, "last_seq": seqs[-1] if last is None else last, "oldest_seq": 1})


def cut(oldest: int) -> Reply:
    response = refusal(410, "history_cut", "n/a")
    return Reply(response.body, response.status, headers={"X-ClusterKit-Oldest-Seq": str(oldest)})


class EventsTest(Story):
    def test_begin_now_and_go_on_behind_the_last_one(self) -> None:
        node = self.node(one_by_one(page(last=600), page(601, 602), page(603)))
        events = self.client(node.address).events(types=["node_join", "node_leave"])
        self.assertEqual([event.seq for event, _ in zip(events, range(3))], [601, 602, 603])
        self.assertEqual([asked.query.get("since") for asked in node.asked[:3]], [None, "600", "602"])
        self.assertEqual({asked.query["types"] for asked in node.asked}, {"node_join,node_leave"})

    def test_go_on_at_another_node_when_one_dies(self) -> None:
        dying, other = self.node(one_by_one(page(1), HANG_UP)), self.node(one_by_one(page(2)))
        events = self.client(dying.address, other.address).events(since=0)
        self.assertEqual([event.seq for event, _ in zip(events, range(2))], [1, 2])
        self.assertEqual(other.asked[0].query["since"], "1")

    def test_report_a_gap_and_continue_after_it(self) -> None:
        node = self.node(one_by_one(page(5), cut(oldest=100), page(100)))
        events = self.client(node.address).events(since=4)
        self.assertEqual(events.next(), Event(5, "node_join", {"seq": 5, "type": "node_join"}))
        self.assertEqual(events.next(), Event(99, "gap", {"from_seq": 6, "to_seq": 99}))
        self.assertEqual(getattr(events.next(), "seq", None), 100)
        self.assertEqual(node.asked[2].query["since"], "99")

    def test_report_a_gap_at_the_beginning(self) -> None:
        node = self.node(one_by_one(cut(oldest=100), page(100)))
        events = self.client(node.address).events(since=0)
        self.assertEqual([event.type for event, _ in zip(events, range(2))], ["gap", "node_join"])

    def test_say_why_none_comes(self) -> None:
        node = self.node(one_by_one(page(last=1), refusal(503, "not_ready"), page(last=1), page(last=1)))
        events = self.client(node.address).events()
        self.assertIsNone(events.next(timeout=0))
        self.assertEqual(events.problem and events.problem.code, "not_ready")
        self.assertIsNone(events.next(timeout=0))
        self.assertIsNone(events.problem)

    def test_a_wrong_type_is_refused(self) -> None:
        node = self.node(one_by_one(refusal(400, "invalid")))
        error = self.refused(lambda: self.client(node.address).events(types=["nonsense"]))
        self.assertEqual(error.code, "invalid")

    def test_end_when_the_client_is_closed(self) -> None:
        polled, end = Gate(), Gate()
        self.addCleanup(end.open)

        def answers(asked: Asked) -> Reply:
            if "since" in asked.query:
                polled.open()
                end.wait()
            return page(last=1)

        client = self.client(self.node(answers).address)
        events = client.events()
        reader = threading.Thread(target=lambda: list(events))
        reader.start()
        polled.wait()
        client.close()
        reader.join()


if __name__ == "__main__":
    unittest.main()
