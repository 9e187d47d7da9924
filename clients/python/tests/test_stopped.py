"""Background work that ends although the program has not closed it."""

import asyncio
import gc
import logging
import socket
import subprocess
import sys
import textwrap
import threading
import unittest
import warnings
from subprocess import PIPE
from unittest import mock

import clusterkit
import clusterkit.aio
from clusterkit.aio.job import Job
from clusterkit.forks import close_inherited
from fake_locks import Locks, wait_of
from fake_node import Asked, Reply
from fake_program_node import ProgramNode
from story import TIMEOUT, Story

TTL = 3000  # Nothing is due or lost by the clock.


async def soon(is_so) -> None:
    async with asyncio.timeout(TIMEOUT):
        while not is_so():
            await asyncio.sleep(0.002)


async def nothing(*_: object) -> None:
    pass


class StopStory(Story):
    def setUp(self) -> None:
        self.locks, self.program, self.has_ended = Locks(), ProgramNode(), threading.Event()
        self.fake = self.node(self.respond)
        self.addCleanup(self.program.end)
        self.addCleanup(self.has_ended.set)
        self.lines: list[str] = []
        handler = mock.Mock(level=0, handle=lambda record: self.lines.append(record.getMessage()))
        logger = logging.getLogger("clusterkit")
        self.enterContext(mock.patch.multiple(logger, handlers=[handler], propagate=False))
        self.addCleanup(logger.setLevel, logger.level)
        logger.setLevel(logging.INFO)

    def respond(self, asked: Asked) -> Reply | None:
        if asked.path.startswith(("/v1/sessions", "/v1/kv", "/v1/watch")):
            return self.locks(asked)
        if asked.path.startswith("/v1/groups"):
            self.has_ended.wait(min(wait_of(asked), 0.02))
            return Reply({"version": 1, "lease_ms": 600_000, "grants": [{"partition": "p", "epoch": 7}]})
        if not asked.path.startswith("/v1/services"):
            return self.program.answer(asked)
        if asked.query.get("wait") == "5s":
            self.has_ended.wait(TIMEOUT)
        listing = {"node": "a", "cursor": "1", "full": True, "instances": [], "removed": []}
        return Reply(listing, headers={"X-ClusterKit-Age-Ms": "0"})

    def count(self, method: str, path: str) -> int:
        return sum(one.method == method and one.path.startswith(path) for one in list(self.fake.asked))

    def assert_logged(self, *subjects: str) -> None:
        self.assertCountEqual([line.partition(" have stopped: ")[0] for line in self.lines], subjects)


class AsyncioRunTest(StopStory):
    """The first loop is that of asyncio.run(), which cancels all tasks."""

    def setUp(self) -> None:
        super().setUp()
        self.cluster = clusterkit.aio.Client(self.fake.address)

    def first(self, work):
        return asyncio.run(work)

    def second(self, work) -> None:
        async def run() -> None:
            async with asyncio.timeout(TIMEOUT), self.cluster:
                await self.cluster.get("k")
                await work()

        self.run_second(run())

    def run_second(self, work) -> None:
        asyncio.run(work)

    def test_a_registration_and_a_watched_list_continue_when_their_client_is_used(self) -> None:
        async def setup():
            services = self.cluster.services()
            return await services.watch("db"), await services.register("web", ttl=TTL)

        async def main() -> None:
            await soon(lambda: self.count("POST", "/v1/services") == 2)
            await soon(lambda: registration.problem is None and watch.problem is None)

        watch, registration = self.first(setup())
        self.assertEqual((watch.problem.code, registration.problem.code), ("stopped", "stopped"))
        self.second(main)
        self.assertEqual(self.count("DELETE", "/v1/services"), 1)
        self.assert_logged("the reports of the instance 'web'", "the updates of the service 'db'")

    def test_the_partition_map_continues(self) -> None:
        async def main() -> None:
            self.program.move(11, primary_node="b")
            await soon(lambda: self.cluster._map.known.index == 11)
            self.assertEqual((await self.cluster.owners("k")).primary.id, "b")

        self.first(self.cluster.owners("k"))
        self.second(main)
        self.assert_logged("the updates of the partition map")

    def test_a_leadership_and_a_session_are_lost_and_the_candidate_can_lead_again(self) -> None:
        async def setup():
            await election.campaign("me")
            return await self.cluster.ephemeral_session(TTL, on_lost=lost)

        async def main() -> None:
            await soon(lambda: lost.await_count == 2 and len(self.lines) == 2)
            self.assertEqual((election.leads, session.alive), (False, False))
            async with election.leading("me"):
                self.assertEqual(election.index, 2)

        lost = mock.AsyncMock()
        election = self.cluster.election("boss", TTL, on_lost=lost)
        session = self.first(setup())
        self.second(main)
        self.assertEqual(lost.await_count, 2)
        self.assert_logged("the renewals of the election 'boss'", "the renewals of an ephemeral session")

    def test_a_worker_loses_its_partitions_and_leaves(self) -> None:
        async def gained(grant: clusterkit.aio.Grant) -> None:
            grants.append(grant)
            await grant.stopping.wait()

        async def setup() -> None:
            await worker.join()
            await soon(lambda: grants)

        async def main() -> None:
            self.assertTrue(await worker.wait() and await grants[0].stopping.wait())
            await soon(lambda: self.lines)

        grants, lost = [], mock.AsyncMock()
        worker = self.cluster.worker("mail", id="w", ttl=600, gained=gained, lost=lost)
        self.first(setup())
        self.assertEqual(worker.problem.code, "stopped")
        self.second(main)
        lost.assert_awaited_once_with(*grants)
        self.assertEqual((worker.grants(), self.count("DELETE", "/v1/groups")), ({}, 1))
        self.assert_logged("the renewals of worker w of group mail")

    def test_a_shard_signs_off(self) -> None:
        async def main() -> None:
            await soon(lambda: self.program.sign_offs and any("shard" in line for line in self.lines))
            self.assertRaisesRegex(clusterkit.NoRoute, "the shard is closed", shard.route, "k")

        shard = self.cluster.shard("kv", merge=nothing, drop=nothing)
        self.first(shard.start())
        self.second(main)
        self.assertEqual(len(self.program.sign_offs), 1)
        self.assertEqual(sum("shard of kv have stopped" in line for line in self.lines), 1)


