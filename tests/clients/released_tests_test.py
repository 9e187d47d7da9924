"""Tests released_tests.py with builds whose programs are shell scripts."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

KNOWN_CASE = "TestKeysStayReadableWhileNodesJoinAndStop"


class ReleasedTests(unittest.TestCase):
    def passes(self, script: str, commit: str = "6be6c345") -> bool:
        with tempfile.TemporaryDirectory() as directory:
            old, new = Path(directory, "old"), Path(directory, "new")
            for build in (old, new):
                (build / "bin").mkdir(parents=True)
                for program in (build / "bin/clusterkit", build / "bin/clusterkitd"):
                    program.write_text(f"#!/bin/sh\necho {build.name}\n")
                    program.chmod(0o755)
            (old / "test.sh").write_text(script)
            (old / "CTestTestfile.cmake").write_text(f"add_test({KNOWN_CASE} sh test.sh)\n")
            runner = Path(__file__).with_name("released_tests.py")
            done = subprocess.run([sys.executable, runner, commit, old, new, "."], capture_output=True, text=True)
            self.assertNotIn("Traceback", done.stderr)
            self.assertEqual([subprocess.check_output(each) for each in old.glob("bin/*")], [b"old\n"] * 2)
            return done.returncode == 0

    def test_a_difference_excuses_only_its_own_case(self) -> None:
        known, end = f"echo '[  FAILED  ] {KNOWN_CASE}';", "echo '[==========] 2 tests from 1 test suite ran.'; exit 1"
        self.assertTrue(self.passes(known + end))
        self.assertFalse(self.passes(known + end, "0123abcd"))
        self.assertFalse(self.passes(known + "echo '[  FAILED  ] Another.Case';" + end))
        self.assertFalse(self.passes(known + "exit 1"))
        self.assertFalse(self.passes(end))

    def test_only_offline_commands_get_the_new_cli(self) -> None:
        for command, version in (("clusterkitd", "new"), ("clusterkit --json snapshot restore a b", "new"),
                                 ("clusterkit recover a", "new"), ("clusterkit kv get a", "old"),
                                 ("clusterkit snapshot save a", "old")):
            self.assertTrue(self.passes(f'[ "$(bin/{command})" = {version} ]'), command)


if __name__ == "__main__":
    unittest.main()
