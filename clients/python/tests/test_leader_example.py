"""examples/leader.py waits for the leadership, fences its writes, and resigns on SIGTERM."""

import subprocess
import sys
import threading
import unittest
from pathlib import Path

from fake_locks import Locks
from story import TIMEOUT, Story

EXAMPLE = Path(__file__).resolve().parent.parent / "examples/leader.py"


class LeaderExample(Story):
    def test_takes_over_from_an_expired_leader_and_resigns_on_sigterm(self) -> None:
        locks = Locks()
        node = self.node(locks)
        self.client(node.address).election("leader").campaign("ann")
        command = [sys.executable, "-B", str(EXAMPLE), "bob", node.address]
        bob = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        watchdog = threading.Timer(3 * TIMEOUT, bob.kill)
        watchdog.start()
        self.addCleanup(watchdog.cancel)
        self.addCleanup(bob.kill)

        self.assertEqual(bob.stdout.readline(), "the leader is ann\n")
        locks.expire()
        expected = {"bob leads\n", "the leader is bob\n"}
        for line in bob.stdout:
            expected.discard(line)
            if not expected:
                break
        self.assertFalse(expected)
        self.eventually(lambda: "/v1/kv/report" in node.paths())
        report = next(asked for asked in node.asked if asked.path == "/v1/kv/report")
        self.assertEqual(report.query, {"lock": "leader", "lock_index": "2"})

        bob.terminate()
        self.assertEqual(bob.wait(TIMEOUT), 0)
        self.assertEqual(locks.applied, ["release s2", "delete s2"])


if __name__ == "__main__":
    unittest.main()
