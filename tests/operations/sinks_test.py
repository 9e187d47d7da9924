"""Changes sinks that have waiting events. Each event arrives once, or its loss is reported."""
import http.server
import json
import re
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import threading
import unittest
import urllib.request
from contextlib import closing
from pathlib import Path

from operated_cluster import BUILD
from nodes import Program, eventually, free_port

EVENTS = 300  # The state retains only 100 of them.
KEYS = [f"k{number}" for number in range(EVENTS)]
OTHER_STORE = "[plugins]\nstore = rocksdb" if (BUILD / "lib/clusterkit/plugins/store-rocksdb.so").exists() else ""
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
    def __init__(self, directory, name, cluster):
        self.file, self.address = directory / f"{name}.ini", f"127.0.0.1:{free_port(also_above=1000)}"
        super().__init__(directory / f"{name}.log", [BUILD / "bin/clusterkitd", "--config", self.file], cwd=directory)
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
        self.write()

    def write(self):
        for first in range(0, EVENTS, 20):
            body = json.dumps({"then": [{"put": key, "value": "v"} for key in KEYS[first:first + 20]]}).encode()
            request = urllib.request.Request(f"http://{self.address}/v1/kv", body, {"Content-Type": "application/json"})
            urllib.request.urlopen(request, timeout=60).close()

    def check(self):
        return " ".join(self.cli("check", check=False).split())

    def missing(self):
        return [sink["name"] for sink in json.loads(self.cli("--json", "sink", "list")).get("missing", [])]

    def abandoned(self):
        lines = [line for line in self.log.read_text().splitlines() if "sink_events_abandoned" in line]
        return [int(line.split(" events=")[1].split()[0]) for line in lines]


class Receiver(http.server.BaseHTTPRequestHandler):
    """Handles only service_change."""

    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response_only(204 if event["type"] == "service_change" else 404)
        self.end_headers()


class SinkTest(unittest.TestCase):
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


class NewSinks(SinkTest):
    def check_config(self, sections):
        node = SinkNode(self.folder, "n1", "")
        node.file.write_text(node.head + sections)
        return subprocess.run([BUILD / "bin/clusterkitd", "--config", node.file, "--check-config"], cwd=self.folder,
                              capture_output=True, text=True)

    def test_both_checks_name_windows_line_ends(self):
        (self.folder / "stream").write_bytes(b"#!/bin/sh\r\n")
        self.assertIn("Windows line ends", self.check_config(section()).stderr)
        node = self.start(section("backoff = 1m"))
        node.cli("kv", "put", "k", "v")
        eventually(lambda: "Windows line ends" in node.cli("check", check=False))
        self.assertIn("0 of 1 healthy", node.cli("check", check=False))

    def test_check_config_names_the_symbol_that_a_plugin_has_not_linked(self):
        source = Path(__file__).resolve().parents[2]
        (self.folder / "plugins").mkdir(0o755)
        sink = "[sink.s]\nplugin = sound\n"
        # The daemon has OpenSSL, but the process of an isolated sink does not.
        for kind, symbol, chosen in (("store", "PQlibVersion", "store = sound\n"),
                                     ("transport", "PQlibVersion", "transport = sound\n"),
                                     ("consensus", "PQlibVersion", "consensus = sound\n"),
                                     ("sink.simple", "PQlibVersion", sink),
                                     ("sink.simple", "TLS_method", sink + "isolation = process\n")):
            with self.subTest(chosen):
                (self.folder / "use.c").write_text(f"long {symbol}(void); long use(void) {{ return {symbol}(); }}")
                subprocess.run(["cc", "-shared", "-fPIC", "-Wl,-z,lazy", f"-I{source}/core/include",
                                f'-DKIND="clusterkit.{kind}/1"', source / "tests/host/loader/bad_plugins/sink.c",
                                "use.c", "-o", "plugins/bare.so"], cwd=self.folder, check=True, umask=0o022)
                checked = self.check_config("[plugins]\npath = plugins\n" + chosen)
                self.assertNotEqual(checked.returncode, 0)
                self.assertRegex(checked.stderr, f"bare.so cannot be mapped: .*undefined symbol: {symbol}")
        tested = subprocess.run([BUILD / "bin/clusterkit", "check-plugin", "plugins/bare.so"], cwd=self.folder,
                                capture_output=True, text=True)
        self.assertIn("undefined symbol: TLS_method", tested.stdout)

    def test_a_sink_with_its_own_openssl_loads_when_it_is_isolated(self):
        source = Path(__file__).resolve().parents[2]
        (self.folder / "plugins").mkdir(0o755)
        (self.folder / "own.c").write_text("void newer(void) {}")
        (self.folder / "own.map").write_text("OPENSSL_3.99.0 { global: newer; };")
        (self.folder / "use.c").write_text("void newer(void); void (*used)(void) = newer;")
        for words in (["own.c", "-Wl,--version-script=own.map,-soname,libcrypto.so.3", "-o", "libcrypto.so.3"],
                      [f"-I{source}/core/include", source / "examples/sink-file-c/sink-file-c.c", "use.c",
                       "libcrypto.so.3", f"-Wl,-rpath,{self.folder}", "-o", "plugins/own.so"]):
            subprocess.run(["cc", "-shared", "-fPIC", *words], cwd=self.folder, check=True, umask=0o022)
        sections = "[plugins]\npath = plugins\n[sink.s]\nplugin = sink-file-c\npath = events\n"
        self.assertIn("set isolation = process", self.check_config(sections).stderr)
        node = self.start(sections + "isolation = process\n")
        eventually(lambda: node.sink()["delivered_total"])
        subprocess.run([BUILD / "bin/clusterkit", "check-plugin", "plugins/own.so", "--set", "path={file}",
                        "--rule", "sink-delivers"], cwd=self.folder, check=True, stdout=subprocess.DEVNULL)


