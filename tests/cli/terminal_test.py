"""Every command of the table prints for people at a terminal, and no text of a node or a user drives the terminal."""
from __future__ import annotations

import json
import re
import shlex
import unittest
from collections.abc import Iterator
from typing import Any, NamedTuple

from terminal_support import COLOR, Response, Story, ask, eventually

POISON = "\x1b[2J\r\nFORGED\x07\x7f\u009b\u202e"
OWN_SEQUENCES = re.compile(COLOR.pattern + r"|\r(?=[^\r\n]*\x1b\[K)|\x1b\[K")
LEFT_ALONE = {"ip", "cursor", "value_base64"}  # the command would not get far enough to print anything


class Step(NamedTuple):
    line: str
    shows: str  # a pattern
    code: int = 0
    typed: bytes = b""
    follows: bool = False  # it runs until it is ended


def poisoned(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: one if name in LEFT_ALONE else poisoned(one) for name, one in value.items()}
    if isinstance(value, list):
        return [poisoned(one) for one in value]
    return value + POISON if isinstance(value, str) else value


class EveryCommand(Story):
    def look_steps(self) -> Iterator[Step]:
        yield Step("status", r"node +n1 at .*, up for .*\n(.*\n)*disk +[\d.]+ .iB of")
        yield Step("status", r"web UI +http://127\.0\.0\.1:\d+/ui/")
        yield Step("drain n22", r"did you mean n2\?", 1)
        yield Step("explain user:1", "clusterkit lookup KEY", 1)
        yield Step("wait", "is ready")
        yield Step("nodes", r"n2 +active")
        yield Step("partitions", r"partition-7 +n\d")
        yield Step("lookup user:1", r"'user:1' is in partition-\d, epoch \d+\n.*\nprimary +n\d")
        yield Step("plugins", r"store +sqlite")
        yield Step("stores", "no application store has registered")
        yield Step("settings", r"value_quota +64MiB")
        yield Step("upgrade", "feature level of the cluster")
        yield Step("reload", "the configuration has not changed\n.*sink reload NAME")

    def value_steps(self) -> Iterator[Step]:
        key = shlex.quote("app/" + POISON)
        yield Step(f"kv put {key} {key} --ttl 1h", r"is set: \d+ B, version \d+, for 1h")
        yield Step("kv put app/big", r"is set: 1\.5 KiB", typed=b"\xff" * 1536)
        yield Step("kv list app/ --values", r"app/big +\d+ +1\.5 KiB +- +\(1\.5 KiB of binary data\)")
        yield Step("kv watch --prefix app/", r"present +app/big(.*\n)*waiting for changes", follows=True)
        yield Step("kv get absent", "not_found", 1)
        yield Step("txn", r"put +b +\d+\nget +b +\d+ +one", typed=b"put b one\nget b\n")
        yield Step("kv get b", "^one\n$")
        yield Step("kv export b", r'\{"key":"b","flags":0,"value":"b25l"\}')
        yield Step("kv import", "imported 1 value", typed=json.dumps([{"key": POISON, "value": "eA=="}]).encode())
        yield Step("kv delete b", "b is deleted")
        yield Step("kv delete --prefix app/", "deleted 2 values")

    def service_steps(self) -> Iterator[Step]:
        yield Step("service register web --port 80 --ttl 1h --tag a", "web at node n1 is registered with .*:80")
        yield Step("service pass web", "check service:web is passing")
        yield Step("service fail web --note 'no disk'", "check service:web is critical")
        yield Step("service warn web --check service:web", "check service:web is warning")
        ask(self.nodes[0].address, "POST", "/v1/services/web/web/warn?note=%1B%5B2J%0D%0AFORGED")
        yield Step("service list", r"web +\d")
        yield Step("service list web", r"web +n1")
        yield Step("service maintenance web --wait", "web at node n1 is in maintenance")
        yield Step("service starting web", "web at node n1 may start now")
        yield Step("service resume web --wait", "web at node n1 is out of maintenance")
        yield Step("service deregister web", "web at node n1 is deregistered")
        session = json.loads(ask(self.nodes[0].address, "POST", "/v1/sessions", {"name": POISON, "ttl": "1h"})[1])
        yield Step("sessions", re.escape(r"\x1b[2J\x0d\x0aFORGED\x07\x7f\u009b\u202e"))
        ask(self.nodes[0].address, "PUT", f"/v1/kv/jobs/backup?acquire={session['id']}", {"at": "host-7"})
        yield Step("locks", rf"jobs/backup +values +{session['id']}.*host-7")
        yield Step(f"session end {session['id']}", "has ended")
        yield Step("locks resume", "locks are granted again")
        yield Step("lock job -- echo got --help", "^got --help\n$")

    def group_steps(self) -> Iterator[Step]:
        yield Step("group set jobs --tasks a,b", "2 added")
        yield Step("group add jobs c", "has 3 tasks")
        yield Step("group remove jobs c", "has 2 tasks")
        ask(self.nodes[0].address, "POST", "/v1/groups/jobs/workers/w", {"run": "1", "ttl": "1m", "address": "h:1"})
        eventually(lambda: self.nodes[0].json("/v1/groups/jobs")["without_worker"] == 0)
        yield Step("group list", r"jobs +tasks +active")
        yield Step("group show jobs", r"\na +w ")
        yield Step("lookup a --group jobs", "worker w at h:1, held")
        for words, shows in (("pin jobs a w", "is pinned"), ("unpin jobs a", "not pinned"), ("drain jobs w", "drained"),
                             ("undrain jobs w", "no longer"), ("resume jobs", "grants"), ("evict jobs w", "evicted"),
                             ("pause jobs", "is paused"), ("delete jobs --force", "group jobs")):
            yield Step("group " + words, shows)
        yield Step(f"work jobs -- {shlex.quote(POISON)}", "cannot be started", 127)

    def sink_steps(self) -> Iterator[Step]:
        eventually(lambda: self.nodes[0].json("/v1/sinks/picky")["dead_letters_total"] == 2)
        yield Step("sink list", r"DEAD LETTERS.*\npicky +script +failing +\d+ +\d+ +2 \(")
        yield Step("sink show picky", r"DEAD LETTER.*\n\d+ +node_join +(just now|.* ago) +1")
        (self.folder / "picky").write_text("#!/bin/sh\n")
        yield Step("sink send picky 1", "has received event 1 again")
        yield Step("sink pause picky", "state paused")
        yield Step("sink replay picky 0", "continues after event 0")
        yield Step("sink resume picky", "state running")
        yield Step("sink reload picky", "was reloaded")
        yield Step("sink skip picky", "clusterkit: ", 1)
        yield Step("sink retire store", "nothing to retire", 1)

    def access_steps(self) -> Iterator[Step]:
        yield Step("access close", "no_administrator", 1)
        yield Step(f"token new odd {shlex.quote(f'values:{POISON}=read')} --expires 30d", r"\nck\.odd\.")
        yield Step("token list", r"odd .* in 29 days|odd .* in 30 days")
        yield Step("access", r"protected +1")
        yield Step("access open", r"open +1")
        yield Step("login", "logged in at", typed=b"any")
        yield Step("logout", "logged out at")
        yield Step("token revoke odd", "token odd is revoked")

    def move_steps(self) -> Iterator[Step]:
        yield Step("rebalance settings max_moves=4", r"max_moves +4")
        yield Step("rebalance --wait", "no rebalance is in progress\nthe last one was completed")
        yield Step("rebalance plan", "nothing to move")
        yield Step("rebalance show", r"\d of \d partitions? moved")
        for action in ("pause", "resume", "cancel"):
            yield Step("rebalance " + action, "no rebalance is under way", 1)
        yield Step("check", r"ok  nodes +2 of 2 answer", -1)
        yield Step("explain partition-1", "partition-1")
        yield Step("simulate --add n3", "n3")
        yield Step("owners partition-1", "n1")
        yield Step("promote 1 --lose-writes", "not_waiting", 1)
        yield Step("adopt", "no handoff = safe", 1)
        yield Step("transfer n1", "conflict", 1)
        yield Step("move partition-1 n1", "partition-1 is pinned to n1")
        yield Step("unpin partition-1", "is not pinned")
        yield Step("drain n2 --dry-run", "n2 would give away 8 partitions")
        yield Step("drain n2", "n2 gives away")
        yield Step("drain n2 --wait", "n2 has left and owns nothing")
        yield Step("can-stop n2 --wait 30s", "n2 can stop")
        yield Step("undrain n2", "n2 takes partitions again")
        yield Step("remove n2", "n2 is removed")
        yield Step("events 0", r"\n +\d+  [-\d: ]+  node_leave +n2 is out")

    def file_steps(self) -> Iterator[Step]:
        odd = shlex.quote(POISON)
        yield Step(f"snapshot save {odd}.snap", r"size +[\d.]+ (B|KiB)\n(.*\n)*written +(just now|.* ago)")
        yield Step(f"snapshot inspect {odd}.snap", r"nodes +n1")
        yield Step(f"snapshot restore {odd}.snap {odd} n1 --force", r"has read(.*\n)*.*has written(.*\n)*directory ")
        yield Step(f"snapshot restore {odd}.snap drill n1 --drill --dry-run",
                   r"  keys: .*\n(  (?!.* 0 ).*\n){4}file(.*\n)*keys +\d")
        yield Step(f"store inspect {odd}", r"snapshot size +[\d.]+ (B|KiB)")
        yield Step(f"store verify {odd}", r"verdict +whole")
        yield Step(f"store dump {odd}", "the log is empty")
        yield Step(f"recover {odd}", "not needed")
        yield Step("store wait sqlite --wait 0s", "is ready, with the store sqlite")
        yield Step(f"new secret {odd}.secret", "give the same file to every node")
        yield Step(f"new certificates {odd}.certificates n1=127.0.0.1", "tls_key = ")
        yield Step("new sink mail", "mail/CMakeLists.txt")
        yield Step("new store mine", "mine/CMakeLists.txt")
        yield Step("check-plugin", "FILE is missing", 2)
        yield Step(f"help {odd}", "is not a command", 2)
        yield Step("version", r"^clusterkit [\d.]+\n$")

    def assert_text(self, line: str, output: bytes) -> None:
        text = OWN_SEQUENCES.sub("", output.decode().replace("\r\n", "\n"))
        self.assertNotRegex(text, r"[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]|(^|\n)FORGED", line)

    def respond(self, method: str, target: str, body: bytes) -> Response:
        if self.mode == "refuse":
            return 403, json.dumps(poisoned({"error": {"code": "c", "message": "m", "outcome": "o"}})).encode()
        if self.mode == "garble":
            return 418, POISON.encode() + b"\x9b\xff"
        if self.mode == "record":
            self.recorded[method, target] = ask(self.nodes[0].address, method, target, body)
            return self.recorded[method, target]
        status, data = self.recorded.get((method, target), (404, b""))
        return status, json.dumps(poisoned(json.loads(data)), ensure_ascii=False).encode() if data[:1] == b"{" else data

    def try_step(self, step: Step) -> None:
        self.mode = "record"
        self.recorded: dict[tuple[str, str], Response] = {}
        running = self.begin(step.line, step.typed)
        if step.follows:
            running.until(step.shows)
            running.process.terminate()
        result = running.finish()
        self.assertRegex(result.text, step.shows, step.line)
        self.assertNotRegex(result.text, r'(^|\n)\{"', step.line)
        self.assertTrue(step.follows or step.code in (-1, result.code), (step.line, result))
        self.assert_text(step.line, result.out)
        if not self.recorded or step.line.startswith("lock "):  # it would wait for a lock that only a real node gives
            return
        for self.mode, line in (("poison", step.line), ("poison", "--json " + step.line), ("refuse", step.line),
                                ("garble", step.line)):
            running = self.begin(line, step.typed)
            if step.follows:
                running.until("FORGED")
                running.process.terminate()
            self.assert_text(line, running.finish().out)
        if not step.follows:
            self.mode = "poison"
            piped = self.piped(step.line, step.typed)
            self.assert_text(step.line, piped.out + piped.error)
            self.assertNotIn(b"\x1b", piped.out + piped.error)

    def test_prints_for_people_and_lets_no_control_character_through(self) -> None:
        picky = self.folder / "picky"
        picky.write_text("#!/bin/sh\nexit 1\n")
        picky.chmod(0o755)
        self.add_node({"sink.picky.plugin": "script", "sink.picky.command": str(picky), "sink.picky.start": "oldest",
                       "sink.picky.events": "node_join", "sink.picky.max_attempts": "1"})
        self.add_node()
        eventually(lambda: all(one["replica_nodes"] for one in self.nodes[0].json("/partitions")["partitions"]))
        self.variables["CLUSTERKIT_ADDRESS"] = self.stand_in(self.respond)
        untried = set(re.findall(r"^  ([a-z][a-z-]+(?: [a-z]+)?)(?= )", self.done("help --all"), re.M))
        self.assertGreater(len(untried), 70)
        for steps in (self.look_steps, self.value_steps, self.service_steps, self.group_steps, self.sink_steps,
                      self.access_steps, self.move_steps, self.file_steps):
            for step in steps():
                with self.subTest(step.line):
                    self.try_step(step)
                words = step.line.split()
                untried -= {" ".join(words[:2]), words[0]}
        self.assertEqual(untried, set(), "these commands need a step")


