"""tools_test.py BUILD: checks what the CLI, the API and the log say about sharded Redis servers and their hooks."""
import os
import pty
import subprocess
import sys
import unittest

from load import Cluster, kill, server, wait_for

BUILD = sys.argv.pop(1)
SETTINGS = ["cluster.partition_count=8", "service.kv.timeout=10s", "health.timeout=3s", "sink.shards.backoff=50ms",
            "sink.shards.max_backoff=500ms"]


def break_hook(machine):
    hook = machine.directory / "hook.sh"
    hook.write_text('#!/bin/sh\n'
                    'echo "no space for $CLUSTERKIT_PARTITION, $CLUSTERKIT_REPLICATION_FACTOR copies" >&2\nexit 1\n')


def log_of(machine):
    return (machine.directory / "clusterkitd.log").read_text()


class Tools(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(BUILD, *SETTINGS))
        self.cluster.add(3)
        self.first, self.second, self.third = self.cluster.machines
        self.cli = [self.cluster.programs / "clusterkit", "--address", self.first.address]

    def at_terminal(self, *words):
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        subprocess.run([*self.cli, *words], stdout=terminal, env={"NO_COLOR": "1"}, check=True, timeout=60)
        os.write(terminal, b"\0")
        return b"".join(iter(lambda: os.read(screen, 1), b"\0")).decode()

    def warning_of_drain(self):
        return subprocess.run([*self.cli, "drain", "node-3", "--wait"], capture_output=True, text=True, check=True,
                              timeout=120).stderr

    def test_every_tool_names_a_failing_hook(self):
        break_hook(self.second)
        kill(self.second.server)
        self.second.start_server()
        wait_for("many calls have failed", lambda: self.second.get("/v1/sinks/shards")["retries_total"] > 30)
        self.assertRegex(self.first.cli("check", check=False),
                         r"!!  service .*\n +sink shards of node-2 .*no space.*\nwarn sinks .*\n.*\n"
                         r"!!  partitions +8; 2 of 3 copies each.*\n.*, because a copy hook[^:\n]*\n")
        for subject in "partition-0", "node-2":
            self.assertIn("The copy hook of node-2", self.first.cli("explain", subject))
        self.assertIn(", 3 copies", self.first.get("/v1/check")["nodes"][1]["sinks"][0]["last_error"])
        self.assertLess(log_of(self.second).count("script_output"), 10)
        owners = self.at_terminal("lookup", "key")
        self.assertRegex(owners, f"{self.first.host}:6379 +in sync")
        self.assertRegex(owners, f"{self.second.host}:6379 +catching up")
        kill(self.second.server)
        wait_for("the copy is offline", lambda: "offline" in self.at_terminal("lookup", "key"))
        self.assertRegex(self.at_terminal("lookup", "key"), f"{self.second.host}:6379 +offline")

    def test_drain_waits_for_drops_only_while_the_hook_works(self):
        self.cluster.client().set("key", b"value")
        self.third.cli("sink", "pause", "shards")
        self.assertIn("sink shards is paused", self.warning_of_drain())
        self.assertTrue(server(f"{self.third.host}:6379").keys("partition-*"))
        self.third.cli("sink", "resume", "shards")
        self.assertEqual(self.warning_of_drain(), "")
        self.assertEqual(server(f"{self.third.host}:6379").keys("partition-*"), [])

        self.first.cli("undrain", "node-3")
        self.cluster.settle()
        break_hook(self.third)
        self.assertRegex(self.warning_of_drain(), "node-3 may still have data: sink shards .*no space")
        kill(self.third.node)
        self.assertIn("the state of its drop hook is unknown", self.warning_of_drain())

    def test_leader_notices_a_server_that_stops_after_its_node(self):
        leader = self.first.get("/v1/status")["leader"]["id"]
        stopping = next(machine for machine in self.cluster.machines if machine.name != leader)
        stopping.node.terminate()
        stopping.node.wait()
        kill(stopping.server)
        wait_for("the leader notices", lambda: any("server_stopped" in log_of(one) for one in self.cluster.machines))


if __name__ == "__main__":
    unittest.main()
