"""The reports and calls of a blocking shard. The asyncio shard runs the same plans."""

import functools
import os
import threading
import unittest
from concurrent.futures import Future, ThreadPoolExecutor
from unittest import mock

import clusterkit
from clusterkit.moves import reports
from clusterkit.moves.call_table import error_text
from fake_node import HANG_UP, Asked, Reply, refusal
from fake_program_node import ProgramNode, drop, merge
from story import TIMEOUT, Gate, Story


def nothing(*_: object) -> None:
    pass


class ShardStory(Story):
    def setUp(self) -> None:
        self.program = ProgramNode()
        self.fake = self.node(self.program.answer)
        self.addCleanup(self.program.end)
        self.shorten(_HEARTBEAT=0.01, _PAUSE_AFTER_FAILURE=0.01, _PAUSE_AFTER_REFUSAL=0.01)

    def shorten(self, **times: float) -> None:
        self.enterContext(mock.patch.multiple(reports, **times))


class BlockingStory(ShardStory):
    def setUp(self) -> None:
        super().setUp()
        self.cluster = self.client(self.fake.address)

    def started(self, merge=nothing, drop=nothing) -> clusterkit.Shard:
        shard = self.cluster.shard("kv", merge=merge, drop=drop)
        shard.start()
        return shard

    def gate(self) -> Gate:
        gate = Gate()
        self.addCleanup(gate.open)
        return gate

    def after_more_reports(self) -> None:
        count = len(self.program.reports)
        self.eventually(lambda: len(self.program.reports) >= count + 3)


class CallsTest(BlockingStory):
    def test_each_listed_call_runs_once_and_is_reported_at_once(self) -> None:
        self.shorten(_HEARTBEAT=3 * TIMEOUT)
        self.program.calls, called = [merge("1", "partition-7", "b:1"), drop("2", "partition-9")], []
        self.started(lambda *args: called.append(args[:2]), lambda *args: called.append(args[:1]))
        self.eventually(lambda: self.program.results == {"1": None, "2": None})
        self.assertCountEqual(called, [("partition-7", "b:1"), ("partition-9",)])

    def test_a_changed_map_is_reported_at_once(self) -> None:
        self.shorten(_HEARTBEAT=3 * TIMEOUT)
        self.started()
        self.program.move(20, epoch=8)
        self.eventually(lambda: [one["map_index"] for one in self.program.reports] == [10, 20])

    def test_a_slow_call_delays_neither_reports_nor_other_calls(self) -> None:
        slow = self.gate()
        self.program.calls = [merge("1"), drop("2", "partition-1")]
        self.started(merge=lambda *_: slow.wait())
        self.eventually(lambda: self.program.results == {"2": None})
        self.after_more_reports()
        self.assertEqual(self.program.reports[-1], {"map_index": 10, "running": ["1"], "finished": []})

    def test_a_canceled_call_runs_until_it_returns_and_has_no_result(self) -> None:
        is_canceled, may_return = self.gate(), self.gate()

        def copy(partition: str, source: str, canceled: threading.Event) -> None:
            canceled.wait(TIMEOUT)
            is_canceled.open()
            may_return.wait()
            raise OSError("interrupted")

        self.program.calls = [merge("1")]
        with self.assertNoLogs("clusterkit"):
            self.started(copy)
            self.program.calls = []
            is_canceled.wait()
            self.program.calls = [merge("1")]  # Even that does not make its result count.
            self.after_more_reports()
            self.program.calls = []
            self.after_more_reports()
            self.assertEqual(self.program.reports[-1]["running"], ["1"])
            may_return.open()
            self.eventually(lambda: not self.program.reports[-1]["running"])
        self.assertEqual(self.program.results, {})

    def test_a_result_is_repeated_until_a_response_arrives(self) -> None:
        failures, called = [HANG_UP, refusal(503, "not_ready")], []
        self.program.intercept = lambda asked, usual: (
            failures.pop() if failures and b'"id"' in asked.body else usual
        )
        self.program.calls = [merge("1")]
        self.started(lambda *_: called.append(1))
        self.eventually(lambda: self.program.results)
        self.after_more_reports()
        self.assertEqual((sum(bool(one["finished"]) for one in self.program.reports), called), (3, [1]))

    def test_whatever_is_no_finished_copy_is_reported_as_a_failure(self) -> None:
        async def later() -> None:
            pass

        def lazily():
            yield

        def fail(error: BaseException) -> None:
            raise error

        work = {
            "OSError: refused": lambda: fail(OSError("refused\nsecond line")),
            "SystemExit: 0": lambda: fail(SystemExit(0)),
            "KeyboardInterrupt": lambda: fail(KeyboardInterrupt()),
            "type coroutine": later,
            "type generator": lazily,
            "type Future": Future,
        }
        self.program.calls = [merge(name, source=name) for name in work]
        with self.assertLogs("clusterkit", "ERROR") as logged:
            self.started(lambda partition, source, canceled: work[source]())
            self.eventually(lambda: len(self.program.results) == len(work))
        for name, error in self.program.results.items():
            self.assertIn(name, error)
        self.assertEqual(self.program.results["OSError: refused"], "OSError: refused")
        self.assertEqual(len(logged.records), len(work))

    def test_an_error_is_cut_to_whole_characters(self) -> None:
        self.assertEqual(error_text(OSError("é" * 300)), "OSError: " + "é" * 123)

    def test_a_call_without_a_thread_is_a_failure(self) -> None:
        shard = self.started()
        with mock.patch.object(shard._reports.table, "_launch", side_effect=RuntimeError("no thread")):
            with self.assertLogs("clusterkit", "ERROR"):
                self.program.calls = [merge("1")]
                self.eventually(lambda: self.program.results == {"1": "RuntimeError: no thread"})

    def test_unsuitable_callbacks_and_names_are_refused(self) -> None:
        async def coroutine(*_: object) -> None:
            pass

        for wrong in (coroutine, functools.partial(coroutine, 1), lambda partition, source: None, None):
            with self.subTest(wrong), self.assertRaisesRegex(TypeError, "^merge "):
                self.cluster.shard("kv", merge=wrong, drop=nothing)
        with self.assertRaisesRegex(ValueError, "^service 'a/b'"):
            self.cluster.shard("a/b", merge=nothing, drop=nothing)