class LaggingSinkTest(SinkTest):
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


class MissingSections(LaggingSinkTest):
    def test_every_event_arrives_in_order_after_starts_without_the_section(self):
        node = self.lagging()
        for store in "", OTHER_STORE:
            node.restart("[sink.other]\nplugin = file\npath = other\n" + store)
            node.write()
            eventually(lambda: "[sink.s] is missing from the configuration of n1" in node.check())
            self.assertRaises(subprocess.CalledProcessError, node.cli, "check")
        node.restart(section() + OTHER_STORE)
        self.assertEqual((self.catch_up(node), node.abandoned(), node.missing()), (KEYS * 3, [], ["other"]))

    def test_every_event_arrives_in_order_after_a_reload_without_the_section_whatever_the_scopes(self):
        node = self.start(section())
        for times, scope in enumerate(["every", "leader", "leader", "every"], 1):
            node.fall_behind()
            self.assertRegex(node.reload(""), r"sink s was removed with up to 3\d\d events")
            node.write()
            node.reload(section(f"scope = {scope}"))
            self.assertEqual((self.catch_up(node), node.abandoned(), node.missing()), (KEYS * 2 * times, [], []))

    def test_a_backlog_survives_a_recovery_which_keeps_no_roster(self):
        leader = self.start("")
        node = self.start(section(), seed=leader)
        node.fall_behind()
        node.reload("")
        node.stop()
        leader.stop()
        recover = [BUILD / "bin/clusterkit", "recover", "--config", node.file, "--as-sole-voter"]
        subprocess.run(recover, cwd=self.folder, check=True, stdout=subprocess.DEVNULL)
        node.restart("")
        eventually(lambda: node.missing() == ["s"])
        node.restart(section())
        # A recovery discards the retained events, of which the newest 25 are in no backlog yet.
        *seen, last = self.catch_up(node)
        self.assertEqual((seen, last), (KEYS[:max(len(seen), EVENTS - 25)], "gap"))

    def test_the_remedy_of_check_gives_up_the_events_of_a_renamed_sink_once(self):
        node = self.lagging("scope = leader")
        node.restart(section(name="renamed"))
        remedy = eventually(lambda: re.search(r"clusterkit (--address \S+ sink retire s)", node.check()))
        self.assertRaises(subprocess.CalledProcessError, node.cli, "sink", "retire", "renamed")
        subprocess.run([BUILD / "bin/clusterkit", *remedy[1].split()], check=True, stdout=subprocess.DEVNULL)
        eventually(lambda: not list(self.folder.glob("*/n1/sink-backlog/s/*")))
        self.expect_report(node)
        node.restart(section(name="renamed"))
        eventually(lambda: node.cli("check"), ignoring=subprocess.CalledProcessError)
        self.assertEqual((node.missing(), len(node.abandoned())), ([], 1))

    def test_check_only_warns_of_a_sink_that_had_delivered_everything(self):
        node = self.lagging()
        self.catch_up(node)
        self.assertIn("clusterkit sink retire s", node.reload(""))
        node.write()
        node.restart("")
        self.assertIn("[sink.s]", eventually(lambda: node.cli("check"), ignoring=subprocess.CalledProcessError))


