"""servers_test.py BUILD: shards real Redis and rsync servers with copy and drop hooks."""
import os
import shutil
import subprocess
import sys
import unittest
from contextlib import closing
from unittest import mock

import confirming_client
import faults
from load import (Cluster, FileServers, ThroughHaproxy, Writers, changes_by_restarting_daemons, grow_drain_and_deploy,
                  kill, server, wait_for)
from client import Client, NotAdopted
from file_client import FileClient

BUILD = sys.argv.pop(1)
# A busy test machine is no failure.
SETTINGS = ["cluster.partition_count=12", "health.timeout=3s", "rebalance.even_after=0s"]


def owned_by(machine):
    return {partition["id"] for partition in machine.get(f"/v1/nodes/{machine.name}/partitions")["partitions"]}


def held_by(machine):
    return {key.decode() for key in server(f"{machine.host}:6379").keys("partition-*")}


class PersistentCluster(Cluster):
    def server_command(self, machine):
        return ["redis-server", "--bind", machine.host, "--save", "3600 1"]  # It saves when it is terminated.


class RedisTest(unittest.TestCase):
    def start(self, *settings, kind=Cluster):
        self.cluster = self.enterContext(kind(BUILD, *SETTINGS, "service.kv.timeout=10s", *settings))
        self.cluster.add(3)
        self.client, self.first = self.cluster.client(), self.cluster.machines[0]
        self.write(b"old")

    def write(self, value):
        for number in range(100):
            self.client.set(f"key-{number}", value)

    def expect(self, value):
        self.assertEqual({self.client.get(f"key-{number}") for number in range(100)}, {value})

    def await_finding(self, text):
        wait_for(f"check says: {text}", lambda: text in self.first.cli("check", check=False))


