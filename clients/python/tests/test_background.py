"""The timer, the threads and the connections that background work shares."""

import asyncio
import itertools
import logging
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
from fake_node import Asked, FakeNode, Reply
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
        reported = self.enterContext(mock.patch("clusterkit.session._log")).exception
        for _ in range(40):
            cluster.ephemeral_session(ttl=TTL, on_lost=on_lost)
        self.assertLess(len(self.threads()), 5)
        self.skipped += TTL
        self.eventually(lambda: not self.threads())
        self.assertEqual(len(reported.call_args_list), 40)

    def test_a_log_handler_that_hangs_delays_neither_a_renewal_nor_on_lost(self) -> None:
        logged, thaw, lost = [], threading.Event(), Gate()

        def hang(record: logging.LogRecord) -> None:
            logged.append(record)
            thaw.wait()

        handler, logger = mock.Mock(level=0, handle=hang), logging.getLogger("clusterkit")
        self.enterContext(mock.patch.multiple(logger, handlers=[handler], propagate=False))
        services, node = self.register(""), self.node(Locks())
        for id in range(30):
            services.register("web", id=str(id), ttl=TTL / 2, health=lambda: not self.skipped or None)
        self.client(node.address).lock("job", ttl=TTL, on_lost=lost.open).acquire()
        self.addCleanup(thaw.set)
        self.skipped += TTL / 2
        self.eventually(lambda: len(logged) == 30 and self.has_renewed(node))
        self.skipped += TTL
        lost.wait()

    def test_at_the_limit_of_threads_a_lock_is_renewed_and_its_loss_is_reported_meanwhile(self) -> None:
        def respond(asked: Asked) -> Reply | None:
            if asked.path.endswith("/renew"):
                thaw.wait()
            return locks(asked)

        locks, thaw, lost = Locks(), threading.Event(), Gate()
        self.enterContext(mock.patch("clusterkit.background.scheduler._IDLE_TIMEOUT", 0.001))
        self.enterContext(mock.patch("clusterkit.background.scheduler._log"))
        node = self.node(respond)
        self.client(node.address).lock("job", ttl=TTL, on_lost=lost.open).acquire()
        self.addCleanup(thaw.set)
        scheduler = clusterkit.calls.schedulers.get()
        self.eventually(lambda: len(scheduler._sleeping) == len(scheduler._idle) == 2)
        with scheduler._mutex:
            bells = [mock.Mock(wraps=worker.bell) for worker in scheduler._idle]
            for worker, bell in zip(scheduler._idle, bells):
                worker.bell = bell
        self.eventually(lambda: all(bell.acquire.call_count > 1 for bell in bells))  # Both have timed out.
        self.refuse_threads()
        self.skipped += TTL / 2
        self.eventually(lambda: self.has_renewed(node))
        self.skipped += TTL
        lost.wait()

    def test_a_lack_of_threads_is_logged_neither_by_the_timer_nor_under_the_mutex(self) -> None:
        scheduler, ran = Scheduler(), Gate()

        def hang(_):
            with scheduler.blocking():
                self.refuse_threads()
                scheduler.start("second", lambda _: iter(()))
                self.eventually(lambda: scheduler._lacks_threads)
            yield from ()

        def log(*_) -> None:
            with scheduler._mutex:
                if threading.current_thread().name != "clusterkit-timer":
                    ran.open()

        self.enterContext(mock.patch("clusterkit.background.scheduler._log", error=log))
        self.enterContext(mock.patch("clusterkit.background.scheduler._RESERVE", 0))
        scheduler.start("first", hang)
        ran.wait()

    def test_no_lock_is_acquired_without_a_thread_for_its_renewals(self) -> None:
        locks = Locks()
        lock = self.client(self.node(locks).address).lock("job", ttl=TTL)
        self.refuse_threads()
        self.assertRaises(RuntimeError, lock.acquire)
        self.assertEqual(locks.holder, "")

    def test_a_renewal_goes_before_reports_that_were_due_earlier(self) -> None:
        self.enterContext(mock.patch("clusterkit.background.scheduler._RESERVE", 0))
        self.enterContext(mock.patch("clusterkit.background.scheduler._log"))
        self.refuse_threads(after=1)
        node, renewed = self.node(Locks()), []

        def health() -> bool:
            renewed.append(self.has_renewed(node))
            return True

        self.register("").register("web", ttl=TTL / 2, health=health)
        self.client(node.address).lock("job", ttl=TTL).acquire()
        self.eventually(lambda: len(clusterkit.calls.schedulers.get()._sleeping) == 2)
        self.skipped += TTL / 2
        self.eventually(lambda: len(renewed) == 2)
        self.assertEqual(renewed, [False, True])

    def has_renewed(self, node: FakeNode) -> bool:
        return any(asked.path.endswith("/renew") for asked in list(node.asked))

    def refuse_threads(self, after: int = 0) -> None:
        def start(worker: threading.Thread) -> None:
            if next(started) >= after:
                raise RuntimeError("can't start new thread")
            threading.Thread.start(worker)

        started = itertools.count()
        self.enterContext(mock.patch("clusterkit.background.scheduler._Worker.start", start))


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
