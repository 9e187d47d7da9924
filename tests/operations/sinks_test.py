"""Changes sinks that have waiting events. Each event arrives once, or its loss is reported."""
import json
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.request
from pathlib import Path

from operated_cluster import BUILD
from nodes import Program, eventually, free_port

EVENTS = 300  # The state retains only 100 of them.
KEYS = [f"k{number}" for number in range(EVENTS)]
STREAM = f"""#!{sys.executable}
import json, os, sys, time
seen = open("seen", "a", buffering=1)
for event in map(json.loads, sys.stdin):
    key, verdict = event.get("key", "gap"), "ok"
    print(key, file=seen)
    if os.path.exists("slow"):
        time.sleep(0.02)
    if os.path.exists(key):
        verdict = open(key).read()
        os.remove(key)
    if verdict == "exit":
        sys.exit(1)
    os.write(3, b"%s %d\\n" % (verdict.encode(), event["seq"]))
"""


def section(more="", name="s"):
    return (f"[sink.{name}]\nplugin = script\nmode = stream\ncommand = stream\ndirectory = .\n"
            f"events = value_change\nbatch = 1000\n{more}\n")


class SinkNode(Program):
    def __init__(self, folder, name, cluster):
        self.file, self.address = folder / f"{name}.ini", f"127.0.0.1:{free_port(also_above=1000)}"
        super().__init__(folder / f"{name}.log", [BUILD / "bin/clusterkitd", "--config", self.file], cwd=folder)
        self.head = (f"[node]\nid = {name}\n[http]\nlisten = {self.address}\n[events]\nretain = 100\n"
                     f"[cluster]\nreplication_factor = 1\npartition_count = 4\n{cluster}\n")

    def cli(self, *words, check=True):
        return subprocess.run([BUILD / "bin/clusterkit", "--address", self.address, *words], check=check,
                              stdout=subprocess.PIPE, text=True).stdout

    def restart(self, sections):
        self.stop()
        self.file.write_text(self.head + sections)
        self.start()
        self.cli("wait", "60s")

    def reload(self, sections):
        self.file.write_text(self.head + sections)
        return self.cli("reload")

    def sink(self):
        return json.loads(self.cli("--json", "sink", "show", "s"))

    def control(self, verb):
        eventually(lambda: self.cli("sink", verb, "s"), ignoring=subprocess.CalledProcessError)

    def fall_behind(self):
        self.control("pause")
        for first in range(0, EVENTS, 20):
            body = json.dumps({"then": [{"put": key, "value": "v"} for key in KEYS[first:first + 20]]}).encode()
            request = urllib.request.Request(f"http://{self.address}/v1/kv", body, {"Content-Type": "application/json"})
            urllib.request.urlopen(request, timeout=60).close()

    def abandoned(self):
        lines = [line for line in self.log.read_text().splitlines() if "sink_events_abandoned" in line]
        return [int(line.split(" events=")[1].split()[0]) for line in lines]


