"""Changes to a consensus that has an engine but no probe: trial_test.py BUILD ETCD_PLUGIN [TEST...]"""

import os
import sys
import unittest
from pathlib import Path

from swap_cluster import (ETCD, Node, SwapCluster, add_etcd_users, await_text, etcdctl, eventually, faulty_disk,
                          free_port)
from swap_kills import change_to_etcd_with_kills
from swap_load import Writers
from swap_torture import SINK, run_tour

BUILD, PLUGIN = Path(sys.argv.pop(1)).resolve(), Path(sys.argv.pop(1)).resolve()
OLDER = {"plugins.path": str(PLUGIN.parent)}
TO_ETCD = {"plugins.consensus": "etcd"}
needs_preload = unittest.skipIf("CLUSTERKIT_SANITIZED" in os.environ, "nothing can be preloaded beside a sanitizer")


@unittest.skipUnless(ETCD, "needs etcd")
class Trial(unittest.TestCase):
    def await_finding(self, cluster: SwapCluster, text: str) -> None:
        await_text(cluster, text)
        self.assertFalse(any("log_sealed" in node.log.read_text() for node in cluster.nodes))

    def expect_refusal(self, cluster: SwapCluster, node: Node, options: dict[str, str], text: str) -> None:
        """Both --check-config and the running node must name the fault."""
        refused = cluster.check_config(node, TO_ETCD | options)
        self.assertEqual(refused.returncode, 2, refused.stderr)
        self.assertIn(text, refused.stderr)
        cluster.restart(node, TO_ETCD | options)
        self.await_finding(cluster, text)

    def test_keeps_writes_leases_and_cursors_and_refuses_the_prefix_of_an_earlier_log(self) -> None:
        with SwapCluster(BUILD, SINK | OLDER) as cluster:
            cluster.start_etcd()
            cluster.start()
            self.assertEqual(cluster.check_config(cluster.nodes[0], TO_ETCD).returncode, 0)
            self.assertEqual(etcdctl(cluster, "get --prefix /"), "")
            run_tour(cluster, [("consensus", "etcd"), ("consensus", "raft")])
            self.assertIn("another log of this cluster", cluster.check_config(cluster.nodes[0], TO_ETCD).stderr)

    def test_keeps_the_old_consensus_until_the_options_of_every_node_are_right(self) -> None:
        with SwapCluster(BUILD, OLDER) as cluster, SwapCluster(BUILD) as other:
            cluster.start_etcd()
            endpoint = {"consensus.etcd.endpoints": cluster.settings["consensus.etcd.endpoints"]}
            other.settings |= TO_ETCD | endpoint | {"consensus.etcd.prefix": "/used"}
            cluster.start()
            other.cli("new", "secret", "secret").check_returncode()
            other.add()
            first, second, third = cluster.nodes
            with Writers(cluster) as writers:
                cluster.restart(first, TO_ETCD)
                cluster.restart(second, TO_ETCD)
                closed = f"127.0.0.1:{free_port()}"
                self.expect_refusal(cluster, third, {"consensus.etcd.endpoints": closed}, closed)
                self.expect_refusal(cluster, third, endpoint | {"consensus.etcd.prefix": "/used"}, "another cluster")
                cluster.restart(third, {"consensus.etcd.prefix": "/other"})
                self.await_finding(cluster, "lead to different places")
                writers.await_progress()
                cluster.restart(third, {"consensus.etcd.prefix": "/clusterkit"})
                cluster.await_plugin("consensus", "etcd")
                writers.await_progress()
            writers.check()
            self.assertEqual(other.ask(other.nodes[0], "PUT", "/v1/kv/kept", b"yes")[0], 200)

    def test_keeps_the_old_consensus_while_one_node_may_only_read(self) -> None:
        with SwapCluster(BUILD, OLDER | {"consensus.etcd.password": "word"}) as cluster:
            cluster.start_etcd()
            cluster.settings["consensus.etcd.user"] = "root"
            cluster.start()
            add_etcd_users(cluster)
            for node in cluster.nodes[:2]:
                cluster.restart(node, TO_ETCD)
            cluster.restart(cluster.nodes[2], TO_ETCD | {"consensus.etcd.user": "reader"})
            self.await_finding(cluster, "permission")
            cluster.restart(cluster.nodes[2], {"consensus.etcd.user": "root"})
            cluster.await_plugin("consensus", "etcd")

    def test_keeps_serving_while_trials_crash(self) -> None:
        with SwapCluster(BUILD, OLDER) as cluster:
            cluster.start_etcd()
            cluster.start(1)
            node, crash = cluster.nodes[0], cluster.folder / "crash"
            crash.touch()
            node.options["env"] = os.environ | {"CRASH_IN_TRIAL_WHILE": str(crash)}
            cluster.restart(node, TO_ETCD)
            self.await_finding(cluster, "it printed: the trial crashes")
            self.assertEqual(cluster.ask(node, "PUT", "/v1/kv/kept", b"yes")[0], 200)
            crash.unlink()
            cluster.await_plugin("consensus", "etcd")
            self.assertEqual(cluster.ask(node, "GET", "/v1/kv/kept")[1], b"yes")

    def test_continues_after_a_recovery_before_the_seal(self) -> None:
        with SwapCluster(BUILD, OLDER) as cluster:
            cluster.start_etcd()
            cluster.start()
            node = cluster.nodes[0]
            self.assertEqual(cluster.ask(node, "PUT", "/v1/kv/kept", b"yes")[0], 200)
            cluster.restart(node, TO_ETCD)
            eventually(lambda: etcdctl(cluster, "get --keys-only --prefix /"), what="the trial log exists")
            for lost in cluster.nodes:
                lost.stop()
            flags = [f"--set={key}={value}" for key, value in node.settings.items()]
            recovery = cluster.cli("recover", "--as-sole-node", *flags)
            self.assertEqual(recovery.returncode, 0, recovery.stderr)
            cluster.nodes = [node]
            node.start()
            cluster.await_plugin("consensus", "etcd")
            self.assertEqual(cluster.ask(node, "GET", "/v1/kv/kept")[1], b"yes")

    @needs_preload
    def test_begins_the_log_on_a_leader_that_has_missed_its_own_seal(self) -> None:
        with SwapCluster(BUILD, OLDER) as cluster:
            etcd = cluster.start_etcd()
            cluster.start()
            self.assertEqual(cluster.ask(cluster.nodes[0], "PUT", "/v1/kv/kept", b"yes")[0], 200)
            etcd.stop()
            for node in cluster.nodes:
                node.options["env"] = faulty_disk(BUILD, node.data, node.data.with_suffix(".orders"))
                cluster.restart(node, TO_ETCD)
            await_text(cluster, "n1, n2, n3 cannot change")
            leader = eventually(lambda: next((n for n in cluster.nodes if cluster.status(n)["role"] == "leader"), None))
            leader.data.with_suffix(".orders").write_text("hang write")
            etcd.start()
            eventually(lambda: sum("consensus_changed" in node.log.read_text() for node in cluster.nodes) == 2)
            leader.kill()
            await_text(cluster, "has not begun the new one")
            leader.options["env"] = None
            cluster.restart(leader, {})
            cluster.await_plugin("consensus", "etcd")
            eventually(lambda: "seal_missed" in leader.log.read_text())
            for node in cluster.nodes:
                self.assertEqual(cluster.ask(node, "GET", "/v1/kv/kept")[1], b"yes")
                self.assertNotIn("problem=superseded", node.log.read_text())

    @needs_preload
    def test_finishes_the_change_after_a_kill_at_every_nth_write(self) -> None:
        with SwapCluster(BUILD, OLDER | {"consensus.etcd.lease": "2s"}) as cluster:
            cluster.start_etcd()
            cluster.start(1)
            change_to_etcd_with_kills(cluster)


if __name__ == "__main__":
    unittest.main()
