import math
import unittest
from unittest.mock import patch

import clusterkit
from clusterkit.cluster_map import ClusterMap, node_of
from clusterkit.messages import Answer
from clusterkit.primary_lease import PrimaryLease
from fake_node import Reply, one_by_one, refusal
from story import Story
from test_cluster_map import cluster

LONG = "600000"


class PrimaryLeaseTest(unittest.TestCase):
    def setUp(self) -> None:
        self.lease = PrimaryLease()

    def renew(self, sent_at: float, granted: str | None, status: str = "active", index: int = 5) -> None:
        """Applies a response with a map of index 5, in which node a has this status and node b is active."""
        body = cluster("a")
        body["cluster"]["nodes"][0]["status"] = status
        known = ClusterMap(body, [node_of(one) for one in body["cluster"]["nodes"]], 5)
        lease = {} if granted is None else {"x-clusterkit-lease-ms": granted}
        self.lease.renew(sent_at, Answer(200, {"x-clusterkit-index": str(index)} | lease, b""), known)

    def test_counts_from_the_start_of_the_request_and_is_never_shortened(self) -> None:
        for sent_at, granted in (10, "1500"), (11, "399"), (11, "0"), (11, "soon"):
            self.renew(sent_at, granted)
            self.assertEqual((self.lease.ends.of("a"), self.lease.node_lags), (11.5, granted != "1500"))

    def test_is_not_renewed_for_a_node_that_is_suspect_or_down(self) -> None:
        self.renew(10, "1500")
        for status in "suspect", "down":
            self.renew(11, "1500", status)
        self.assertEqual((self.lease.ends.of("a"), self.lease.ends.of("b")), (11.5, 12.5))
        self.renew(12, "1500")
        self.assertEqual(self.lease.ends.of("a"), 13.5)

    def test_applies_only_while_responses_have_the_header(self) -> None:
        for granted, end in (None, math.inf), ("1500", -math.inf), (None, math.inf):
            self.renew(10, granted, "suspect")
            self.assertEqual((self.lease.ends.of("a"), self.lease.node_lags), (end, False))

    def test_is_neither_renewed_nor_lifted_by_a_node_that_is_behind(self) -> None:
        self.renew(10, "1500")
        for granted in "1500", None:
            self.renew(11, granted, index=4)
        self.assertEqual((self.lease.ends.of("a"), self.lease.node_lags), (11.5, True))

    def test_shortens_the_polls_as_it_runs_out(self) -> None:
        self.assertEqual((self.lease.wait(5), self.lease.grace(3)), (5, 3))
        self.renew(10, "1500")
        for now, times in (10, (0.5, 0.5)), (10.75, (0.25, 0.4)), (12, (0.05, 3)):
            with patch("clusterkit.primary_lease.lease_clock", return_value=now):
                self.assertEqual((self.lease.wait(5), self.lease.grace(3)), times)


def leased_map(sender: str, granted: str) -> Reply:
    """The only partition has the primary a."""
    headers = {"X-ClusterKit-Node": sender, "X-ClusterKit-Lease-Ms": granted}
    return Reply(cluster("a") | {"cursor": "one"}, headers=headers)


def primary_by(client: clusterkit.Client) -> str | None:
    """Returns the ID of the primary, or the error's code."""
    try:
        primary = client.owners("key").primary
    except clusterkit.ClusterKitError as error:
        return error.code
    return primary and primary.id


class OwnersTest(Story):
    def test_fails_without_a_lease_only_if_the_primary_is_local(self) -> None:
        for sender, expected in ("a", "stale_map"), ("%61", "stale_map"), ("b", "a"):
            node = self.node(one_by_one(leased_map(sender, "0")))
            self.assertEqual(primary_by(self.client(node.address)), expected)

    def test_takes_every_node_for_the_local_one_until_the_first_address_responds(self) -> None:
        node = self.node(one_by_one(leased_map("b", "0")))
        self.assertEqual(primary_by(self.client(self.nobody(), node.address)), "stale_map")

    def test_names_a_stale_primary_if_that_is_allowed(self) -> None:
        node = self.node(one_by_one(leased_map("a", "0")))
        self.assertEqual(primary_by(self.client(node.address, allow_stale_primary=True)), "a")

    def test_repeats_the_first_read_at_an_idle_node(self) -> None:
        for first in "0", "900":
            node = self.node(one_by_one(leased_map("a", first), leased_map("a", LONG)))
            self.assertEqual(primary_by(self.client(node.address)), "a")
            self.assertEqual(node.asked[1].query, {"since": "one"})

    def test_gets_the_lease_from_another_node_when_the_local_one_lags(self) -> None:
        local = self.node(one_by_one(leased_map("a", "0")))
        other = self.node(one_by_one(leased_map("b", LONG)))
        client = self.client(local.address, other.address)
        self.eventually(lambda: primary_by(client) == "a")

    def test_fails_after_a_suspend(self) -> None:
        client = self.client(self.node(one_by_one(leased_map("a", LONG), refusal(503, "no_leader"))).address)
        self.assertEqual(primary_by(client), "a")
        with patch("clusterkit.followed_map.lease_clock", return_value=1e12):
            self.assertEqual(primary_by(client), "stale_map")


if __name__ == "__main__":
    unittest.main()