class LaggingSinks(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(prefix="clusterkit-sinks-"))
        self.addCleanup(shutil.rmtree, self.folder)
        (self.folder / "stream").write_text(STREAM)
        (self.folder / "stream").chmod(0o700)

    def start(self, sections, seed=None):
        node = SinkNode(self.folder, "n2" if seed else "n1", f"seeds = {seed.address}" if seed else "")
        self.addCleanup(node.stop)
        node.restart(sections)
        return node

    def lagging(self, more=""):
        node = self.start(section(more))
        node.fall_behind()
        return node

    def catch_up(self, node):
        node.control("resume")
        eventually(lambda: node.sink()["lag"] == 0, what="the sink catches up")
        return (self.folder / "seen").read_text().split()

    def expect_report(self, node):
        [count] = eventually(node.abandoned)
        self.assertIn(count, range(EVENTS, EVENTS + 30))  # The types of events that are not retained are unknown.
        return count

    def test_waiting_events_arrive_when_the_scope_becomes_leader(self):
        node = self.lagging()
        node.restart(section("scope = leader"))
        self.assertEqual((self.catch_up(node), node.abandoned()), (KEYS, []))

    def test_waiting_events_arrive_when_the_scope_becomes_every(self):
        node = self.lagging("scope = leader")
        node.restart(section())
        self.assertEqual(self.catch_up(node), KEYS)

    def test_a_new_node_does_not_inherit_the_cursor_of_the_leader(self):
        follower = self.start(section(), seed=self.lagging("scope = leader"))
        self.expect_fresh_sink(follower)

    def expect_fresh_sink(self, node):
        eventually(lambda: (sink := node.sink())["state"] == "running" and sink["lag"] == 0)
        self.assertFalse((self.folder / "seen").exists())

    def test_a_new_sink_does_not_inherit_from_a_removed_sink_of_the_leader(self):
        node = self.lagging("scope = leader")
        node.reload("")
        node.restart(section())
        self.expect_fresh_sink(node)

    def test_a_new_sink_of_the_leader_does_not_inherit_from_a_removed_sink(self):
        node = self.lagging()
        node.restart("")
        node.reload(section("scope = leader"))
        self.expect_fresh_sink(node)

    def test_a_start_without_a_roster_does_not_report_a_sink_that_was_removed_earlier(self):
        node = self.lagging()
        node.reload("")
        node.stop()
        # Like version 0.5.0, a recovery leaves the outdated list of local sinks, and no roster.
        recover = [BUILD / "bin/clusterkit", "recover", "--config", node.file, "--as-sole-voter", "--old-copy"]
        subprocess.run(recover, cwd=self.folder, check=True, stdout=subprocess.DEVNULL)
        node.restart("")
        node.stop()
        self.assertEqual(len(node.abandoned()), 1)

    def test_a_follower_reports_its_events_when_the_leader_begins_beyond_them(self):
        leader = self.start("")
        follower = self.start(section(), seed=leader)
        follower.fall_behind()
        for _ in range(2):
            follower.restart(section("scope = leader"))
        leader.reload(section("scope = leader"))
        self.expect_report(follower)

    def test_a_reload_counts_the_events_of_a_removed_sink(self):
        node = self.lagging()
        said = node.reload(section(name="idle"))
        self.assertIn(f"sink s was removed with up to {self.expect_report(node)} events", said)
        self.assertNotIn("was removed", node.reload(""))

    def test_a_start_counts_the_events_of_a_renamed_sink_once(self):
        node = self.lagging("scope = leader")
        for _ in range(2):
            node.restart(section(name="renamed"))
            self.expect_report(node)

    def test_can_stop_names_a_sink_of_the_leader_while_it_needs_its_backlog(self):
        node = self.lagging("scope = leader")
        self.assertIn("sink s has scope = leader", node.cli("can-stop", check=False))
        self.catch_up(node)
        eventually(lambda: "sink" not in node.cli("can-stop", check=False))

    def test_reload_names_sink_reload_until_a_replaced_plugin_is_loaded(self):
        (self.folder / "plugins").mkdir(0o755)
        plugin = Path(shutil.copy(BUILD / "tests/examples/sink-file-c.so", self.folder / "plugins"))
        plugin.chmod(0o755)
        node = self.start("[plugins]\npath = plugins\n[sink.s]\nplugin = sink-file-c\npath = events\n")
        with plugin.open("ab") as file:
            file.write(b"changed")
        for _ in range(2):
            self.assertIn("clusterkit sink reload s", node.cli("reload"))
        node.control("reload")
        self.assertNotIn("sink reload", node.cli("reload"))

    def test_a_stream_gets_only_the_events_again_that_it_has_not_settled(self):
        node = self.lagging()
        for key, verdict in {"k10": "reject", "k20": "retry", "k30": "reject", "k40": "exit"}.items():
            (self.folder / key).write_text(verdict)
        self.assertCountEqual(self.catch_up(node), [*KEYS, "k20", "k40"])
        self.assertIn("sent 2 dead letters", node.cli("sink", "send", "s", "--all"))

    def test_a_stream_that_needs_longer_than_the_timeout_for_a_batch_keeps_running(self):
        node = self.lagging("timeout = 5s\nisolation = process")
        (self.folder / "slow").touch()
        self.assertEqual((self.catch_up(node), node.sink()["retries_total"]), (KEYS, 0))


if __name__ == "__main__":
    unittest.main()
