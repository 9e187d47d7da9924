"""Calls the hooks, the check and the scripts of the Redis and rsync examples on real servers, without nodes."""
import itertools
import os
import shutil
import socket
import subprocess
import unittest
from unittest import mock

from load import EXAMPLES, Cluster, FileServers, server, wait_for
from servers import READ, WRITE, Connection, Stale, exchange, script_call

OLD, RESTORED, NEW = "aaaaaaaa00000001", "aaaaaaaa00010002", "bbbbbbbb00000001"
ADOPTED = 1_800_000_000_000
PARTITION = "partition-1"


def record(counter, value=b"", epoch=1):
    return b"%020d%020d%b" % (epoch, counter, value)


class TwoServers(unittest.TestCase):
    def start(self, kind, port):
        cluster = self.enterContext(kind("."))
        self.machines = [cluster.new_machine(number) for number in (1, 2)]
        self.addresses = [f"{machine.host}:{port}" for machine in self.machines]
        for machine in self.machines:
            machine.server = machine.spawn(*cluster.server_command(machine))
            wait_for("the server listens", lambda: socket.create_connection((machine.host, port)).close() is None)

    def call(self, event, epoch, **fields):
        """Runs the hook of the second machine, and returns its error or None."""
        fields = {"event_type": f"partition_{event}", "event_epoch": epoch, "partition": PARTITION, "reason": "move",
                  "partition_count": 12, "cluster_id": OLD, "source": self.addresses[0], "target": self.addresses[1],
                  "node": "node-2", "source_node": "node-1", **fields}
        variables = {f"CLUSTERKIT_{name.upper()}": str(value) for name, value in fields.items()}
        done = subprocess.run("./hook.sh", cwd=self.machines[1].directory, env={**os.environ, **variables},
                              stderr=subprocess.PIPE, text=True)
        return done.stderr if done.returncode else None


