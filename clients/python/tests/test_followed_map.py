import unittest

from fake_node import Asked, Reply, refusal
from story import Gate, Story
from test_cluster_map import cluster


class FollowedMapTest(Story):
    def test_owners_follow_the_changes_without_requests(self) -> None:
        moves, followed, end = Gate(), Gate(), Gate()
        self.addCleanup(end.open)
        self.addCleanup(moves.open)

        def answers(asked: Asked) -> Reply:
            if not asked.query:
                return Reply(cluster("a"), index=10)
            if asked.query["since"] == "two":
                followed.open()
                end.wait()
            moves.wait()
            return Reply(cluster("b") | {"cursor": "two"}, index=20)

        node = self.node(answers)
        client = self.client(node.address)
        self.assertEqual(getattr(client.owners("key").primary, "id", None), "a")
        moves.open()
        followed.wait()
        for _ in range(100):
            self.assertEqual(getattr(client.owners("key").primary, "id", None), "b")
        self.assertEqual(len(node.asked), 3)

    def test_raises_the_error_of_a_node_that_lacks_the_route(self) -> None:
        node = self.node(lambda _: refusal(404, "not_found"))
        self.assertEqual(self.refused(lambda: self.client(node.address).owners("key")).code, "not_found")
        self.assertEqual([asked.path for asked in node.asked], ["/v1/map"])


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

    def test_owners_are_those_of_the_cluster_that_answers_now(self) -> None:
        founded, noticed, end = Gate(), Gate(), Gate()
        self.addCleanup(end.open)

        def answers(asked: Asked) -> Reply:
            if not asked.query:
                return Reply(cluster("a"), index=900)
            if asked.query["since"] == "new":
                noticed.open()
                end.wait()
            founded.wait()
            return Reply(cluster("b", "c200010001") | {"cursor": "new"}, index=5)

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
