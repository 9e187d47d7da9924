"""Waiters and candidates that wait at the server, and what they leave behind when they give up."""

import asyncio
import signal
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import clusterkit
import clusterkit.aio
from fake_locks import Locks, wait_of
from fake_node import HANG_UP, Asked, Reply, refusal
from story import TIMEOUT, Gate, Story
from test_lock_sharing import LockStory

GIVEN_UP = ["release s1", "delete s1"]


def acquisitions(requests: list[Asked]) -> list[Asked]:
    return [asked for asked in requests if "acquire" in asked.query]


class UnnoticedGrant:
    """Grants the first request for the lock, and then calls `interrupt` instead of responding."""

    def __init__(self, story: Story, interrupt) -> None:
        self.locks, self._interrupt, self._ended = Locks(), [interrupt], Gate()
        self.address = story.node(self._respond).address
        story.addCleanup(self._ended.open)

    def _respond(self, asked: Asked) -> Reply | None:
        reply = self.locks(asked)
        if "acquire" not in asked.query or not self._interrupt:
            return reply
        self._interrupt.pop()()
        return self._ended.wait()


class LockQueueTest(LockStory):
    def refusing_first(self, *refusals: Reply | None):
        left = list(refusals)
        return self.node(lambda one: left.pop(0) if left and "acquire" in one.query else self.locks(one))

    def test_a_handover_costs_a_waiter_one_request(self) -> None:
        self.enterContext(mock.patch("clusterkit.term._MAX_WAIT", 60))
        locks = [self.cluster.lock("job", ttl=60) for _ in range(3)]
        locks[0].acquire()
        with ThreadPoolExecutor(2) as threads:
            waits = []
            for lock in locks[1:]:
                waits.append(threads.submit(lock.acquire))
                self.eventually(lambda: len(self.locks.queue) == len(waits))
            for holder, waiting in zip(locks, waits):
                holder.release()
                self.assertTrue(waiting.result(TIMEOUT))
        self.assertEqual([lock.index for lock in locks], [1, 2, 3])
        self.assertEqual(len(self.fake.asked), 3 * 2 + 2 * 2)

    def test_repeats_a_refused_request_after_a_pause_with_the_same_session_and_a_new_key(self) -> None:
        expired = refusal(409, "idempotency_expired", "unknown")
        node = self.refusing_first(refusal(409, "locked"), refusal(409, "lock_delayed"), HANG_UP, expired)
        with mock.patch("clusterkit.term.Pause", return_value=clusterkit.plans.Pause(0)) as pause:
            self.assertTrue(self.client(node.address).lock("job").acquire())
        sent = acquisitions(node.asked)
        self.assertEqual({asked.query["acquire"] for asked in sent}, {"s1"})
        self.assertEqual((len(sent), len({asked.headers["Idempotency-Key"] for asked in sent})), (5, 4))
        self.assertEqual(pause.call_args_list, [mock.call(0.25)] * 3)

    def test_waits_for_at_most_the_ttl_and_the_time_left_and_not_at_all_for_one_try(self) -> None:
        self.cluster.lock("job", ttl=3).acquire()
        self.assertFalse(self.cluster.lock("job").acquire(0))
        self.assertFalse(self.cluster.lock("job").acquire(0.05))
        first, once, timed, *_ = acquisitions(self.fake.asked)
        self.assertEqual((0 < wait_of(first) <= 3, "wait" in once.query), (True, False))
        self.assertLessEqual(wait_of(timed), 0.05)
        self.assertEqual((self.locks.applied, self.locks.queue), (["delete s2", "delete s3"], []))

    def test_a_wait_may_outlast_the_timeout_of_the_client(self) -> None:
        self.cluster.lock("job").acquire()
        with mock.patch.object(self.cluster._nodes, "ask", wraps=self.cluster._nodes.ask) as ask:
            self.cluster._nodes.timeout = 1
            self.locks.expire()
            self.cluster.lock("job").acquire()
        [(_, _, timeout, *_)] = [call.args for call in ask.call_args_list if "acquire" in call.args[1].target]
        self.assertGreater(timeout, 5)

    def test_closing_the_client_gives_up_a_grant_before_it_returns(self) -> None:
        for wait in lambda c: c.lock("job").acquire(), lambda c: c.election("job").campaign("ann"):
            granted = Gate()
            grant = UnnoticedGrant(self, granted.open)
            client = self.client(grant.address)
            waiting = self.other.submit(wait, client)
            granted.wait()
            client.close()
            self.assertEqual(grant.locks.applied, GIVEN_UP)
            self.assertIsInstance(waiting.exception(TIMEOUT), clusterkit.Closed)

    def test_gives_up_a_grant_that_arrives_as_closing_ends_its_session(self) -> None:
        def close(_: int) -> bool:
            self.cluster.close()
            self.skipped += 3600
            return False

        with mock.patch("clusterkit.session.Session.hold", side_effect=close):
            self.assertRaises(clusterkit.Closed, self.cluster.lock("job").acquire)
        self.assertEqual(self.locks.applied, GIVEN_UP)

    def test_ctrl_c_and_a_signal_handler_that_closes_give_up_a_grant(self) -> None:
        def interrupt() -> None:
            signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)

        self.addCleanup(signal.signal, signal.SIGUSR1, signal.getsignal(signal.SIGUSR1))
        closing = clusterkit.Closed, lambda *_: client.close()
        for raised, handler in (KeyboardInterrupt, signal.default_int_handler), closing:
            grant = UnnoticedGrant(self, interrupt)
            client = self.client(grant.address)
            signal.signal(signal.SIGUSR1, handler)
            self.assertRaises(raised, client.lock("job").acquire)
            self.assertEqual(grant.locks.applied, GIVEN_UP)

    def test_a_candidate_ends_an_unanswered_wait_before_it_deletes_its_session(self) -> None:
        self.cluster.election("job").campaign("ann")
        unknown = refusal(409, "unknown_outcome", "unknown")
        node = self.refusing_first(unknown)
        self.refused(lambda: self.client(node.address).election("job").campaign("bob"))
        *_, settled, deleted = node.asked
        self.assertEqual((settled.query, deleted.path), ({"acquire": "s2", "wait": "0ms"}, "/v1/sessions/s2"))

    def test_a_resignation_reads_nothing_if_the_requests_name_their_cluster(self) -> None:
        self.locks.headers = {"X-ClusterKit-Cluster": "000000aa00000001"}
        with self.cluster.election("job").leading("ann"):
            pass
        self.assertEqual([asked.method for asked in self.fake.asked], ["POST", "PUT", "DELETE", "DELETE"])

    def test_an_observer_reads_neither_a_deleted_key_nor_a_change_that_it_has_seen(self) -> None:
        watched = self.node(self.locks)
        election = self.cluster.election("job")
        observer = self.client(watched.address).election("job").observe()
        election.campaign("ann")
        self.assertEqual(observer.next(TIMEOUT).value, b"ann")
        self.assertRaises(TimeoutError, observer.next, 0)
        election.resign()
        self.assertIsNone(observer.next(TIMEOUT))
        self.assertEqual(watched.paths().count("/v1/kv/job"), 1)


