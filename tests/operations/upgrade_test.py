"""upgrade_test.py NEW-BUILD OLD-BUILD: upgrades the daemons from 0.8 beside data hooks and a hook that only listens.

OLD-BUILD is build/release in the source tree of 0.8, which also supplies the old Go client.
"""
import shutil
import subprocess
import sys
import tempfile
import unittest
from collections import Counter
from pathlib import Path

import store_steps as steps
from example_load import ExampleLoad
from nodes import eventually, free_port
from operated_cluster import BUILD, OperatedCluster, name
from store_cluster import BUSY_MACHINE, FEW_PARTITIONS, StoreCluster
from store_load import Load

OLD = Path(sys.argv.pop(1)).resolve()
SOURCE = Path(__file__).resolve().parents[2]
SETTINGS = BUSY_MACHINE | FEW_PARTITIONS | {"rebalance.grace": "1m"}


def build_with_old_client(directory):
    module = shutil.copytree(OLD.parents[1] / "clients/go", directory / "go", ignore=shutil.ignore_patterns("kvstore"))
    shutil.copytree(SOURCE / "clients/go/internal/kvstore", module / "internal/kvstore")
    program = directory / "go_kv"
    subprocess.run([SOURCE / "tests/clients/go/go", BUILD, "build", "-o", program, "./internal/kvstore"], cwd=module,
                   check=True)
    return program


class VersionedCluster(StoreCluster):
    """New machines run the daemon of `daemon_build`, and the executable `go_program`."""

    def __init__(self, handler, daemon_build, go_program):
        super().__init__("go", handler, SETTINGS)
        self.daemon_build, self.go_program = daemon_build, go_program

    def machine(self):
        machine = super().machine()
        machine.command, machine.store.command[0] = [self.daemon_build / "bin/clusterkitd"], self.go_program
        return machine

    def upgrade_daemons(self):
        self.daemon_build = BUILD
        for node in self.nodes:
            self.run_slowly("can-stop", name(node), "--wait", "5m")
            node.stop_daemon()
            node.command = [BUILD / "bin/clusterkitd"]
            node.start_daemon()
            eventually(lambda: self.ask(node, "GET", "/readyz")[0] == 200, what=f"{name(node)} is ready")
            self.await_copies()
        self.run_slowly("rebalance", "--wait")
        self.await_copies()


class OldCluster(OperatedCluster):
    def machine(self):
        machine = super().machine()
        machine.command = [OLD / "bin/clusterkitd"]
        return machine

    def restart_with_the_new_daemon(self):
        for node in self.nodes:
            node.stop()
            node.command = [BUILD / "bin/clusterkitd"]
            node.start()
            eventually(lambda: self.ask(node, "GET", "/readyz")[0] == 200, what=f"{name(node)} is ready")

    def primaries(self):
        return {each["primary_node"] for each in self.get(self.nodes[0], "/partitions")["partitions"]}


class ListeningSink(unittest.TestCase):
    def test_a_webhook_whose_receiver_is_down_prevents_no_failover_after_the_finish(self):
        sink = {"sink.chat.plugin": "webhook", "sink.chat.url": f"http://127.0.0.1:{free_port()}/",
                "sink.chat.events": "partition_change"}
        with OldCluster(FEW_PARTITIONS | sink | {"cluster.finish_upgrade_after": "1s"}) as cluster:
            cluster.grow(3)
            cluster.restart_with_the_new_daemon()
            eventually(lambda: cluster.get(cluster.nodes[0], "/v1/upgrade")["level"] >= 8, what="the upgrade finishes")
            cluster.restart_with_the_new_daemon()
            lost = next(node for node in cluster.nodes if name(node) in cluster.primaries())
            cluster.lose(lost)
            eventually(lambda: name(lost) not in cluster.primaries(), what="its primaries fail over")


class Upgrade(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.old_program = build_with_old_client(Path(cls.enterClassContext(tempfile.TemporaryDirectory())))

    def finish_without_copies(self, cluster, load):
        """Leaves a fourth node in the cluster, whose program is not started."""
        def snapshot():
            return cluster.partitions(), [node.fetch_count() for node in cluster.nodes[:3]]

        def waits():
            return [(wait["node"], wait["kind"])
                    for wait in cluster.get(cluster.nodes[0], "/v1/rebalance").get("copy_waits", [])]
        before = snapshot()
        cluster.run("upgrade", "finish")
        load.await_writes()
        # Only a cluster that tracks copies, and knows the three programs, waits for exactly this node.
        cluster.add(has_store=False)
        eventually(lambda: waits() == [("n4", "no_hook")], what="the cluster tracks copies")
        load.await_writes()
        self.assertEqual(snapshot(), before)
        self.assertEqual(load.take_results().faults(is_planned=True), [])

    def upgrade(self, program):
        with VersionedCluster("manual", OLD, program) as cluster:
            cluster.fill(3, copy_ms=100)
            with Load(cluster) as load:
                cluster.upgrade_daemons()
                load.await_writes()
            # Until the upgrade is finished, a replica that returns can miss a write. Another owner must have it.
            lacking = Counter(key for _, _, key in cluster.missing_keys())
            self.assertEqual([key for key, owners in lacking.items() if owners == 3], [])
            cluster.confirmed[:] = [(key, partition) for key, partition in cluster.confirmed if key not in lacking]
            cluster.begin_step()

            with Load(cluster) as load:
                self.finish_without_copies(cluster, load)
                cluster.nodes[-1].start_store()
                cluster.expect_all_keys()
                cluster.drain_and_kill(cluster.nodes[:1])
                cluster.expect_all_keys()
                self.assertEqual(load.take_results().faults(is_planned=True), [])

                # The old client does not wait until its start is recorded, so its reads can be wrong for a moment.
                steps.restart_a_store_at_once(cluster, load)
                cluster.expect_all_keys()
                if program != self.old_program:
                    self.assertEqual(load.take_results().violations, [])

    def test_programs_with_the_old_client_lose_no_write_and_copy_nothing_at_the_finish(self):
        self.upgrade(self.old_program)

    def test_programs_with_the_new_client_lose_no_write_and_copy_nothing_at_the_finish(self):
        self.upgrade(BUILD / "tests/go_kv")

    def count_faults_of_the_example(self, daemon_build, program):
        with VersionedCluster("library", daemon_build, program) as cluster:
            cluster.fill(3, copy_ms=100)
            with ExampleLoad(cluster) as load:
                for step in steps.grow_by_two, steps.restart_a_store_at_once:
                    step(cluster, load)
                    cluster.await_copies()
                load.await_writes()
                return {"wrong reads": len(load.take_results().violations), "loops": len(load.loops()),
                        "missing keys": len(cluster.missing_keys())}

    def test_the_librarys_example_does_no_worse_than_with_the_old_version(self):
        before = self.count_faults_of_the_example(OLD, self.old_program)
        after = self.count_faults_of_the_example(BUILD, BUILD / "tests/go_kv")
        print(f"The example had {before} with the old version, and has {after} now.")
        self.assertEqual([kind for kind in after if after[kind] > before[kind]], [])


if __name__ == "__main__":
    unittest.main()