class LaggingSinks(LaggingSinkTest):
    def test_waiting_events_arrive_when_the_scope_becomes_leader(self):
        node = self.lagging()
        node.restart(section("scope = leader"))
        self.assertEqual((self.catch_up(node), node.abandoned()), (KEYS, []))

    def test_waiting_events_arrive_when_the_scope_becomes_every(self):
        node = self.lagging("scope = leader")
        node.restart(section())
        self.assertEqual(self.catch_up(node), KEYS)

    def test_each_event_arrives_once_when_the_scope_changes_back_and_forth(self):
        node = self.start(section())
        for times, scope in enumerate(["leader", "every", "leader", "every"], 1):
            node.fall_behind()
            node.restart(section(f"scope = {scope}"))
            eventually(lambda: node.sink()["state"] == "paused")
            self.assertEqual((self.catch_up(node), node.abandoned()), (KEYS * times, []))

    def test_a_follower_repeats_nothing_when_it_leads_long_after_its_scope_has_changed_back(self):
        leader = self.start(section("scope = leader"))
        leader.control("resume")
        leader.reload("")
        follower = self.start(section(), seed=leader)
        follower.fall_behind()
        self.catch_up(follower)
        for _ in range(2):
            follower.restart(section("scope = leader"))
        leader.cli("drain", "n1")
        eventually(lambda: follower.sink()["state"] == "running")
        self.assertEqual(self.catch_up(follower), KEYS)

    def test_a_pause_of_the_leaders_sink_prevails_over_earlier_resumes_of_a_follower(self):
        leader = self.start(section("scope = leader"))
        follower = self.start(section(), seed=leader)
        for verb in "pause", "resume", "pause", "resume":
            follower.control(verb)
        leader.control("pause")
        # Only a cursor that is ahead of the leader's is inherited at a later election.
        follower.cli("kv", "put", "ahead", "v")
        eventually(lambda: follower.sink()["delivered_total"])
        follower.restart(section("scope = leader"))
        leader.cli("drain", "n1")
        eventually(lambda: follower.sink()["state"] not in ("standby", "starting"))
        self.assertEqual(follower.sink()["state"], "paused")

    def test_a_resume_survives_a_change_of_the_scope_in_both_directions(self):
        node = self.start(section("scope = leader"))
        node.control("pause")
        for scope, state, verbs in [("every", "paused", ["resume"]), ("leader", "running", ["pause", "resume"]),
                                    ("every", "running", [])]:
            node.restart(section(f"scope = {scope}"))
            eventually(lambda: node.sink()["state"] == state)
            for verb in verbs:
                node.control(verb)

    def removed_node(self):
        leader = self.start("")
        node = self.start(section(), seed=leader)
        leader.cli("drain", "n2", "--wait", "1m")
        node.stop()
        leader.cli("rebalance", "settings", "remove_after=1s")
        eventually(lambda: "n2" not in leader.cli("nodes"))
        leader.cli("rebalance", "settings", "remove_after=72h")
        leader.cli("kv", "put", "missed", "v")
        return node

    def test_check_passes_after_an_automatic_rejoin_even_if_the_receiver_rejects_the_gap(self):
        node = self.removed_node()
        (self.folder / "gap").write_text("reject")
        node.restart(section())
        self.assertEqual(self.catch_up(node), ["gap"])
        eventually(lambda: "sink_gave_up" in node.log.read_text())
        self.assertEqual((node.sink().get("gaps_total", 0), node.sink()["dead_letters_total"]), (0, 0))
        eventually(lambda: node.cli("check"), ignoring=subprocess.CalledProcessError)

    def test_a_hook_that_dies_at_the_gap_of_a_rejoin_gets_the_later_events(self):
        node = self.removed_node()
        (self.folder / "stream").write_text(STREAM.replace('event.get("key", "gap")', 'event["key"]'))
        node.restart(section("backoff = 10ms\nmax_backoff = 50ms"))
        node.cli("kv", "put", "later", "v")
        self.assertEqual(self.catch_up(node), ["later"])
        eventually(lambda: node.cli("check"), ignoring=subprocess.CalledProcessError)

    def test_a_copy_hook_stays_paused_after_a_recovery_and_a_change_of_the_storage_plugin(self):
        policy = "[rebalance]\nfollow = kv\nhandoff = safe\n[service.kv]\naddress = :7001\n"
        hook = policy + "[sink.s]\nplugin = script\ncommand = /bin/true\nevents = partition_copy, partition_drop\n"
        leader = self.start(policy.replace("7001", "7002"))
        node = self.start(hook, seed=leader)
        node.control("pause")
        node.stop()
        leader.stop()
        subprocess.run([BUILD / "bin/clusterkit", "recover", "--config", node.file, "--as-sole-voter"],
                       cwd=self.folder, check=True, stdout=subprocess.DEVNULL)
        for store in "", OTHER_STORE:
            node.restart(hook + store)
            eventually(lambda: node.sink()["state"] == "paused")

    def test_a_sink_gets_one_gap_after_an_automatic_rejoin_even_if_the_node_restarts_first(self):
        node = self.removed_node()
        node.restart(section().replace("command = stream", "command = /bin/false"))
        eventually(lambda: node.sink()["retries_total"], ignoring=subprocess.CalledProcessError)
        node.cli("kv", "put", "later", "v")
        node.stop()
        with closing(sqlite3.connect(next(self.folder.glob("*/n2/store/store.db")))) as store:
            names = [name for name, in store.execute("SELECT CAST(name AS TEXT) FROM meta")]
        self.assertIn("core.sinks", names)
        self.assertNotIn("core.sink.s", names, "after a rollback, 0.6 would refuse it or repeat old events")
        for _ in range(2):
            node.restart(section(OTHER_STORE))
            self.assertEqual(self.catch_up(node), ["gap", "later"])

    def test_a_webhook_loses_nothing_to_a_refused_type_and_the_remedy_of_check_releases_it(self):
        server = http.server.HTTPServer(("127.0.0.1", 0), Receiver)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        sections = (f"[sink.s]\nplugin = webhook\nurl = http://127.0.0.1:{server.server_port}/\nbackoff = 10ms\n"
                    "events = service_change")
        node = self.start(sections + ", value_change\n")
        node.fall_behind()
        node.cli("service", "register", "web", "--port", "80")
        node.control("resume")
        remedy = "if it does not handle value_change, set events in [sink.s] to the types that it handles"
        eventually(lambda: remedy in node.check())
        self.assertEqual(node.sink()["delivered_total"], 0)
        node.reload(sections + "\n")
        eventually(lambda: node.sink()["delivered_total"])
        self.assertEqual(node.sink()["dead_letters_total"], 0)
        eventually(lambda: node.cli("check"), ignoring=subprocess.CalledProcessError)

    def test_a_new_node_does_not_inherit_the_cursor_of_the_leader(self):
        follower = self.start(section(), seed=self.lagging("scope = leader"))
        self.expect_fresh_sink(follower)

    def expect_fresh_sink(self, node):
        eventually(lambda: (sink := node.sink())["state"] == "running" and sink["lag"] == 0)
        self.assertFalse((self.folder / "seen").exists())

    def test_a_new_sink_does_not_inherit_from_a_retired_sink_of_the_leader(self):
        node = self.lagging("scope = leader")
        node.reload("")
        node.control("retire")
        node.restart(section())
        self.expect_fresh_sink(node)

    def test_a_new_sink_of_the_leader_does_not_inherit_from_a_retired_sink(self):
        node = self.lagging()
        node.restart("")
        node.control("retire")
        node.reload(section("scope = leader"))
        self.expect_fresh_sink(node)

    def test_a_follower_reports_its_events_when_the_leader_begins_beyond_them(self):
        leader = self.start("")
        follower = self.start(section(), seed=leader)
        follower.fall_behind()
        for _ in range(2):
            follower.restart(section("scope = leader"))
        leader.reload(section("scope = leader"))
        self.expect_report(follower)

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
