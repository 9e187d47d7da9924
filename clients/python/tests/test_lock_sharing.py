"""One blocking Lock that several threads share, and its release after an outage."""

import contextlib
import os
import signal
import threading
import time
import unittest
import warnings
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any
from unittest import mock

import clusterkit
from fake_locks import Locks
from story import TIMEOUT, Gate, Story


class LockStory(Story):
    def setUp(self) -> None:
        self.locks, self.lost = Locks(), Gate()
        self.fake = self.node(self.locks)
        self.other = self.enterContext(ThreadPoolExecutor(1))
        self.cluster = self.client(self.fake.address)
        self.allow_suspends()

    def on_other_thread(self, call: Callable[..., Any], *arguments: object) -> Any:
        return self.other.submit(call, *arguments).result(TIMEOUT)

    def start_waiting(self, call: Callable[..., Any], *arguments: object) -> Future:
        """Starts a call on the other thread, and returns once it waits for its turn."""
        def monotonic() -> float:
            waits.open()
            return time.monotonic()

        waits = Gate()
        with mock.patch("clusterkit.turns.time", monotonic=monotonic):
            waiting = self.other.submit(call, *arguments)
            waits.wait()
        return waiting

    def lose(self) -> None:
        """Lets the holder's TTL pass, and waits for `on_lost`. The cluster keeps the session."""
        self.skipped += 3600
        self.lost.wait()


class SharedLockTest(LockStory):
    def setUp(self) -> None:
        super().setUp()
        self.lock = self.cluster.lock("job", on_lost=self.lost.open)

    def test_any_thread_confirms_and_releases_a_held_lock(self) -> None:
        self.lock.acquire()
        self.assertTrue(self.on_other_thread(self.lock.acquire, 0))
        self.on_other_thread(self.lock.release)
        self.assertEqual((self.lock.held, self.locks.applied), (False, ["release s1", "delete s1"]))

    def test_every_thread_sees_what_another_has_acquired_after_a_loss(self) -> None:
        self.lock.acquire()
        self.lose()
        self.assertTrue(self.on_other_thread(self.lock.acquire, 0))
        self.assertEqual((self.lock.held, self.lock.index, self.lock.fence()["lock_index"]), (True, 2, "2"))
        self.lock.release()
        self.assertEqual(self.locks.sessions, {})

    def test_a_block_runs_at_once_after_the_acquisition_of_another_thread(self) -> None:
        self.lock.acquire()
        self.on_other_thread(self.lock.__enter__)
        self.on_other_thread(self.lock.__exit__, None, None, None)
        self.assertEqual((self.lock.index, self.locks.sessions), (1, {}))

    def test_a_block_waits_for_that_of_another_thread_even_after_a_loss(self) -> None:
        with self.lock:
            self.lose()
            self.locks.expire()
            waiting = self.start_waiting(self.lock.__enter__)
            self.assertEqual((self.lock.held, self.locks.sessions), (False, {}))
        waiting.result(TIMEOUT)
        self.assertEqual((self.lock.held, self.locks.holder), (True, "s2"))

    def test_concurrent_acquisitions_share_one_session(self) -> None:
        rival = self.cluster.lock("job")
        rival.acquire()
        with ThreadPoolExecutor(1) as third:
            first = third.submit(self.lock.acquire, TIMEOUT)
            self.eventually(lambda: self.locks.queue)
            self.assertFalse(self.lock.acquire(0))
            second = self.start_waiting(self.lock.acquire, TIMEOUT)
            rival.release()
        self.assertEqual((first.result(), second.result(), list(self.locks.sessions)), (True, True, ["s2"]))

    def test_a_signal_handler_does_not_wait_for_the_release_that_it_interrupts(self) -> None:
        def respond(asked):
            if asked.query.get("release") == "s1":
                signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
                handled.wait()
            return self.locks(asked)

        handled, lock = Gate(), self.client(self.node(respond).address, timeout=3600).lock("job")
        former = signal.signal(signal.SIGUSR1, lambda *_: (lock.release(), handled.open()))
        self.addCleanup(signal.signal, signal.SIGUSR1, former)
        with lock:
            pass
        self.assertEqual(self.locks.applied, ["release s1", "delete s1"])

    def test_a_block_that_fails_to_begin_or_ends_on_another_thread_admits_the_next(self) -> None:
        with mock.patch.object(self.lock, "acquire", side_effect=KeyboardInterrupt):
            self.assertRaises(KeyboardInterrupt, self.lock.__enter__)
        with contextlib.ExitStack() as stack:
            self.on_other_thread(stack.enter_context, self.lock)
        with contextlib.ExitStack() as stack:
            self.lock.acquire()
            stack.push(self.lock)
        with self.lock:
            self.assertEqual(self.lock.index, 3)
        self.assertEqual(self.locks.sessions, {})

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

    def test_on_lost_acquires_it_again_for_the_holder(self) -> None:
        lock = self.cluster.lock("job", on_lost=lambda: lock.acquire() and self.lost.open())
        with lock:
            self.lose()
            self.assertEqual((lock.held, lock.index), (True, 2))
        self.assertEqual(self.locks.applied, ["delete s1", "release s2", "delete s2"])

    def test_the_threads_of_a_pool_still_act_for_each_other_after_a_loss(self) -> None:
        self.lock.acquire()
        self.lose()
        self.on_other_thread(self.lock.release)
        self.assertTrue(self.on_other_thread(self.lock.acquire, 0))
        self.lock.release()
        self.assertEqual(self.locks.holder, "")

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
        self.lock.__enter__()
        waiting = self.start_waiting(self.lock.__enter__)
        self.cluster.close()
        self.assertIsInstance(waiting.exception(TIMEOUT), clusterkit.Closed)

    def test_a_child_does_not_wait_for_the_threads_of_its_parent(self) -> None:
        rival = self.cluster.lock("job")
        rival.acquire()
        self.other.submit(self.lock.acquire)
        self.eventually(lambda: self.locks.queue)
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