class ClosedLoopTest(AsyncioRunTest):
    """The first loop is closed while its tasks are pending."""

    def first(self, work):
        self.enterContext(warnings.catch_warnings(action="ignore", category=ResourceWarning))
        self.addCleanup(gc.collect)  # The transports of such a loop cannot be closed.
        loop = asyncio.new_event_loop()
        try:
            return loop.run_until_complete(work)
        finally:
            loop.close()


class CancelAllTest(AsyncioRunTest):
    """A framework cancels all tasks, and continues with the same loop."""

    def first(self, work):
        async def run():
            result = await work
            others = asyncio.all_tasks() - {asyncio.current_task()}
            await asyncio.wait([task for task in others if task.cancel()])
            return result

        self.enterContext(mock.patch("clusterkit.aio.job._RESTART_DELAY", 0.1))
        self.loop = self.enterContext(asyncio.Runner()).get_loop()
        return self.loop.run_until_complete(run())

    def run_second(self, work) -> None:
        self.loop.run_until_complete(work)


class OpenLoopTest(StopStory):
    def test_a_loop_that_runs_twice_loses_nothing_and_another_loop_sees_the_pause(self) -> None:
        async def problem():
            return registration.problem

        loop = self.enterContext(asyncio.Runner()).get_loop()
        cluster = clusterkit.aio.Client(self.fake.address)
        lock = cluster.lock("job", TTL)
        loop.run_until_complete(lock.acquire())
        registration = loop.run_until_complete(cluster.services().register("web", ttl=0.06))
        loop.run_until_complete(soon(lambda: self.count("POST", "/v1/services") > 1))
        self.assertEqual((lock.held, self.lines), (True, []))
        self.assertIn("no longer runs", asyncio.run(problem()).message)
        loop.run_until_complete(soon(lambda: registration.problem is None))
        loop.run_until_complete(cluster.close())

    def test_a_holder_that_is_cancelled_with_its_renewals_releases_the_lock(self) -> None:
        async def hold() -> None:
            async with lock:
                try:
                    await asyncio.Future()
                finally:
                    await asyncio.sleep(0)

        async def main() -> None:
            holders.append(asyncio.create_task(hold()))
            await soon(lambda: lock.held)

        self.enterContext(mock.patch("clusterkit.session._RELEASE_WAIT", TIMEOUT))
        holders, lost = [], mock.Mock()
        lock = clusterkit.aio.Client(self.fake.address).lock("job", TTL, on_lost=lost)
        asyncio.run(main())
        self.assertEqual(self.locks.applied, ["release s1", "delete s1"])
        self.assertEqual((lost.called, self.lines), (False, []))

    def test_on_lost_waits_for_the_cleanup_of_a_holder_that_is_cancelled_too(self) -> None:
        async def hold() -> None:
            async with lock:
                try:
                    await asyncio.Future()
                finally:
                    await cluster.get("k")

        async def main() -> None:
            holders.append(asyncio.create_task(hold()))
            await soon(lambda: lock.held)

        self.enterContext(mock.patch("clusterkit.session._RELEASE_WAIT", 0))
        self.enterContext(mock.patch("clusterkit.aio.job.EXIT_TIMEOUT", TIMEOUT))
        holders, lost, cluster = [], mock.Mock(), clusterkit.aio.Client(self.fake.address)
        lock = cluster.lock("job", TTL, on_lost=lost)
        asyncio.run(main())
        self.assertEqual((self.locks.applied, lost.called), (["release s1", "delete s1"], False))

    def test_a_registration_continues_after_a_loop_whose_shutdown_outlasts_the_restart_delay(self) -> None:
        async def shut_down() -> None:
            await asyncio.get_running_loop().shutdown_asyncgens()
            await soon(lambda: is_due.called)  # asyncio.run() waits for its executor here.

        async def main() -> None:
            async with cluster:
                await soon(lambda: registration.problem is None)

        self.enterContext(mock.patch("clusterkit.aio.job._RESTART_DELAY", 0))
        is_due = self.enterContext(
            mock.patch.object(Job, "_carry_on_after", autospec=True, side_effect=Job._carry_on_after)
        )
        cluster = clusterkit.aio.Client(self.fake.address)
        with asyncio.Runner() as runner:
            registration = runner.run(cluster.services().register("web", ttl=TTL))
            runner.run(shut_down())
        asyncio.run(main())
        self.assertEqual(self.count("POST", "/v1/services"), 2)


