"""Follows each remedy that removes a node or its data, and expects that no acknowledged write is lost."""
import re
import shutil
import unittest

from operated_cluster import OperatedCluster, name
from nodes import eventually
from swap_cluster import SOURCE


class Remedies(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(OperatedCluster({"rebalance.grace": "1s"}))

    def restore(self, spare, *flags):
        spare.settings["node.id"] = "n1"
        settings = [word for item in spare.settings.items() for word in ("--set", "=".join(item))]
        return self.cluster.cli("snapshot", "restore", "backup", *settings, *flags)

    def test_replaces_a_node_that_is_down_and_recovers_a_lost_quorum(self):
        cluster = self.cluster
        first, second, third = cluster.grow(3)
        cluster.write(first)
        third.kill()
        cluster.await_advice("n3 is down", "aside and replace it")
        cluster.move_aside_and_join(third, first)
        cluster.grow(0)
        cluster.expect_all_writes()
        cluster.lose(first, second)
        cluster.await_advice("there is no quorum", "recovery.md")
        cluster.recover_from(third)
        cluster.expect_all_writes()

    def test_keeps_the_only_node_with_the_writes_after_the_voter_is_rolled_back(self):
        cluster = self.cluster
        voter, learner = cluster.grow(2)
        copy = cluster.snapshot_machine(voter)
        cluster.write(learner, 30)
        cluster.roll_back(voter, copy)
        self.assertNotEqual(learner.process.wait(60), 0)
        learner.start()  # A supervisor does this.
        self.assertNotEqual(learner.process.wait(60), 0)
        self.assertGreaterEqual(learner.log.read_text().count(f"clusterkit recover {learner.data}"), 2)
        cluster.await_advice("n2 is down", "if n1 was rolled back", "clusterkit recover")
        cluster.recover_from(learner)
        cluster.expect_all_writes()

    def test_stops_a_copy_from_before_the_other_nodes_joined(self):
        cluster = self.cluster
        first, = cluster.grow(1)
        copy = cluster.snapshot_machine(first)
        second, _ = cluster.grow(2)
        cluster.lose(first)
        cluster.write(second)
        first.settings["cluster.seeds"] = second.address
        cluster.roll_back(first, copy)
        cluster.await_advice("n1: this node runs on an old copy", "aside")
        self.assertNotEqual(cluster.ask(first, "PUT", "/v1/kv/key-0", b"stale")[0], 200)
        for path in ("/readyz", "/v1/snapshot", "/v1/lookup?key=a&consistency=linearizable"):
            self.assertEqual(cluster.ask(first, "GET", path)[0], 503, path)
        cluster.move_aside_and_join(first, second)
        cluster.expect_all_writes()

    def test_rejoins_a_cloned_machine_and_a_node_that_has_bootstrapped_again(self):
        cluster = self.cluster
        first, second, third = cluster.grow(3)
        cluster.write(first)
        clone = cluster.machine()
        clone.settings["node.id"] = name(third)
        cluster.snapshot_machine(third).rename(clone.data)
        clone.start()
        eventually(lambda: "aside, give it a node.id" in clone.log.read_text())
        clone.settings["node.id"] = "clone"
        cluster.move_aside_and_join(clone, first)
        cluster.grow(0)
        cluster.lose(first)
        shutil.rmtree(first.data)
        first.start()
        cluster.await_advice("belongs to another cluster", "remove n1 here")
        eventually(lambda: "move the data directory aside" in first.log.read_text())
        cluster.run("remove", "n1")
        cluster.move_aside_and_join(first, second)
        cluster.expect_all_writes()

    def test_a_host_whose_voter_was_rebuilt_joins_the_new_cluster_or_recovers_the_old_one(self):
        cluster = self.cluster
        voter = cluster.add()
        cluster.settings["node.voter"] = "false"
        joining, keeping = cluster.add(), cluster.add()
        cluster.write(keeping)
        cluster.expect_all_writes()
        voter.kill()
        shutil.rmtree(voter.data)
        cluster.restart(voter, {})
        choices = ("last copy", "recovery.md", f"aside, and start it with {voter.address} in cluster.seeds")
        for asked, stranded in ((voter, name(joining)), (joining, "this node")):
            cluster.nodes = [asked]
            cluster.await_advice(f"{stranded} has no leader", *choices)
            self.assertNotIn("remove", cluster.cli("check").stdout)
        cluster.await_advice("n1 does not respond: there is no quorum")
        cluster.move_aside_and_join(joining, voter)
        self.assertEqual(cluster.ask(joining, "GET", cluster.written[0])[0], 404)
        joining.stop()
        cluster.nodes = [voter, keeping]
        cluster.recover_from(keeping)
        cluster.expect_all_writes()

    def test_a_restore_harms_production_only_by_force_and_that_can_be_undone(self):
        cluster = self.cluster
        old, = cluster.grow(1)
        cluster.run("snapshot", "save", "backup")
        new, = cluster.grow(1)
        cluster.run("drain", "n1", "--wait", "1m")
        cluster.lose(old)
        cluster.run("remove", "n1")
        cluster.write(new)
        spare = cluster.machine()
        self.assertIn(f"the seed {new.address} of this cluster still runs", self.restore(spare).stderr)
        self.assertIn("still runs", cluster.cli("snapshot", "restore", "backup", "spare", "n1").stderr)
        self.restore(spare, "--force").check_returncode()
        spare.start()
        cluster.await_advice("was a mistake", "clusterkit recover")
        spare.stop()
        cluster.recover_from(new)
        cluster.expect_all_writes()

    def test_a_drill_leaves_production_alone_even_with_its_seeds(self):
        cluster = self.cluster
        node, = cluster.grow(1)
        cluster.write(node)
        cluster.run("snapshot", "save", "backup")
        spare = cluster.machine()
        self.restore(spare, "--drill").check_returncode()
        spare.start()
        eventually(lambda: b"wrong_cluster" in cluster.ask(spare, "GET", cluster.written[0])[1],
                   what="the drill refuses")
        cluster.await_advice(f"runs at {spare.address}")
        cluster.write(node)
        cluster.expect_all_writes()
        cluster.restart(spare, {"cluster.seeds": spare.address})
        self.assertEqual(cluster.ask(spare, "GET", cluster.written[0])[0], 200)
        self.assertEqual(cluster.ask(spare, "GET", cluster.written[-1])[0], 404)

    def test_no_message_advises_destroying_a_data_directory(self):
        destroys = re.compile(r"\b(empty|delete|remove|wipe) (its|the|this node's|that) (data )?(directory|store)\b"
                              r"|(empty|remove) it,? (first|and join)", re.IGNORECASE)
        for top in ("core", "cli", "plugins", "clients/cpp"):
            for path in (SOURCE / top).rglob("*.[ch]pp"):
                code = re.sub(r'"\s+"', "", re.sub(r"(^|\s)// .*", "", path.read_text()))
                self.assertIsNone(destroys.search(code), path)


if __name__ == "__main__":
    unittest.main()
