"""upgrade_test.py [TEST...]: mixes the PostgreSQL hook with the released one that TEST_RELEASED_HOOK names."""
import os
import signal
import unittest

from example import HOOK
from hook_calls import HookCalls

RELEASED = os.environ["TEST_RELEASED_HOOK"]


class Upgrade(HookCalls):
    first, second = RELEASED, HOOK

    def test_shares_fences_and_histories_with_the_other_version(self):
        self.assertEqual(self.call("copy", 2, self.b, self.a, hook=self.first), "")
        self.assertEqual(self.call("copy", 2, self.b, self.a, hook=self.second), "")
        self.assertIn("is outdated", self.refused("open", 1, self.a, hook=self.second))
        self.call("open", 3, self.b, hook=self.second)
        self.client(self.b, "INSERT INTO items VALUES (2)")
        self.assertEqual(self.call("copy", 4, self.a, self.b, hook=self.second), "")
        self.call("open", 5, self.a, hook=self.first)
        self.call("drop", 5, self.b, hook=self.first)
        self.assert_states("open", None)
        self.assertEqual(self.client(self.a), [1, 2])

    def test_cleans_up_after_an_abandoned_move_of_the_other_version(self):
        with self.held_copy(2, hook=self.first) as copy:
            copy.send_signal(signal.SIGSTOP)
        self.call("drop", 3, self.b, hook=self.second)
        self.call("open", 3, self.a, hook=self.second)
        copy.send_signal(signal.SIGCONT)
        self.finish(copy, 1)
        self.assert_states("open", None)
        self.assertEqual(self.client(self.a, "SELECT evtname FROM pg_event_trigger"), [])


class Rollback(Upgrade):
    first, second = HOOK, RELEASED


if __name__ == "__main__":
    unittest.main()
