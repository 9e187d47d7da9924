"""Checks on real nodes what waits for a program that reports over HTTP, and for a slow sink."""
import json
import subprocess
import threading
import unittest

from operated_cluster import OperatedCluster, name
from concurrent_tests import load_tests  # noqa: F401
from nodes import eventually

PATIENT = {"health.timeout": "2s", "consensus.election_timeout": "3s", "cluster.partition_count": "16"}
LEAVING = {"node.leave_on_stop": "true", "node.leave_timeout": "10m"}
TRUE_SINK = {"sink.copy.plugin": "script", "sink.copy.command": "/bin/true"}


class Reporter:
    """Sends heartbeats as a program in any language would. It has handled all events, until hold() is called."""

    def __init__(self, cluster, node, **fields):
        self.cluster, self.node, self.fields, self.done = cluster, node, fields, threading.Event()
        self.lock = threading.Lock()
        eventually(lambda: self.send() == 200)
        self.thread = threading.Thread(target=self.beat, daemon=True)
        self.thread.start()

    def newest(self):
        return self.cluster.get(self.node, "/v1/events").get("last_seq", 0)

    def send(self, **changes):
        with self.lock:
            self.fields = {key: value for key, value in (self.fields | changes).items() if value is not None}
            body = json.dumps({"handled": self.newest()} | self.fields).encode()
            return self.cluster.ask(self.node, "PUT", "/v1/programs/store?run=1", body)[0]

    def beat(self):
        while not self.done.wait(0.2):
            self.send()

    def hold(self):
        newest = max(self.cluster.get(node, "/v1/events")["last_seq"] for node in self.cluster.nodes)
        assert self.send(handled=newest) == 200

    def crash(self):
        self.done.set()
        self.thread.join()

    def stop(self):
        self.crash()
        self.cluster.ask(self.node, "DELETE", "/v1/programs/store?run=1")


