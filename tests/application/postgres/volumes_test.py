"""volumes_test.py BUILD: starts PostgreSQL with its marker on missing, old and foreign volumes."""
import os
import shutil
import subprocess
import sys
import unittest

import example  # noqa: F401
from announcements import interrupt, verdict
from postgres_cluster import PGBIN, Cluster, wait_for

BUILD = sys.argv.pop(1)


class Volumes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = cls.cluster = cls.enterClassContext(
            Cluster(BUILD, "health.timeout=5s", "service.db.timeout=10s", partitions=2))
        cls.first = cluster.add_server()
        for name in cluster.partitions:
            cls.first.sql(f'CREATE DATABASE "{name}"')
            cls.first.sql("CREATE TABLE items (id serial PRIMARY KEY)", name)
        cluster.bootstrap()
        cluster.add()
        cls.second = cluster.machines[1]

    def items(self):
        self.cluster.settle()
        return {name: owner.sql("SELECT id FROM items ORDER BY id", name)
                for name, owner in self.cluster.owners().items()}

    def write_and_cut_power(self):
        """Returns the items. Afterward, everything runs again except the second server."""
        self.cluster.wait_until_spread()
        for name, owner in self.cluster.owners().items():
            owner.sql("INSERT INTO items DEFAULT VALUES", name)
        items = self.items()
        for machine in self.cluster.machines:
            machine.shut_down()
        for machine in self.cluster.machines:
            machine.start_node()
        self.start(self.first, "complete")
        return items

    def start(self, machine, expected):
        self.assertEqual(verdict(machine, machine.marker), expected)
        machine.run_server()

    def stop_second_server(self):
        subprocess.run([*self.second.as_server, PGBIN / "pg_ctl", "-s", "-D", self.second.data, "stop"],
                       cwd="/", check=True)
        self.second.server.wait()

    def back_up(self, machine):
        backup = self.second.data.with_name("backup")
        subprocess.run([*machine.as_server, "env", f"PGPASSWORD={self.cluster.password}", PGBIN / "pg_basebackup",
                        "--no-sync", "--checkpoint=fast", "-h", machine.host, "-U", "postgres", "-D", backup],
                       cwd="/", check=True)
        return backup

    def survive_wrong_volume(self, wrong, reason):
        items = self.write_and_cut_power()
        right = self.second.data.rename(self.second.data.with_name("right"))
        wrong.rename(self.second.data)
        self.start(self.second, reason)
        wait_for("the server runs", lambda: self.second.cli("stores", check=False).count(" running\n") == 2)
        states = sorted(one["state"] for one in self.second.get("/v1/partitions")["partitions"])
        self.assertEqual(states, ["active", "offline"])
        self.stop_second_server()
        shutil.rmtree(self.second.data)
        right.rename(self.second.data)
        self.start(self.second, "other_marker")
        self.first.get("/v1/kv?limit=1")  # The read is linearizable, so the node knows of the announcement.
        self.cluster.adopt()
        self.assertEqual(self.items(), items)

    def test_backup_has_no_marker(self):
        self.assertEqual(self.second.marker.stat().st_uid, self.second.data.stat().st_uid)
        self.survive_wrong_volume(self.back_up(self.second), "no_marker")

    def test_volume_of_another_machine(self):
        foreign = self.back_up(self.first)
        (foreign / self.first.marker.relative_to(self.first.data)).hardlink_to(self.first.marker)  # It is no copy.
        self.survive_wrong_volume(foreign, "other_marker")

    def test_missing_volume_and_crashes_leave_the_marker_good(self):
        items = self.write_and_cut_power()
        volume = self.second.data.rename(self.second.data.with_name("volume"))
        self.second.data.mkdir()
        with self.assertRaises(subprocess.CalledProcessError):
            verdict(self.second, self.second.marker)
        self.assertEqual(os.listdir(self.second.data), [])
        volume.rename(self.second.data)
        self.second.cli("wait")
        interrupt(self.second, self.second.marker)
        interrupt(self.second, self.second.marker)()
        self.start(self.second, "complete")
        self.assertEqual(self.items(), items)


if __name__ == "__main__":
    unittest.main()
