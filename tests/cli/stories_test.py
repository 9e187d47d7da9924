"""The command as people use it, with real nodes: colors, several addresses, watching, waiting, exports."""
from __future__ import annotations

import base64
import configparser
import json
import os
import re
import subprocess
import unittest
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

from terminal_support import BIN, TIMEOUT, Node, Response, Story, ask, eventually, free_port


class NodeAnnouncements(Story):
    def test_an_undrained_node_returns_without_health_checks(self) -> None:
        first, _ = (self.add_node({"health.enabled": "false"}) for _ in range(2))
        for command, status in (("nodes", "active"), ("drain n2", "left"), ("undrain n2", "active")):
            self.done(command)
            eventually(lambda: first.json("/v1/nodes")["nodes"][1]["status"] == status)

    def test_a_configured_service_is_not_passing_before_its_check(self) -> None:
        closed = f"127.0.0.1:{free_port()}"
        service = {"service.db.address": closed, "service.db.check": "tcp", "service.db.interval": "1s"}
        first, _ = (self.add_node(service) for _ in range(2))

        def refused() -> list[str]:
            instances = first.json("/v1/services/db?passing=false")["instances"]
            return [one["node"] for one in instances if "refused" in one.get("problem", "")]

        eventually(lambda: refused() == ["n1", "n2"], what="both nodes report the result of their check")
        events = first.json("/v1/events?since=0&types=service_change")["events"]
        self.assertEqual({event["passing"] for event in events}, {False})


class SampleConfiguration(Story):
    def add_sample_node(self) -> Node:
        """Starts a node with every key that config/clusterkit.ini sets, except its id and the addresses."""
        sample = configparser.ConfigParser(interpolation=None)
        sample.read(Path(__file__).parents[2] / "config/clusterkit.ini")
        keys = {f"{section}.{key}": value for section in sample.sections() for key, value in sample[section].items()}
        return self.add_node({key: value for key, value in keys.items() if key not in ("node.id", "http.listen")})

    def expect_copies(self, summary: str) -> None:
        def partitions() -> Any:
            subjects = json.loads(self.piped("check --json").out)["subjects"]
            return next((one["well"], one["summary"]) for one in subjects if one["subject"] == "partitions")

        eventually(lambda: partitions() == (True, summary))

    def test_starts_a_healthy_node_that_grows_to_three_copies(self) -> None:
        self.add_sample_node()
        self.expect_copies("8 with 1 copy each")
        self.add_node()
        self.add_node()
        self.done("settings replication_factor=3")
        self.expect_copies("8 with 3 copies each")

    def test_accepts_a_transaction_whose_body_exceeds_2_mib(self) -> None:
        node = self.add_sample_node()
        value = base64.b64encode(bytes(900_000)).decode()
        puts = [{"put": key, "value_base64": value} for key in "ab"]
        self.assertEqual(ask(node.address, "POST", "/v1/kv", {"then": puts})[0], 200)


class FalseOldCopy(Story):
    def test_needs_write_permission_and_ends_with_the_remedy_that_check_names(self) -> None:
        self.done("new secret cluster.secret")
        node = self.add_node({"cluster.replication_factor": "1",
                              "cluster.secret_file": str(self.folder / "cluster.secret")})
        self.done("kv put a kept")
        ahead = {"X-ClusterKit-Cluster": node.json("/v1/status")["cluster"]["id"], "X-ClusterKit-Seen-Index": "999999"}
        reader, writer = (self.done(f"token new {name} values={name}").strip() for name in ("read", "write"))
        rules = "admin=write nodes=write values=write services=write"
        self.variables["CLUSTERKIT_TOKEN"] = self.done("token new root " + rules).strip()
        self.done("access close")

        def send(method: str, token: str) -> int:
            headers = ahead | ({"Authorization": f"Bearer {token}"} if token else {})
            with closing(HTTPConnection(node.address, timeout=TIMEOUT)) as connection:
                connection.request(method, "/v1/kv/b", b"", headers)
                return connection.getresponse().status

        self.assertEqual([send("PUT", ""), send("GET", reader), send("PUT", reader)], [401, 404, 403])
        self.done("check")
        send("PUT", writer)
        self.assertIn("recover DIR --old-copy --as-sole-voter", self.piped("check").text)
        node.stop()
        self.done("recover n1 --old-copy --as-sole-voter --lock-wait 0s")
        node.start()
        eventually(lambda: self.piped("check").code == 0)
        self.assertEqual(self.done("lock job -- true") + self.done("kv get a"), "kept")


