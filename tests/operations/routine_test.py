"""Restarts, drains and replaces real nodes while something else is wrong."""
import os
import re
import signal
import subprocess
import sys
import time
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from operated_cluster import BUILD, OperatedCluster, name
from nodes import eventually, free_port
from swap_cluster import ETCD, SOURCE, faulty_disk


class ClusterWithFaultyDisks(OperatedCluster):
    def machine(self):
        node = super().machine()
        node.options["env"] = os.environ | faulty_disk(BUILD, node.data, node.data.with_suffix(".orders"))
        return node


class DistantCluster(OperatedCluster):
    def machine(self):
        node, port = super().machine(), str(free_port())
        self.spawn(f"link-{port}", sys.executable, Path(__file__).resolve().with_name("slow_link.py"), port,
                   node.settings["transport.listen"].split(":")[1], "0.15")
        node.settings["transport.advertise"] = f"127.0.0.1:{port}"
        return node


class RoutineOperations(unittest.TestCase):
    def restart_all(self, cluster):
        for node in cluster.nodes:
            self.assertTrue(cluster.can_stop(node, "--wait", "1m")["can_stop"])
            node.stop()
            cluster.write(next(other for other in cluster.nodes if other is not node), 1)
            node.start()
        cluster.expect_all_writes()

    def test_a_rolling_restart_waits_for_a_frozen_node(self):
        with OperatedCluster() as cluster, ThreadPoolExecutor() as pool:
            first, = cluster.grow(1)
            self.assertTrue(cluster.can_stop(first, "--wait")["permanent"])
            self.assertIn("nobody", cluster.cli("can-stop", "nobody", "--wait").stderr)
            second, third = cluster.grow(2)
            third.process.send_signal(signal.SIGSTOP)
            waiting = pool.submit(cluster.get, second, "/v1/nodes/n2/can-stop?wait=18s")
            refusal = cluster.get(first, "/v1/nodes/n2/can-stop?wait=1s")
            self.assertEqual((refusal["can_stop"], refusal["permanent"]), (False, False))
            self.assertIn("node n3", refusal["reason"])
            self.assertFalse(waiting.done())
            third.process.send_signal(signal.SIGCONT)
            self.assertTrue(waiting.result()["can_stop"])
            self.restart_all(cluster)

    def test_the_manuals_restart_takes_turns_and_ends_with_even_primaries(self):
        page = (SOURCE / "docs/operate/manage.md").read_text()
        recipe = re.search(r"## Restart nodes.*?```bash\n(.*?)```", page, re.DOTALL)[1]
        with OperatedCluster() as cluster, ThreadPoolExecutor() as pool:
            nodes, restarting = cluster.grow(3), []
            variables = os.environ | {"PATH": f"{BUILD}/bin:{os.environ['PATH']}",
                                      "CLUSTERKIT_TOKEN_FILE": str(cluster.folder / "token"),
                                      "CLUSTERKIT_ADDRESS": ",".join(node.address for node in nodes)}

            def follow_recipe(node):
                order = node.data.with_suffix(".restart")
                script = recipe.replace("127.0.0.1:8080", node.address).replace(
                    "systemctl restart clusterkit", f'touch "{order}"; while [ -e "{order}" ]; do sleep 0.1; done')
                shell = subprocess.Popen(["bash", "-c", script], env=variables | {"NODE": name(node)})
                self.addCleanup(shell.kill)
                eventually(order.exists, timeout=180)
                restarting.append(node)
                node.stop()
                node.start()
                self.assertEqual(restarting, [node])
                restarting.clear()
                order.unlink()
                return shell.wait(180)

            self.assertEqual(list(pool.map(follow_recipe, nodes)), [0, 0, 0])
            partitions = cluster.get(cluster.leader(), "/partitions")["partitions"]
            self.assertEqual(sorted(Counter(each["primary_node"] for each in partitions).values()), [21, 21, 22])

    def return_after_removal(self, cluster):
        first, second, third = cluster.grow(3)  # The first node has no seeds.
        cluster.write(first)
        member = cluster.status(first)["node"]["member"]
        (first.data / "notes").write_text("of the operator")
        cluster.run("drain", name(first), "--wait", "1m")
        cluster.lose(first)
        cluster.run("rebalance", "settings", "remove_after=1s")
        eventually(lambda: cluster.ask(second, "GET", f"/v1/nodes/{name(first)}")[0] == 404)
        cluster.run("rebalance", "settings", "remove_after=72h")
        first.start()
        cluster.nodes.append(first)
        cluster.grow(0)
        cluster.expect_all_writes()
        self.assertNotEqual(cluster.status(first)["node"]["member"], member)
        self.assertTrue((first.data / "notes").exists())
        cluster.run("store", "verify", str(first.data / f"removed-{member}"))

        cluster.run("drain", name(third), "--wait", "1m")
        cluster.lose(third)
        cluster.run("remove", name(third))
        third.start()
        self.assertEqual(third.process.wait(60), 0)
        self.assertEqual(list(third.data.glob("removed*")), [])

    def test_a_node_joins_again_unless_an_operator_has_removed_it(self):
        with OperatedCluster({"cluster.replication_factor": "2"}) as cluster:
            self.return_after_removal(cluster)

    @unittest.skipUnless(ETCD and (BUILD / "lib/clusterkit/plugins/consensus-etcd.so").exists(), "needs etcd")
    def test_a_node_on_etcd_joins_again_unless_an_operator_has_removed_it(self):
        with OperatedCluster({"cluster.replication_factor": "2", "plugins.consensus": "etcd"}) as cluster:
            cluster.start_etcd()
            self.return_after_removal(cluster)

    @unittest.skipUnless(ETCD and (BUILD / "lib/clusterkit/plugins/consensus-etcd.so").exists(), "needs etcd")
    def test_two_nodes_on_etcd_can_restart_in_turn(self):
        with OperatedCluster({"plugins.consensus": "etcd"}) as cluster:
            cluster.start_etcd()
            cluster.grow(2)
            self.restart_all(cluster)

    @unittest.skipIf(os.environ.get("CLUSTERKIT_SANITIZED"), "a sanitizer does not allow preloading")
    def test_a_disk_that_hangs_in_an_idle_cluster_is_found_and_its_node_drained(self):
        with ClusterWithFaultyDisks() as cluster:
            cluster.grow(3)
            leader = cluster.leader()
            healthy, sick = sorted((node for node in cluster.nodes if node is not leader),
                                   key=lambda node: cluster.status(node)["node"]["member"])
            cluster.nodes = [leader, healthy, sick]
            self.assertTrue(cluster.can_stop(healthy, "--wait", "1m")["can_stop"])
            sick.data.with_suffix(".orders").write_text("hang sync")
            self.assertFalse(cluster.can_stop(healthy)["can_stop"])
            self.assertIn("no quorum remains", cluster.cli("remove", name(healthy)).stderr)
            cluster.await_advice("is slow or hangs", f"clusterkit drain {name(sick)} --wait")
            cluster.write(healthy)
            cluster.run("drain", name(sick), "--wait", "1m")
            cluster.lose(sick)
            cluster.write(healthy)
            cluster.expect_all_writes()

    def test_an_autoscaler_replaces_all_machines_in_pairs(self):
        with OperatedCluster({"rebalance.grace": "1s"}) as cluster:
            def health():
                return cluster.get(cluster.nodes[0], "/health/detailed")["cluster"]

            seed = cluster.grow(6)[0]
            cluster.write(seed)
            for _ in range(3):
                # The time of a failure is known only within 5 s. A younger node may count as a replacement.
                grown_at = time.monotonic()
                eventually(lambda: time.monotonic() - grown_at > 5)
                cluster.lose(*cluster.nodes[:2])
                eventually(lambda: "mass_failure" in cluster.get(cluster.nodes[0], "/v1/rebalance"))
                self.assertEqual(health()["partitions_offline"], 0)
                cluster.grow(2)
            eventually(lambda: health()["status"] == "degraded")
            cluster.await_advice("no copies and no votes", "clusterkit remove")
            # A node tries seeds that are down every few seconds, but removed ones only once in a minute or two.
            eventually(lambda: cluster.status(cluster.nodes[0]).get("stale_seeds"))
            cluster.run("remove", "n1")
            cluster.run("rebalance", "settings", "remove_after=1s")
            eventually(lambda: health()["status"] == "healthy")
            cluster.await_advice("warning: no seed of n7")
            cluster.await_advice("warn nodes")
            cluster.expect_all_writes()

    def test_a_clean_stop_of_a_distant_leader_makes_no_other_node_a_suspect(self):
        with DistantCluster({"cluster.max_voters": "3", "rebalance.grace": "2s"}) as cluster:
            cluster.grow(5)
            leader = cluster.leader()
            cluster.nodes.remove(leader)
            since = cluster.get(leader, "/v1/events?wait=0s")["last_seq"]
            leader.stop()
            cluster.grow(0)
            events = cluster.get(cluster.leader(), f"/v1/events?since={since}&types=cluster_health_change")["events"]
            self.assertEqual({node for event in events for node in event["unhealthy_node_ids"]}, {name(leader)})


if __name__ == "__main__":
    unittest.main()
