"""patroni_test.py BUILD [TEST...]: calls the PostgreSQL hook on a Patroni cluster with a cascading standby.

It runs the first Patroni in PATH, with the example's patroni.yml.
"""
import json
import subprocess
import sys
import unittest

from hook_calls import HookCalls, wait_for
from patroni_cluster import Member
from postgres_cluster import DIRECT, Cluster


def feeds(upstream, standby):
    return upstream.sql(f"""
        SELECT 1 FROM pg_stat_replication WHERE application_name = '{standby.name}' AND state = 'streaming'""")


def stop(member):
    member.server.terminate()  # Patroni then stops its server.
    member.server.wait()


class Patroni(HookCalls):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(BUILD))
        cls.a = cls.add_member("a")
        cls.a.sql(f"CREATE USER app PASSWORD '{cls.cluster.password}'")
        cls.standby = cls.add_member("b", cls.a)
        cls.cascading = cls.add_member("c", cls.standby)
        cls.b = cls.cluster.add_server()

    @classmethod
    def add_member(cls, letter, upstream=None):
        member = Member(cls.cluster, len(cls.cluster.machines) + 1, "pair", letter)
        cls.cluster.machines.append(member)
        if upstream not in (None, cls.cluster.machines[0]):
            with open(member.directory / "postgres/patroni.yml", "a") as file:
                file.write(f"tags: {{replicatefrom: {upstream.name}}}\n")
        member.start()
        cls.addClassCleanup(stop, member)
        wait_for(f"{member.name} runs", lambda: subprocess.run(
            [member.programs / "psql", "-h", member.host, "-U", "postgres", "-c", "SELECT"],
            capture_output=True).returncode == 0)
        if upstream:
            wait_for(f"{member.name} streams", lambda: feeds(upstream, member))
        return member

    def unused_slots(self):
        return {name for name, in self.a.sql("SELECT slot_name FROM pg_replication_slots WHERE NOT active")}

    def edit_config(self, setting):
        subprocess.run(["patronictl", "-c", self.a.directory / "postgres/patroni.yml", "edit-config", "--force",
                        "--quiet", "--set", setting], check=True, stdout=subprocess.DEVNULL)

    def remove_a_member(self, letter):
        member = self.add_member(letter, self.a)
        stop(member)
        wait_for("the member's key has expired",
                 lambda: member.name not in [each["name"] for each in self.patroni_members()])
        return member

    def patroni_members(self):
        with DIRECT.open(f"http://{self.a.host}:8008/cluster") as response:
            return json.load(response)["members"]

    def assert_moves_online(self):
        self.assertEqual(self.call("copy", 2, self.b, self.a), "")
        self.call("open", 3, self.b)
        self.call("drop", 3, self.a)
        self.assertEqual(self.call("copy", 4, self.a, self.b), "")
        self.call("open", 5, self.a)
        self.call("drop", 5, self.b)
        self.assertEqual(self.client(self.a), [1])

    def test_moves_in_both_directions_with_a_cascading_standby(self):
        self.assertTrue(feeds(self.standby, self.cascading))
        self.assert_moves_online()

    def test_moves_when_a_member_was_removed(self):
        self.remove_a_member("d")
        wait_for("Patroni has dropped the slot", lambda: not self.unused_slots())
        self.assert_moves_online()

    def test_refuses_while_a_member_cannot_stream(self):
        self.a.sql("ALTER ROLE replicator NOLOGIN")
        try:
            self.a.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_replication")
            with self.undisturbed_client():
                self.assertIn(f"the standby {self.standby.name} of", self.refused("copy", 2, self.b, self.a))
        finally:
            self.a.sql("SET synchronous_commit = local; ALTER ROLE replicator LOGIN")
            wait_for("the standby streams", lambda: feeds(self.a, self.standby))
        self.assert_moves_online()

    def test_names_a_remedy_that_helps_when_patroni_has_its_default_settings(self):
        if int(subprocess.check_output(["patroni", "--version"], text=True).split()[1].split(".")[0]) < 4:
            self.skipTest("only Patroni 4 keeps such slots")
        self.edit_config("member_slots_ttl=null")
        removed = self.remove_a_member("e")
        wait_for("Patroni keeps the slots", lambda: self.unused_slots() == {self.cascading.name, removed.name})
        with self.undisturbed_client():
            self.assertIn("set member_slots_ttl=0 (patronictl edit-config)", self.refused("copy", 2, self.b, self.a))
        self.edit_config("member_slots_ttl=0")
        wait_for("Patroni has dropped the slots", lambda: not self.unused_slots())
        self.assert_moves_online()


if __name__ == "__main__":
    BUILD = sys.argv.pop(1)
    unittest.main()