class InheritedSocketTest(unittest.TestCase):
    def test_is_closed_although_an_event_loop_still_refers_to_it(self) -> None:
        inherited, peer = map(self.enterContext, socket.socketpair())
        self.enterContext(inherited.makefile("rb"))  # uvloop takes the same kind of reference.
        close_inherited(inherited)
        self.assertEqual(peer.recv(1, socket.MSG_DONTWAIT), b"")


class ExitTest(StopStory):
    def start(self, text: str) -> subprocess.Popen:
        setup = f"""
            import asyncio, sys, clusterkit.aio
            cluster = clusterkit.aio.Client({self.fake.address!r})
            async def setup():
                await cluster.services().register("web")
            async def use_all():
                await cluster.lock("job").acquire(0)
                await cluster.worker("mail").join()
                await cluster.owners("k")
                await setup()
                await cluster.services().watch("db")
        """
        command = [sys.executable, "-c", textwrap.dedent(setup) + text]
        return self.enterContext(subprocess.Popen(command, stdin=PIPE, stderr=PIPE, text=True))

    def test_an_exit_without_a_close_prints_nothing(self) -> None:
        patient = "clusterkit.aio.job._LOG_DELAY = clusterkit.aio.job._RESTART_DELAY = 600\n"
        programs = [self.start(patient + text) for text in (
            "import warnings; warnings.simplefilter('error'); asyncio.run(use_all())",
            "asyncio.new_event_loop().run_until_complete(use_all())",
            "loop = asyncio.new_event_loop(); loop.run_until_complete(use_all()); loop.close()",
        )]
        for program in programs:
            self.assertEqual((program.communicate(timeout=3 * TIMEOUT)[1], program.returncode), ("", 0))

    def test_a_program_that_continues_without_the_client_is_warned(self) -> None:
        program = self.start("import select; asyncio.run(setup()); select.select([sys.stdin], [], [], 30)")
        self.assertRegex(program.stderr.readline(), "^the reports of the instance 'web' have stopped: ")
        self.assertEqual(program.communicate(timeout=TIMEOUT)[1], "")


class FailureTest(StopStory):
    def test_an_exit_in_the_health_function_stops_the_reports_and_says_so(self) -> None:
        health = mock.Mock(side_effect=[True, SystemExit(3)])
        registration = self.client(self.fake.address).services().register("web", ttl=0.06, health=health)
        self.eventually(lambda: self.lines)
        self.assertEqual(self.lines, ["the reports of the instance 'web' have stopped: SystemExit(3)"])
        self.assertEqual(registration.problem.code, "stopped")

    def test_a_map_whose_polls_have_failed_is_read_again_by_its_next_use(self) -> None:
        cluster = self.client(self.fake.address)
        with mock.patch("clusterkit.followed_map._poll", side_effect=KeyError("cursor")):
            cluster.owners("k")
            self.eventually(lambda: self.lines)
        self.program.move(11, primary_node="b")
        self.assertEqual(cluster.owners("k").primary.id, "b")
        self.assert_logged("the updates of the partition map")

    def test_a_failed_renewal_loses_the_lock(self) -> None:
        self.allow_suspends()
        lost = mock.Mock(side_effect=SystemExit)
        lock = self.client(self.fake.address).lock("job", TTL, on_lost=lost)
        lock.acquire()
        self.enterContext(mock.patch.object(self.locks, "_session", return_value=Reply({})))
        self.skipped += TTL / 2
        self.eventually(lambda: len(self.lines) == 2)
        self.assertEqual((lock.held, lost.call_count), (False, 1))
        self.assert_logged("the renewals of the lock 'job'", "on_lost has failed")

    def test_a_failed_request_of_a_worker_calls_lost_and_ends_the_wait(self) -> None:
        def fail_once(_: object) -> None:
            patch.stop()
            raise OverflowError

        lost, patch = mock.Mock(), mock.patch("clusterkit.groups.renewals.parse_response", fail_once)
        worker = self.client(self.fake.address).worker("mail", id="w", ttl=600, lost=lost)
        worker.join()
        self.eventually(worker.grants)
        patch.start()
        self.assertRaises(OverflowError, worker.wait, TIMEOUT)
        self.assertEqual((worker.problem.code, lost.call_count), ("stopped", 1))
        self.assert_logged("the renewals of worker w of group mail")


if __name__ == "__main__":
    unittest.main()
