"""What only the client for asyncio has to get right. tests/clients has the stories of all clients."""

import asyncio
import json
import threading
import unittest
from collections.abc import Callable
from unittest import mock

import clusterkit
import clusterkit.aio
from fake_node import Asked, Reply, one_by_one
from story import TIMEOUT, Gate, Story
from test_lock import Cluster


def echo(asked: Asked) -> Reply:
    return Reply(asked.path.encode())


class AsyncStory(Story, unittest.IsolatedAsyncioTestCase):
    def async_client(self, address: str, timeout: float = TIMEOUT) -> clusterkit.aio.Client:
        client = clusterkit.aio.Client(address, timeout)
        self.addAsyncCleanup(client.close)
        return client

    async def soon(self, is_so: Callable[[], object]) -> None:
        async with asyncio.timeout(TIMEOUT):
            while not is_so():
                await asyncio.sleep(0.005)

    async def cancel(self, task: asyncio.Task[object]) -> None:
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task

    def gate(self) -> Gate:
        gate = Gate()
        self.addCleanup(gate.open)
        return gate


class RequestsTest(AsyncStory):
    async def test_of_many_tasks_need_no_thread(self) -> None:
        async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            path = (await reader.readuntil(b"\r\n\r\n")).split()[1]
            await all_are_here.wait()
            writer.write(b"HTTP/1.0 200 OK\r\nX-ClusterKit-Index: 1\r\n\r\n" + path)
            writer.close()

        all_are_here, threads = asyncio.Barrier(50), set(threading.enumerate())
        async with await asyncio.start_server(serve, "127.0.0.1") as server:
            client = self.async_client(f"127.0.0.1:{server.sockets[0].getsockname()[1]}")
            values = await asyncio.gather(*(client.get(str(number)) for number in range(50)))
        self.assertEqual([value.data for value in values], [b"/v1/kv/%d" % number for number in range(50)])
        self.assertLessEqual(set(threading.enumerate()), threads)

    async def test_that_are_cancelled_leave_their_response_to_nobody(self) -> None:
        late = self.gate()
        node = self.node(lambda asked: (asked.path.endswith("slow") and late.wait()) or echo(asked))
        client = self.async_client(node.address)
        slow = asyncio.create_task(client.get("slow"))
        await self.soon(lambda: node.asked)
        await self.cancel(slow)
        late.open()
        self.assertEqual((await client.get("fast")).data, b"/v1/kv/fast")

    async def test_end_when_the_client_is_closed_and_leave_no_task(self) -> None:
        never = self.gate()
        node = self.node(lambda _: never.wait())
        client = self.async_client(node.address)
        write = asyncio.create_task(client.set("k", "v"))
        await self.soon(lambda: node.asked)
        await client.close()
        with self.assertRaises(clusterkit.Closed) as raised:
            await write
        self.assertEqual(raised.exception.outcome, "unknown")
        self.assertEqual(asyncio.all_tasks(), {asyncio.current_task()})

    @mock.patch("clusterkit.aio.exchange.CONTINUE_TIMEOUT", 0.01)
    async def test_with_a_large_body_reach_a_server_that_ignores_expect(self) -> None:
        node = self.node(one_by_one(Reply()))
        with mock.patch("http.server.BaseHTTPRequestHandler.handle_expect_100", return_value=True):
            await self.async_client(node.address).set("k", bytes(2 << 20))
        self.assertEqual(len(node.asked[0].body), 2 << 20)

    async def test_go_to_a_name_and_its_path(self) -> None:
        port = self.node(echo).address.split(":")[1]
        value = await self.async_client(f"http://localhost:{port}/a/").get("k")
        self.assertEqual(value.data, b"/a/v1/kv/k")


class GroupTest(AsyncStory):
    async def test_sends_each_setting_under_its_own_name_like_the_blocking_client(self) -> None:
        node = self.node(lambda _: Reply({"created": True}))
        plain = {"partitions": 1, "tolerance": 2, "tasks": ["a"], "add_tasks": ["b"], "remove_tasks": ["c"]}
        times = {"grace": 3, "delay": 4, "max_ttl": 5, "release_timeout": 6}
        self.assertTrue(await self.async_client(node.address).group("mail").set(**plain, **times))
        self.assertTrue(self.client(node.address).group("mail").set(**plain, **times))
        expected = plain | {name: f"{seconds}000ms" for name, seconds in times.items()}
        self.assertEqual([json.loads(asked.body) for asked in node.asked], [expected, expected])


class LoopsTest(Story):
    def test_may_follow_each_other_but_not_overlap(self) -> None:
        client = clusterkit.aio.Client(self.node(one_by_one(Reply(headers={"Connection": "close"}))).address)
        asyncio.run(client.get("k"))
        with asyncio.Runner() as runner:
            runner.run(client.get("k"))
            with self.assertRaisesRegex(RuntimeError, "another event loop"):
                asyncio.run(client.get("k"))
            runner.run(client.close())


