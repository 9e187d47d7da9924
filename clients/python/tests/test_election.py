"""Elections, with and without asyncio."""

import asyncio
import unittest
from unittest import mock

import clusterkit.aio
from clusterkit import Leader
from fake_locks import Locks
from fake_node import Reply, refusal
from story import TIMEOUT, Gate, Story
from test_lock_sharing import LockStory


class ElectionTest(LockStory):
    def setUp(self) -> None:
        super().setUp()
        self.election = self.cluster.election("job", on_lost=self.lost.open)

    def test_resigns_with_a_fenced_delete_before_the_session_is_deleted(self) -> None:
        with self.election.leading("ann"):
            expected = {"name": "", "ttl": "15000ms", "lock_delay": "15000ms", "behavior": "delete"}
            self.assertEqual(self.locks.sessions["s1"], expected)
            self.assertEqual((self.election.leads, self.election.leader()), (True, Leader(b"ann", 1)))
        deleted = self.fake.asked[-2]
        self.assertEqual((deleted.method, deleted.query), ("DELETE", {"lock": "job", "lock_index": "1"}))
        self.assertEqual(self.locks.applied, ["release s1", "delete s1"])
        self.assertIsNone(self.election.leader(), "a value without a lock is no leader")

    def test_refuses_an_empty_value_and_a_second_campaign(self) -> None:
        self.assertRaisesRegex(ValueError, "at least one byte", self.election.campaign, "")
        self.assertRaisesRegex(TypeError, "value 7", self.election.campaign, 7)
        self.election.campaign("ann")
        self.assertRaisesRegex(RuntimeError, "already", self.election.campaign, "bob")
        self.assertTrue(self.election.leads)

    def test_resigning_without_the_leadership_is_no_error(self) -> None:
        self.election.resign()
        self.election.campaign("ann")
        self.locks.expire()
        self.cluster.election("job").campaign("bob")
        self.election.resign()
        self.assertEqual(self.election.leader(), Leader(b"bob", 2))

    def test_resigning_spares_another_leader_with_the_same_fencing_token(self) -> None:
        self.election.campaign("ann")
        self.locks.expire()
        self.locks.index = 0  # The cluster was bootstrapped again.
        self.cluster.election("job").campaign("bob")
        self.election.resign()
        self.assertEqual(self.election.leader(), Leader(b"bob", 1))

    def test_refuses_a_ttl_of_zero_before_any_request(self) -> None:
        for create in (self.cluster.election, self.cluster.lock):
            self.assertRaisesRegex(ValueError, "ttl 0: expected 1 to", create, "job", ttl=0)
        self.assertRaisesRegex(ValueError, "ttl 0: expected 1 to", self.cluster.ephemeral_session, ttl=0)
        self.assertEqual(self.fake.asked, [])

    def test_all_threads_act_for_one_candidate(self) -> None:
        self.election.campaign("ann")
        self.assertRaisesRegex(RuntimeError, "already", self.on_other_thread, self.election.campaign, "b", 0)
        self.assertEqual(self.election.leader(), Leader(b"ann", 1))
        self.on_other_thread(self.election.resign)
        self.assertEqual((self.election.leads, self.locks.sessions), (False, {}))

    def test_a_block_waits_for_that_of_another_thread_even_after_a_loss(self) -> None:
        block = self.election.leading("bob")
        with self.election.leading("ann"):
            self.lose()
            self.locks.expire()
            waiting = self.start_waiting(block.__enter__)
            self.assertEqual((self.election.leads, self.locks.sessions), (False, {}))
        waiting.result(TIMEOUT)
        self.assertEqual(self.election.leader(), Leader(b"bob", 2))
        block.__exit__(None, None, None)

    def test_a_campaign_after_a_loss_resigns_first(self) -> None:
        self.election.campaign("ann")
        self.lose()
        self.assertTrue(self.election.campaign("ann", 0))
        self.assertEqual((self.locks.applied, self.election.index), (["release s1", "delete s1"], 2))

    def test_a_campaign_without_a_response_is_withdrawn_after_the_outage(self) -> None:
        def responses(asked):
            reply = self.locks(asked)
            self.locks.is_down |= reply is None
            return reply

        self.locks.drops_acquisitions = True
        election = self.client(self.node(responses).address, timeout=0.3).election("job")
        with mock.patch("clusterkit.releases.CLEANUP_TIMEOUT", 0.02):
            self.refused(lambda: election.campaign("ann", 0))
        self.locks.is_down = False
        self.eventually(lambda: self.locks.applied == ["release s1", "delete s1"])

    def test_a_forbidden_campaign_only_deletes_its_session(self) -> None:
        forbidden = refusal(403, "forbidden")
        node = self.node(lambda asked: forbidden if asked.path == "/v1/kv/job" else self.locks(asked))
        election = self.client(node.address).election("job")
        with self.assertNoLogs("clusterkit"):
            self.assertEqual(self.refused(lambda: election.campaign("ann")).code, "forbidden")
        self.assertEqual(self.locks.applied, ["delete s1"])

    def test_an_observer_gets_each_different_state_across_an_outage(self) -> None:
        observer = self.election.observe()
        self.assertIsNone(observer.next(TIMEOUT))
        self.election.campaign("ann")
        self.assertEqual(observer.next(TIMEOUT), Leader(b"ann", 1))
        self.assertRaises(TimeoutError, observer.next, 0)
        self.locks.is_down = True
        self.locks.expire()
        self.assertRaises(TimeoutError, observer.next, 0)
        self.assertEqual(observer.problem.code, "no_leader")
        self.locks.is_down = False
        self.assertIsNone(observer.next(TIMEOUT))
        self.cluster.close()
        self.assertEqual(list(observer), [])

    def test_an_observer_raises_a_permanent_error(self) -> None:
        watch, forbidden = Reply({"changes": [], "cursor": "1"}), refusal(403, "forbidden")
        node = self.node(lambda asked: watch if asked.path == "/v1/watch" else forbidden)
        observer = self.client(node.address).election("job").observe()
        self.assertEqual(self.refused(observer.next).code, "forbidden")


