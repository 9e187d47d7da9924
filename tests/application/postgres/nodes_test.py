"""nodes_test.py BUILD [TEST...]: tests that clients can reach a database when a node or a move fails."""
import shutil
import signal
import subprocess
import sys
import time
import unittest

from hook_calls import Cluster, is_awaited, wait_for

PARTITION = "partition-0"


class Nodes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(BUILD, partitions=1))
        cls.owner = cls.cluster.add_server()
        cls.owner.sql(f'CREATE DATABASE "{PARTITION}"')
        cls.cluster.bootstrap()
        cls.owner.cli("move", PARTITION, cls.owner.name)
        cls.cluster.add(2)
        cls.other = cls.cluster.machines[1]
        wait_for("all nodes vote", lambda: all(cls.node(one)["role"] != "learner" for one in cls.cluster.machines))

    @classmethod
    def node(cls, machine):
        return cls.other.get(f"/v1/nodes/{machine.name}")

    @unittest.skipUnless(shutil.which("dig"), "dig is not installed")
    def test_keeps_the_address_while_only_the_node_is_down(self):
        def resolves_until(status):
            seen = self.node(self.owner)["status"]
            answer = subprocess.check_output(
                ["dig", "+short", "-p8600", f"@{self.other.host}", "db.primary.p0.partition.consul"], text=True)
            self.assertEqual(answer.split(), [self.owner.host], f"{number.name}: the node is {seen}")
            return seen in status
        for number in signal.SIGKILL, signal.SIGTERM:
            self.owner.node.send_signal(number)
            self.owner.node.wait()
            try:
                wait_for("the node is down", lambda: resolves_until(("down", "left")))
            finally:
                self.owner.start_node()
                wait_for("the node is back", lambda: self.node(self.owner)["status"] == "active")
                self.cluster.settle()

    def test_opens_a_closed_source_with_the_command_that_check_names(self):
        with self.owner.connect() as connection:
            cursor = connection.cursor()
            cursor.execute("BEGIN; LOCK clusterkit.histories IN SHARE MODE")
            self.owner.cli("move", PARTITION, self.other.name)
            wait_for("the pause has begun", lambda: is_awaited(cursor, "clusterkit.histories"))
            with self.other.connect() as at_target:
                at_target.cursor().execute("BEGIN; LOCK clusterkit.histories IN SHARE MODE")
                cursor.execute("COMMIT")
                wait_for("the copy is finishing", lambda: is_awaited(at_target.cursor(), "clusterkit.histories"))
                # The attempt loses the source, and finds a standby of the target missing.
                cursor.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = %s",
                               [f"clusterkit {PARTITION}"])
                self.other.sql("SELECT pg_create_physical_replication_slot('away', true)")
        wait_for("check names the remedy", lambda: time.sleep(0.5)
                 or "closed until you run 'clusterkit rebalance cancel'" in self.owner.cli("check", check=False))
        self.owner.cli("rebalance", "cancel")
        wait_for("the source is open", lambda: self.owner.databases() == [PARTITION])
        self.assertNotIn(PARTITION, self.other.databases())


if __name__ == "__main__":
    BUILD = sys.argv.pop(1)
    unittest.main()
