"""Checks that no timeout gives up data which a hook has not copied, and that each wait names its cause and remedy."""
import re
import unittest

from store_cluster import BUSY_MACHINE, EVEN_SOON, FEW_PARTITIONS, StoreCluster
from concurrent_tests import load_tests  # noqa: F401
from operated_cluster import name
from nodes import eventually

# These timeouts end other kinds of waits, and must have no effect here.
SETTINGS = BUSY_MACHINE | FEW_PARTITIONS | EVEN_SOON | {"rebalance.handoff_timeout": "1s", "rebalance.grace": "2s"}
ONE_COPY = SETTINGS | {"cluster.replication_factor": "1"}
FAILED_COPY = r"the hook on n\d has failed to copy partition-\d+.*the disk is broken.*fix the hook or its source"


def released_by(cluster, node):
    return [event["seq"] for event in cluster.events_since(0, "partition_released") if name(node) in event.values()]


class CopyWaits(unittest.TestCase):
    def fail_all_copies_of_a_drain(self, program):
        with StoreCluster(program, "manual", SETTINGS) as cluster:
            cluster.fill(4, copy_ms=0)
            node, owners = cluster.nodes[-1], cluster.owners()
            released = released_by(cluster, node)
            (cluster.folder / "broken").touch()
            cluster.run("drain", name(node))
            for words in ("check",), ("drain", name(node), "--wait", "2s"), ("can-stop", name(node)):
                cluster.await_refusal(FAILED_COPY, *words)
            copier = cluster.node(re.search(r"hook on (n\d)", cluster.await_refusal(FAILED_COPY, "check"))[1])
            self.assertIn("the disk is broken", cluster.run("--address", copier.address, "sink", "list"))
            self.assertEqual((cluster.owners(), released_by(cluster, node)), (owners, released))

            (cluster.folder / "broken").unlink()
            cluster.run_slowly("drain", name(node), "--wait")
            self.assertGreater(len(released_by(cluster, node)), len(released))
            cluster.run("remove", name(node))
            cluster.lose(node)
            cluster.expect_all_keys()
            cluster.await_clean_check()

    def test_a_drain_waits_until_a_go_hook_stops_panicking(self):
        self.fail_all_copies_of_a_drain("go")

    def test_a_drain_waits_until_an_embedded_hook_stops_throwing(self):
        self.fail_all_copies_of_a_drain("embedded")

    def test_a_drain_waits_until_a_script_stops_failing(self):
        self.fail_all_copies_of_a_drain("script")

    def test_a_script_finishes_a_copy_that_takes_longer_than_its_timeout(self):
        settings = ONE_COPY | {"cluster.partition_count": "2", "sink.kv.timeout": "500ms"}
        with StoreCluster("script", "manual", settings) as cluster:
            cluster.fill(2, copy_ms=1500)
            first, second = cluster.nodes
            cluster.run_slowly("drain", name(second), "--wait")
            self.assertRegex(first.log.read_text(), r"sink_retry.*deadline exceeded")
            cluster.lose(second)
            cluster.expect_all_keys()

    def test_a_program_in_a_crash_loop_gets_no_partition(self):
        with StoreCluster("go", "manual", SETTINGS) as cluster:
            cluster.fill(3, copy_ms=0)
            owners = cluster.owners()
            (cluster.folder / "blocked").touch()
            node = cluster.add()
            for _ in range(4):
                node.kill_store()
                fetches = node.fetch_count()
                node.start_store()
                eventually(lambda: node.fetch_count() > fetches, what="the program begins to copy")
            crash_loop = r"the application on n4 has started \d+ times without finishing .*see its log"
            cluster.await_refusal(crash_loop, "check")
            cluster.await_refusal(crash_loop, "can-stop", "n1")
            self.assertRegex(cluster.run("--address", node.address, "sink", "list"), r"\(program go_kv\).* running")
            self.assertEqual(cluster.owners(), owners)

            (cluster.folder / "blocked").unlink()
            cluster.expect_all_keys()
            cluster.await_clean_check()

    def test_an_only_copy_waits_for_its_owner_until_it_returns_or_is_given_up(self):
        with StoreCluster("go", "manual", ONE_COPY) as cluster:
            cluster.fill(3, copy_ms=0)
            node, owners = cluster.nodes.pop(), cluster.owners()
            own = {partition for partition, names in owners.items() if names == [name(node)]}
            last_copy = r"n3 is down, and has the last in-sync copy of partition-\d+.*remove n3 --lose-last-copies"
            node.kill_daemon()  # The program keeps the data, as a disk would.
            cluster.await_refusal(last_copy, "check")
            self.assertNotIn("still copying", cluster.cli("check").stdout)
            # A move takes longer than `grace`, and shows that the cluster is planning meanwhile.
            # After `grace`, the whole share of one new node may consist of the partitions that wait.
            new = [cluster.add(is_awaited=False) for _ in range(2)]
            eventually(lambda: any(map(cluster.is_primary, new)), what="a new node gets a partition", ignoring=KeyError)
            self.assertEqual({partition for partition, names in cluster.owners().items() if "n3" in names}, own)

            node.start_daemon()
            cluster.nodes.append(node)
            cluster.expect_all_keys()

            lost = {partition for partition, names in cluster.owners().items() if names == [name(node)]}
            cluster.lose(node)
            cluster.await_refusal(last_copy, "check")
            cluster.await_refusal("last live copy.*--lose-last-copies", "remove", name(node))
            cluster.run("remove", name(node), "--lose-last-copies")
            cluster.await_copies()
            self.assertLessEqual({partition for _, partition, _ in cluster.missing_keys()}, lost)
            cluster.await_clean_check()


if __name__ == "__main__":
    unittest.main()
