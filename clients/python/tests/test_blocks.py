"""The end of a `with` block whose body has raised, while the cluster has no quorum."""

import asyncio
import unittest
from unittest import mock

import clusterkit
import clusterkit.aio
from fake_locks import Locks
from fake_node import Reply
from story import TIMEOUT, Story

HOLDING_BLOCKS = [lambda cluster: cluster.lock("job"), lambda cluster: cluster.election("job").leading("ann")]


class BlockStory(Story):
    def setUp(self) -> None:
        for name in ("blocks._EXIT_TIMEOUT", "session.CLEANUP_TIMEOUT"):
            self.enterContext(mock.patch(f"clusterkit.{name}", 0.02))

    def new_cluster(self) -> tuple[Locks, str]:
        def respond(asked):
            return Reply({"node": "n1"}) if "/services/" in asked.path and not locks.is_down else locks(asked)

        locks = Locks()
        return locks, self.node(respond).address

    def cluster_with_outage(self) -> tuple[Locks, str]:
        """An outage that the test begins lasts for three requests, which is beyond the limit of an exit."""
        def respond(asked):
            reply = locks(asked)
            if locks.is_down:
                refused.append(asked)
                locks.is_down = len(refused) < 3
            return reply

        locks, refused = Locks(), []
        return locks, self.node(respond).address


class BlockTest(BlockStory):
    def blocks(self, timeout: float, services_timeout: float | None = None):
        for make in (
            lambda cluster, services: cluster.election("job").leading("ann"),
            lambda cluster, services: services.register("web"),
            lambda cluster, services: cluster.lock("job"),
        ):
            locks, address = self.new_cluster()
            services = self.enterContext(clusterkit.Services(address, services_timeout or timeout))
            yield locks, make(self.client(address, timeout=timeout), services)

    def test_an_exit_propagates_and_the_failed_cleanup_is_logged(self) -> None:
        for kind in (SystemExit, KeyboardInterrupt):
            for locks, block in self.blocks(0.3, services_timeout=3600):
                with self.assertLogs("clusterkit") as log, self.assertRaises(kind), block:
                    locks.is_down = True
                    raise kind
                self.assertIn("has failed: no_leader", log.output[0])

    def test_an_exit_waits_through_an_outage_for_the_release_and_the_resignation(self) -> None:
        for make in HOLDING_BLOCKS:
            locks, address = self.cluster_with_outage()
            with self.assertNoLogs("clusterkit"), self.assertRaises(SystemExit), make(self.client(address)):
                locks.is_down = True
                raise SystemExit
            self.assertEqual(locks.applied[:1], ["release s1"])

    def test_another_exception_propagates_from_all_blocks_but_that_of_a_lock(self) -> None:
        kinds = KeyError, KeyError, clusterkit.ClusterKitError
        for kind, (locks, block) in zip(kinds, self.blocks(0.3)):
            with mock.patch("clusterkit.blocks._log"), self.assertRaises(kind), block:
                locks.is_down = True
                raise KeyError

    def test_a_failed_resignation_is_raised_if_the_body_has_not_raised(self) -> None:
        locks, block = next(self.blocks(0.3))
        with self.assertRaises(clusterkit.ClusterKitError) as raised, block:
            locks.is_down = True
        self.assertEqual(raised.exception.outcome, "not_applied")


class AsyncioBlockTest(BlockStory, unittest.IsolatedAsyncioTestCase):
    async def test_a_cancellation_propagates_from_all_blocks(self) -> None:
        async def program() -> None:
            async with (
                clusterkit.aio.Services(address, 3600) as services,
                clusterkit.aio.Client(address, 0.5) as cluster,
                clusterkit.aio.Client(other_address, 0.5) as other,
                await services.register("web"),
                await cluster.ephemeral_session(),
                cluster.election("job").leading("ann"),
                other.lock("job"),
            ):
                locks.is_down = other_locks.is_down = True
                task.cancel()
                await asyncio.Future()

        (locks, address), (other_locks, other_address) = self.new_cluster(), self.new_cluster()
        with self.assertLogs("clusterkit") as log:
            task = asyncio.create_task(program())
            await asyncio.wait([task], timeout=TIMEOUT)
        self.assertEqual((task.cancelled(), len(log.output)), (True, 3))

    async def test_a_cancellation_waits_through_an_outage_for_the_release_and_the_resignation(self) -> None:
        async def program() -> None:
            async with clusterkit.aio.Client(address, TIMEOUT) as cluster, make(cluster):
                locks.is_down = True
                task.cancel()
                await asyncio.Future()

        for make in HOLDING_BLOCKS:
            locks, address = self.cluster_with_outage()
            with self.assertNoLogs("clusterkit"):
                task = asyncio.create_task(program())
                await asyncio.wait([task], timeout=TIMEOUT)
            self.assertEqual((task.cancelled(), locks.applied[:1]), (True, ["release s1"]))


if __name__ == "__main__":
    unittest.main()