class WatchTest(AsyncStory):
    async def test_loses_nothing_when_a_wait_is_cancelled(self) -> None:
        changed = self.gate()

        def answers(asked: Asked) -> Reply:
            if "cursor" not in asked.query:
                return Reply({"changes": [], "cursor": "1"})
            changed.wait()
            return Reply({"changes": [{"change": "set", "key": "k", "value": "v"}], "cursor": "2"})

        node = self.node(answers)
        client = self.async_client(node.address)
        watch = await client.watch("k")
        waiting = asyncio.create_task(watch.next())
        await self.soon(lambda: len(node.asked) == 2)
        with self.assertRaisesRegex(RuntimeError, "one task at a time"):
            await watch.next()
        await self.cancel(waiting)
        changed.open()
        async for change in watch:
            self.assertEqual(change, clusterkit.Change("set", "k", b"v"))
            await client.close()
        self.assertEqual([asked.query.get("cursor") for asked in node.asked], [None, "1", "1"])


class LockTest(AsyncStory):
    async def test_that_may_have_been_acquired_is_released_after_a_cancellation(self) -> None:
        cluster, never = Cluster(), self.gate()
        node = self.node(lambda asked: never.wait() if node.asked[1:] == [asked] else cluster(asked))
        lock = self.async_client(node.address).lock("job")
        acquiring = asyncio.create_task(lock.acquire())
        await self.soon(lambda: len(node.asked) == 2)
        await self.cancel(acquiring)
        await self.soon(lambda: node.asked[-1].method == "DELETE")
        _, delayed, repeated, release, _ = node.asked
        self.assertEqual(delayed.headers["Idempotency-Key"], repeated.headers["Idempotency-Key"])
        self.assertEqual((release.query, lock.held), ({"release": "s1"}, False))

    async def test_is_released_when_its_holder_is_cancelled(self) -> None:
        cluster = Cluster()
        cluster.free.open()
        node = self.node(cluster)
        lock = self.async_client(node.address).lock("job")

        async def hold() -> None:
            async with lock:
                await asyncio.Future()

        holder = asyncio.create_task(hold())
        await self.soon(lambda: lock.held)
        with self.assertRaisesRegex(RuntimeError, "held already"):
            await lock.acquire()
        await self.cancel(holder)
        self.assertEqual(node.asked[2].query, {"release": "s1"})

    async def test_awaits_on_lost(self) -> None:
        cluster, lost = Cluster(), asyncio.Queue[None]()
        cluster.free.open()
        cluster.gone = True
        lock = self.async_client(self.node(cluster).address).lock("job", 1, on_lost=lambda: lost.put(None))
        self.assertTrue(await lock.acquire())
        await asyncio.wait_for(lost.get(), TIMEOUT)
        self.assertFalse(lock.held)


class WorkerTest(AsyncStory):
    def group(self, asked: Asked) -> Reply:
        """Grants one partition."""
        if asked.method == "POST" and asked.query["wait"] != "0ms":
            self.has_left.wait()
        if asked.method == "DELETE":
            self.has_left.open()
        return Reply({"version": 1, "lease_ms": 600_000, "grants": [{"partition": "p", "epoch": 7}]})

    async def test_leaves_after_its_callbacks_when_its_task_is_cancelled(self) -> None:
        self.has_left, story = self.gate(), []

        def group(asked: Asked) -> Reply:
            # The leave need not arrive last: it can overtake a renewal on another connection.
            if asked.method == "DELETE":
                story.append("left")
            return self.group(asked)

        node = self.node(group)

        async def gained(grant: clusterkit.aio.Grant) -> None:
            story.append("gained")
            await grant.stopping.wait()

        async def lost(grant: clusterkit.aio.Grant) -> None:
            self.assertFalse(await worker.leave(), "it cannot wait for itself")
            story.append(("lost", any(json.loads(asked.body).get("released") for asked in node.asked)))

        async def work() -> None:
            async with worker:
                await worker.wait()

        worker = self.async_client(node.address).worker("mail", ttl=600, gained=gained, lost=lost)
        working = asyncio.create_task(work())
        await self.soon(lambda: story)
        await self.cancel(working)
        self.assertEqual(story, ["gained", ("lost", False), "left"])
        self.assertTrue(worker.has_left)

    @mock.patch("clusterkit.groups.callbacks.PAUSE_AFTER_FAILURE", 0.0)
    async def test_reports_a_callback_that_has_awaited_a_cancelled_task_and_calls_it_again(self) -> None:
        self.has_left, errors = self.gate(), []
        gained = mock.AsyncMock(side_effect=[asyncio.CancelledError(), None])
        client = self.async_client(self.node(self.group).address)
        worker = client.worker("mail", ttl=600, gained=gained, on_error=errors.append)
        await worker.join()
        await self.soon(lambda: gained.await_count == 2)
        await client.close()
        self.assertEqual([type(error) for error in errors], [asyncio.CancelledError])
        self.assertTrue(worker.has_left)

    async def test_leaves_when_the_program_cancels_the_task_of_a_callback(self) -> None:
        self.has_left, tasks, lost = self.gate(), [], mock.AsyncMock()

        async def gained(grant: clusterkit.aio.Grant) -> None:
            tasks.append(asyncio.current_task())
            await asyncio.Future()

        client = clusterkit.aio.Client(self.node(self.group).address)  # close() would wait for the leave
        worker = client.worker("mail", ttl=600, gained=gained, lost=lost)
        await worker.join()
        await self.soon(lambda: tasks)
        await worker.leave(0)
        await self.cancel(tasks[0])
        self.assertTrue(await worker.leave(TIMEOUT))
        lost.assert_awaited_once()
        await client.close()


if __name__ == "__main__":
    unittest.main()