class ShardedRedis(RedisTest):
    def test_fails_no_request_during_planned_changes(self):
        self.start(ThroughHaproxy.SETTING)
        self.assertEqual(changes_by_restarting_daemons(self.cluster), [])
        with Writers(self.cluster, 3, timeout=0) as writers, ThroughHaproxy(self.cluster) as readers:
            grow_drain_and_deploy(self.cluster)
        self.assertEqual((writers.failures, readers.failures, writers.wrong_keys()), ([], [], set()))
        self.assertGreater(min(writers.acknowledged, readers.requests), 10)
        self.expect(b"old")

    def test_names_a_failing_hook_and_copies_the_other_partitions(self):
        self.start("sink.shards.backoff=50ms", "sink.shards.max_backoff=200ms", "sink.shards.isolation=process")
        hook = self.first.directory / "hook.sh"
        shutil.copy(hook, hook.with_name("good.sh"))
        hook.write_text('#!/bin/sh\n[ $CLUSTERKIT_PARTITION != partition-3 ] || { echo no space >&2; exit 1; }\n'
                        'exec ../good.sh')
        kill(self.first.server)
        self.first.start_server()
        self.await_finding("exit code 1: no space")
        wait_for("the others are copied", lambda: self.first.get("/v1/nodes/node-1")["partitions_not_in_sync"] == 1)
        hook.with_name("good.sh").replace(hook)
        self.cluster.settle()
        self.assertEqual(held_by(self.first), owned_by(self.first))

    def test_fails_over_to_a_server_whose_node_has_restarted(self):
        self.start()
        changes_by_restarting_daemons(self.cluster)
        kill(*(machine.server for machine in self.cluster.machines[1:]))
        self.write(b"new")
        self.expect(b"new")

    def test_is_offline_but_ready_when_every_server_is_dead(self):
        self.start()
        kill(*(machine.server for machine in self.cluster.machines))
        self.await_finding("fails at node-1, node-2, node-3")
        wait_for("all is offline", lambda: self.first.get("/health/detailed")["cluster"]["partitions_offline"] == 12)
        self.assertTrue(self.first.get("/readyz")["ready"])
        self.assertEqual(self.client.cluster.lookup("key-1").owners, ())
        # With several addresses, the start would be announced for whichever node responds.
        cli = [self.cluster.programs / "clusterkit", "--address", ",".join(self.cluster.seeds)]
        self.assertEqual(subprocess.run([*cli, "service", "starting", "kv"]).returncode, 2)

    def test_drops_after_a_restart_of_the_node_but_nothing_after_a_restore(self):
        self.start()
        backup, machines = str(self.cluster.directory / "backup"), self.cluster.machines
        self.first.cli("snapshot", "save", backup)
        self.first.cli("sink", "pause", "shards")
        self.cluster.add()
        kill(self.first.node)
        self.first.start_node()
        self.cluster.settle()
        self.assertGreater(held_by(self.first), owned_by(self.first))
        self.first.cli("sink", "resume", "shards")
        wait_for("the drops are done", lambda: all(held_by(machine) == owned_by(machine) for machine in machines))
        self.write(b"new")

        faults.restore(self.cluster, backup)
        self.await_finding("no server is known to have all writes")
        self.first.cli("promote", "--all", "--lose-writes")  # It also works, although the manual advises adopt.
        self.cluster.settle()
        self.expect(b"new")

    def test_shares_keys_with_the_confirming_client_and_needs_no_node_for_a_request(self):
        self.start()
        confirming = confirming_client.Client(self.cluster.seeds)
        self.assertEqual(confirming.get("key-1"), b"old")
        confirming.set("key-1", b"confirming")
        self.assertEqual(self.client.get("key-1"), b"confirming")
        kill(*(machine.node for machine in self.cluster.machines))
        self.write(b"new")
        self.expect(b"new")

    def test_works_with_tls_and_a_token(self):
        tls = "certificate=certs/node-1.pem", "key=certs/node-1.key", "authorities=certs/authority.pem"
        cluster = self.enterContext(Cluster(BUILD, *SETTINGS, *(f"http.tls_{setting}" for setting in tls)))
        machine, cluster.seeds = cluster.new_machine(1), cluster.seeds[:1]
        machine.spawn(cluster.programs / "clusterkit", "new", "certificates", "certs", f"node-1={machine.host}").wait()
        authorities, machine.address = str(machine.directory / "certs/authority.pem"), f"https://{machine.address}"
        machine.start_node()
        with mock.patch.dict(os.environ, CLUSTERKIT_AUTHORITIES=authorities):
            machine.start_server()
            token = machine.cli("token", "new", "shop", "nodes=read")
            os.environ["CLUSTERKIT_TOKEN"] = machine.cli("token", "new", "root", "admin=write").strip()
            machine.cli("access", "close")
        with closing(Client(cluster.seeds, token=token, authorities=authorities)) as client:
            client.set("key", b"value")
            self.assertEqual(client.get("key"), b"value")
        with closing(Client(cluster.seeds, authorities=authorities)) as client:
            self.assertRaisesRegex(Exception, "token", client.get, "key")


