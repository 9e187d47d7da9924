import unittest

from clusterkit.access import Access
from clusterkit.sharding.home import Home
from clusterkit.sharding.reports import Start
from fake_node import HANG_UP, Asked, Reply, refusal
from story import Gate, Story
from test_cluster_map import cluster


class StoreStartTest(Story):
    """A start counts once, however often it is sent."""

    def keys_of_starts(self, first: Reply | None) -> set[str]:
        """The idempotency keys of a call that ends with this answer, and of the next one, which succeeds."""
        accepts, end = Gate(), Gate()
        self.addCleanup(end.open)
        body = cluster(primary="a")
        body["cluster"]["partition_map"]["partitions"]["partition-0"] |= {"whole": ["a", "b"], "filling": []}

        def answers(asked: Asked) -> Reply | None:
            if asked.method == "POST":
                return Reply() if accepts.is_open else first
            if "wait" in asked.query:
                end.wait()
            return Reply({"node": {"id": "a"}, "cursor": "one"} | body)

        node = self.node(answers)
        home = Home(node.address, 2.0, Access())
        self.addCleanup(home.close)
        home.follow(lambda ownership: None)
        self.refused(lambda: home.report(Start(complete=True)))
        accepts.open()
        home.report(Start(complete=True))
        return {asked.headers["Idempotency-Key"] for asked in node.asked if asked.method == "POST"}

    def test_without_a_response_it_is_resent_as_the_same(self) -> None:
        self.assertEqual(len(self.keys_of_starts(HANG_UP)), 1)

    def test_after_a_refusal_it_is_sent_as_a_new_one(self) -> None:
        self.assertEqual(len(self.keys_of_starts(refusal(409, "illegal_transition"))), 2)


if __name__ == "__main__":
    unittest.main()
