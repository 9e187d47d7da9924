import unittest
from unittest.mock import patch

from fake_node import Asked, Reply, refusal
from story import Gate, Story
from test_cluster_map import cluster


class ChangingCluster:
    """Its partition moves from node a to node b when the test opens the gate. Its nodes are older."""

    def __init__(self) -> None:
        self.moves, self.followed, self.end = Gate(), Gate(), Gate()
        self.has_sent_event = False
        self.behind = 0  # so many answers are still those of before the move

    def answer(self, asked: Asked) -> Reply:
        if asked.path == "/v1/map":
            return refusal(404, "not_found")
        if asked.path == "/v1/events":
            return self._events(asked.query.get("since"))
        moved = self.moves.is_open and self.behind == 0
        self.behind = max(self.behind - 1, 0)
        return Reply(cluster(primary="b" if moved else "a"), index=20 if moved else 10)

    def _events(self, since: str | None) -> Reply:
        if since is None and self.has_sent_event:
            return Reply({"events": [], "last_seq": 2}, index=20)
        if since is None:
            return Reply({"events": [], "last_seq": 1}, index=10)
        if since == "1":
            self.moves.wait()
            self.has_sent_event = True
            return Reply({"events": [{"seq": 2, "type": "partition_change"}], "last_seq": 2}, index=20)
        self.followed.open()  # whoever asks for the next event has dealt with this one
        self.end.wait()
        return Reply({"events": [], "last_seq": 2}, index=20)


class FollowedMapTest(Story):
    def setUp(self) -> None:
        self.cluster = ChangingCluster()
        self.addCleanup(self.cluster.end.open)
        self.addCleanup(self.cluster.moves.open)
        self.fake = self.node(self.cluster.answer)
        self.map = self.client(self.fake.address)

    def primary(self) -> str | None:
        primary = self.map.owners("key").primary
        return primary and primary.id

    def test_owners_follow_the_events_without_requests(self) -> None:
        self.assertEqual(self.primary(), "a")
        self.cluster.moves.open()
        self.cluster.followed.wait()
        asked = len(self.fake.asked)
        for _ in range(100):
            self.assertEqual(self.primary(), "b")
        self.assertEqual(len(self.fake.asked), asked)

    def test_a_map_from_before_the_event_is_not_taken(self) -> None:
        self.assertEqual(self.primary(), "a")
        self.cluster.behind = 2
        self.cluster.moves.open()
        self.cluster.followed.wait()
        self.assertEqual(self.primary(), "b")


class ChangesTest(Story):
    def test_continues_at_another_node_and_ignores_one_that_was_left_behind(self) -> None:
        end = Gate()
        self.addCleanup(end.open)
        whole = Reply(cluster("a", "c100020001") | {"cursor": "one", "full": True})
        change = cluster("b", "c100020001") | {"cursor": "two", "full": False}
        del change["cluster"]["nodes"]

        def answers(asked: Asked) -> Reply:
            if asked.query["since"] != "one":
                end.wait()
            return Reply(change, index=2)

        stalled = self.node(lambda asked: refusal(503, "no_leader") if asked.query else whole)
        left_behind = self.node(lambda _: Reply(cluster("") | {"cursor": "old", "full": True}, index=900))
        client = self.client(stalled.address, left_behind.address, self.node(answers).address)
        self.eventually(lambda: getattr(client.owners("key").primary, "address", "") == "10.0.0.1:2")
        self.assertEqual(len(left_behind.asked), 1)


class NewClusterTest(Story):
    """Somebody has emptied the data folders and started the nodes again."""

    @patch("clusterkit.followed_map.MAX_SILENCE", 0.01)
    def test_owners_are_those_of_the_cluster_that_answers_now(self) -> None:
        founded, map_was_read, noticed = Gate(), Gate(), Gate()

        def answers(asked: Asked) -> Reply:
            if asked.path == "/v1/map":
                return refusal(404, "not_found")
            if asked.path == "/cluster" and founded.is_open:
                map_was_read.open()
                return Reply(cluster("b", "c200010001"), index=5)
            if asked.path == "/cluster":
                return Reply(cluster("a"), index=900)
            if map_was_read.is_open:
                noticed.open()
            return Reply({"events": [], "last_seq": int(asked.query.get("since", 3))}, index=5)

        client = self.client(self.node(answers).address)
        self.assertEqual(getattr(client.owners("key").primary, "id", None), "a")
        founded.open()
        noticed.wait()
        self.assertEqual(getattr(client.owners("key").primary, "id", None), "b")


class PortOnlyTest(Story):
    def test_addresses_have_a_host_where_the_map_has_only_ports(self) -> None:
        gate = Gate()
        self.addCleanup(gate.open)

        def answers(asked: Asked) -> Reply:
            if asked.path == "/nodes":
                return Reply(
                    {"nodes": [{"id": "a", "ip": "10.0.0.1:8080", "status": "active"}], "has_more": False}
                )
            if "since" in asked.query:
                gate.wait()
            body = cluster(primary="a")
            for node in body["cluster"]["nodes"]:
                node["ip"] = ":8080"
            return Reply(body | {"cursor": "one"})

        primary = self.client(self.node(answers).address).owners("key").primary
        self.assertEqual(primary and primary.address, "10.0.0.1:8080")


if __name__ == "__main__":
    unittest.main()
