"""One blocking Lock that several threads share, and its release after an outage."""

import contextlib
import os
import threading
import unittest
import warnings
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest import mock

import clusterkit
from clusterkit.clock import lease_clock
from fake_locks import Locks
from story import TIMEOUT, Gate, Story


class LockStory(Story):
    def setUp(self) -> None:
        self.locks, self.lost = Locks(), Gate()
        self.fake = self.node(self.locks)
        self.other = self.enterContext(ThreadPoolExecutor(1))
        self.cluster = self.client(self.fake.address)
        self.enterContext(mock.patch("clusterkit.session.MAX_SLEEP", 0.01))
        self.skipped = 0
        self.enterContext(mock.patch("clusterkit.session.lease_clock", lambda: lease_clock() + self.skipped))

    def on_other_thread(self, call: Callable[..., Any], *arguments: object) -> Any:
        return self.other.submit(call, *arguments).result(TIMEOUT)

    def lose(self) -> None:
        """Lets the holder's TTL pass, and waits for `on_lost`. The cluster keeps the session."""
        self.skipped += 3600
        self.lost.wait()


class SharedLockTest(LockStory):
    def setUp(self) -> None:
        super().setUp()
        self.lock = self.cluster.lock("job", on_lost=self.lost.open)

    def test_another_thread_waits_until_the_holder_has_released(self) -> None:
        with self.lock:
            self.assertFalse(self.on_other_thread(self.lock.acquire, 0.02))
            self.on_other_thread(self.lock.release)
            self.assertTrue(self.lock.held, "a thread that was not admitted releases nothing")
            waiting = self.other.submit(self.lock.acquire)
        self.assertTrue(waiting.result(TIMEOUT))
        self.assertEqual((self.locks.applied, self.locks.holder), (["release s1", "delete s1"], "s2"))

    def test_only_the_outermost_block_releases(self) -> None:
        with self.lock:
            with self.lock:
                pass
            self.assertEqual((self.lock.held, self.locks.holder), (True, "s1"))
        self.assertEqual(self.locks.holder, "")

    def test_acquisitions_are_not_counted(self) -> None:
        self.assertTrue(self.lock.acquire() and self.lock.acquire(0))
        self.lock.release()
        self.assertEqual(self.locks.holder, "")
        self.assertTrue(self.lock.acquire(5))
        with self.lock:
            pass
        self.assertEqual((self.locks.holder, self.lock.index), ("", 2))

    def test_threads_may_take_turns_to_acquire_and_release(self) -> None:
        self.lock.acquire()
        self.assertTrue(self.on_other_thread(lambda: self.lock.held))
        self.on_other_thread(self.lock.release)
        self.assertTrue(self.on_other_thread(self.lock.acquire, 0))
        self.lock.release()
        self.assertEqual(self.locks.holder, "")
        stack = contextlib.ExitStack()
        stack.enter_context(self.lock)
        self.on_other_thread(stack.close)
        self.assertEqual(self.locks.holder, "")

    def test_a_thread_that_has_lost_it_neither_sees_nor_releases_the_next_hold(self) -> None:
        with self.lock:
            self.lose()
            self.locks.expire()
            self.assertTrue(self.on_other_thread(self.lock.acquire, TIMEOUT))
            self.assertEqual((self.lock.held, self.lock.index), (False, 1))
            self.assertEqual(self.lock.fence()["lock_index"], "1")
        self.assertEqual(self.on_other_thread(lambda: (self.lock.held, self.lock.index)), (True, 2))
        self.assertEqual(self.locks.holder, "s2")

    def test_on_lost_acquires_it_again_for_the_holder(self) -> None:
        lock = self.cluster.lock("job", on_lost=lambda: lock.acquire() and self.lost.open())
        with lock:
            self.lose()
            self.assertEqual((lock.held, lock.index), (True, 2))
        self.assertEqual(self.locks.applied, ["delete s1", "release s2", "delete s2"])

    def test_a_thread_that_has_competed_neither_sees_nor_releases_the_next_hold(self) -> None:
        self.lock.acquire()
        self.assertFalse(self.on_other_thread(self.lock.acquire, 0))
        self.lock.release()
        self.assertTrue(self.on_other_thread(self.lock.acquire, 0))
        self.lock.release()
        self.assertEqual((self.lock.held, self.lock.index, self.locks.holder), (False, 1, "s2"))

    def test_an_interrupted_waiter_releases_nothing(self) -> None:
        self.on_other_thread(self.lock.acquire)
        with mock.patch("threading.Condition.wait", side_effect=KeyboardInterrupt):
            self.assertRaises(KeyboardInterrupt, self.lock.acquire)
        self.lock.release()
        self.assertEqual(self.locks.holder, "s1")

    def test_an_exit_stack_with_a_lost_lock_does_not_close_the_block_of_another_thread(self) -> None:
        with contextlib.ExitStack() as stack:
            self.lock.acquire()
            stack.push(self.lock)
            self.lose()
            self.locks.expire()
            self.on_other_thread(self.lock.__enter__)
        self.assertEqual(self.locks.holder, "s2")

    def test_the_threads_of_a_pool_still_act_for_each_other_after_a_loss(self) -> None:
        self.lock.acquire()
        self.lose()
        self.on_other_thread(self.lock.release)
        self.assertTrue(self.on_other_thread(self.lock.acquire, 0))
        self.lock.release()
        self.assertEqual(self.locks.holder, "")

    def test_a_release_in_on_lost_does_not_give_the_holder_the_next_hold(self) -> None:
        lock = self.cluster.lock("job", on_lost=lambda: (lock.release(), self.lost.open()))
        lock.acquire()
        self.lose()
        self.assertTrue(self.on_other_thread(lock.acquire, 0))
        lock.release()
        self.assertEqual(self.locks.holder, "s2")

    def test_a_timer_acquires_it_again_for_the_holder(self) -> None:
        with self.lock:
            self.lose()
            self.locks.expire()
            timer = threading.Timer(0, self.lock.acquire)
            timer.start()
            timer.join()
            self.assertEqual((self.lock.held, self.lock.index), (True, 2))
        self.assertEqual(self.locks.holder, "")

    def test_a_program_may_set_the_index_and_wrap_release(self) -> None:
        self.lock.index = 7
        self.assertEqual((self.lock.fence()["lock_index"], self.lock.held), ("7", False))
        with mock.patch.object(self.lock, "release", wraps=self.lock.release) as release, self.lock:
            self.assertEqual(self.lock.index, 1)
        release.assert_called_once()

    def test_closing_the_client_ends_the_wait_for_another_thread(self) -> None:
        self.lock.acquire()
        waiting = self.other.submit(self.lock.acquire)
        self.cluster.close()
        self.assertIsInstance(waiting.exception(TIMEOUT), clusterkit.Closed)

    def test_a_child_does_not_wait_for_the_threads_of_its_parent(self) -> None:
        rival = self.cluster.lock("job")
        rival.acquire()
        self.other.submit(self.lock.acquire)
        self.eventually(lambda: "/v1/events" in self.fake.paths())
        with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
            child = os.fork()
        if child == 0:
            with contextlib.suppress(BaseException):
                self.lock.acquire(0)
            os._exit(0)
        os.waitpid(child, 0)
        self.assertEqual((self.locks.applied, self.locks.holder), (["delete s3"], "s1"))