class Output(Story):
    def test_has_colors_only_at_a_terminal_that_wants_them(self) -> None:
        self.add_node()
        self.assertIn(b"\x1b[32mactive\x1b[0m", self.at_terminal("nodes").out)
        for plain in (self.at_terminal("nodes", NO_COLOR="1"), self.at_terminal("nodes", TERM="dumb"),
                      self.at_terminal("nodes --json"), self.piped("nodes")):
            self.assertIn(b"active", plain.out)
            self.assertNotIn(b"\x1b", plain.out)

    def test_stays_in_a_pipe_and_with_json_what_scripts_know(self) -> None:
        node = self.add_node()
        self.assertRegex(self.done("kv put a", b"x" * 2048), r'^\{"key":"a","version":\d+,"index":\d+\}\n$')
        self.assertRegex(self.done("kv list"), r"^KEY  VERSION  SIZE\na +\d+ +2048\n$")
        self.assertEqual(self.done("sessions"), "SESSION  NAME  TTL  NODE\n")
        self.assertRegex(self.done("status"), r"^FIELD +VALUE\n(.*\n)*node\.id +n1\n")
        for line, target in (("lookup a", "/v1/lookup?key=a"), ("rebalance show", "/v1/rebalance")):
            body = ask(node.address, "GET", target)[1].decode() + "\n"
            self.assertEqual(self.done(line), body)
            self.assertEqual(self.at_terminal(line + " --json").text, body)

    def test_of_kv_get_is_exact(self) -> None:
        self.add_node()
        value = b"\x1b[2J\xc2\x9b\xff\x00"
        self.done("kv put a", value)
        self.assertEqual(self.piped("kv get a").out, value)
        self.assertEqual(self.at_terminal("kv get a").out.removesuffix(b"\n").removesuffix(b"\r"), value)

    def test_is_help_and_no_write_when_help_is_typed_for_a_value(self) -> None:
        self.add_node()
        self.done("kv put a before")
        asked = self.at_terminal("kv put a --help")
        self.assertEqual(asked.code, 2)
        self.assertRegex(asked.text, r"Example:(.*\n)*Nothing was written.*kv put -- a --help")
        for word in "--help", "-h", "-help":
            self.assertEqual(self.piped(f"kv put a {word}").code, 2)
        self.assertEqual(self.done("kv get a"), "before")
        self.done("kv put -- a --help")
        self.assertEqual(self.done("kv get a"), "--help")
        self.assertEqual(self.at_terminal("kv put -- --help -h").code, 0)
        self.assertEqual(self.done("kv get -- --help"), "-h")
        self.assertIn("Example:", self.done("kv get --help"))

    def test_of_the_daemon_is_its_help_whatever_else_is_typed(self) -> None:
        for line in "--help --reload none", "--plugin-path --help --check-config", "-h --bogus", "--set -help":
            done = subprocess.run([BIN / "clusterkitd", *line.split()], capture_output=True, timeout=TIMEOUT)
            self.assertEqual((done.returncode, done.stdout.split()[:2]), (0, [b"clusterkitd", b"--config"]), line)

    def test_in_a_script_takes_dashes_for_keys_and_values(self) -> None:
        self.add_node()
        for key, value in (("a", "--"), ("--", "--force"), ("-recurse", "two")):
            self.done(f"kv put -- {key} {value}")
            self.assertEqual(self.done(f"kv get -- {key}"), value)
            version = json.loads(self.done(f"kv put -- {key} {value}"))["version"]
            version = json.loads(self.done(f"kv put --cas {version} -- {key} {value}"))["version"]
            self.done(f"kv delete --cas {version} -- {key}")
            self.assertEqual(self.piped(f"kv get -- {key}").code, 1)
        for flag in ("--ephemeral", "--ttl=5s", "--address=127.0.0.1:1"):
            self.assertIn(b"could be a flag or the value", self.piped(f"kv put a {flag}").error)
        self.done("kv put -- --help", b"three")
        self.assertEqual(self.done("kv get -- --help"), "three")
        self.assertIn("Example:", self.done("kv get -h"))

    def test_is_drawn_anew_by_watch_also_after_an_outage(self) -> None:
        node = self.add_node()
        watching = self.begin("kv list --watch")
        watching.until("no keys")
        node.kill()
        watching.until("does not respond")
        node.start()
        self.done("wait")
        self.done("kv import", json.dumps([{"key": f"k{n:02}" * 40, "value": ""} for n in range(30)]).encode())
        watching.until(r"\x1b\[H(.*\n)*(k18){32}\.\.\.\x1b\[K\r\nand 11 more lines")