class RedisHook(TwoServers):
    def setUp(self):
        self.start(Cluster, 6379)
        self.source, self.target = map(server, self.addresses)
        self.source.hset("cluster", "id", OLD[:8])
        self.source.hset(PARTITION, "key", record(5, b"=value"))

    def connect(self, address, former=None):
        connection = Connection(address, former)
        self.addCleanup(connection.close)
        return connection

    def request(self, address, script, epoch):
        call = script_call(script, PARTITION.encode(), b"%d" % epoch, b"%020d" % epoch, b"key", b"=new")
        return exchange([self.connect(address)], [call])

    def test_merges_binary_records_in_several_steps(self):
        self.source.hset(PARTITION, mapping={b"%d" % n: record(5, bytes(range(256)) + b"\n") for n in range(8000)})
        self.target.hset(PARTITION, mapping={"1": record(6), "2": record(4, b"=older")})
        self.assertIsNone(self.call("copy", 7))
        self.assertTrue(self.target.hgetall(PARTITION) == {**self.source.hgetall(PARTITION), b"1": record(6)})
        self.assertGreater(self.source.info("commandstats")["cmdstat_eval"]["calls"], 2)

    def test_refuses_older_maps_at_both_ends_of_a_copy(self):
        self.assertIsNone(self.call("copy", 7))
        for address in self.addresses:
            self.assertRaises(Stale, self.request, address, READ, 6)
            self.assertRaises(Stale, self.request, address, WRITE, 6)
            self.assertEqual(self.request(address, READ, 7), [record(5, b"=value")])

    def test_refuses_a_request_for_a_version_from_a_later_epoch(self):
        self.source.hset(PARTITION, "key", record(1, epoch=9))
        for script in READ, WRITE:
            self.assertRaises(Stale, self.request, self.addresses[0], script, 8)

    def test_accepts_no_late_write_after_its_client_has_reconnected(self):
        former = self.connect(self.addresses[0])
        self.connect(self.addresses[0], former)
        for _ in range(2):
            self.assertRaises(ConnectionError, former.call, "SET", "late", 1)

    def test_refuses_late_calls(self):
        self.assertIsNone(self.call("copy", 7))
        self.assertIn("later epoch", self.call("drop", 6))
        self.assertTrue(self.target.exists(PARTITION))
        self.assertIsNone(self.call("drop", 8))
        self.assertIn("later epoch", self.call("copy", 7))
        self.assertFalse(self.target.exists(PARTITION))
        self.assertRaises(Stale, self.request, self.addresses[1], READ, 7)

    def test_fails_when_the_source_is_dead_or_is_the_target(self):
        self.assertIn("same server", self.call("copy", 7, source=self.addresses[1], source_node="node-2"))
        self.machines[0].kill_server()
        self.assertIn("Connection refused", self.call("copy", 7))

    def test_fails_when_the_target_is_dead(self):
        self.machines[1].kill_server()
        for event in "copy", "drop", "open":
            self.assertIn("Connection refused", self.call(event, 7))

    def test_authenticates_when_the_servers_have_a_password(self):
        password = "a \"b\" 'c' \\n & é $d %s\\"
        for one in self.source, self.target:
            one.config_set("requirepass", password)
        self.assertIn("NOAUTH", self.call("drop", 6))
        with mock.patch.dict(os.environ, REDISCLI_AUTH="wrong"):
            self.assertIn("WRONGPASS", self.call("drop", 6))
        with mock.patch.dict(os.environ, REDISCLI_AUTH=password):
            self.assertIsNone(self.call("copy", 7))
        self.assertEqual(self.target.hget(PARTITION, "key"), record(5, b"=value"))

    def test_starts_redis_cli_only_to_transfer_keys(self):
        directory = self.machines[1].directory
        (directory / "redis-cli").write_text(f'#!/bin/sh\necho start >>starts\nexec {shutil.which("redis-cli")} "$@"')
        (directory / "redis-cli").chmod(0o755)
        with mock.patch.dict(os.environ, PATH=f"{directory}:{os.environ['PATH']}"):
            for event in "copy", "open", "drop":
                self.assertIsNone(self.call(event, 7))
        self.assertEqual((directory / "starts").read_text().split(), ["start"] * 2)

    def test_copies_when_a_server_has_an_ipv6_address(self):
        try:
            with socket.create_server(("::1", 0), family=socket.AF_INET6) as unused:
                port = unused.getsockname()[1]
        except OSError:
            self.skipTest("the loopback interface has no IPv6 address")
        self.source.execute_command("CONFIG", "SET", "port", port, "bind", "::1")
        self.assertIsNone(self.call("copy", 7, source=f"[::1]:{port}"))
        self.assertIsNone(self.call("drop", 8, target=f"[::1]:{port}", node="node-1"))
        self.assertEqual(self.target.hget(PARTITION, "key"), record(5, b"=value"))

    def test_refuses_another_cluster_until_it_adopts(self):
        self.assertIsNone(self.call("copy", 7))
        self.assertIsNone(self.call("copy", 8, cluster_id=RESTORED))
        new = {"cluster_id": NEW, "reason": "recovery"}
        for event in "copy", "drop", "open":
            self.assertIn("clusterkit adopt", self.call(event, 1000, **new))
        self.assertIn("clusterkit adopt", self.call("copy", ADOPTED, cluster_id=NEW))
        self.assertIn("with 12 partitions", self.call("copy", ADOPTED, partition_count=64, **new))
        self.assertIsNone(self.call("copy", ADOPTED, **new))
        self.assertIn("another cluster", self.call("drop", 9))
        self.assertTrue(self.target.exists(PARTITION))

    def follow_remedy(self, error):
        subprocess.run(error.split(" run ")[-1].split(), check=True, stdout=subprocess.DEVNULL)

    def test_a_newcomer_cannot_change_the_server_of_another_node(self):
        self.assertIsNone(self.call("copy", 7))
        for event, reason in ("copy", "move"), ("copy", "recovery"), ("drop", "move"):
            self.assertIn("recorded for node-2", self.call(event, 9, node="node-3", reason=reason))
        self.assertEqual((self.target.hlen(PARTITION), self.target.hget("fence", PARTITION)), (1, b"7"))
        self.assertIsNone(self.call("drop", 8))

    def test_no_order_of_calls_lets_a_second_node_drop_on_a_used_server_without_an_owner(self):
        alias = {"node": "node-3", "target": self.addresses[0]}
        calls = [("copy", alias), ("copy", {**alias, "source": self.addresses[1], "source_node": "node-2"}),
                 ("open", {"node": "node-1", "target": self.addresses[0]})]
        for trace in ("SET", "counter", 1), ("HSET", "cluster", "partition_count", 12):
            for order in itertools.permutations(calls):
                self.source.delete("owner", "counter", "cluster")
                self.source.execute_command(*trace)
                for event, fields in order:
                    self.assertIn("SET owner node-3", self.call("drop", 7, **alias))
                    self.call(event, 7, **fields)
                self.assertIn("SET owner node-3", self.call("drop", 7, **alias))
        self.assertEqual(self.source.hlen(PARTITION), 1)

    def test_neither_node_drops_when_the_one_that_claimed_an_unused_server_was_not_alone(self):
        self.assertIsNone(self.call("copy", 7, node="node-3"))
        self.assertIn("recorded for node-3", self.call("open", 7))
        for node in "node-3", "node-2":
            self.assertIn("recorded for node-3,node-2", error := self.call("drop", 8, node=node))
        self.follow_remedy(error)
        self.assertIsNone(self.call("drop", 8))

    def test_a_server_of_the_released_hook_gets_copies_and_drops_once_its_owner_is_known(self):
        for one in self.source, self.target:
            one.hset("cluster", "partition_count", 12)
        self.assertIsNone(self.call("copy", 7))
        self.assertIsNone(self.call("drop", 8, node="node-1", target=self.addresses[0]))
        self.assertIn("owner is unknown", error := self.call("drop", 8))
        self.follow_remedy(error)
        self.assertIsNone(self.call("drop", 8))
        self.assertFalse(self.target.exists(PARTITION))

    def test_a_server_with_the_dump_of_another_machine_gets_copies_but_no_drops(self):
        self.assertIsNone(self.call("copy", 7, node="node-3"))
        self.target.save()
        machine = self.machines[1]
        machine.kill_server()
        machine.server = machine.spawn(*machine.cluster.server_command(machine))
        wait_for("the dump is loaded", lambda: subprocess.run(
            ["sh", "check.sh", machine.host], cwd=machine.directory, capture_output=True).returncode == 0)
        self.assertIsNone(self.call("copy", 8))
        for node in "node-3", "node-2":
            self.assertIn("owner is unknown", error := self.call("drop", 9, node=node))
        self.follow_remedy(error)
        self.assertIsNone(self.call("drop", 9))

    def test_a_server_that_has_restarted_empty_needs_no_command(self):
        self.assertIsNone(self.call("copy", 7))
        self.target.flushall()
        self.assertIsNone(self.call("drop", 8))
        self.target.hset(PARTITION, "early", record(6, epoch=9))  # A client is faster than the copy.
        self.assertIsNone(self.call("copy", 9))
        self.assertIsNone(self.call("drop", 10))

    def test_a_renamed_node_continues_after_the_remedy_and_a_new_cluster_after_adopt(self):
        self.assertIsNone(self.call("copy", 7))
        self.follow_remedy(self.call("copy", 8, source_node="renamed"))
        self.assertIsNone(self.call("copy", 8, source_node="renamed"))
        self.assertIsNone(self.call("copy", ADOPTED, cluster_id=NEW, reason="recovery", node="b", source_node="a"))
        self.assertIsNone(self.call("drop", ADOPTED + 1, cluster_id=NEW, node="b"))

    def test_check_and_copy_fail_when_the_server_is_full(self):
        def check():
            return subprocess.run(["sh", EXAMPLES / "redis/check.sh", self.machines[1].host], capture_output=True)
        self.assertEqual(check().returncode, 0)
        self.target.config_set("maxmemory", 1)
        self.assertEqual(check().returncode, 2)
        self.assertIn("OOM", self.call("copy", 7))


