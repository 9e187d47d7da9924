"""manual_test.py BUILD: follows the manual's setup and its table of recoveries, with real Redis servers.

The configuration and the commands are read from the pages. Machine.start_server() does the work of the drop-in."""
import hashlib
import re
import shutil
import subprocess
import sys
import unittest

import redis

import faults
from load import EXAMPLES, Cluster, server, wait_for

BUILD = sys.argv.pop(1)
PARTITIONS = 6
KEYS = [f"key-{number}" for number in range(60)]


def section(page, heading):
    return (EXAMPLES.parent / "docs" / page).read_text().split(f"# {heading}\n")[1].split("\n#")[0]


SETUP = section("develop/shard.md", "Set up the cluster")
STEPS = re.findall(r"^\d+\. .*(?:\n .*)*", SETUP, re.MULTILINE)
RECOVERY = section("operate/recovery.md", "Servers with copy hooks")
# The cluster cannot tell whether a server was restored, so check names a command for each case.
AFTER_A_RESTORE, OTHERWISE = "after a restore, .*; otherwise, ", "; otherwise, .*"


def commands_in(text):
    return [command.split() for command in re.findall(r"`clusterkit ([^`]+)`", text)]


def partition_of(key):
    return f"partition-{int(hashlib.md5(key.encode()).hexdigest()[:8], 16) % PARTITIONS}"


def responds(machine):
    try:
        return server(f"{machine.host}:6379").ping()
    except redis.ConnectionError:
        return False


class ManualCluster(Cluster):
    def new_machine(self, number):
        machine = super().new_machine(number)
        text = SETUP.split("```ini\n")[1].split("```")[0].replace("${system.nodeName}", machine.name)
        # These machines share one loopback interface. tests/machines runs the file unchanged.
        text = text.replace("127.0.0.1:8080, ", "").replace("${system.address.10.0.0.0/24}", machine.host)
        text = re.sub("seeds = .*", "seeds = " + ", ".join(self.seeds), text)
        secret = machine.directory / "cluster.secret"
        secret.write_text("0123456789abcdef" * 2)
        secret.chmod(0o600)
        (machine.directory / "node.ini").write_text(text.replace("/etc/clusterkit/cluster.secret", str(secret)))
        return machine

    def server_command(self, machine):
        # Without syncs, Redis never postpones a write to its log, so the log is complete after a kill.
        return [*super().server_command(machine), "--appendonly", "yes", "--appendfsync", "no"]