class BackgroundReleaseTest(LockStory):
    def test_a_failed_release_is_retried_before_the_session_is_deleted(self) -> None:
        lock = self.client(self.fake.address, timeout=0.3).lock("job")
        lock.acquire()
        self.locks.is_down = True
        self.assertTrue(self.refused(lock.release).is_outage)
        self.assertNotIn("/v1/sessions/s1", self.fake.paths())
        self.locks.is_down = False
        self.assertTrue(lock.acquire(TIMEOUT))
        self.eventually(lambda: self.locks.applied == ["release s1", "delete s1"])
        self.assertEqual(self.locks.holder, "s2")

    def test_the_release_of_a_lost_lock_only_deletes_the_session_and_retries_that(self) -> None:
        lock = self.cluster.lock("job", on_lost=self.lost.open)
        lock.acquire()
        self.lose()
        self.assertEqual(self.locks.holder, "s1")
        self.locks.is_down = True
        with mock.patch("clusterkit.releases.CLEANUP_TIMEOUT", 0.02):
            lock.release()
        self.locks.is_down = False
        self.eventually(lambda: "delete s1" in self.locks.applied)
        self.assertEqual(self.locks.applied, ["delete s1"])

    def test_an_acquisition_without_a_response_is_released(self) -> None:
        self.locks.drops_acquisitions = True
        self.refused(lambda: self.client(self.fake.address, timeout=0.3).lock("job").acquire(0))
        self.eventually(lambda: self.locks.applied == ["release s1", "delete s1"])


if __name__ == "__main__":
    unittest.main()