class StartTest(BlockingStory):
    def test_the_start_waits_for_the_admission_and_reads_its_map(self) -> None:
        def admit_late(asked: Asked, usual: Reply) -> Reply:
            if len(self.program.reports) < 3:
                return Reply({"admitted": False, "calls": []})
            self.program.index = 57  # No poll returns, because the map itself is the same.
            return Reply({"admitted": True, "index": 57, "calls": []})

        self.program.intercept = admit_late
        self.assertTrue(self.started().route("key").is_local)

    def test_without_a_quorum_the_start_succeeds_and_routes_follow_later(self) -> None:
        self.shorten(_ADMISSION_TIMEOUT=0.05)
        self.program.admission = {"admitted": False}
        with self.assertLogs("clusterkit", "WARNING"):
            shard = self.started()
        self.assertIn("not admitted", self.refused(lambda: shard.route("key")).message)
        self.program.admission = {"admitted": True}
        self.after_more_reports()
        self.assertTrue(shard.route("key").is_local)

    def test_a_refusal_fails_the_start_and_needs_no_sign_off(self) -> None:
        self.program.intercept = lambda *_: refusal(403, "forbidden")
        self.assertEqual(self.refused(self.started).code, "forbidden")
        self.assertEqual(self.program.sign_offs, [])

    def test_a_response_without_an_admission_fails_the_start(self) -> None:
        self.program.admission = {}
        self.assertEqual(self.refused(self.started).code, "unexpected_answer")

    def test_a_later_refusal_is_logged_once_and_the_reports_continue(self) -> None:
        self.started()
        with self.assertLogs("clusterkit", "ERROR") as logged:
            self.program.intercept = lambda *_: refusal(403, "forbidden")
            self.after_more_reports()
            self.program.calls, self.program.intercept = [drop("1")], lambda _, usual: usual
            self.eventually(lambda: self.program.results)
        self.assertEqual(len(logged.records), 1)

    def test_no_other_node_replaces_the_first_one(self) -> None:
        self.cluster = self.client(self.nobody(), self.fake.address, timeout=0.1)
        self.assertEqual((self.refused(self.started).code, self.program.reports), ("unreachable", []))

    def test_a_shard_starts_once_and_each_has_its_own_run(self) -> None:
        for _ in range(2):
            with self.cluster.shard("kv", merge=nothing, drop=nothing) as shard:
                self.assertRaises(RuntimeError, shard.start)
        self.assertEqual([one.path for one in self.program.sign_offs], ["/v1/programs/kv"] * 2)
        self.assertEqual(len({one.query["run"] for one in self.fake.asked if "run" in one.query}), 2)

    def test_an_interrupted_start_signs_off(self) -> None:
        def interrupted(_: object):
            self.eventually(lambda: self.program.reports)
            raise KeyboardInterrupt

        with mock.patch.object(reports.Reports, "await_admission", interrupted):
            self.assertRaises(KeyboardInterrupt, self.started)
        self.assertEqual(len(self.program.sign_offs), 1)

    def test_closing_the_client_ends_a_start(self) -> None:
        self.program.admission = {"admitted": False}
        with ThreadPoolExecutor() as pool:
            start = pool.submit(self.started)
            self.eventually(lambda: self.program.reports)
            self.cluster.close()
            self.assertIsInstance(start.exception(TIMEOUT), clusterkit.Closed)
        self.assertRaises(clusterkit.Closed, self.started)


