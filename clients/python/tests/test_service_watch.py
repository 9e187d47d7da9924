"""The watched list of a service's instances."""

import asyncio
import dataclasses
import gzip
import json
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


def listing(ids: str, index: int, cluster: str = CLUSTER, age: str = "0", **fields: object) -> Reply:
    common = {"service": "web", "node": "n1", "address": "h", "port": 80, "tags": [], "status": "passing"}
    instances = [common | {"id": id, "meta": {"zone": "eu"}} | fields for id in ids]
    headers = {"X-ClusterKit-Cluster": cluster, "X-ClusterKit-Age-Ms": age}
    body = {"instances": instances, "removed": [], "full": True, "cursor": f"c{index}"}
    return Reply(body, index=index, headers=headers)


def changes(ids: str, removed: str, index: int, **fields: object) -> Reply:
    reply = listing(ids, index, **fields)
    reply.body.update(full=False, removed=[{"node": "n1", "id": id} for id in removed])
    return reply


def compressed(reply: Reply) -> Reply:
    body = gzip.compress(json.dumps(reply.body).encode())
    return dataclasses.replace(reply, body=body, headers={**reply.headers, "Content-Encoding": "gzip"})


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
        query = {"passing": "true", "tag": "eu", "changes": "true", "since": "c5", "wait": "5s"}
        self.assertEqual(self.fake.asked[1].query, query)
        self.respond(listing("a", 6))
        self.assertIs(watch.wait(known, 0.01), known)
        self.replies.put(listing("ab", 7))
        self.assertEqual(ids_of(watch.wait(known, TIMEOUT)), "ab")
        self.assertEqual(ids_of(watch.wait(known)), "ab", "a change before the wait is not missed")

    def test_applies_changes_in_order_and_leaves_earlier_lists_alone(self) -> None:
        watch = self.watch(listing("bdf", 5))
        first = watch.instances
        self.respond(changes("aceg", "dx", 6))
        self.assertEqual((ids_of(first), ids_of(watch.instances)), ("bdf", "abcefg"))
        self.respond(changes("c", "ag", 7, port=81))
        self.assertEqual([(one.id, one.port) for one in watch.instances][:2], [("b", 80), ("c", 81)])
        self.respond(changes("b", "", 8, node="n0"))
        self.assertEqual((ids_of(watch.instances), watch.instances[0].node), ("bbcef", "n0"))
        self.assertIs(watch.instances[1], first[0])
        self.assertEqual(self.fake.asked[-1].query["since"], "c8")

    def test_keeps_the_same_list_when_the_changes_make_no_difference(self) -> None:
        watch = self.watch(listing("ab", 5))
        known = watch.instances
        for reply in changes("a", "x", 6), changes("", "", 7):
            self.respond(reply)
            self.assertIs(watch.instances, known)

    def test_a_response_without_a_body_confirms_the_list_and_keeps_the_cursor(self) -> None:
        watch = self.watch(listing("a", 5, age="unknown"))
        self.respond(dataclasses.replace(listing("", 9), status=204, body=b""))
        self.assertEqual((ids_of(watch.instances), watch.age < 60, watch.problem), ("a", True, None))
        self.assertEqual(self.fake.asked[-1].query["since"], "c5")

    def test_one_change_compares_only_a_few_instances(self) -> None:
        watch = self.watch(listing([f"{number:04}" for number in range(1000)], 5))
        known = watch.instances
        with mock.patch.object(clusterkit.Service, "__eq__", return_value=False) as compare:
            self.replies.put(changes(["0999"], "", 6, port=81))
            self.assertEqual(watch.wait(known, TIMEOUT)[-1].port, 81)
        self.assertLess(compare.call_count, 5)

    def test_asks_for_compression_only_where_it_expects_the_whole_list(self) -> None:
        watch = self.watch(compressed(listing("a", 5)))
        self.respond(dataclasses.replace(compressed(listing("b", 6)), body=b"damaged"))
        self.assertEqual((ids_of(watch.instances), watch.problem.code), ("a", "unreachable"))
        encodings = [asked.headers.get("Accept-Encoding") for asked in self.fake.asked]
        self.assertEqual(encodings, ["gzip", None, "gzip"])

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

    async def test_finds_a_compressed_list(self) -> None:
        self.replies.put(compressed(listing("ab", 5)))
        async with clusterkit.aio.Services(self.fake.address) as services:
            self.assertEqual(ids_of(await services.find("web")), "ab")
        self.assertEqual(self.fake.asked[0].headers["Accept-Encoding"], "gzip")


if __name__ == "__main__":
    unittest.main()
