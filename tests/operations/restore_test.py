"""Follows the manual's steps for a restore and a recovery, while the application keeps its data."""
import unittest

from store_cluster import BUSY_MACHINE, EVEN_SOON, FEW_PARTITIONS, StoreCluster
from concurrent_tests import load_tests  # noqa: F401
from operated_cluster import name
from nodes import eventually

SETTINGS = BUSY_MACHINE | FEW_PARTITIONS | EVEN_SOON
MISSING = r"the data of partition-\d+.* is only on nodes that have not joined since the restore \(n1, n3, n4\)"


def restore_on(cluster, first):
    """Takes the first three steps, and returns the other nodes. The stores keep running, as their disks would."""
    cluster.run("snapshot", "save", "backup")
    others = [node for node in cluster.nodes if node is not first]
    for node in cluster.nodes:
        node.kill_daemon()
        node.data.rename(node.data.with_suffix(".aside"))
        node.settings["cluster.seeds"] = first.address
    cluster.run("snapshot", "restore", "backup", str(first.data), name(first))
    cluster.nodes = [first]
    first.start_daemon()
    cluster.run("wait")
    return others


def join(cluster, nodes):
    for node in nodes:
        node.start_daemon()
    cluster.nodes += nodes


class Restore(unittest.TestCase):
    def test_gives_every_owner_its_data(self):
        with StoreCluster("script", "manual", SETTINGS) as cluster:
            cluster.fill(4, copy_ms=0)
            others = restore_on(cluster, cluster.nodes[1])
            cluster.await_refusal(MISSING, "check")
            join(cluster, others)
            cluster.expect_all_keys()
            cluster.await_clean_check()

    def test_merges_owners_that_return_after_their_partitions_began_empty_while_one_never_returns(self):
        with StoreCluster("script", "manual", SETTINGS | {"cluster.replication_factor": "2"}) as cluster:
            cluster.fill(4, copy_ms=0)
            *late, lost = restore_on(cluster, cluster.nodes[1])
            lost.kill_store()
            cluster.run_slowly("rebalance", "--wait")
            self.assertRegex(cluster.cli("check").stdout, MISSING + ", so the cluster has continued without it")
            join(cluster, late)
            cluster.expect_all_keys()
            cluster.await_clean_check()

    def test_is_not_begun_by_recover_beside_a_running_cluster(self):
        with StoreCluster("script", "manual", SETTINGS) as cluster:
            cluster.fill(3, copy_ms=0)
            survivor = cluster.nodes.pop()
            survivor.stop_daemon()
            for flags in (), ("--as-sole-voter",):
                result = cluster.cli("recover", str(survivor.data), *flags)
                self.assertEqual(result.returncode, 1)
                self.assertRegex(result.stderr, "nothing was changed: node n1 at .* still runs.*--force")
            self.assertEqual(list(survivor.data.glob("*before-generation*")), [])
            cluster.run("recover", str(survivor.data), "--as-sole-voter", "--force")
            survivor.start_daemon()
            eventually(lambda: "superseded" in cluster.nodes[0].log.read_text(), what="the old cluster stops")


if __name__ == "__main__":
    unittest.main()