class Mistakes(RedisTest):
    def expect_refusals_until_adopt(self):
        self.client = self.cluster.client()
        for key in "absent", *(f"key-{number}" for number in range(20)):
            self.assertRaisesRegex(NotAdopted, "another cluster; run clusterkit adopt", self.client.get, key)
            self.assertRaises(NotAdopted, self.client.set, key, b"refused")
        self.first.cli("adopt")
        self.expect(b"old")
        self.write(b"new")
        self.expect(b"new")

    def test_new_cluster_refuses_full_servers_until_adopt(self):
        self.start("cluster.replication_factor=2")
        faults.lose_all_nodes(self.cluster)
        faults.start_all_nodes(self.cluster)
        self.expect_refusals_until_adopt()
        self.cluster.settle()

    def test_new_cluster_refuses_keys_that_an_unused_server_lacks(self):
        self.start("cluster.replication_factor=1")
        faults.lose_all_nodes(self.cluster)
        unused = self.cluster.new_machine(4)
        self.cluster.seeds = [unused.address]
        unused.start_node()
        unused.start_server()
        wait_for("the unused server owns all", lambda: len(owned_by(unused)) == 12)
        for machine in self.cluster.machines:
            machine.start_node()
        wait_for("all hooks run", lambda: unused.cli("stores", check=False).count(" running\n") == 4)
        self.expect_refusals_until_adopt()

    def test_new_cluster_adopts_a_single_server(self):
        self.cluster = self.enterContext(Cluster(BUILD, *SETTINGS, "cluster.replication_factor=1"))
        del self.cluster.seeds[1:]
        self.cluster.add()
        self.client, self.first = self.cluster.client(), self.cluster.machines[0]
        self.write(b"old")
        faults.lose_all_nodes(self.cluster)
        faults.start_all_nodes(self.cluster)
        self.expect_refusals_until_adopt()

    def test_keeps_every_key_when_two_nodes_name_one_server(self):
        self.start("cluster.replication_factor=1")
        twin = self.cluster.new_machine(4)
        configuration = twin.directory / "node.ini"
        correct = configuration.read_text()
        configuration.write_text(correct.replace("${env:HOST}:6379", f"{self.first.host}:6379"))
        twin.start_node()
        twin.start_server()
        wait_for("the sink names node-1", lambda: "node-1" in (twin.get("/v1/sinks/shards")["last_error"] or ""))
        self.assertEqual(twin.get("/v1/sinks/shards")["state"], "standby")
        self.expect(b"old")
        kill(twin.node)
        configuration.write_text(correct)
        twin.start_node()
        self.cluster.machines.append(twin)
        self.cluster.settle()
        self.expect(b"old")

    def test_keeps_every_key_when_a_node_names_a_second_address_of_another_nodes_server(self):
        self.start("cluster.replication_factor=1", "sink.shards.backoff=50ms")
        twin, shared = self.cluster.new_machine(4), server(f"{self.first.host}:6379")
        shared.config_set("bind", f"{self.first.host} {twin.host}")
        twin.start_node()
        twin.cli("service", "starting", "kv")
        self.await_finding("is recorded for node-1: correct the address of node-4")
        self.first.cli("rebalance", "cancel")
        self.await_finding("drop of partition")
        self.expect(b"old")

    def test_keeps_the_writes_of_the_last_in_sync_server_when_it_restarts(self):
        self.start(kind=PersistentCluster)
        outdated = [server(f"{machine.host}:6379") for machine in self.cluster.machines[1:]]
        for one in outdated:
            one.config_set("maxmemory", 1)  # Its check fails, but it keeps its data.
        self.write(b"new")
        self.first.server.terminate()
        self.first.server.wait()
        self.first.start_server()
        for one in outdated:
            one.config_set("maxmemory", 0)
        self.cluster.settle()
        self.expect(b"new")
        for one in outdated:
            self.assertEqual({value[41:] for name in one.keys("partition-*") for value in one.hvals(name)}, {b"new"})


class ShardedFiles(unittest.TestCase):
    def test_keeps_every_file_while_machines_are_added_and_wiped(self):
        cluster = self.enterContext(FileServers(BUILD, *SETTINGS))
        cluster.add(3)
        client, stored = self.enterContext(closing(FileClient(cluster.seeds))), set()

        def upload(count):
            for name in [f"file-{len(stored) + number}" for number in range(count)]:
                (cluster.directory / name).write_text(name)
                client.upload(cluster.directory / name)
                stored.add((client.cluster.lookup(name).partition, name))

        def has_its_share(machine):
            files, owned = machine.directory.glob("files/partition-*/*"), owned_by(machine)
            return {file.parts[-2:] for file in files} == {file for file in stored if file[0] in owned}

        upload(12)
        cluster.add()
        for machine in cluster.machines:
            kill(machine.server)
            shutil.move(machine.directory / "files", machine.directory / "old-disk")
            machine.start_server()
            upload(2)
            cluster.settle()
        wait_for("each machine has exactly its files", lambda: all(map(has_its_share, cluster.machines)))


if __name__ == "__main__":
    unittest.main()
