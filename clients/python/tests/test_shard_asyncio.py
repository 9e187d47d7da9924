"""What only the shard for asyncio has to get right."""

import asyncio
import functools
import sys
import threading
import unittest

import clusterkit
import clusterkit.aio
from fake_program_node import drop, merge
from test_asyncio import AsyncStory
from test_shard import ShardStory


async def nothing(*_: object) -> None:
    pass


class AsyncShardTest(ShardStory, AsyncStory):
    async def asyncSetUp(self) -> None:
        self.cluster = self.async_client(self.fake.address)

    async def started(self, merge=nothing, drop=nothing) -> clusterkit.aio.Shard:
        shard = self.cluster.shard("kv", merge=merge, drop=drop)
        await shard.start()
        return shard

    async def test_calls_are_awaited_and_the_route_is_a_plain_function(self) -> None:
        called = []

        async def note(*arguments: str) -> None:
            called.append(arguments)

        self.program.calls = [merge("1", "partition-7", "b:1"), drop("2", "partition-9")]
        async with self.cluster.shard("kv", merge=note, drop=functools.partial(note, "drop")) as shard:
            self.assertEqual(shard.route("key").replicas, ("b:7000", "c:7000"))
            await self.soon(lambda: self.program.results == {"1": None, "2": None})
        self.assertEqual(called, [("partition-7", "b:1"), ("drop", "partition-9")])
        self.assertEqual(len(self.program.sign_offs), 1)

    async def test_a_call_that_swallows_its_one_cancellation_has_no_result(self) -> None:
        began, may_return, cancellations = asyncio.Event(), asyncio.Event(), []

        async def copy(partition: str, source: str) -> None:
            began.set()
            while not may_return.is_set():
                try:
                    await may_return.wait()
                except asyncio.CancelledError:
                    cancellations.append(partition)

        self.program.calls = [merge("1")]
        await self.started(copy)
        await began.wait()
        self.program.calls, count = [], len(self.program.reports)
        await self.soon(lambda: len(self.program.reports) > count + 3)
        self.assertEqual(self.program.reports[-1]["running"], ["1"])
        may_return.set()
        await self.soon(lambda: not self.program.reports[-1]["running"])
        self.assertEqual((cancellations, self.program.results), (["partition-0"], {}))

    async def test_a_drop_that_awaits_a_thread_counts_as_running_until_the_thread_ends(self) -> None:
        may_return = threading.Event()
        self.addCleanup(may_return.set)

        async def delete(partition: str) -> None:
            await asyncio.to_thread(may_return.wait)

        self.program.calls = [drop("1")]
        await self.started(drop=delete)
        await self.soon(lambda: self.program.reports[-1]["running"] == ["1"])
        self.program.calls, count = [], len(self.program.reports)
        await self.soon(lambda: len(self.program.reports) > count + 3)
        self.assertEqual(self.program.reports[-1]["running"], ["1"])
        may_return.set()
        await self.soon(lambda: not self.program.reports[-1]["running"])
        self.assertEqual(self.program.results, {})

    async def test_an_own_cancellation_and_a_forgotten_await_are_failures(self) -> None:
        async def copy(partition: str, source: str) -> None:
            raise asyncio.CancelledError

        async def forget(partition: str) -> object:
            return nothing()

        self.program.calls = [merge("1"), drop("2", "partition-1")]
        with self.assertLogs("clusterkit", "ERROR"):
            await self.started(copy, forget)
            await self.soon(lambda: len(self.program.results) == 2)
        self.assertEqual(self.program.results["1"], "CancelledError")
        self.assertIn("type coroutine", self.program.results["2"])

    async def test_a_plain_function_is_refused(self) -> None:
        with self.assertRaisesRegex(TypeError, "async def drop"):
            self.cluster.shard("kv", merge=nothing, drop=lambda partition: None)

    async def test_a_cancelled_start_signs_off(self) -> None:
        self.program.admission = {"admitted": False}
        start = asyncio.create_task(self.started())
        await self.soon(lambda: self.program.reports)
        await self.cancel(start)
        self.assertEqual(len(self.program.sign_offs), 1)

    async def test_a_cancelled_close_of_the_client_continues_and_leaves_no_task(self) -> None:
        before, response = asyncio.all_tasks(), self.gate()
        self.program.intercept = lambda asked, usual: (asked.method == "DELETE" and response.wait()) or usual
        shard = await self.started()
        with self.assertNoLogs("clusterkit"):
            closing = asyncio.create_task(self.cluster.close())
            await self.soon(lambda: self.program.sign_offs)
            await self.cancel(closing)
            response.open()
            await shard.close()
        self.assertLessEqual(asyncio.all_tasks(), before | {asyncio.current_task()})

    async def test_a_task_of_a_callback_may_close_the_shard(self) -> None:
        returned = asyncio.Event()

        async def close() -> None:
            await shard.close()
            returned.set()

        async def stop(partition: str) -> None:
            await asyncio.wait([asyncio.create_task(close())])

        shard = await self.started(drop=stop)
        self.program.calls = [drop("1")]
        await self.soon(lambda: returned.is_set() and self.program.sign_offs)


class EndOfTheLoopTest(ShardStory):
    def test_an_exit_in_a_callback_signs_off_without_a_finished_copy(self) -> None:
        async def copy(partition: str, source: str) -> None:
            sys.exit(3)

        async def main() -> None:
            async with clusterkit.aio.Client(self.fake.address) as cluster:
                await cluster.shard("kv", merge=copy, drop=nothing).start()
                self.program.calls = [merge("1")]
                await asyncio.Event().wait()

        with self.assertRaises(SystemExit), self.assertLogs("clusterkit", "ERROR"):
            asyncio.run(main())
        self.assertEqual(len(self.program.sign_offs), 1)
        self.assertNotIn(None, self.program.results.values())


if __name__ == "__main__":
    unittest.main()
