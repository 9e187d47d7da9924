"""marker_test.py BUILD: tests the file of `service starting --marker` with one real node and no server."""
import json
import os
import subprocess
import sys
import tempfile
import unittest
import urllib.error
import urllib.request
from pathlib import Path

from announcements import interrupt, verdict
from load import DIRECT, Cluster

BUILD = sys.argv.pop(1)
NO_IDENTITY = b"0000000000000000\n"


class Marker(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = cls.enterClassContext(Cluster(BUILD, "cluster.partition_count=1"))
        cluster.seeds = cluster.seeds[:1]
        cls.machine = cluster.new_machine(1)
        cls.machine.start_node()
        cls.machine.cli("wait")

    def setUp(self):
        self.volume = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.file, self.draft = self.volume / "marker", self.volume / "marker.new"
        self.assertEqual(self.start("--complete"), "complete")

    def start(self, *flags):
        return verdict(self.machine, self.file, *flags)

    def expect_refusal(self, path, text, code=1):
        """Also expects that nothing was announced, which would have invalidated the good marker."""
        result = subprocess.run([self.machine.cluster.programs / "clusterkit", "--address", self.machine.address,
                                 "service", "starting", "kv", "--marker", path], capture_output=True, text=True)
        self.assertEqual((result.returncode, result.stdout, result.stderr.count("\n")), (code, "", 1), result.stderr)
        self.assertIn(text, result.stderr)
        self.assertEqual(self.start(), "complete")

    def test_matches_only_at_the_next_start(self):
        old = self.volume / "old"
        os.link(self.file, old)
        self.assertEqual(self.start(), "complete")
        old.rename(self.file)
        self.assertEqual(self.start(), "other_marker")
        self.assertFalse(json.loads(self.machine.cli("service", "starting", "kv"))["complete"])
        self.assertEqual(self.start(), "no_record")
        self.assertEqual(os.listdir(self.volume), ["marker"])

    def replace_by_a_copy(self, content):
        self.file.unlink()
        self.file.write_bytes(content)

    def test_does_not_match_as_a_copy_unless_the_start_is_declared_complete(self):
        if self.file.read_bytes().endswith(NO_IDENTITY):
            self.skipTest("the temporary directory's file system has no stable identities")
        self.replace_by_a_copy(self.file.read_bytes())
        interrupt(self.machine, self.file)
        self.assertEqual(self.start(), "no_marker")
        self.assertEqual(self.start(), "complete")
        self.replace_by_a_copy(self.file.read_bytes())
        self.assertEqual(self.start("--complete"), "complete")
        self.assertEqual(self.start(), "complete")

    def test_matches_without_an_identity_and_keeps_the_released_format(self):
        line = self.file.read_bytes()
        self.assertRegex(line, rb"\Aclusterkit-start-marker [0-9a-f]{16} [0-9a-f]{16}\n\Z")
        self.replace_by_a_copy(line[:-len(NO_IDENTITY)] + NO_IDENTITY)
        self.assertEqual(self.start(), "complete")

    def test_stays_good_through_a_crash_at_each_point(self):
        self.draft.write_bytes(self.file.read_bytes()[:30])
        interrupt(self.machine, self.file)
        pending = self.file.read_bytes()
        interrupt(self.machine, self.file)()
        deliver_late = interrupt(self.machine, self.file)
        self.assertEqual(self.file.read_bytes(), pending)
        self.assertEqual(self.start(), "complete")
        deliver_late()
        self.assertEqual(self.start(), "complete")

    def test_stays_bad_through_a_crash(self):
        self.file.unlink()
        interrupt(self.machine, self.file)()
        self.assertEqual(self.start(), "no_marker")

    def test_says_what_to_do_only_when_the_start_is_incomplete(self):
        command = [self.machine.cluster.programs / "clusterkit", "--address", self.machine.address,
                   "service", "starting", "kv", "--marker", self.file]
        self.assertEqual(subprocess.run(command, capture_output=True, text=True, check=True).stderr, "")
        self.file.unlink()
        self.assertRegex(subprocess.run(command, capture_output=True, text=True, check=True).stderr,
                         "volume is mounted.*clusterkit check")

    def test_counts_as_missing_when_it_is_damaged(self):
        line = self.file.read_bytes()
        for content in b"", line[:5], line[:-1], line[:30] + bytes(28), bytes(4096):
            self.file.write_bytes(content)
            self.assertEqual(self.start(), "no_marker", content)
        self.assertEqual(self.start(), "complete")

    def test_replaces_no_other_file(self):
        for name, marker in ("dump.rdb", "dump.rdb"), ("other.new", "other"):
            (self.volume / name).write_text("REDIS0010")
            self.expect_refusal(self.volume / marker, "other content")
            self.assertEqual((self.volume / name).read_text(), "REDIS0010")
        os.mkfifo(self.volume / "pipe")
        self.expect_refusal(self.volume / "pipe", "not a regular file")

    def test_follows_no_symbolic_link(self):
        for name, marker in ("link", "link"), ("other.new", "other"):
            (self.volume / name).symlink_to("target")
            self.expect_refusal(self.volume / marker, "symbolic link")
        self.assertFalse((self.volume / "target").exists())

    def test_needs_a_directory_and_a_name(self):
        self.expect_refusal(self.volume / "missing/marker", "No such file or directory")
        for path in f"{self.volume}/", "clusterkit.marker":
            self.expect_refusal(path, "--marker needs the absolute path of a file", code=2)

    def test_is_readable_whatever_the_umask(self):
        self.addCleanup(os.umask, os.umask(0o077))
        self.start()
        self.assertEqual(self.file.stat().st_mode & 0o777, 0o644)

    def test_route_refuses_invalid_tokens(self):
        for query in "marker=1", "marker=1&next_marker=1", "next_marker=0", "next_marker=xyz":
            with self.assertRaisesRegex(urllib.error.HTTPError, "400"):
                DIRECT.open(urllib.request.Request(
                    f"http://{self.machine.address}/v1/services/kv/kv/starting?{query}", b""), timeout=60)


if __name__ == "__main__":
    unittest.main()
