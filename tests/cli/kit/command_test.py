"""The command: its reports, exit codes and arguments, and its page of the manual."""
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

import faults
from kit import ANY, COMMAND, RAFT, of_tree, rules_of, run


class WithFolder(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))


class Rules(unittest.TestCase):
    rules = json.loads(run("--list", "--json").stdout)["rules"]

    def test_the_list_for_people_states_every_rule(self) -> None:
        lines = run("--list").stdout.splitlines()
        for rule in self.rules:
            pattern = rf"{rule['number']}\s+{rule['name']}\b.*{re.escape(rule['demand'])}"
            self.assertTrue(any(re.search(pattern, line) for line in lines), rule)

    def test_every_rule_has_a_plugin_with_its_fault(self) -> None:
        self.assertEqual({fault.rule for fault in faults.ALL}, {rule["name"] for rule in self.rules})

    def test_a_rule_gives_the_same_reason_alone_and_another_one_with_another_seed(self) -> None:
        def reason(*arguments: str) -> str:
            ended = RAFT.run("skips-a-command", "--json", "--rule", "507", *arguments)
            return rules_of(ended.stdout)["consensus-equal-logs"]["reason"]
        self.assertEqual(reason("--seed", "7"), reason("--seed", "7", "--rule", "501"))
        self.assertNotEqual(reason("--seed", "7"), reason("--seed", "8"))


class Reports(WithFolder):
    def test_a_crash_fails_its_rule_and_the_others_still_run(self) -> None:
        ended = ANY.run("crashes", "--rule", "201", "--rule", "deterministic-imports", "--rule", "tables", "--rule",
                        "202")
        self.assertEqual(ended.returncode, 1)
        self.assertTrue(ended.stdout.startswith("store.faulty 1 (clusterkit.store/1), seed 1\n"
                                                "skipped  104 deterministic-imports: "
                                                "the component is not DETERMINISTIC\n"
                                                "passed   105 tables\n"
                                                "FAILED   201 store-entries: after the first entries: "
                                                "the plugin crashed with SIGABRT in submit\n"), ended.stdout)
        self.assertIn("to run it alone, add: --rule 201 --seed 1\n", ended.stdout)
        self.assertIn("| the last <words>\n", ended.stdout)
        self.assertTrue(ended.stdout.endswith("\n1 passed, 2 failed, 1 skipped\n"), ended.stdout)

    def test_an_exit_with_code_0_is_a_failure(self) -> None:
        self.assertIn("the plugin ended the process with exit code 0 in submit",
                      ANY.run("exits", "--rule", "202").stdout)

    def test_a_hang_ends_at_the_time_limit(self) -> None:
        self.assertIn("the time limit of 2s was reached", ANY.run("hangs", "--rule", "202", "--timeout", "2s").stdout)

    def test_junit_and_json_say_the_same(self) -> None:
        file = self.folder / "report.xml"
        report = json.loads(ANY.run("crashes", "--json", "--junit", str(file), "--rule", "104", "--rule", "105",
                                    "--rule", "202").stdout)
        self.assertEqual((report["passed"], report["failed"], report["skipped"]), (1, 1, 1))
        suite = ElementTree.parse(file).getroot()[0]
        self.assertEqual([suite.get(name) for name in ("name", "tests", "failures", "skipped")],
                         ["store.faulty", "3", "1", "1"])
        self.assertEqual([(case.get("name"), [(part.tag, part.get("message")) for part in case])
                          for case in suite.iter("testcase")],
                         [("104 deterministic-imports", [("skipped", "the component is not DETERMINISTIC")]),
                          ("105 tables", []),
                          ("202 store-truncation", [("failure", report["components"][0]["rules"][2]["reason"])])])
        self.assertIn("the last <words>", suite.findtext("testcase/failure", ""))

    def test_a_file_that_is_no_plugin_fails_the_first_rule(self) -> None:
        ended = run(__file__)
        self.assertEqual(ended.returncode, 1)
        self.assertIn("FAILED   101 entry: the file is not an ELF file", ended.stdout)

    def test_no_rule_passes_when_the_file_does_not_load(self) -> None:
        self.assertRegex(ANY.run("other-version").stdout, r"\n0 passed, 1 failed, \d+ skipped\n$")

    def test_a_rule_that_is_left_out_is_skipped(self) -> None:
        ended = ANY.run("upcall-after-stop", "--skip", "tables", "--skip", "111", "--rule", "102", "--rule", "105",
                        "--rule", "111")
        self.assertEqual(ended.returncode, 0, ended.stdout)
        self.assertRegex(ended.stdout, r"\npassed   102 .*\nskipped  105 tables: --skip names it\n"
                                       r"skipped  111 quiet-end: --skip names it\n")

    def test_an_interrupt_leaves_no_folder(self) -> None:
        environment = os.environ | ANY.environment("hangs") | {"TMPDIR": str(self.folder)}
        with subprocess.Popen([*COMMAND, ANY.file, "--rule", "202"], env=environment, stdout=subprocess.PIPE) as kit:
            assert kit.stdout is not None
            kit.stdout.readline()
            kit.terminate()
        self.assertEqual((kit.returncode, list(self.folder.iterdir())), (-signal.SIGTERM, []))