class History(Story):
    def test_has_a_failure_that_writes_have_pushed_out_and_says_where_it_begins(self) -> None:
        first, second = (self.add_node({"events.retain": "100"}) for _ in range(2))
        self.assertEqual(self.piped("events").error, b"")
        second.kill()
        eventually(lambda: "node_leave" in self.done("events node_leave"))
        puts = [{"put": f"k{number}", "value": "v"} for number in range(100)]
        eventually(lambda: ask(first.address, "POST", "/v1/kv", {"then": puts})[0] == 200)

        def listed(types: str) -> tuple[list[str], str]:
            result = self.piped(f"--json events {types}")
            self.assertEqual(result.code, 0, result)
            events = [json.loads(line) for line in result.out.splitlines()]
            numbers = [event["seq"] for event in events]
            self.assertEqual(numbers, sorted(set(numbers)))
            return [event["type"] for event in events], result.error.decode()

        for types in ("", "node_leave,value_change"):
            found, note = listed(types)
            self.assertEqual(found.count("node_leave"), 1)
            self.assertIn("value_change", found)
            self.assertRegex(note, r"begins with event 1 at .*; before event \d\d+ at .*, it has only the events of")
        found, note = listed("node_leave")
        self.assertEqual(found, ["node_leave"])
        self.assertRegex(note, r"begins with event 1 at \S+\n$")
        found, note = listed("value_change")
        self.assertEqual(set(found), {"value_change"})
        self.assertRegex(note, r"begins with event \d\d+ at \S+\n$")


