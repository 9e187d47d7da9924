"""Checks that no data is lost while Go programs with a data hook are rolled out, restarted, renamed and retired."""
import unittest

from store_cluster import BUSY_MACHINE, EVEN_SOON, FEW_PARTITIONS, StoreCluster
from concurrent_tests import load_tests  # noqa: F401
from operated_cluster import name
from nodes import eventually, free_port
from store_load import Load
from store_machines import ask_store

SETTINGS = BUSY_MACHINE | FEW_PARTITIONS | EVEN_SOON | {"rebalance.grace": "2s"}
LONG_GRACE = SETTINGS | {"rebalance.grace": "1h"}


def program_states(cluster, node):
    return {each["name"]: each["state"] for each in cluster.get(node, "/v1/sinks").get("programs", [])}


def owner_sets(cluster):
    return {partition: set(names) for partition, names in cluster.owners().items()}


class Rollouts(unittest.TestCase):
    def write_alone(self, cluster, node):
        """Writes to the node's primaries. No other program runs, so they keep what they cannot replicate."""
        keys = [f"key-{number}" for number in range(100)]
        eventually(lambda: "primary" in ask_store(node.store_address, "GET", "/read/" + ",".join(keys))[1].split())
        for key in keys:
            ask_store(node.store_address, "PUT", f"/write/{key}")
        cluster.confirmed += [(key, cluster.get(node, f"/v1/lookup?key={key}")["keys"][0]["partition"])
                              for key in node.keys()]
        self.assertTrue(cluster.confirmed)

    def test_a_first_rollout_keeps_what_the_first_program_has_stored(self):
        with StoreCluster("go", "manual", SETTINGS) as cluster:
            first, second, third = (cluster.add(has_store=False) for _ in range(3))
            eventually(cluster.is_settled, ignoring=KeyError)
            first.start_store()
            self.write_alone(cluster, first)
            cluster.run("drain", name(first))
            cluster.await_refusal("n1 keeps its copies.*start the application on them", "check")
            cluster.run("undrain", name(first))

            second.start_store()
            cluster.await_refusal("n3 has no data hook.*start your application there", "check")
            third.start_store()
            cluster.expect_all_keys()
            cluster.await_clean_check()

    def test_all_partitions_wait_through_an_outage_of_all_programs(self):
        with StoreCluster("go", "manual", SETTINGS) as cluster:
            cluster.fill(4, copy_ms=0)
            owners = owner_sets(cluster)
            for node in cluster.nodes:
                node.freeze_store()  # They keep their data, as programs with a disk would.
            for node in cluster.nodes:
                cluster.await_refusal(f"the program go_kv on {name(node)} is down.*start it", "check")
            for node in cluster.nodes:
                node.thaw_store()
            cluster.expect_all_keys()
            self.assertEqual(owner_sets(cluster), owners)

            for node in cluster.nodes:
                node.kill_store()
            cluster.await_refusal("16 partitions without a live owner", "check")
            cluster.await_refusal("16; 0 of 3 copies each", "check")
            for node in cluster.nodes:
                node.start_store()
            cluster.confirmed.clear()  # All owners have lost their data, and serve again without a command.
            cluster.await_copies()
            cluster.write_first_keys(copy_ms=0)
            cluster.expect_all_keys()
            cluster.await_clean_check()

    def test_a_renamed_program_gets_the_data_and_a_retired_one_holds_up_nothing(self):
        with StoreCluster("go", "manual", LONG_GRACE) as cluster:
            cluster.fill(3, copy_ms=0)
            (cluster.folder / "renamed").symlink_to(cluster.nodes[0].store.command[0])
            with Load(cluster) as load:
                for node, end in zip(cluster.nodes, ("stop_store", "kill_store", "stop_store")):
                    cluster.run_slowly("can-stop", name(node), "--wait", "5m")
                    getattr(node, end)()
                    node.store.command[0] = cluster.folder / "renamed"
                    node.start_store()
                    eventually(lambda: program_states(cluster, node) == {"renamed": "running"}, what="the new name")
                cluster.expect_all_keys()
                self.assertEqual(load.take_results().violations, [])
            cluster.await_clean_check()

            cluster.await_refusal("nothing to retire", "sink", "retire", "renamed")
            for node in cluster.nodes:
                node.stop_store()
            cluster.await_refusal("the program renamed on n1 is down.*clusterkit sink retire renamed", "check")
            self.assertRegex(cluster.run("sink", "list"), r"\(program renamed\).* down")
            self.assertIn("renamed is retired on 3 nodes", cluster.run("sink", "retire", "renamed"))
            self.assertTrue(cluster.can_stop(cluster.nodes[0], "--wait", "30s")["can_stop"])
            cluster.await_clean_check()
            cluster.add(has_store=False)
            eventually(cluster.is_settled, what="a node without the program gets partitions", ignoring=KeyError)
            self.assertEqual([program_states(cluster, node) for node in cluster.nodes], [{}] * 4)

    def run_tool(self, cluster, node):
        """Starts a second program with a data hook on the node, and kills it."""
        (cluster.folder / "tool").symlink_to(node.store.command[0])
        tool = cluster.spawn("tool", cluster.folder / "tool", node.address, f"127.0.0.1:{free_port()}")
        eventually(lambda: program_states(cluster, node).get("tool") == "running", what="the tool reports")
        self.assertTrue(cluster.can_stop(cluster.nodes[0], "--wait", "1m")["can_stop"])
        tool.kill()
        eventually(lambda: program_states(cluster, node).get("tool") != "running", what="the tool counts as down")

    def test_a_tool_beside_the_program_of_one_node_changes_no_owner(self):
        with StoreCluster("go", "manual", SETTINGS) as cluster:
            cluster.fill(3, copy_ms=0)
            cluster.await_clean_check()
            partitions = cluster.partitions()
            self.run_tool(cluster, cluster.nodes[1])
            self.assertTrue(cluster.can_stop(cluster.nodes[0], "--wait", "50s")["can_stop"])
            self.assertEqual(cluster.partitions(), partitions)
            cluster.await_clean_check()

    def test_a_tool_on_one_node_of_a_cluster_without_hooks_changes_no_owner(self):
        with StoreCluster("go", "library", SETTINGS) as cluster:
            nodes = [cluster.add(has_store=False) for _ in range(3)]
            cluster.await_clean_check()
            partitions = cluster.partitions()
            self.run_tool(cluster, nodes[1])
            self.assertEqual(cluster.partitions(), partitions)
            cluster.await_advice("the program tool on n2 is down")  # The node knows that before the cluster.
            self.assertIn("tool is retired on 1 node", cluster.run("sink", "retire", "tool"))
            cluster.await_clean_check()

    def test_a_program_stays_listed_and_merges_at_most_once_when_its_daemon_restarts(self):
        with StoreCluster("go", "manual", LONG_GRACE) as cluster:
            cluster.fill(3, copy_ms=0)
            with Load(cluster) as load:
                for node, is_killed in zip(cluster.nodes[1:], (False, True)):
                    cluster.begin_step()
                    seq = cluster.get(node, "/v1/events")["last_seq"]
                    node.kill_daemon() if is_killed else node.stop_daemon()
                    if is_killed:
                        cluster.await_status(node, "down")
                        load.await_writes()
                    node.start_daemon()
                    load.await_writes()
                    cluster.expect_all_keys()
                    orders = [event["partition_id"] for event in cluster.events_since(seq, "partition_change")
                              if event["copy_to_node"] == name(node) and event["change_reason"] == "rejoin"]
                    self.assertEqual(sorted(orders), sorted(set(orders)))
                self.assertEqual(load.take_results().violations, [])


if __name__ == "__main__":
    unittest.main()
