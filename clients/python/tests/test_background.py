"""The timer, the threads and the connections that background work shares."""

import asyncio
import math
import threading
import unittest
from unittest import mock

import clusterkit
import clusterkit.aio
from clusterkit.background.scheduler import Scheduler
from clusterkit.background.timetable import Timetable
from clusterkit.discovery.report_limit import MAX_REQUESTS, ReportLimit
from clusterkit.forks import PerProcess
from clusterkit.messages import NoAnswer, Request
from clusterkit.plans import Ask, Until
from fake_locks import Locks
from fake_node import Asked, Reply
from story import TIMEOUT, Gate, Story

TTL = 3000  # Only a skip of the clock makes a report due.


class TimetableTest(unittest.TestCase):
    def test_gives_the_items_that_are_due_in_order(self) -> None:
        table = Timetable[str]()
        for item, time in ("a", 3), ("b", 1), ("c", 1), ("d", 0), ("e", math.inf), ("a", 2):
            table.add(item, time)
        self.assertEqual((table.remove("d"), table.remove("d"), table.first), (True, False, 1))
        self.assertEqual([table.pop(5) for _ in range(4)], ["b", "c", "a", None])
        self.assertEqual((table.pop(), table.pop(), len(table)), ("e", None, 0))

    def test_keeps_no_entries_of_removed_items(self) -> None:
        table = Timetable[int]()
        table.add(-1, 0)
        for item in range(100):
            table.add(item, 1)
            table.remove(item)
        self.assertLessEqual(len(table._heap), 2)


class ReportLimitTest(unittest.TestCase):
    def test_a_request_waits_for_its_turn_as_long_as_the_node_responds(self) -> None:
        def report():
            yield Ask("node", Request("POST", "/"), 1)

        limit = ReportLimit()
        first, *others, second_last, last = plans = [limit.apply(report()) for _ in range(MAX_REQUESTS + 2)]
        self.assertEqual([type(next(plan)) for plan in plans], [Ask] * MAX_REQUESTS + [Until] * 2)
        self.assertRaises(StopIteration, next, first)
        self.assertEqual((type(next(second_last)), type(next(last))), (Ask, Until))
        self.assertRaises(NoAnswer, next, last)


class BackgroundStory(Story):
    def setUp(self) -> None:
        self.allow_suspends()
        self.enterContext(mock.patch("clusterkit.discovery.registration._MAX_ATTEMPT", TIMEOUT))
        self.enterContext(mock.patch("clusterkit.calls.schedulers", PerProcess(Scheduler)))
        self.enterContext(mock.patch("clusterkit.discovery.report_limit.MAX_REQUESTS", 3))
        self.hanging, self.thaw = set(), Gate()
        self.fake = self.node(self.respond)
        self.addCleanup(self.thaw.open)
        self.former_threads = set(threading.enumerate())

    def respond(self, asked: Asked) -> Reply:
        if asked.method == "POST" and asked.path.split("/")[4] in self.hanging:
            self.thaw.wait()
        return Reply({"node": "n1"})

    def reports(self) -> list[str]:
        return [asked.path.split("/")[4] for asked in list(self.fake.asked) if asked.method == "POST"]

    def threads(self) -> list[threading.Thread]:
        return [one for one in set(threading.enumerate()) - self.former_threads if "clusterkit" in one.name]

    def make_reports_due(self) -> None:
        self.fake.asked.clear()
        self.skipped += TTL / 2


class BlockingTest(BackgroundStory):
    def register(self, ids) -> clusterkit.Services:
        services = self.enterContext(clusterkit.Services(self.fake.address))
        self.addCleanup(self.thaw.open)
        for id in ids:
            services.register("web", id=id, ttl=TTL)
        return services

    def test_registrations_share_their_threads_report_after_a_suspend_and_leave_no_thread(self) -> None:
        services = self.register(map(str, range(100)))
        self.make_reports_due()
        self.eventually(lambda: len(set(self.reports())) == 100)
        self.assertLess(len(self.threads()), 20)
        self.assertLessEqual(sum(map(len, services._calls._connections._pool.get().idle.values())), 3)
        services.close()
        self.eventually(lambda: not self.threads())

    def test_a_request_and_health_functions_that_hang_delay_no_other_instance(self) -> None:
        def health() -> bool:
            if self.skipped:
                self.thaw.wait()
            return True

        services = self.register("a")
        for id in "bcdef":
            services.register("web", id=id, ttl=TTL, health=health)
        services.register("web", id="g", ttl=TTL)
        self.hanging.add("a")
        self.make_reports_due()
        self.eventually(lambda: set(self.reports()) == {"a", "g"})

    def test_a_node_that_hangs_gets_few_requests_and_delays_none_to_another_node(self) -> None:
        other = self.node(lambda _: Reply({}))
        services = self.enterContext(clusterkit.Services([self.fake.address, other.address]))
        self.addCleanup(self.thaw.open)
        for id in "abcdefgh":
            services.register("web", id=id, ttl=TTL)
        services._nodes.preferred = 1
        services.register("web", id="z", address="h", cluster_wide=True, ttl=TTL)
        self.hanging.update("abcdefgh")
        other.asked.clear()
        self.make_reports_due()
        self.eventually(lambda: other.asked and len(self.reports()) >= 3)
        self.assertEqual(len(self.reports()), 3)
        self.thaw.open()
        self.eventually(lambda: len(set(self.reports())) == 8)

    def test_sessions_share_their_threads_and_survive_an_on_lost_that_raises(self) -> None:
        def on_lost() -> None:
            raise RuntimeError("the callback is broken")

        cluster = self.client(self.node(Locks()).address)
        reported = self.enterContext(mock.patch("threading.excepthook"))
        for _ in range(40):
            cluster.ephemeral_session(ttl=TTL, on_lost=on_lost)
        self.assertLess(len(self.threads()), 5)
        self.skipped += TTL
        self.eventually(lambda: not self.threads())
        self.assertEqual(len(reported.call_args_list), 40)


class AsyncioTest(BackgroundStory, unittest.IsolatedAsyncioTestCase):
    async def test_registrations_share_one_timer_and_few_connections_also_after_a_suspend(self) -> None:
        async with clusterkit.aio.Services(self.fake.address) as services:
            for id in range(30):
                await services.register("web", id=str(id), ttl=TTL)
            await asyncio.sleep(0)
            timers = [timer for timer in asyncio.get_running_loop()._scheduled if not timer.cancelled()]
            self.assertLessEqual(len(timers), 1)  # A timer that is due has left this list.
            self.make_reports_due()
            await asyncio.to_thread(self.eventually, lambda: len(set(self.reports())) == 30)
            self.assertLessEqual(len(services._calls._here().connections._sockets), 3)

    async def test_a_lock_is_lost_after_a_suspend(self) -> None:
        lost = asyncio.Event()
        async with clusterkit.aio.Client(self.node(Locks()).address) as cluster:
            await cluster.lock("job", ttl=TTL, on_lost=lost.set).acquire()
            await asyncio.sleep(0)
            self.skipped += TTL
            await asyncio.wait_for(lost.wait(), TIMEOUT)


if __name__ == "__main__":
    unittest.main()
