"""Which node a client asks next."""

import asyncio
import sys
import unittest
from collections.abc import Awaitable
from unittest.mock import patch

import clusterkit.aio
from clusterkit.access import Access
from clusterkit.addresses import checked_address
from clusterkit.aio.calls import Calls
from clusterkit.endpoints import Endpoints
from fake_node import HANG_UP, Asked, FakeNode, Reply, one_by_one, refusal
from story import TIMEOUT, Gate, Story

CLUSTER = {"X-ClusterKit-Cluster": "aaaaaaaa00010001"}
QUIET = {"changes": [], "cursor": "1"}
SYNCED = Reply({"changes": [{"change": "synced"}], "cursor": "2"}, headers=CLUSTER)


class FailoverTest(Story):
    def freezing_node(self) -> FakeNode:
        """It responds only to the first request of a watch."""
        thaw = Gate()

        def answers(asked: Asked) -> Reply:
            if asked.path != "/v1/watch" or "cursor" in asked.query:
                thaw.wait()
            return Reply(QUIET, headers=CLUSTER)

        node = self.node(answers)
        self.addCleanup(thaw.open)
        return node

    async def cancel_at(self, node: FakeNode, call: Awaitable[object]) -> None:
        before, task = len(node.asked), asyncio.ensure_future(call)
        await asyncio.to_thread(self.eventually, lambda: len(node.asked) > before)
        task.cancel()
        await asyncio.wait([task])

    def test_leaves_the_node_of_a_cancelled_call(self) -> None:
        frozen, well = self.freezing_node(), self.node(one_by_one(Reply(b"x")))

        async def story() -> None:
            async with clusterkit.aio.Client([frozen.address, well.address]) as client:
                await self.cancel_at(frozen, client.get("k"))
                await client.get("k")

        asyncio.run(story())
        self.assertEqual((len(frozen.asked), len(well.asked)), (1, 1))

    def test_leaves_a_silent_node_although_each_poll_is_cancelled(self) -> None:
        frozen, well = self.freezing_node(), self.node(one_by_one(SYNCED))

        async def story() -> None:
            async with clusterkit.aio.Client([frozen.address, well.address]) as client:
                watch = await client.watch("k")
                for _ in range(2):
                    await self.cancel_at(frozen, watch.next())
                await watch.next()

        asyncio.run(story())
        self.assertEqual((len(frozen.asked), len(well.asked)), (3, 1))

    @patch("clusterkit.feed.MAX_POLL_WAIT", 0.0)
    def test_a_quiet_watch_stays_with_its_node(self) -> None:
        quiet = Reply(QUIET, headers=CLUSTER)
        first, other = self.node(one_by_one(quiet, quiet, SYNCED)), self.node(one_by_one(SYNCED))
        self.client(first.address, other.address).watch("k").next(TIMEOUT)
        self.assertEqual((len(first.asked), len(other.asked)), (3, 0))

    def test_a_first_write_keeps_the_index_from_before_its_first_attempt(self) -> None:
        expired = refusal(409, "idempotency_expired", "unknown")
        node = self.node(one_by_one(HANG_UP, refusal(503, "no_leader"), expired))
        node.health = Reply(index=41)
        with self.assertRaises(clusterkit.ClusterKitError) as raised:
            self.client(node.address).set("k", "v")
        self.assertEqual(raised.exception.outcome, clusterkit.Outcome.UNKNOWN)
        self.assertEqual([one.headers["X-ClusterKit-Index"] for one in node.asked], ["41"] * 3)

    def test_writes_behind_a_proxy_that_has_a_health_route_of_its_own(self) -> None:
        expired = Reply(refusal(409, "idempotency_expired", "unknown").body, 409, index=90)
        node = self.node(one_by_one(expired, Reply({"version": 91})))
        node.health = Reply(b"ok", index=None)
        self.client(node.address).set("k", "v")
        self.assertEqual([one.headers["X-ClusterKit-Index"] for one in node.asked], ["1", "90"])

    def test_members_replace_former_ones_and_keep_tls(self) -> None:
        endpoints = Endpoints([checked_address("https://a:1")])
        endpoints.learn("a:1,b:1,c:1")
        endpoints.learn("c:1,d:1,http://e:1,nonsense")
        self.assertEqual([str(one.address) for one in endpoints.all], [f"https://{n}:1" for n in "adc"])

    def test_retries_only_a_gateway_between_failed_nodes(self) -> None:
        cases = ("g", True, "gagbgcg"), ("g", False, "gabgcdg"), ("a", True, "abcdeab")
        for given, refuses, expected in cases:
            endpoints, place, attempts = Endpoints([checked_address(f"{given}:1")]), 0, ""
            endpoints.learn("a:1,b:1,c:1,d:1,e:1")
            endpoints.all[0].refuses = refuses
            for now in range(7):
                attempts += str(endpoints.all[place].address).removesuffix(":1")[-1]
                endpoints.all[place].failed_at = now
                place = endpoints.choose(place + 1)
            self.assertEqual(attempts, expected)

    def test_a_task_knows_itself_from_its_first_step(self) -> None:
        calls = Calls(Access())

        def work():
            self.assertTrue(calls.is_in_task)
            yield from ()

        async def story() -> None:
            if sys.version_info >= (3, 12):
                asyncio.get_running_loop().set_task_factory(asyncio.eager_task_factory)
            await calls.start(work(), "work", self.fail)

        asyncio.run(story())


if __name__ == "__main__":
    unittest.main()