class AsyncioElectionTest(Story, unittest.IsolatedAsyncioTestCase):
    async def test_a_cancelled_leader_resigns_and_a_second_task_is_refused(self) -> None:
        async def lead() -> None:
            async with election.leading("ann"):
                elected.set()
                await asyncio.Future()

        locks, elected = Locks(), asyncio.Event()
        async with clusterkit.aio.Client(self.node(locks).address) as cluster:
            election = cluster.election("job")
            observer, leader = await election.observe(), asyncio.create_task(lead())
            await asyncio.wait_for(elected.wait(), TIMEOUT)
            self.assertEqual(await anext(observer), Leader(b"ann", 1))
            with self.assertRaises(RuntimeError):
                await election.campaign("bob")
            leader.cancel()
            self.assertIsNone(await observer.next(TIMEOUT))
            await asyncio.wait([leader])
        self.assertEqual(locks.applied, ["release s1", "delete s1"])

    async def test_a_second_resignation_waits_for_the_first(self) -> None:
        locks = Locks()
        async with clusterkit.aio.Client(self.node(locks).address) as cluster:
            election = cluster.election("job")
            await election.campaign("ann")
            both = [asyncio.create_task(election.resign()) for _ in range(2)]
            await asyncio.wait(both, return_when=asyncio.FIRST_COMPLETED)
            self.assertEqual(locks.applied, ["release s1", "delete s1"])
            await asyncio.gather(*both)

    async def test_a_cancelled_campaign_settles_its_request_before_it_resigns(self) -> None:
        def responses(asked):
            if "acquire" in asked.query:
                keys.append(asked.headers["Idempotency-Key"])
                if len(keys) == 1:  # This request is still on its way when the campaign is cancelled.
                    loop.call_soon_threadsafe(campaign.cancel)
                    return ended.wait()
            return locks(asked)

        locks, keys, ended, loop = Locks(), [], Gate(), asyncio.get_running_loop()
        async with clusterkit.aio.Client(self.node(responses).address) as cluster:
            campaign = asyncio.create_task(cluster.election("job").campaign("ann"))
            await asyncio.wait([campaign])
            ended.open()
        self.assertEqual((keys[1:], locks.applied), (keys[:1], ["release s1", "delete s1"]))


if __name__ == "__main__":
    unittest.main()
