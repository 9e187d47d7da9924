"""volumes_test.py BUILD [TEST...]: starts durable Redis servers with markers on missing, old and foreign volumes."""
import shutil
import subprocess
import sys
import unittest

import faults
from announcements import interrupt, verdict
from load import Cluster, server, wait_for

BUILD = sys.argv.pop(1)
KEYS = [f"key-{number}" for number in range(60)]


def marker_of(machine):
    return machine.directory / "volume/clusterkit.marker"


def unmount(machine, name):
    """Moves the volume aside, and leaves an empty mount point."""
    (machine.directory / "volume").rename(machine.directory / name)
    (machine.directory / "volume").mkdir()
    return machine.directory / name


def mount(machine, volume):
    shutil.rmtree(machine.directory / "volume")
    shutil.copytree(volume, machine.directory / "volume")
    # A mount keeps the marker's identity. A start replaces the file, so the original stays as it is.
    marker_of(machine).unlink()
    marker_of(machine).hardlink_to(volume / marker_of(machine).name)


class DurableCluster(Cluster):
    def new_machine(self, number):
        machine = super().new_machine(number)
        (machine.directory / "volume").mkdir()
        return machine

    def server_command(self, machine):
        # Without syncs, Redis never postpones a write to its log, so the log is complete after a kill.
        return [*super().server_command(machine), "--dir", "volume", "--appendonly", "yes", "--appendfsync", "no"]


class Volumes(unittest.TestCase):
    def set_up(self, copies):
        """Starts servers that use --complete, and then gives each a marker."""
        cluster = self.cluster = self.enterContext(DurableCluster(
            BUILD, "cluster.partition_count=6", f"cluster.replication_factor={copies}", "health.timeout=3s",
            "service.kv.timeout=10s", "rebalance.even_after=1s"))
        cluster.machines = [cluster.new_machine(number) for number in (1, 2, 3)]
        self.first, self.second, self.last = cluster.machines
        faults.boot(cluster.machines, "--complete")
        self.adopt()
        self.write(b"before the markers")
        for machine in cluster.machines:
            machine.kill_server()
            self.start(machine, "complete", "--complete")
            machine.kill_server()
            self.start(machine, "complete")
        self.expect(b"before the markers")

    def start(self, machine, expected, *flags):
        self.assertEqual(verdict(machine, marker_of(machine), *flags), expected)
        machine.server = machine.spawn(*self.cluster.server_command(machine))
        wait_for("the server passes", lambda: machine.get(f"/v1/nodes/{machine.name}").get("application") == "passing")

    def check(self):
        return subprocess.run([self.cluster.programs / "clusterkit", "--address", self.first.address, "check"],
                              capture_output=True, text=True)

    def adopt(self):
        self.first.get("/v1/kv?limit=1")  # The read is linearizable, so the node knows of the announcements.
        wait_for("all servers run", lambda: self.first.cli("stores", check=False).count(" running\n") == 3)
        self.first.cli("adopt")
        self.cluster.settle()

    def write(self, value):
        client = self.cluster.client()
        for key in KEYS:
            client.set(key, value)

    def expect(self, value):
        """Expects the value on every owner, and a check without a failure or a rollback."""
        wait_for("check passes", lambda: self.check().returncode == 0)
        self.cluster.settle()
        client = self.cluster.client()
        self.assertEqual({client.get(key) for key in KEYS}, {value})
        for key in KEYS:
            route = client.cluster.lookup(key)
            for owner in route.owners:
                self.assertEqual(server(owner.address).hget(route.partition, key)[41:], value)
        self.assertNotRegex(self.check().stdout, "rolled back|without its marker")

    def cut_power(self):
        faults.cut_power(self.cluster)
        for machine in self.cluster.machines:
            machine.start_node()
        for machine in self.cluster.machines:
            machine.cli("wait")

    def survive_wrong_volume(self, change_volume, reason, value):
        """After a power cut, the server with the wrong volume starts twice before the others do."""
        self.write(value)
        self.cut_power()
        change_volume()
        interrupt(self.last, marker_of(self.last))()
        self.start(self.last, reason)
        self.first.get("/v1/kv?limit=1")
        self.assertEqual(f"without its marker on {self.last.name}:" in self.check().stdout, reason == "no_marker")
        self.last.kill_server()
        self.start(self.last, "complete")
        for machine in self.first, self.second:
            self.start(machine, "complete")
        self.expect(value)

    def survive_crashes_of_the_announcement(self):
        self.write(b"before the crashes")
        self.cut_power()
        interrupt(self.first, marker_of(self.first))
        interrupt(self.second, marker_of(self.second))()
        deliver_late = interrupt(self.last, marker_of(self.last))
        self.cut_power()
        for machine in self.cluster.machines:
            self.start(machine, "complete")
        deliver_late()
        self.expect(b"before the crashes")

    def test_three_copies(self):
        self.set_up(3)
        self.survive_wrong_volume(lambda: unmount(self.last, "old"), "no_marker", b"missing")
        self.survive_wrong_volume(lambda: mount(self.last, self.last.directory / "old"), "other_marker", b"old")
        self.survive_wrong_volume(lambda: mount(self.last, self.first.directory / "volume"), "other_marker", b"foreign")
        self.survive_crashes_of_the_announcement()

    def test_one_copy(self):
        self.set_up(1)
        self.write(b"before the cut")
        self.cut_power()
        volume = unmount(self.last, "right")
        self.start(self.last, "no_marker")
        for machine in self.first, self.second:
            self.start(machine, "complete")
        for next_volume in self.first.directory / "volume", volume:
            self.expect_offline_partitions()
            self.last.kill_server()
            mount(self.last, next_volume)
            self.start(self.last, "other_marker")
        self.expect_offline_partitions()
        self.adopt()
        self.expect(b"before the cut")
        self.survive_crashes_of_the_announcement()

    def expect_offline_partitions(self):
        self.first.get("/v1/kv?limit=1")
        offline = [one for one in self.first.get("/v1/partitions")["partitions"] if one["state"] == "offline"]
        self.assertEqual(len(offline), 2)
        self.assertNotEqual(self.check().returncode, 0)

    def test_restored_cluster_with_outdated_markers(self):
        self.set_up(1)
        backup = self.cluster.directory / "backup"
        self.first.cli("snapshot", "save", str(backup))
        for machine in self.first, self.last:
            machine.kill_server()
            self.start(machine, "complete")
        self.write(b"after the snapshot")
        faults.restore(self.cluster, backup)
        for machine in self.cluster.machines:
            machine.kill_server()
            self.start(machine, "complete" if machine is self.second else "other_marker")
        self.adopt()
        self.expect(b"after the snapshot")


if __name__ == "__main__":
    unittest.main()
