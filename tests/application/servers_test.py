"""servers_test.py BUILD: shards real Redis and rsync servers with copy and drop hooks."""
import os
import shutil
import subprocess
import sys
import unittest

from load import (EXAMPLES, Cluster, ThroughHaproxy, Writers, changes_by_restarting_daemons, grow_drain_and_deploy,
                  kill, server, wait_for)

BUILD = sys.argv.pop(1)
# A busy test machine is no failure.
SETTINGS = ["cluster.partition_count=12", "service.kv.timeout=10s", "health.timeout=3s", "rebalance.even_after=0s"]


def owned_by(machine):
    return {partition["id"] for partition in machine.get(f"/v1/nodes/{machine.name}/partitions")["partitions"]}


def held_by(machine):
    return {key.decode() for key in server(f"{machine.host}:6379").keys("partition-*")}


class ShardedRedis(unittest.TestCase):
    def start(self, *settings):
        self.cluster = self.enterContext(Cluster(BUILD, *SETTINGS, *settings))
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

    def test_fails_no_request_during_planned_changes(self):
        self.start(ThroughHaproxy.SETTING)
        self.assertEqual(changes_by_restarting_daemons(self.cluster), [])
        with Writers(self.cluster, 2, timeout=0) as writers, ThroughHaproxy(self.cluster) as readers:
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

    def test_is_offline_but_ready_when_every_server_is_dead(self):
        self.start()
        kill(*(machine.server for machine in self.cluster.machines))
        self.await_finding("fails at node-1, node-2, node-3")
        wait_for("all is offline", lambda: self.first.get("/health/detailed")["cluster"]["partitions_offline"] == 12)
        self.assertTrue(self.first.get("/readyz")["ready"])
        self.assertEqual(self.client.lookup("key-1", "linearizable")["owners"], [])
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

        kill(*(machine.node for machine in machines))
        for machine in machines:
            shutil.rmtree(machine.directory / "data")
        self.first.cli("snapshot", "restore", backup, "--set", f"node.data_dir={self.first.directory}/data",
                       "--set", "node.id=node-1", "--set", f"http.listen={self.first.address}")
        for machine in machines:
            machine.start_node()
        wait_for("all stores run", lambda: self.first.cli("stores", check=False).count(" running\n") == 4)
        self.await_finding("promote --all")
        self.first.cli("promote", "--all", "--lose-writes")
        self.cluster.settle()
        self.expect(b"new")


class FileServers(Cluster):
    hook = EXAMPLES / "rsync/hook.sh"

    def server_command(self, machine):
        files = machine.directory / "files"
        shutil.rmtree(files, ignore_errors=True)
        files.mkdir()
        user = "uid = 0\ngid = 0\n" if os.getuid() == 0 else ""
        (machine.directory / "rsyncd.conf").write_text(
            f"{user}use chroot = no\nreverse lookup = no\n[files]\npath = {files}\nread only = no\n")
        return ["rsync", "--daemon", "--no-detach", "--config=rsyncd.conf", f"--address={machine.host}", "--port=6379"]


class ShardedFiles(unittest.TestCase):
    def test_keeps_every_file_while_machines_are_added_and_wiped(self):
        check = "service.kv.check_command=/usr/bin/rsync rsync://{host}:6379"
        cluster = self.enterContext(FileServers(BUILD, *SETTINGS, check, "sink.shards.directory=."))
        cluster.add(3)
        client, stored = cluster.client(), set()

        def upload(count):
            for name in [f"file-{len(stored) + number}" for number in range(count)]:
                def write(partition, _, owners):
                    for owner in owners:
                        target = f"rsync://{owner}/files/{partition}/{name}"
                        if subprocess.run(["rsync", "--mkpath", __file__, target]).returncode:
                            raise ConnectionError(target)
                    return partition, name
                stored.add(client.confirmed(name, write))

        def has_its_share(machine):
            files, owned = machine.directory.glob("files/*/*"), owned_by(machine)
            return {file.parts[-2:] for file in files} == {file for file in stored if file[0] in owned}

        upload(12)
        cluster.add()
        for machine in cluster.machines:
            kill(machine.server)
            machine.start_server()
            upload(2)
            cluster.settle()
        wait_for("each machine has exactly its files", lambda: all(map(has_its_share, cluster.machines)))


if __name__ == "__main__":
    unittest.main()
