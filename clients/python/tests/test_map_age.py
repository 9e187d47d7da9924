import unittest
from unittest.mock import patch

from clusterkit.map_age import MapAge
from clusterkit.messages import Answer
from fake_node import Reply
from story import Story
from test_cluster_map import cluster


def is_stale_at(age: MapAge, now: float) -> bool:
    with patch("clusterkit.map_age.lease_clock", lambda: now):
        return age.is_stale


class MapAgeTest(Story):
    def test_counts_from_the_start_of_the_request(self) -> None:
        age = MapAge(2)
        for sent_at, text, lags in (10, "500", False), (11, "1900", True), (11, "unknown", True):
            age.confirm(sent_at, Answer(200, {"x-clusterkit-age-ms": text}, b""))
            self.assertEqual((is_stale_at(age, 11.4), is_stale_at(age, 11.5)), (False, True))
            self.assertEqual(age.node_lags, lags)

    def test_stays_stale_after_a_response_without_an_age(self) -> None:
        age = MapAge(2)
        age.confirm(10, Answer(200, {}, b""))
        self.assertTrue(is_stale_at(age, 10))

    def test_leaves_a_node_that_lags_and_survives_a_failing_callback(self) -> None:
        reported: list[bool] = []

        def on_stale(stale: bool) -> None:
            reported.append(stale)
            raise RuntimeError("the callback is broken")

        def reply(age: str) -> Reply:
            return Reply(cluster("a") | {"cursor": "one"}, headers={"X-ClusterKit-Age-Ms": age})

        lagging = self.node(lambda _: reply("90000"))
        other = self.node(lambda _: reply("0" if reported else "unknown"))
        client = self.client(lagging.address, other.address, max_age=60, on_stale=on_stale)
        with self.assertLogs("clusterkit") as logs:
            client._calls.follow(client._map)
            self.eventually(lambda: len(logs.records) == 2)
        self.assertEqual(reported, [True, False])
        self.assertIsNotNone(client.owners("key").primary)


if __name__ == "__main__":
    unittest.main()