class Addresses(Story):
    def test_go_on_to_the_next_node_and_send_a_write_once(self) -> None:
        node, dead = self.add_node(), f"127.0.0.1:{free_port()}"
        proxy = self.stand_in(lambda *_: (502, b"Bad Gateway"))
        self.done(f"--address {dead},{proxy},{node.address} kv put a one")
        self.assertEqual(self.piped("kv get a", CLUSTERKIT_ADDRESS=f"{dead}, {node.address}").text, "one")

        def hang_up_after_a_write(method: str, target: str, body: bytes) -> Response | None:
            response = ask(node.address, method, target, body)
            return response if method == "GET" else None

        unsure = self.piped(f"--address {self.stand_in(hang_up_after_a_write)},{node.address} kv put a two")
        self.assertEqual(unsure.code, 1)
        self.assertEqual(self.done("events 0 value_change").count("key=a "), 2)
        self.assertEqual(self.piped(f"--address {node.address},nowhere status").code, 2)

    def test_let_a_watch_outlive_its_node_without_a_gap(self) -> None:
        node, broken = self.add_node(), list[bool]()
        first = self.stand_in(lambda *request: None if broken else ask(node.address, *request))
        watching = self.begin(f"--address {first},{node.address} watch --prefix app/")
        watching.until("waiting for changes")
        broken.append(True)
        for line in ("put app/a 1", "put other 2", "put app/b 3 --ttl 1ms", "del app/a"):
            self.done(line)
        watching.until(r"set +app/a = 1(.*\n)*.*set +app/b = 3(.*\n)*.*deleted +app/a")
        watching.until("expired +app/b")
        self.assertIn(b"retrying", watching.seen)
        self.assertNotIn(b"other", watching.seen)

    def test_include_the_members_only_for_a_watch_that_follows_them(self) -> None:
        first, second, _ = (self.add_node() for _ in range(3))
        eventually(lambda: {one["role"] for one in first.json("/v1/nodes")["nodes"]} == {"leader", "voter"})
        self.assertEqual(self.piped("events --follow-members").code, 2)
        self.done("kv put before 1")
        watch, events, staying = map(self.begin, (
            "watch --prefix '' --follow-members", "events --follow 0 value_change --follow-members", "watch before"))
        for running in (watch, events, staying):
            running.until("before")
        first.kill()
        eventually(lambda: ask(second.address, "PUT", "/v1/kv/before", b"after")[0] == 200)
        watch.until("before = after")
        events.until(r"before(.*\n)+.*before")
        staying.until("retrying")
        self.assertNotIn(b"after", staying.seen)

    def test_let_a_watch_resume_from_a_printed_cursor(self) -> None:
        self.add_node()
        watching = self.begin("watch --prefix app/ --cursors")
        watching.until(r"cursor \w+\.\d+\.\w{8}")
        [cursor] = re.findall(r"cursor ([\w.]+)", watching.seen.decode())
        self.done("txn", b"put app/a 1\nput app/b 2\n")
        self.begin(f"watch --prefix app/ --cursors --from {cursor}").until(r"set +app/a.*\n.*set +app/b.*\ncursor")


class Waits(Story):
    def report_copies(self) -> bool:
        present = self.nodes[0].json("/v1/rebalance")["rebalance"]
        for handoff in present["handoffs"] if present else []:
            for node in handoff["waiting"]:
                ask(self.nodes[0].address, "POST", f"/v1/partitions/{handoff['partition']}/ready", {"node": node})
        return present is None

    def test_show_what_a_rebalance_and_a_drain_wait_for(self) -> None:
        self.add_node({"rebalance.handoff": "acknowledged", "cluster.replication_factor": "1"})
        self.add_node()
        moving = self.begin("rebalance show --watch")
        moving.until(r"is running: 0 of 4 partitions moved(.*\n)*.*partition-\d +n2, n1 +n2")
        late = self.piped("rebalance --wait 200ms")
        self.assertEqual((late.code, late.out), (1, b""))
        self.assertRegex(
            late.error.decode(), r"^clusterkit: the rebalance is still in progress after 200ms: .* waits for n2\n$")
        waiting = self.begin("rebalance show --wait")
        waiting.until(r"\[\.{20}\] 0 of 4 partitions moved")
        eventually(self.report_copies)
        self.assertEqual(waiting.finish().code, 0)

        self.assertIn(
            b"the drain is still in progress after 0s: n2 is draining", self.piped("drain n2 --wait 0s").error)
        draining = self.begin("drain n2 --wait")
        draining.until("n2 is draining and has 4 partitions")
        eventually(lambda: self.report_copies() and draining.process.poll() is not None)
        self.assertRegex(draining.finish().text, r"\r\x1b\[Kn2 has left and owns nothing: you can stop it\n$")
        self.assertEqual(json.loads(self.done("drain n2 --wait"))["status"], "left")

    def test_wait_for_the_moves_that_an_earlier_rebalance_did_not_plan(self) -> None:
        self.add_node({"rebalance.handoff": "acknowledged", "cluster.replication_factor": "1"})
        self.add_node()
        eventually(lambda: self.nodes[0].json("/v1/rebalance")["state"] == "running")
        self.done("rebalance settings delay=10m")
        self.done("settings replication_factor=2")
        waiting = self.begin("rebalance --wait")
        waiting.until("waits for n2")
        eventually(lambda: self.report_copies() and waiting.process.poll() is not None)
        self.assertEqual(waiting.finish().code, 0)
        self.assertEqual(json.loads(self.done("rebalance plan"))["partitions_to_move"], 0)

    def test_fail_when_somebody_takes_the_work_back(self) -> None:
        self.add_node({"rebalance.handoff": "acknowledged"})
        self.add_node()
        eventually(lambda: self.nodes[0].json("/v1/rebalance")["state"] == "running")
        waiting = self.begin("rebalance --wait")
        waiting.until("waits for n2")
        self.done("rebalance cancel")
        self.assertEqual(waiting.finish().code, 1)
        draining = self.begin("drain n1 --wait")
        draining.until("n1 is draining")
        self.done("undrain n1")
        self.assertRegex(draining.finish().text, "the drain of n1 was cancelled")

    def test_follow_a_change_of_the_store_in_the_data_folder(self) -> None:
        node = self.add_node()
        self.assertIn(b"runs with the store sqlite", self.piped("store wait other --wait 0s").error)
        node.kill()
        record = node.data / "folder.json"
        before = record.read_text()
        record.write_text(json.dumps({**json.loads(before), "leftovers": ["store-other.data"]}))
        (node.data / "store-other.data").mkdir()
        (node.data / "store-other.data" / "part").write_bytes(bytes(4096))
        self.begin("store wait other n1").until(r"\] has copied 4\.0 KiB of about ")
        waiting = self.begin("store wait sqlite n1")
        waiting.until("does not respond")
        node.start()
        self.assertRegex(waiting.finish().text, "is ready, with the store sqlite")


