"""Changes to plugins that can only begin an empty log: shift_test.py BUILD PLUGINS VOTING_PLUGINS [TEST...]

Both directories of plugins have an etcd plugin. The one in VOTING_PLUGINS claims that the nodes form its quorum.
"""

import os
import shutil
import sys
import unittest
from pathlib import Path

from swap_cluster import (ETCD, Node, SwapCluster, add_etcd_users, await_text, etcdctl, eventually, faulty_disk,
                          free_port)
from swap_kills import change_to_etcd_with_kills
from swap_load import Writers
from swap_torture import SINK, run_tour

BUILD, PLUGINS, VOTING_PLUGINS = (Path(sys.argv.pop(1)).resolve() for _ in range(3))
PLAINER, VOTING = {"plugins.path": str(PLUGINS)}, {"plugins.path": str(VOTING_PLUGINS)}
TO_ETCD = {"plugins.consensus": "etcd"}
needs_preload = unittest.skipIf("CLUSTERKIT_SANITIZED" in os.environ, "nothing can be preloaded beside a sanitizer")


@unittest.skipUnless(ETCD, "needs etcd")
class Shift(unittest.TestCase):
    def put(self, cluster: SwapCluster, key: str) -> None:
        eventually(lambda: cluster.ask(cluster.nodes[0], "PUT", f"/v1/kv/{key}", b"yes")[0] == 200)

    def expect_key(self, cluster: SwapCluster, node: Node, key: str) -> None:
        eventually(lambda: cluster.ask(node, "GET", f"/v1/kv/{key}")[1] == b"yes", what=f"{node.data.name} has {key}")

    def test_keeps_writes_leases_and_cursors_and_admits_a_node_afterwards(self) -> None:
        with SwapCluster(BUILD, SINK | PLAINER) as cluster:
            cluster.start_etcd()
            cluster.start()
            self.put(cluster, "before")
            run_tour(cluster, [("consensus", "etcd"), ("consensus", "raft")])
            self.expect_key(cluster, cluster.add(), "before")
            cluster.restart(cluster.nodes[0], TO_ETCD)
            await_text(cluster, "another log of this cluster")

    def test_keeps_the_old_consensus_until_every_node_can_write_to_the_same_place(self) -> None:
        self.correct_wrong_options(PLAINER)

    def test_tests_the_options_of_every_node_also_if_the_nodes_vote(self) -> None:
        self.correct_wrong_options(VOTING)

    def correct_wrong_options(self, plugins: dict[str, str]) -> None:
        with SwapCluster(BUILD, plugins | {"consensus.etcd.password": "word"}) as cluster:
            cluster.start_etcd()
            cluster.settings["consensus.etcd.user"] = "root"
            cluster.start()
            add_etcd_users(cluster)
            first, second, third = cluster.nodes
            with Writers(cluster) as writers:
                cluster.restart(first, TO_ETCD)
                eventually(lambda: etcdctl(cluster, "--user root:word get --keys-only --prefix /"), what="a log exists")
                self.assertEqual(cluster.check_config(second, TO_ETCD).returncode, 0)
                cluster.restart(second, TO_ETCD)
                cluster.restart(third, TO_ETCD | {"consensus.etcd.user": "reader"})
                await_text(cluster, "permission")
                cluster.restart(third, {"consensus.etcd.user": "root", "consensus.etcd.prefix": "/other"})
                await_text(cluster, "lead to different places")
                writers.await_progress()
                self.assertFalse(any("log_sealed" in node.log.read_text() for node in cluster.nodes))
                cluster.restart(third, {"consensus.etcd.prefix": "/clusterkit"})
                cluster.await_plugin("consensus", "etcd")
                writers.await_progress()
            writers.check()

    def test_removes_the_members_of_the_trial_that_are_not_nodes_and_can_change_again(self) -> None:
        with SwapCluster(BUILD, PLAINER) as cluster:
            cluster.start_etcd()
            cluster.start()
            self.put(cluster, "before")
            gone = cluster.nodes.pop()
            cluster.restart(gone, TO_ETCD)
            eventually(lambda: "/log/" in etcdctl(cluster, "get --keys-only --prefix /"), what="a log exists")
            gone.kill()
            eventually(lambda: cluster.cli("remove", "n3").returncode == 0, what="n3 is removed")
            cluster.change("consensus", "etcd")
            cluster.change("consensus", "raft")
            self.expect_key(cluster, cluster.nodes[1], "before")

    def test_tells_two_logs_of_the_same_voter_apart(self) -> None:
        with SwapCluster(BUILD, VOTING) as cluster:
            cluster.start_etcd()
            cluster.start()
            self.put(cluster, "before")
            first, second, third = cluster.nodes
            for prefix in "/a/", "/b/":
                cluster.restart(first, TO_ETCD | {"consensus.etcd.prefix": prefix.rstrip("/")})
                eventually(lambda: "/log/" in etcdctl(cluster, f"get --keys-only --prefix {prefix}"), what="a log")
            cluster.restart(second, TO_ETCD | {"consensus.etcd.prefix": "/a"})
            cluster.restart(third, TO_ETCD | {"consensus.etcd.prefix": "/b"})
            await_text(cluster, "lead to different places")
            cluster.restart(second, {"consensus.etcd.prefix": "/b"})
            cluster.await_plugin("consensus", "etcd")
            self.expect_key(cluster, second, "before")

    def test_does_not_seal_for_a_log_whose_only_voter_was_removed(self) -> None:
        with SwapCluster(BUILD, VOTING) as cluster:
            cluster.start_etcd()
            cluster.start()
            self.put(cluster, "before")
            gone = cluster.nodes.pop()
            cluster.restart(gone, TO_ETCD)
            eventually(lambda: "/log/" in etcdctl(cluster, "get --keys-only --prefix /"), what="a log exists")
            gone.kill()
            eventually(lambda: cluster.cli("remove", "n3").returncode == 0, what="n3 is removed")
            for node in cluster.nodes:
                cluster.restart(node, TO_ETCD)
            await_text(cluster, "delete that unused log")
            self.put(cluster, "meanwhile")
            etcdctl(cluster, "del --prefix /")
            cluster.await_plugin("consensus", "etcd")
            shutil.rmtree(gone.data)  # The next node gets this directory.
            self.expect_key(cluster, cluster.add(), "meanwhile")
            cluster.change("consensus", "raft")
            self.expect_key(cluster, cluster.nodes[1], "before")

    def test_finds_a_wrong_endpoint_before_the_seal_and_admits_a_node_to_the_engine(self) -> None:
        with SwapCluster(BUILD, PLAINER) as cluster:
            cluster.start_etcd()
            cluster.start(1)
            self.put(cluster, "before")
            node, closed = cluster.nodes[0], f"127.0.0.1:{free_port()}"
            wrong = {"plugins.consensus": "etcd", "consensus.etcd.endpoints": closed}
            self.assertIn(closed, cluster.check_config(node, wrong).stderr)
            cluster.restart(node, wrong)
            eventually(lambda: closed in cluster.cli("--json", "check").stdout)
            self.assertNotIn("log_sealed", node.log.read_text())
            cluster.restart(node, {"consensus.etcd.endpoints": cluster.settings["consensus.etcd.endpoints"]})
            cluster.await_plugin("consensus", "etcd")
            self.expect_key(cluster, cluster.add(), "before")

    def test_restarts_joins_and_recovers_before_and_after_a_snapshot(self) -> None:
        with SwapCluster(BUILD, PLAINER | {"consensus.raft.snapshot_entries": "100"}) as cluster:
            cluster.start_etcd()
            cluster.start(1)
            self.put(cluster, "before")
            cluster.change("consensus", "etcd")
            cluster.change("consensus", "raft")
            node = cluster.nodes[0]
            self.put(cluster, "after")
            node.kill()
            self.assertEqual(cluster.check_config(node, {}).returncode, 0)
            cluster.restart(node, {})
            self.expect_key(cluster, node, "after")
            snapshots = node.log.read_text().count("snapshot_written")
            for _ in range(110):
                self.put(cluster, "filler")
            eventually(lambda: node.log.read_text().count("snapshot_written") > snapshots, what="a snapshot")
            self.expect_key(cluster, cluster.add(), "before")
            self.put(cluster, "last")
            for each in cluster.nodes:
                each.stop()
            # The installed Raft stands for a later version of the plugin, which has the recovery interface.
            del node.settings["plugins.path"]
            flags = [f"--set={key}={value}" for key, value in node.settings.items()]
            recovery = cluster.cli("recover", "--as-sole-node", *flags)
            self.assertEqual(recovery.returncode, 0, recovery.stderr)
            cluster.restart(node, {})
            for key in "before", "after", "last":
                self.expect_key(cluster, node, key)

    @needs_preload
    def test_reaches_a_leader_that_has_missed_its_seal_after_all_nodes_have_restarted(self) -> None:
        with SwapCluster(BUILD, PLAINER) as cluster:
            etcd = cluster.start_etcd()
            cluster.start()
            self.put(cluster, "before")
            etcd.stop()
            for node in cluster.nodes:
                node.options["env"] = faulty_disk(BUILD, node.data, node.data.with_suffix(".orders"))
                cluster.restart(node, {"plugins.consensus": "etcd"})
            eventually(lambda: "n1, n2, n3 cannot change" in cluster.cli("--json", "check").stdout)
            leader = eventually(lambda: next((n for n in cluster.nodes if cluster.status(n)["role"] == "leader"), None))
            leader.data.with_suffix(".orders").write_text("hang write")
            etcd.start()
            eventually(lambda: sum("consensus_changed" in node.log.read_text() for node in cluster.nodes) == 2)
            for node in cluster.nodes:
                node.kill()
                node.options["env"] = None
            for node in cluster.nodes:
                node.start()
            for node in cluster.nodes:
                self.expect_key(cluster, node, "before")
            eventually(lambda: "seal_missed" in leader.log.read_text())

    @needs_preload
    def test_finishes_the_change_after_a_kill_at_every_nth_write(self) -> None:
        with SwapCluster(BUILD, PLAINER | {"consensus.etcd.lease": "2s"}) as cluster:
            cluster.start_etcd()
            cluster.start(1)
            change_to_etcd_with_kills(cluster, read_timeout=60)


if __name__ == "__main__":
    unittest.main()