class CloseTest(BlockingStory):
    def test_the_client_ends_routes_and_calls_then_signs_off_and_waits(self) -> None:
        steps, is_canceled, signed_off = [], self.gate(), self.gate()

        def copy(partition: str, source: str, canceled: threading.Event) -> None:
            canceled.wait(TIMEOUT)
            is_canceled.open()
            signed_off.wait()
            steps.append("returned")

        def sign_off(asked: Asked, usual: Reply) -> Reply:
            if asked.method == "DELETE":
                is_canceled.wait()
                steps.append(self.refused(lambda: shard.route("key")).code)
                signed_off.open()
            return usual

        self.program.calls, self.program.intercept = [merge("1")], sign_off
        shard = self.started(copy)
        self.cluster.close()
        self.assertEqual((steps, self.program.results), (["no_route", "returned"], {}))
        self.assertRaises(clusterkit.Closed, shard.route, "key")

    def test_a_failed_sign_off_is_only_logged(self) -> None:
        shard = self.started()
        self.program.intercept = lambda *_: HANG_UP
        with self.assertLogs("clusterkit", "WARNING") as logged:
            shard.close()
        self.assertIn("has not signed off", logged.output[0])

    def test_a_callback_may_close_the_client(self) -> None:
        returned = self.gate()
        self.started(drop=lambda *_: (self.cluster.close(), returned.open()))
        self.program.calls = [drop("1")]
        returned.wait()
        self.eventually(lambda: self.program.sign_offs)

    def test_the_child_of_a_fork_neither_routes_nor_signs_off(self) -> None:
        shard, unstarted = self.started(), self.cluster.shard("kv", merge=nothing, drop=nothing)
        route = shard.route("key")
        if (child := os.fork()) == 0:
            try:
                for call in (lambda: shard.route("key"), route.confirm, unstarted.start):
                    self.assertRaises(clusterkit.Forked, call)
                self.cluster.close()
                os._exit(0)
            finally:
                os._exit(1)
        self.assertEqual(os.waitpid(child, 0)[1], 0)
        self.after_more_reports()
        self.assertEqual((self.program.sign_offs, shard.route("key")), ([], route))


if __name__ == "__main__":
    unittest.main()