class SinkTables(Story):
    def test_a_terminal_gets_the_words_of_the_web_ui_and_a_pipe_the_released_ones(self) -> None:
        sink = {"plugin": "p", "lag": 9, "delivered_total": 0, "dead_letters_total": 0}
        body = {"sinks": [{**sink, "name": "a", "state": "standby"},
                          {**sink, "name": "b", "state": "running", "retrying": True, "last_error": "no\n\tserver"}],
                "taken": [{"key": "sink.a.plugin", "before": None, "after": "p"},
                          {"key": "sink.a.url", "secret": True}, {"key": "sink.b.url", "secret": True}],
                "restart": [], "cluster": []}
        self.variables["CLUSTERKIT_ADDRESS"] = self.stand_in(lambda *_: (200, json.dumps(body).encode()))
        self.assertRegex(self.at_terminal("sink list").text, r"standby +- .*\nb +p +retrying +9 .* no server")
        self.assertRegex(self.done("sink list"), r"GIVEN UP.*\n.*standby +9 .*\nb +p +running")
        self.assertRegex(self.at_terminal("reload").text, r"APPLIES\n.*\nsink.a.url +- +\(secret.*\nsink.b.url +\(")
        self.assertRegex(self.done("reload"), r"COUNTS\n.*\nsink.a.url +\(secret")


if __name__ == "__main__":
    unittest.main()