class Arguments(WithFolder):
    def expect_refused(self, ended: subprocess.CompletedProcess[str], reason: str, code: int = 2) -> None:
        self.assertEqual((ended.returncode, len(ended.stderr.splitlines())), (code, 1), ended.stderr)
        self.assertIn(reason, ended.stderr)

    def test_wrong_arguments_get_one_line(self) -> None:
        for arguments, reason in [
            (["--rule", "store-kil"], "did you mean 'store-kill'?"),
            (["--rule", "301"], "--rule transport-messages is for another kind than clusterkit.store/1"),
            (["--seed", "x"], "--seed 'x'; allowed: a whole number"),
            (["--seed", "1", "--seed", "2"], "--seed is given twice"),
            (["--timeout", "5"], "--timeout '5'; allowed: a duration with unit"),
            (["--set", "novalue"], "allowed: KEY=VALUE"),
            (["--set", "9:key=value"], "with a node from 1 to 4"),
            (["--set", "sync_dely=1s"], "unknown key, did you mean 'sync_delay'?"),
            (["--set", "sync_delay=long"], "sync_delay = 'long': is not a duration"),
            (["--set", "3:sync_dely=1s", "--rule", "options"], "unknown key"),
            (["--wrong-key", "a=b"], "--wrong-key is for a transport"),
            (["--component", "disk"], "--component 'disk'; allowed: memory"),
            (["--junit", str(self.folder / "no/report.xml")], "cannot be written"),
            (["--list"], "--list takes no file"),
            (["--fast"], "'--fast' is not an option"),
        ]:
            with self.subTest(arguments=arguments):
                self.expect_refused(run(of_tree("store-memory"), *arguments), reason)
        self.expect_refused(run(), "FILE is missing")
        self.expect_refused(run(str(self.folder / "none.so")), "none.so cannot be read: No such file or directory")

    def test_a_plugin_that_lacks_an_option_is_not_judged(self) -> None:
        ended = run(of_tree("hooks-webhook"), "--json")
        self.expect_refused(ended, "webhook cannot be checked: --set: [sink.check] key 'url' is missing")
        self.assertEqual(rules_of(ended.stdout)["sink-answers"]["result"], "skipped")
        self.expect_refused(ANY.run("never-starts"), "create returned CK_CONFLICT (the name is taken)")

    def test_a_required_path_is_a_file_of_the_kit(self) -> None:
        self.assertIn("passed   401", run(of_tree("hooks-file"), "--rule", "sink-answers").stdout)

    def test_each_node_has_options_of_its_own(self) -> None:
        ended = run(of_tree("transport-zmq"), "--rule", "transport-wrong-key", "--set",
                    f"2:key_file={self.folder}/second",
                    "--set", f"key_file={self.folder}/node{{node}}")
        self.assertIn("passed   312", ended.stdout)
        self.assertEqual(sorted(file.name for file in self.folder.iterdir()), ["node1", "node3", "second"])

    def test_the_command_says_how_to_get_a_kit_that_is_missing(self) -> None:
        (self.folder / "bin").mkdir()
        alone = shutil.copy(COMMAND[0], self.folder / "bin")
        shutil.copytree(Path(COMMAND[0]).parents[1] / "lib/clusterkit/bundled", self.folder / "lib/clusterkit/bundled")
        ended = subprocess.run([alone, "check-plugin", "--list"], capture_output=True, text=True, check=False)
        self.expect_refused(ended, " clusterkit_kit` builds it", 1)
