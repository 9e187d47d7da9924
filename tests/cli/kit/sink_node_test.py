"""The node that the kit gives to a sink, and the verdicts on sinks that do not write each event."""
import contextlib
import os
import re
import select
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from kit import BUILD, COMMAND, of_tree, rules_of, run

LIST_WEB = 'curl -fsS "$CLUSTERKIT_LOCAL_ADDRESS/v1/services/web?passing=true"'
ON_STATE_EVENTS = 'case $CLUSTERKIT_EVENT_TYPE in sink_start | gap | service_change) ;; *) exit 0 ;; esac\n'


def node_of(kit: int) -> int:
    """Returns the process ID of the kit's node."""
    for file in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):  # Another process may exit meanwhile.
            if re.match(rf"\d+ \(clusterkitd\) . {kit} ", file.read_text(errors="replace")):
                return int(file.parent.name)
    raise AssertionError("the kit has no node")


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def sink(self, script: str) -> list[str]:
        """Returns the arguments for a sink that runs this script with the receiver's file as $1."""
        (self.folder / "hook").write_text(script)
        return [of_tree("hooks-script"), "--set", "command=/bin/sh", "--set", f"args={self.folder}/hook,{{file}}"]


class Verdicts(Case):
    def test_a_sink_that_renders_the_state_of_its_node_passes(self) -> None:
        sink = self.sink(f'{ON_STATE_EVENTS}{LIST_WEB} >"$1" && cp "$1" "{self.folder}/$CLUSTERKIT_NODE"')
        # A node that took this variable would not start.
        ended = run(*sink, "--json", "--rule", "sink-delivers", "--rule", "sink-acknowledges",
                    CLUSTERKIT_CLUSTER_PARTITION_COUNT="none")
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
        rules = rules_of(ended.stdout)
        self.assertEqual(rules["sink-acknowledges"]["result"], "passed")
        self.assertIn("the kit cannot look for losses", rules["sink-delivers"]["reason"])
        self.assertIn('"address":"127.0.0.1"', (self.folder / "check").read_text())

    def test_a_sink_that_reads_its_node_still_must_not_lose_events(self) -> None:
        for script, reason in [('[ "$CLUSTERKIT_EVENT_SEQ" = 1 ] || cat >>"$1"', "acknowledged event 1, and the"),
                               ('cat >"$1"', "lost event 1 after it was acknowledged")]:
            with self.subTest(script):
                ended = run(*self.sink(script), "--rule", "sink-delivers")
                self.assertRegex(ended.stdout, f"FAILED   402 .*{reason}")

    def test_a_binary_file_must_have_every_event_in_any_order(self) -> None:
        prepend = r'touch "$1"; { printf "\0"; cat - "$1"; } >"$1.new"; mv "$1.new" "$1"'
        self.assertIn("passed   402", run(*self.sink(prepend), "--rule", "sink-delivers").stdout)
        ended = run(*self.sink(f'[ "$CLUSTERKIT_EVENT_SEQ" != 7 ] || exit 0; {prepend}'), "--rule", "sink-delivers")
        self.assertIn("FAILED   402 sink-delivers: the receiver has lost event 7 after", ended.stdout)

    def test_a_sink_that_always_retries_fails_once_with_its_own_reason(self) -> None:
        ended = run(*self.sink("echo the database is down >&2; exit 75"), "--json", "--timeout", "20s",
                    "--skip", "create-destroy")
        rules = rules_of(ended.stdout)
        self.assertEqual([name for name, rule in rules.items() if rule["result"] == "failed"], ["sink-acknowledges"])
        self.assertRegex(rules["sink-acknowledges"]["reason"], "acknowledged no event.*the database is down")
        for name in ("leaks", "sink-delivers", "sink-end"):
            self.assertEqual(rules[name]["reason"], "it could not be checked, because sink-acknowledges fails")

    def test_the_rule_on_delivery_alone_claims_no_loss_without_an_acknowledgment(self) -> None:
        ended = run(*self.sink("exit 75"), "--rule", "sink-delivers", "--timeout", "20s")
        self.assertEqual(ended.returncode, 2, ended.stdout)
        self.assertIn("cannot be checked: the sink acknowledged no event", ended.stderr)

    def test_a_sink_that_cannot_read_the_state_fails(self) -> None:
        sink = self.sink(f'{ON_STATE_EVENTS}curl -fsS "$CLUSTERKIT_LOCAL_ADDRESS/v1/no-such-route"')
        ended = run(*sink, "--rule", "sink-acknowledges", "--timeout", "20s")
        self.assertRegex(ended.stdout, "FAILED   408 .*did not acknowledge sink_start.*404")


class Node(Case):
    def test_the_node_ends_with_the_kit(self) -> None:
        temporary = self.folder / "tmp"
        temporary.mkdir()
        # The script never responds, and its input ends when the rule's process is killed.
        sink = [*self.sink("cat >/dev/null"), "--set", "mode=stream"]
        for ending in (signal.SIGTERM, signal.SIGKILL):
            with self.subTest(ending), subprocess.Popen([*COMMAND, *sink, "--rule", "105", "--rule", "401"],
                                                        env=os.environ | {"TMPDIR": str(temporary)},
                                                        stdout=subprocess.PIPE, text=True) as kit:
                assert kit.stdout is not None
                self.assertIn("passed   105 tables\n", kit.stdout)
                node = os.pidfd_open(node_of(kit.pid))
                self.addCleanup(os.close, node)
                kit.send_signal(ending)
                self.assertEqual(kit.wait(), -ending)
                self.assertEqual(select.select([node], [], [], 60)[0], [node])
                if ending == signal.SIGTERM:
                    self.assertEqual(list(temporary.iterdir()), [])

    def test_a_missing_daemon_is_named(self) -> None:
        private = self.folder / "lib/clusterkit"
        private.mkdir(parents=True)
        (private / "bundled").symlink_to(BUILD / "lib/clusterkit/bundled")
        alone = shutil.copy(BUILD / "lib/clusterkit/check-plugin", private)
        ended = subprocess.run([alone, of_tree("hooks-file")], capture_output=True, text=True, check=False)
        self.assertEqual((ended.returncode, ended.stderr),
                         (1, "clusterkit: the node for the sink's tests did not start: "
                             f"{self.folder}/bin/clusterkitd: No such file or directory\n"))