class RsyncHook(TwoServers):
    def setUp(self):
        self.start(FileServers, 8730)
        self.source, self.target = (machine.directory / "files" / PARTITION for machine in self.machines)

    def fill(self, directory, files):
        directory.mkdir()
        for name, text in files.items():
            (directory / name).write_text(text)

    def copied(self):
        return {file.name: file.read_text() for file in self.target.iterdir()}

    def test_copies_dot_files_and_links_and_repairs_torn_files(self):
        files = dict.fromkeys([".profile", ".notes.backup", "short", "zeroed"], "text")
        self.fill(self.source, files)
        (self.source / "link").symlink_to("short")
        self.fill(self.target, {"short": "", "zeroed": "\0" * 4})
        self.assertIsNone(self.call("copy", 7))
        self.assertEqual(self.copied(), {**files, "link": "text"})
        self.assertTrue((self.target / "link").is_symlink())

    def test_stops_a_recovery_at_files_that_differ_only_in_content(self):
        self.fill(self.source, {"a b": "text" * 1000})
        self.fill(self.target, {"a b": "\0" * 4000})
        self.assertIn("a b differs", self.call("copy", 7, reason="recovery"))
        (self.target / "a b").unlink()
        self.assertIsNone(self.call("copy", 7, reason="recovery"))
        self.assertEqual(self.copied(), {"a b": "text" * 1000})

    def test_neither_copies_nor_drops_in_the_directory_of_another_node(self):
        self.fill(self.source, {"a": "text"})
        self.assertIsNone(self.call("copy", 7))
        for event in "copy", "drop":
            self.assertIn("recorded for node-2", error := self.call(event, 8, node="renamed"))
        self.assertEqual(self.copied(), {"a": "text"})
        subprocess.run(error.split("run there:")[1], shell=True, check=True, cwd=self.machines[1].directory)
        self.assertIsNone(self.call("drop", 8, node="renamed"))

    def test_fails_a_copy_when_an_address_leads_to_the_server_of_another_node(self):
        self.fill(self.source, {"a": "text"})
        self.assertIn("correct the address of node-2", self.call("copy", 7, target=self.addresses[0]))
        (self.source.parent / "owner").write_text("node-3\n")
        self.assertIn("correct the address of node-1", self.call("copy", 7))
        self.assertFalse(self.target.exists())

    def test_drops_nothing_after_a_copy_from_its_own_directory(self):
        self.fill(self.target, {"a": "text"})
        self.assertIn("recorded for node-2", self.call("copy", 7, source=self.addresses[1]))
        self.assertIn("recorded for node-2,node-1", self.call("drop", 8))
        self.assertEqual(self.copied(), {"a": "text"})

    def test_keeps_the_longer_file_in_a_recovery(self):
        self.fill(self.source, {"a": "te", "b": "text", "c": "text", "empty": ""})
        self.fill(self.target, {"a": "text", "b": "\0"})
        self.assertIsNone(self.call("copy", 7, reason="recovery"))
        self.assertEqual(self.copied(), {"a": "text", "b": "text", "c": "text", "empty": ""})

    def test_refuses_late_calls(self):
        self.fill(self.source, {"a": "text"})
        self.assertIsNone(self.call("copy", 7))
        self.assertIn("later epoch", self.call("drop", 6))
        self.assertEqual(self.copied(), {"a": "text"})
        self.assertIsNone(self.call("drop", 8))
        self.assertIn("later epoch", self.call("copy", 7))
        self.assertFalse(self.target.exists())


if __name__ == "__main__":
    unittest.main()
