"""The history file of a sharded store tells itself from its copies."""

import shutil
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from clusterkit.sharding.history_file import Found, HistoryFile

RELEASED_TEXT = (
    "ClusterKit: the store beside this file has every write that it took. Leave this file out of backups.\n"
)


class HistoryFileTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data = self.root / "data"
        self.data.mkdir()
        self.path = self.data / "history"
        self.history = HistoryFile(self.path)
        self.history.create()
        if self.path.read_text() == RELEASED_TEXT:
            self.skipTest("the temporary directory's file system has no stable identities")

    def restore_from_a_backup(self):
        shutil.copytree(self.data, self.root / "backup")
        shutil.rmtree(self.data)
        shutil.copytree(self.root / "backup", self.data)

    def test_is_the_original_after_its_directory_is_renamed(self):
        moved = self.data.rename(self.root / "moved")
        self.assertEqual(HistoryFile(moved / "history").find(), Found.ORIGINAL)

    def test_is_a_copy_after_a_restore_until_it_is_created_again(self):
        self.restore_from_a_backup()
        self.assertEqual(self.history.find(), Found.COPY)
        self.history.create()
        self.assertEqual(self.history.find(), Found.ORIGINAL)

    def test_is_trusted_on_a_file_system_without_identities(self):
        self.restore_from_a_backup()
        with mock.patch("fcntl.ioctl", side_effect=OSError):
            self.assertEqual(self.history.find(), Found.ORIGINAL)

    def test_without_an_identity_is_the_original_and_gets_one(self):
        self.path.write_text(RELEASED_TEXT)
        self.assertEqual(self.history.find(), Found.ORIGINAL)
        self.history.create()
        self.assertTrue(self.path.read_text().startswith(RELEASED_TEXT))
        self.restore_from_a_backup()
        self.assertEqual(self.history.find(), Found.COPY)
