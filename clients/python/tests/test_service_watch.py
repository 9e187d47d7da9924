"""The watched list of a service's instances."""

import asyncio
import dataclasses
import math
import queue
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import clusterkit
import clusterkit.aio
from fake_node import HANG_UP, Reply, refusal
from story import TIMEOUT, Story

CLUSTER, RESTORED = "000000aa00000001", "000000aa00010002"


def listing(ids: str, index: int, cluster: str = CLUSTER, age: str = "0") -> Reply:
    common = {"service": "web", "node": "n1", "address": "h", "port": 80, "tags": [], "status": "passing"}
    instances = [common | {"id": id, "meta": {"zone": "eu"}} for id in ids]
    headers = {"X-ClusterKit-Cluster": cluster, "X-ClusterKit-Age-Ms": age}
    return Reply({"instances": instances, "cursor": f"c{index}"}, index=index, headers=headers)


def ids_of(instances: tuple[clusterkit.Service, ...]) -> str:
    return "".join(instance.id for instance in instances)


class WatchStory(Story):
    def setUp(self) -> None:
        self.replies: queue.Queue[Reply | None] = queue.Queue()
        self.fake = self.node(lambda _: self.replies.get())
        self.addCleanup(self.replies.put, HANG_UP)
        self.enterContext(mock.patch("clusterkit.discovery.service_watch._RETRY_PAUSE", 0.001))
        self.enterContext(mock.patch("clusterkit.discovery.service_watch.MAX_PAUSE", 0.001))
        self.enterContext(mock.patch("clusterkit.discovery.service_watch._GRACE", TIMEOUT))


class ServiceWatchTest(WatchStory):
    def watch(self, first: Reply) -> clusterkit.ServiceWatch:
        self.services = self.enterContext(clusterkit.Services(self.fake.address))
        self.replies.put(first)
        watch = self.services.watch("web", tags="eu")
        self.eventually(lambda: len(self.fake.asked) == 2)
        return watch

    def respond(self, reply: Reply) -> None:
        """Responds to the open poll, and waits for the next one."""
        count = len(self.fake.asked)
        self.replies.put(reply)
        self.eventually(lambda: len(self.fake.asked) > count)

    def test_a_wait_ends_only_when_the_content_differs(self) -> None:
        watch = self.watch(listing("a", 5))
        known = watch.instances
        query = {"passing": "true", "tag": "eu", "since": "c5", "wait": "5s"}
        self.assertEqual(self.fake.asked[1].query, query)
        self.respond(listing("a", 6))
        self.assertIs(watch.wait(known, 0.01), known)
        self.replies.put(listing("ab", 7))
        self.assertEqual(ids_of(watch.wait(known, TIMEOUT)), "ab")
        self.assertEqual(ids_of(watch.wait(known)), "ab", "a change before the wait is not missed")

    def test_a_reader_cannot_change_the_shared_list(self) -> None:
        [instance] = self.watch(listing("a", 5)).instances
        self.assertRaises(TypeError, instance.meta.update, zone="us")
        self.assertEqual(dataclasses.asdict(instance)["meta"], {"zone": "eu"})

    def test_follows_a_restore_but_never_goes_back(self) -> None:
        watch = self.watch(listing("a", 5))
        for reply, expected in (
            (listing("old", 4), "a"),
            (listing("b", 2, RESTORED), "b"),
            (listing("old", 9), "b"),
        ):
            self.respond(reply)
            self.assertEqual(ids_of(watch.instances), expected)

    def test_keeps_the_list_and_the_error_until_a_quorum_confirms_it(self) -> None:
        watch = self.watch(listing("a", 5, age="unknown"))
        self.assertEqual(watch.age, math.inf)
        for reply in (refusal(403, "forbidden"), refusal(503, "no_leader"), listing("a", 5, age="60000")):
            self.respond(reply)
            self.assertEqual((ids_of(watch.instances), self.fake.asked[-1].query["wait"]), ("a", "0s"))
        self.assertEqual((watch.problem.code, watch.age >= 60), ("no_leader", True))
        self.respond(listing("a", 5))
        self.assertEqual((watch.problem, watch.age < 60), (None, True))

    def test_closing_the_client_ends_a_wait(self) -> None:
        watch = self.watch(listing("a", 5))
        with ThreadPoolExecutor(1) as threads:
            waiting = threads.submit(watch.wait, watch.instances, TIMEOUT)
            self.services.close()
            self.assertIsInstance(waiting.exception(), clusterkit.Closed)

    def test_fails_if_the_first_response_has_no_cursor(self) -> None:
        self.assertEqual(self.refused(lambda: self.watch(Reply({"instances": []}))).code, "unexpected_answer")


class AsyncioServiceWatchTest(WatchStory, unittest.IsolatedAsyncioTestCase):
    async def test_wakes_all_waiting_tasks(self) -> None:
        self.replies.put(listing("", 5))
        async with clusterkit.aio.Services(self.fake.address) as services:
            watch = await services.watch("web")
            waits = asyncio.gather(watch.wait((), TIMEOUT), watch.wait((), TIMEOUT))
            self.replies.put(listing("a", 6))
            self.assertEqual([ids_of(found) for found in await waits], ["a", "a"])


if __name__ == "__main__":
    unittest.main()