class Values(Story):
    def test_come_back_from_an_export_with_their_bytes_and_ttls(self) -> None:
        self.add_node()
        large = os.urandom(1 << 20)
        self.done("kv put app/large", large)
        self.done("kv put app/ü '' --ttl 1h")
        many = [{"key": f"n/{n}", "flags": n % 2, "value": base64.b64encode(b"%d" % n).decode()} for n in range(5100)]
        (self.folder / "consul.json").write_text(json.dumps(many, indent="\t"))
        imported = self.piped("kv import -prefix=app/ @consul.json")
        self.assertEqual(imported.text, "imported 5100 values\n")
        self.assertIn(b"the flags of 2550 values are not imported", imported.error)
        export = self.done("kv export app/")
        self.assertEqual(json.loads(export)[-1], {"key": "app/ü", "flags": 0, "value": "", "ttl": "1h"})
        self.assertEqual(self.piped("kv delete --prefix ''").code, 2)
        self.assertEqual(json.loads(self.done("kv delete -recurse app/"))["deleted"], 5102)
        self.assertEqual(json.loads(self.done("kv export")), [])
        self.assertEqual(self.piped("kv import", export[:-3].encode()).code, 2)
        self.done("kv import", export.encode())
        self.assertEqual(self.done("kv export app/"), export)
        self.assertEqual(self.piped("kv get app/large").out, large)

    def test_are_not_imported_when_the_end_of_a_large_file_is_wrong(self) -> None:
        node = self.add_node()
        export = json.dumps([{"key": f"k{n}", "value": "A" * 400_000} for n in range(5)]).encode()
        for wrong in export[:-1], export[:-1] + b',{"key":"z","value":"*"}]', export + b"\xe9":
            self.assertEqual(self.piped("kv import", wrong).code, 2)
        self.assertEqual(node.json("/v1/kv")["keys"], [])
        result = self.piped("kv import", export, TMPDIR="absent")
        self.assertEqual(result.text, "imported 5 values\n")
        self.assertEqual(result.error.count(b"a temporary file in absent: No such file or directory"), 1)

    def test_are_not_listed_when_a_later_page_fails(self) -> None:
        page = {"keys": [{"key": "a", "version": 1, "size": 0}], "has_more": True, "next_after": "a"}
        address = self.stand_in(lambda _, target, __: None if "after=" in target else (200, json.dumps(page).encode()))
        for line in "kv list", "--json kv list":
            self.assertEqual(self.piped(f"--address {address} {line}")[:2], (1, b""))

    def test_need_no_more_memory_when_there_are_more_of_them(self) -> None:
        entries = [{"key": f"{n:03}" * 80, "version": 1, "size": 0} for n in range(1000)]
        pages, peaks = 0, []

        def respond(method: str, target: str, body: bytes) -> Response:
            status = Path(f"/proc/{process.pid}/status").read_text("utf-8")
            peaks.append(int(status.partition("VmHWM:")[2].split()[0]))
            page = {"keys": entries, "has_more": len(peaks) < pages, "next_after": "a"}
            return (200, json.dumps(page).encode()) if method == "GET" else (400, b"")

        def peak_mib(line: str, count: int) -> float:
            nonlocal pages, process
            pages = count
            peaks.clear()
            export = [{"key": entry["key"], "value": ""} for entry in entries] * count
            process = subprocess.Popen([BIN / "clusterkit", "--address", address, *line.split()], env=self.variables,
                                       stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            process.communicate(json.dumps(export).encode() if line == "kv import" else b"", 2 * TIMEOUT)
            return peaks[-1] / 1024

        process: subprocess.Popen[bytes]
        self.variables["ASAN_OPTIONS"] = "quarantine_size_mb=0"  # The sanitizer would keep freed memory.
        address = self.stand_in(respond)
        for line in "kv list", "--json kv list", "kv import":
            self.assertLess(peak_mib(line, 13) - peak_mib(line, 5), 4, line)

    def test_are_refused_when_their_key_is_not_utf8(self) -> None:
        node = self.add_node()
        self.done("kv put caf\ufffd other")
        lines = (b"put caf\xe9 x", b"del caf\xe9", b"del caf\xe9 --prefix", b"get caf\xe9",
                 b'mod(caf\xe9) = "1"', b'create(caf\xe9) > "0"')
        export = b'[{"key":"a","value":""},{"key":"b","value":""}]'
        for result in (*(self.piped("txn", line) for line in lines), self.piped("kv import --prefix \udce9", export)):
            self.assertEqual(result.code, 2, result)
            self.assertIn(b"is not valid UTF-8", result.error)
        self.assertEqual([one["value"] for one in node.json("/v1/kv?values=true")["keys"]], ["other"])
        self.done("txn", b"put bytes \xe9")
        self.assertEqual(self.piped("kv get bytes").out, b"\xe9")

    def test_change_together_or_not_at_all(self) -> None:
        self.add_node()
        version = json.loads(self.done("kv put a one"))["version"]
        lines = f'mod("a") = "{version}"\ncreate("b") = "0"\n\nput b "two words"\ndel a\n'.encode()
        self.done("txn", lines)
        self.assertRegex(self.done("get '' --prefix"), r"VALUE\nb +\d+ +9 +two words\n$")
        again = self.piped("txn", lines)
        self.assertEqual(again.code, 1)
        self.assertIn(b"version_conflict", again.error)
        read = json.loads(self.done("txn --json", b'{"then":[{"get":"b"}]}'))
        self.assertEqual(read["results"][0]["value"], "two words")


class Lock(Story):
    def test_ends_its_command_by_a_clock_that_goes_on_during_a_suspend(self) -> None:
        self.add_node()
        holder = self.begin("lock job -- sh -c 'echo supervisor $PPID.; exec sleep 600'")
        holder.until(r"supervisor \d+\.")
        descriptors = Path("/proc") / re.findall(r"supervisor (\d+)", holder.seen.decode())[0] / "fdinfo"

        def clocks() -> list[str]:
            try:
                return re.findall(r"clockid: (\d+)", "".join(one.read_text() for one in descriptors.iterdir()))
            except FileNotFoundError:  # it is closing what it has inherited
                return []

        eventually(lambda: clocks() == ["7"])  # CLOCK_BOOTTIME


if __name__ == "__main__":
    unittest.main()