class AsyncioLockQueueTest(Story, unittest.IsolatedAsyncioTestCase):
    async def test_closing_the_client_gives_up_a_grant_before_it_returns(self) -> None:
        granted, loop = asyncio.Event(), asyncio.get_running_loop()
        grant = UnnoticedGrant(self, lambda: loop.call_soon_threadsafe(granted.set))
        async with clusterkit.aio.Client(grant.address) as cluster:
            waiting = asyncio.create_task(cluster.lock("job").acquire())
            await asyncio.wait_for(granted.wait(), TIMEOUT)
        self.assertEqual(grant.locks.applied, GIVEN_UP)
        self.assertIsInstance(waiting.exception(), clusterkit.Closed)

    async def test_a_cancelled_waiter_leaves_the_queue_without_another_wait(self) -> None:
        node = self.node(locks := Locks())
        async with clusterkit.aio.Client(node.address) as cluster:
            await cluster.lock("job").acquire()
            waiting = asyncio.create_task(cluster.election("job").campaign("bob"))
            await asyncio.to_thread(self.eventually, lambda: locks.queue)
            waiting.cancel()
            await asyncio.wait([waiting])
        self.assertEqual(acquisitions(node.asked)[-1].query["wait"], "0ms")
        self.assertEqual((locks.queue, locks.applied), ([], ["delete s2"]))


if __name__ == "__main__":
    unittest.main()
