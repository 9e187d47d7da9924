"""An asyncio worker leaves its group when asyncio.run() ends and cancels all tasks."""

import asyncio
import gc
import json
import unittest
from unittest import mock

import clusterkit.aio
from fake_node import Asked, Reply
from story import TIMEOUT, Gate, Story


def cancel_other_tasks() -> None:
    for task in asyncio.all_tasks() - {asyncio.current_task()}:
        task.cancel()


class ShutdownTest(Story):
    def setUp(self) -> None:
        self.has_left = Gate()
        self.group = self.node(self.respond)
        self.addCleanup(self.has_left.open)

    def respond(self, asked: Asked) -> Reply:
        """Grants one partition, and holds long polls until the worker has left."""
        if asked.method == "POST" and asked.query["wait"] != "0ms":
            self.has_left.wait()
        if asked.method == "DELETE":
            self.has_left.open()
        return Reply({"version": 1, "lease_ms": 600_000, "grants": [{"partition": "p", "epoch": 7}]})

    def run_worker(self, then, **options) -> None:
        """Joins, awaits `then(worker)`, and ends the event loop without a leave."""
        async def main() -> None:
            worker = clusterkit.aio.Client(self.group.address).worker("mail", **defaults | options)
            await worker.join()
            async with asyncio.timeout(TIMEOUT):
                await then(worker)

        defaults = {"ttl": 600, "stop_time": 200}
        asyncio.run(main())

    def test_leaves_after_lost_and_continues_its_long_poll_meanwhile(self) -> None:
        async def await_polls(count: int, leaving: bool) -> None:
            async with asyncio.timeout(TIMEOUT):
                while count > sum(
                    asked.method == "POST" and asked.query["wait"] != "0ms"
                    and json.loads(asked.body).get("leaving", False) == leaving
                    for asked in list(self.group.asked)
                ):
                    await asyncio.sleep(0.005)

        async def lost(grant: clusterkit.aio.Grant) -> None:
            await await_polls(1, leaving=True)
            left_before_lost.append(self.has_left.is_open)

        left_before_lost = []
        self.run_worker(lambda _: await_polls(1, leaving=False), lost=lost)
        self.assertEqual((left_before_lost, self.has_left.is_open), ([False], True))

    def test_calls_lost_whose_task_was_cancelled_before_it_began(self) -> None:
        async def cancel_before_lost(worker: clusterkit.aio.Worker) -> None:
            worker.grants()["p"].fail("a test")
            while not any(task.get_name() == "clusterkit-callback" for task in asyncio.all_tasks()):
                await asyncio.sleep(0)
            lost.assert_not_called()
            cancel_other_tasks()
            await worker.wait()

        lost = mock.AsyncMock()
        self.run_worker(cancel_before_lost, lost=lost)
        lost.assert_awaited_once()
        self.assertTrue(self.has_left.is_open)

    def test_gives_up_after_two_seconds_or_the_stop_time_when_lost_hangs(self) -> None:
        for ttl, stop_time, limit in ((4, None, "2s"), (1, None, "1s"), (1, 0, "1s"), (7, 2.25, "2.25s")):
            options = {"ttl": ttl, "stop_time": stop_time, "lost": lambda _: asyncio.Future()}
            with self.assertLogs("clusterkit", "ERROR") as logged, mock.patch("asyncio.log.logger.error"):
                self.run_worker(lambda _: asyncio.sleep(0), **options)
                gc.collect()  # asyncio logs the task of `lost`, which is still pending.
            self.assertIn(f"has not left within {limit}", logged.output[-1])
            self.assertFalse(self.has_left.is_open)


if __name__ == "__main__":
    unittest.main()