class Manual(unittest.TestCase):
    def set_up(self, copies, flags, is_full):
        self.assertLessEqual(len(STEPS), 6)
        self.copies, self.flags = copies, flags
        # A busy test machine is no failure.
        cluster = self.cluster = self.enterContext(ManualCluster(
            BUILD, f"cluster.partition_count={PARTITIONS}", f"cluster.replication_factor={copies}", "health.timeout=3s",
            "service.kv.timeout=10s", "rebalance.even_after=1s"))
        cluster.machines = [cluster.new_machine(number) for number in (1, 2, 3)]
        self.first, self.last = cluster.machines[0], cluster.machines[-1]
        # Full servers are left running, so that partitions move before the announcements.
        for number, machine in enumerate(cluster.machines if is_full else []):
            machine.server = machine.spawn(*cluster.server_command(machine))
            wait_for("Redis responds", lambda: responds(machine))
            for key in KEYS[number::3]:
                server(f"{machine.host}:6379").hset(partition_of(key), key, b"%040d=old" % 1)
        for machine in cluster.machines:
            machine.start_node()
        for machine in cluster.machines:
            machine.cli("wait")
        if is_full:
            cluster.settle()  # A person is slower than the first moves.
        for machine in cluster.machines:
            marker = str(machine.directory / "clusterkit.marker")
            machine.cli(*[word.replace("FILE", marker) for word in commands_in(STEPS[4])[0]])
            if is_full:
                machine.kill_server()
            machine.start_server(*flags)
        self.first.cli(*commands_in(STEPS[5])[0])
        self.await_check()
        self.assertNotIn("adopt", self.first.cli("check", check=False))
        self.expect(b"old" if is_full else None)

    def await_check(self):
        command = [self.cluster.programs / "clusterkit", "--address", self.first.address, "check"]
        try:
            wait_for("check passes", lambda: subprocess.run(command, capture_output=True).returncode == 0)
        except TimeoutError:
            self.fail(self.first.cli("check", check=False))
        self.cluster.settle()

    def write(self, value):
        client = self.cluster.client()
        for key in KEYS:
            client.set(key, value)

    def expect(self, value, keys=KEYS):
        client = self.cluster.client()
        self.assertEqual({client.get(key) for key in keys}, {value})

    def keys_by_fate(self):
        """Returns the keys that only the last machine has, and the others."""
        client = self.cluster.client().cluster
        only = [key for key in KEYS if [owner.node for owner in client.lookup(key).owners] == [self.last.name]]
        self.assertEqual(bool(only), self.copies == 1)
        return only, [key for key in KEYS if key not in only]

    def advice(self, is_restored):
        """Returns the recovery commands in the findings of check, in their order and without repetitions."""
        report = self.first.cli("check", check=False)
        findings = "\n".join(line for line in re.split(r"\n(?=\S| *warning:)", report) if "warning:" not in line)
        findings = re.sub(OTHERWISE if is_restored else AFTER_A_RESTORE, "", findings)
        found = re.findall(r"clusterkit (adopt|promote(?: --[a-z-]+)*|remove \S+)", findings)
        return [command.split() for command in dict.fromkeys(found)]

    def follow_row(self, event):
        """Expects that check advises the commands of the row, and runs them."""
        [row] = [line.split("|") for line in RECOVERY.splitlines() if line.startswith(f"| {event}")]
        cell = row[3 if self.copies == 1 else 2]
        try:
            wait_for("check agrees with the table", lambda: self.advice("restored" in event) == commands_in(cell))
        except TimeoutError:
            self.fail(f"the table says{cell}, but check says:\n" + self.first.cli("check", check=False))
        for command in commands_in(cell.replace("NODE", self.last.name)):
            if command[0] == "remove" and "once no partition waits" in cell:
                wait_for("no partition waits", lambda: " wait" not in self.first.cli("check", check=False))
            self.first.cli(*command)

    def await_servers(self):
        count = len(self.cluster.machines)
        self.first.get("/v1/kv?limit=1")  # The read is linearizable, so the node knows of the announcements.
        wait_for("all servers run", lambda: self.first.cli("stores", check=False).count(" running\n") == count)

    def survive_power_cut(self):
        self.write(b"before the cut")
        _, others = self.keys_by_fate()
        faults.cut_power(self.cluster)
        faults.boot(self.cluster.machines[:-1], *self.flags)
        if self.flags:
            self.expect(b"before the cut", others)
        faults.boot([self.last], *self.flags)
        self.await_servers()
        self.follow_row("A power cut, with durable servers" if self.flags else "A power cut, with other servers")
        self.await_check()
        self.expect(b"before the cut")

    def survive_wrong_volume(self):
        self.write(b"before the wrong volume")
        log, aside = self.last.directory / "appendonlydir", self.last.directory / "unmounted"
        self.last.kill_server()
        log.rename(aside)
        self.last.start_server(f"--marker={self.last.directory}/marker-on-the-wrong-volume")
        self.await_servers()
        self.assertEqual("right volume" in self.first.cli("check", check=False), self.copies == 1)
        self.last.kill_server()
        shutil.rmtree(log, ignore_errors=True)
        aside.rename(log)
        self.last.start_server(f"--marker={self.last.directory}/clusterkit.marker")
        self.await_servers()
        self.follow_row("A start on the wrong volume")
        self.await_check()
        self.expect(b"before the wrong volume")

    def restore_servers(self, machines):
        self.write(b"in the backup")
        for machine in machines:
            shutil.copytree(machine.directory / "appendonlydir", machine.directory / "backup")
        self.write(b"after the backup")
        for machine in machines:
            machine.kill_server()
            shutil.rmtree(machine.directory / "appendonlydir")
            (machine.directory / "backup").rename(machine.directory / "appendonlydir")
        for machine in machines:
            machine.cli(*commands_in(RECOVERY.split("Before you start a restored server")[1])[0])
            machine.start_server(*self.flags)
        self.await_servers()

    def survive_all_servers_restored(self):
        self.restore_servers(self.cluster.machines)
        self.follow_row("All servers restored")
        self.await_check()
        self.expect(b"in the backup")

    def survive_restored_server(self):
        only, others = self.keys_by_fate()
        self.restore_servers([self.last])
        self.follow_row("A restored server")
        self.await_check()
        self.expect(b"after the backup", others)
        owned = self.last.get(f"/v1/nodes/{self.last.name}/partitions")["partitions"]
        values = {record[41:] for one in owned for record in server(f"{self.last.host}:6379").hvals(one["id"])}
        self.assertEqual(values, {b"in the backup" if only else b"after the backup"})
        if only:
            self.expect(b"in the backup", only)

    def survive_restored_cluster(self):
        backup = self.cluster.directory / "backup"
        self.first.cli("snapshot", "save", str(backup))
        self.write(b"after the snapshot")
        faults.restore(self.cluster, backup)
        self.follow_row("A restored cluster")
        self.await_check()
        self.expect(b"after the snapshot")

    def survive_lost_machine(self):
        self.write(b"before the loss")
        only, others = self.keys_by_fate()
        self.cluster.machines.pop().kill()
        wait_for("the node is down", lambda: self.first.get(f"/v1/nodes/{self.last.name}")["status"] == "down")
        self.follow_row("A lost machine |")
        self.expect(b"before the loss", others)
        if only:
            self.expect(None, only)
        self.write(b"after the loss")

    def survive_lost_machine_that_stopped_last(self):
        self.write(b"before the loss")
        *others, _ = self.cluster.machines
        for machine in others:
            machine.cli("service", "maintenance", "kv")
        wait_for("only the last machine is in sync", lambda: all(
            self.first.get(f"/v1/nodes/{one.name}").get("partitions_not_in_sync") == PARTITIONS for one in others))
        self.cluster.machines.pop().kill()
        wait_for("the node is down", lambda: self.first.get(f"/v1/nodes/{self.last.name}")["status"] == "down")
        for machine in others:
            machine.cli("service", "resume", "kv")
        wait_for("the others pass", lambda: all(
            self.first.get(f"/v1/nodes/{one.name}")["application"] == "passing" for one in others))
        self.follow_row("A lost machine that stopped last")
        self.expect(b"before the loss")

    def survive_outages_and_restores(self):
        self.survive_power_cut()
        self.survive_wrong_volume()
        self.survive_restored_server()
        self.survive_all_servers_restored()
        self.survive_restored_cluster()

    def test_full_durable_servers_with_one_copy(self):
        self.set_up(1, ["--complete"], is_full=True)
        self.survive_outages_and_restores()
        self.survive_lost_machine()

    def test_empty_durable_servers_with_three_copies(self):
        self.set_up(3, ["--complete"], is_full=False)
        self.survive_outages_and_restores()
        self.survive_lost_machine_that_stopped_last()

    def test_full_servers_that_are_not_durable_with_two_copies(self):
        self.set_up(2, [], is_full=True)
        self.survive_power_cut()
        self.survive_lost_machine()

    def test_empty_servers_that_are_not_durable_with_one_copy(self):
        self.set_up(1, [], is_full=False)
        self.survive_power_cut()


if __name__ == "__main__":
    unittest.main()
