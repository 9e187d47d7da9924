"""Grows and shrinks a cluster whose application copies in a partition_change handler, as the Go library shows it."""
import unittest

from store_cluster import StoreCluster
from concurrent_tests import load_tests  # noqa: F401
from nodes import eventually

# A busy machine must not look like a failure, because the store clears its data at a rejoin.
PATIENT = {"health.timeout": "10s", "consensus.election_timeout": "3s"}


class Growth(unittest.TestCase):
    def grow_and_drain(self, cluster, wait_in_status, wait_in_explanation):
        cluster.fill(3, copy_ms=50)

        # The leader changes while the fifth node waits for the copies of the fourth.
        (cluster.folder / "blocked").touch()
        fourth = cluster.add()
        eventually(lambda: cluster.is_involved(fourth), ignoring=KeyError)
        cluster.add()
        cluster.await_output(wait_in_status, "rebalance", "show")
        eventually(lambda: cluster.cli("transfer").returncode == 0, what="another node leads")
        cluster.await_output(wait_in_explanation, "explain", "n5")
        (cluster.folder / "blocked").unlink()
        for _ in range(5):
            cluster.add()
        cluster.await_copies()
        self.assertEqual(cluster.missing_keys(), [])

        cluster.drain_and_kill(cluster.nodes[:7])  # The leader is among these nodes.
        cluster.await_copies()
        self.assertEqual(cluster.missing_keys(), [])

    def test_every_owner_has_every_key_with_embedded_nodes(self):
        with StoreCluster("embedded", "library", PATIENT) as cluster:
            self.grow_and_drain(cluster, "n4 is still copying", "n5 is still copying")

    def test_every_owner_has_every_key_with_a_sink_that_names_no_events(self):
        with StoreCluster("script", "library", PATIENT) as cluster:
            self.grow_and_drain(cluster, '"kv"', "waits for the hook sink kv on n")


if __name__ == "__main__":
    unittest.main()
