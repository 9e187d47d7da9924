"""programs_test.py [TEST...]: tests the PostgreSQL hook with a pg_dump and pg_restore of other versions.

TEST_OTHER_PGBINS lists directories of real programs, separated by colons. Otherwise only their version is simulated.
"""
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from hook_calls import BY_DUMP, HookCalls, major_version


class Programs(HookCalls):
    def reporting(self, version):
        """Returns the variables for programs that work, and print this as their version."""
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in "pg_dump", "pg_restore":
            (directory / name).write_text(f'#!/bin/sh\n[ "$1" != --version ] || {{ echo "{name} {version}"; exit; }}\n'
                                          f'exec {self.b.programs / name} "$@"\n')
            (directory / name).chmod(0o755)
        return {"PATH": str(directory)}

    def assert_refused_early(self, variables, message):
        with self.undisturbed_client(), self.b.connect() as target:
            target.cursor().execute("BEGIN; LOCK pg_database IN SHARE MODE")  # A copy would hang in CREATE DATABASE.
            [line] = self.refused("copy", 2, self.b, self.a, variables=variables).splitlines()
        self.assertRegex(line, message)
        self.assert_states("open", None)

    def test_names_a_pg_restore_that_is_too_new_before_it_copies_anything(self):
        if major_version(self.b) >= 17:
            self.skipTest("no pg_restore is known to be too new for this server")
        for way in "SELECT 'by replication'", BY_DUMP:
            self.client(self.a, way)
            self.assert_refused_early(
                self.reporting("(PostgreSQL) 17.2 (Debian 17.2-1)"),
                f"^pg_restore 17 is too new for PostgreSQL {major_version(self.b)} at {self.b.host}:5432, "
                "which has no transaction_timeout: set PGBIN.* version (15 or )?16$")

    def test_names_a_pg_dump_that_is_too_old_before_it_copies_anything(self):
        version = major_version(self.a)
        self.assert_refused_early(
            self.reporting("(PostgreSQL) 14.9"),
            f"^pg_dump 14 is too old for PostgreSQL {version} at {self.a.host}.*version {version}")

    def test_names_a_missing_program(self):
        self.assert_refused_early({"PATH": "/nonexistent"}, "^cannot run pg_dump: .*PGBIN")

    def test_moves_with_newer_programs_that_suit_the_target(self):
        variables = self.reporting("(PostgreSQL) 16.1" if major_version(self.b) < 17 else "(PostgreSQL) 99beta1")
        self.assertEqual(self.call("copy", 2, self.b, self.a, variables=variables), "")
        self.assert_equal_copies()

    def test_moves_when_a_wrapper_tells_no_version(self):
        self.assertEqual(self.call("copy", 2, self.b, self.a, variables=self.reporting("of my own")), "")
        self.assert_equal_copies()

    def test_needs_no_programs_when_a_call_copies_nothing(self):
        none = {"PATH": "/nonexistent"}
        self.call("copy", 1, self.a, self.b, "recovery", variables=none)
        self.call("copy", 2, self.b, self.a)
        self.call("copy", 2, self.b, self.a, variables=none)
        self.call("open", 3, self.b, variables=none)
        self.call("drop", 3, self.a, variables=none)
        self.assert_states(None, "open")

    @unittest.skipUnless("TEST_OTHER_PGBINS" in os.environ, "run_versions provides the programs of other versions")
    def test_refuses_exactly_the_real_programs_that_fail(self):
        for programs in os.environ["TEST_OTHER_PGBINS"].split(":"):
            with self.subTest(programs):
                self.setUp()
                self.b.sql(f'CREATE DATABASE "by-hand-{self.name}"')
                by_hand = subprocess.run(
                    f"pg_dump -U postgres -h {self.a.host} --format=custom {self.name} | "
                    f"pg_restore -U postgres -h {self.b.host} --exit-on-error -d by-hand-{self.name}",
                    shell=True, env={**os.environ, "PATH": programs}, capture_output=True)
                if by_hand.returncode:
                    self.assert_refused_early({"PATH": programs}, r"^pg_(dump|restore) \d+ is too (old|new) for")
                else:
                    self.assertEqual(self.call("copy", 2, self.b, self.a, variables={"PATH": programs}), "")
                    self.assert_equal_copies()


if __name__ == "__main__":
    unittest.main(verbosity=2)  # This prints the reasons of skipped tests.