class Programs(unittest.TestCase):
    def report(self, cluster, node, **fields):
        reporter = Reporter(cluster, node, **fields)
        self.addCleanup(reporter.stop)
        return reporter

    def status_of(self, cluster, node):
        return cluster.get(cluster.nodes[0], f"/v1/nodes/{name(node)}").get("status")

    def test_a_program_on_one_node_holds_can_stop_and_moves_while_it_copies_and_can_stop_after_a_crash(self):
        with OperatedCluster(PATIENT) as cluster:
            first, second, third = cluster.grow(3)
            self.assertTrue(cluster.can_stop(first, "--wait", "1m")["can_stop"])
            program = self.report(cluster, second, pending_calls=16)
            cluster.await_output("(program store) on n2 has 16 left", "can-stop", "n1")

            cluster.add()
            cluster.await_advice("waits for sink (program store) of n2")
            cluster.await_output("waits for the hook sink (program store) on n2", "explain", "n4")
            program.crash()
            cluster.await_advice("program store of n2 does not report")
            eventually(lambda: cluster.get(first, "/partitions/stats")["partitions_per_node"].get("n4")
                       and cluster.is_settled(), what="a program that is down holds no move", ignoring=KeyError)

            cluster.restart(second, {})
            cluster.await_output("(program store) on n2 does not report", "can-stop", "n1")
            cluster.await_advice("program store of n2 does not report")
            program = self.report(cluster, second)
            self.assertTrue(cluster.can_stop(first, "--wait", "50s")["can_stop"])
            program.crash()
            self.assertFalse(cluster.can_stop(first)["can_stop"])

            cluster.await_advice("the program store on n2 is down", "clusterkit sink retire store")
            cluster.run("sink", "retire", "store")
            self.assertTrue(cluster.can_stop(first, "--wait", "30s")["can_stop"])

    def stop_in_a_hurry(self, cluster, programs):
        """Stops the last node with a short leave_timeout, while the programs finish no copy."""
        node = cluster.nodes[-1]
        cluster.restart(node, {"node.leave_timeout": "8s"})
        eventually(cluster.is_settled, ignoring=KeyError)
        self.assertTrue(cluster.can_stop(node, "--wait", "1m")["can_stop"])
        for program in programs:
            program.hold()
        cluster.nodes.pop().stop()
        self.assertEqual(node.process.returncode, 0)
        return node

    def test_leave_on_stop_waits_for_the_copies_of_data_hooks_and_stays_an_owner_at_its_timeout(self):
        with OperatedCluster(PATIENT | LEAVING) as cluster:
            programs = [self.report(cluster, node) for node in cluster.grow(5)]
            cluster.await_output("5 of 5 healthy, including the program store", "check")
            self.assertTrue(cluster.can_stop(cluster.nodes[-1], "--wait", "1m")["can_stop"])
            for program in programs:
                program.hold()
            waiting = cluster.nodes.pop()
            waiting.process.terminate()
            cluster.await_output("is still copying partition-", "explain", name(waiting))
            self.assertIsNone(waiting.process.poll())
            for program in programs:
                program.send(handled=None)
            self.assertEqual(waiting.process.wait(60), 0)
            eventually(lambda: self.status_of(cluster, waiting) == "left", what="the node has left")

            hurried = self.stop_in_a_hurry(cluster, programs[:3])
            self.assertIn("not_left", hurried.log.read_text())
            eventually(lambda: self.status_of(cluster, hurried) == "down", what="the node is down")
            leaves = cluster.get(cluster.nodes[0], "/v1/events?since=0&types=node_leave&limit=1000")["events"]
            self.assertTrue(leaves[-1]["clean_stop"])
            shares = cluster.get(cluster.nodes[0], "/partitions/stats")["replicas_per_node"]
            self.assertEqual(shares[name(hurried)], 12)

    def test_leave_on_stop_leaves_at_its_timeout_while_most_nodes_have_no_data_hook(self):
        with OperatedCluster(PATIENT | LEAVING) as cluster:
            cluster.grow(5)
            cluster.run("rebalance", "--wait")
            without_hooks = cluster.nodes.pop()
            without_hooks.stop()
            self.assertEqual(without_hooks.process.returncode, 0)
            self.assertNotIn("copies_not_awaited", without_hooks.log.read_text())

            hurried = self.stop_in_a_hurry(cluster, [self.report(cluster, cluster.nodes[0])])
            self.assertIn("copies_not_awaited", hurried.log.read_text())
            for node in (without_hooks, hurried):
                eventually(lambda: self.status_of(cluster, node) == "left", what=f"{name(node)} has left")

    def test_a_paused_data_hook_holds_a_drain_until_it_is_resumed(self):
        with OperatedCluster(PATIENT | TRUE_SINK | {"sink.copy.events": "partition_change"}) as cluster:
            first, paused, _, drained = cluster.grow(4)
            self.assertTrue(cluster.can_stop(first, "--wait", "1m")["can_stop"])
            self.assertEqual(cluster.ask(paused, "POST", "/v1/sinks/copy/pause", b"")[0], 200)
            cluster.run("drain", name(drained))
            cluster.await_advice("sink copy of n2 is paused", "clusterkit sink resume copy")
            eventually(lambda: "n2 is still copying" in cluster.cli("drain", name(drained), "--wait", "1s").stderr)
            self.assertEqual(cluster.ask(paused, "POST", "/v1/sinks/copy/resume", b"")[0], 200)
            cluster.run("drain", name(drained), "--wait", "1m")

    def test_a_node_whose_sink_without_a_filter_is_paused_is_not_the_first_source(self):
        with OperatedCluster(PATIENT | TRUE_SINK) as cluster:
            first, paused, _ = cluster.grow(3)
            self.assertEqual(cluster.ask(paused, "POST", "/v1/sinks/copy/pause", b"")[0], 200)
            self.assertTrue(cluster.can_stop(first, "--wait", "1m")["can_stop"])
            cluster.grow(1)
            events = cluster.get(first, "/v1/events?since=0&types=partition_change&limit=1000")["events"]
            sources = {event["copy_from_nodes"][0] for event in events if event["copy_to_node"] == "n4"}
            self.assertTrue(sources and "n2" not in sources, sources)

    def test_a_slow_sink_delays_only_repairs_from_new_owners_and_the_wait_for_a_replaced_plan_succeeds(self):
        sink = {"sink.audit.plugin": "script", "sink.audit.mode": "stream", "sink.audit.command": "listen.sh",
                "sink.audit.timeout": "10m"}
        with OperatedCluster(PATIENT | sink | {"rebalance.grace": "1s"}) as cluster:
            script, blocked = cluster.folder / "listen.sh", cluster.folder / "blocked"
            script.write_text(f"""#!/bin/sh
while read -r event; do
  while [ -e {blocked} ]; do sleep 0.1; done
  seq=${{event#*\\"seq\\":}}
  echo "${{seq%%,*}}" >&3
done
""")
            script.chmod(0o755)
            nodes = cluster.grow(4)
            self.assertTrue(cluster.can_stop(nodes[0], "--wait", "1m")["can_stop"])
            blocked.touch()
            fifth = cluster.add()
            eventually(lambda: cluster.get(fifth, "/partitions/stats")["partitions_per_node"]["n5"], ignoring=KeyError)
            cluster.add()
            cluster.await_advice("waits for sink audit", "an events filter without partition events ends the wait")

            def unrepaired():
                partitions = cluster.get(nodes[0], "/partitions")["partitions"]
                owners = [{one["primary_node"], *one["replica_nodes"]} for one in partitions]
                return [names for names in owners if "n4" in names]

            def is_left_only_with_new_owners():
                return all(names & {"n5", "n6"} for names in unrepaired())

            self.assertFalse(is_left_only_with_new_owners())
            words = [*cluster.cli_words(), "rebalance", "show", "--wait", "5m"]
            with subprocess.Popen(words, cwd=cluster.folder, stdout=subprocess.PIPE, text=True) as command:
                try:
                    cluster.lose(nodes[3])
                    eventually(is_left_only_with_new_owners, ignoring=KeyError)
                finally:
                    blocked.unlink()
                self.assertEqual(command.wait(), 0, command.stdout.read())
            ended = cluster.get(nodes[0], "/v1/events?since=0&types=rebalance_complete&limit=1000")["events"]
            self.assertIn("cancelled", [event["outcome"] for event in ended])
            self.assertEqual((ended[-1]["outcome"], unrepaired()), ("completed", []))


if __name__ == "__main__":
    unittest.main()
