"""Tests the counts that scripts/test prints, and the scripts' behavior on a system without apt."""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
PASSED = "[ RUN      ] A.One\n[       OK ] A.One (0 ms)\n"
SKIPPED = "[ RUN      ] A.Two\na.cpp:1: Skipped\nno disk\n[  SKIPPED ] A.Two (0 ms)\n[  SKIPPED ] A.Two\n"


class Scratch(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))


class Summary(Scratch):
    def summary(self, output, exit_code=0, allowed=None):
        """Runs one entry through the real ctest, and returns the summary's exit code and last line."""
        (self.directory / "output").write_text(output)
        (self.directory / "allowed").write_text(allowed or "")
        (self.directory / "CTestTestfile.cmake").write_text(
            f'add_test(a sh -c "cat output && exit {exit_code}")\n'
            'set_tests_properties(a PROPERTIES SKIP_RETURN_CODE 77)')
        subprocess.run(["ctest", "--output-junit", "results"], cwd=self.directory, capture_output=True)
        ended = subprocess.run([sys.executable, HERE / "summary.py", "results"] + ["allowed"] * bool(allowed),
                               cwd=self.directory, capture_output=True, text=True)
        return ended.returncode, ended.stdout.splitlines()[-1]

    def test_counts_the_cases_of_each_framework(self):
        for output in (PASSED + SKIPPED, "Ran 2 tests in 1s\n\nOK (skipped=1)\n",
                       "# pass 1\n# fail 0\n# cancelled 0\n# skipped 1\n"):
            self.assertEqual(self.summary(output), (0, "1 passed, 0 failed, 1 skipped"), output)

    def test_counts_a_crash_during_or_after_the_cases_as_a_failure(self):
        for output in PASSED + "[ RUN      ] A.Two\n", PASSED:
            self.assertEqual(self.summary(output, 1), (1, "1 passed, 1 failed, 0 skipped"))

    def test_fails_a_skip_whose_reason_is_not_listed(self):
        for output, exit_code in (SKIPPED, 0), ("skipped: no disk\n", 77):
            self.assertEqual(self.summary(output, exit_code, "no disk\n"), (0, "0 passed, 0 failed, 1 skipped"))
            self.assertEqual(self.summary(output, exit_code, "other\n"), (1, "0 passed, 1 failed, 0 skipped"))

    def test_reads_the_reasons_of_unittest_only_from_its_verbose_output(self):
        (self.directory / "a.py").write_text(
            "import unittest\nclass A(unittest.TestCase):\n"
            "    def test_one(self): self.skipTest('no disk')\n"
            "    def test_two(self): print('noise', flush=True); self.skipTest(\"the disk's full\")\n")
        quiet, verbose = (subprocess.check_output([sys.executable, "-B", "-m", "unittest", *options, "a"], text=True,
                                                  cwd=self.directory, stderr=subprocess.STDOUT)
                          for options in ([], ["-v"]))
        both = "no disk\nthe disk's full\n"
        self.assertEqual(self.summary(verbose, 0, both), (0, "0 passed, 0 failed, 2 skipped"))
        self.assertEqual(self.summary(verbose, 0, "no disk\n"), (1, "0 passed, 1 failed, 1 skipped"))
        self.assertEqual(self.summary(verbose + quiet, 0, both), (1, "0 passed, 2 failed, 2 skipped"))


class WithoutApt(Scratch):
    def install(self, *hidden):
        programs = {p.name: p for d in reversed(os.get_exec_path()) if os.access(d, os.R_OK) for p in Path(d).iterdir()}
        for name in programs.keys() - {"apt-get", "dpkg-query", *hidden}:
            (self.directory / name).symlink_to(programs[name])
        return subprocess.run([HERE / "../../scripts/install-deps", "--core"], capture_output=True, text=True,
                              env={**os.environ, "PATH": str(self.directory)})

    def test_continues_when_only_optional_tools_are_missing(self):
        ended = self.install("ccache", "clang++-22", "go")
        self.assertEqual((ended.returncode, ended.stderr), (0, ""))

    def test_names_everything_that_is_missing(self):
        ended = self.install("ninja", "jq")
        self.assertEqual((ended.returncode, ended.stderr.splitlines()[1:]), (1, ["  Ninja", "  jq"]))

    def test_names_a_compiler_and_a_cmake_that_are_too_old(self):
        compiler = shutil.which("g++")
        old = {"cmake": "echo cmake version 4.3.9", "c++": f'{compiler} -U__GNUC__ -D__GNUC__=15 "$@"'}
        for name, command in old.items():
            (self.directory / name).write_text(f"#!/bin/sh\n{command}\n")
            (self.directory / name).chmod(0o755)
        ended = self.install("cmake", "c++")
        named = [line.split()[0] for line in ended.stderr.splitlines()[1:]]
        self.assertEqual((ended.returncode, named), (1, ["GCC", "CMake"]))


if __name__ == "__main__":
    unittest.main()
