"""A registration that keeps itself alive, and the addresses that a cluster-wide instance uses."""

import asyncio
import json
import os
import unittest
import warnings
from typing import Any
from unittest import mock

import clusterkit
import clusterkit.aio
from fake_node import HANG_UP, Asked, Reply, refusal
from story import TIMEOUT, Gate, Story

CLUSTER, RESTORED = "000000aa00000001", "000000aa00010002"


class RegistrationStory(Story):
    def setUp(self) -> None:
        self.has_instance = self.is_down = False
        self.cluster, self.node_id = CLUSTER, "n1"
        self.before_put = lambda: True  # False drops the response.
        self.fake = self.node(self.respond)

    def respond(self, asked: Asked) -> Reply | None:
        if self.is_down:
            return refusal(503, "no_leader")
        if asked.method == "PUT" and not self.before_put():
            return HANG_UP
        if asked.method != "PUT" and not self.has_instance:
            return refusal(404, "not_found")
        if asked.method != "POST":
            self.has_instance = asked.method == "PUT"
        return Reply({"node": self.node_id}, headers={"X-ClusterKit-Cluster": self.cluster})

    def sent(self, method: str) -> list[Asked]:
        return [asked for asked in self.fake.asked if asked.method == method]

    def services(self, *addresses: str, timeout: float = TIMEOUT) -> clusterkit.Services:
        return self.enterContext(clusterkit.Services(addresses or self.fake.address, timeout))

    def register(self, **options: Any) -> clusterkit.Registration:
        return self.services().register("web", id="a", **{"ttl": 0.06} | options)


class RegistrationTest(RegistrationStory):
    def test_registers_with_its_health_reports_at_once_and_names_its_node(self) -> None:
        other = {"tcp": "127.0.0.1:1"}
        options = {"ttl": 60, "deregister_after": 90, "checks": other, "health": lambda: ("warning", "slow")}
        with self.register(**options) as registration:
            pass
        registration.close()
        put, report, delete = self.fake.asked
        check = {"ttl": "60000ms", "deregister_after": "90000ms", "status": "warning"}
        self.assertEqual(json.loads(put.body)["checks"], [other, check | {"id": "heartbeat:a@:0"}])
        self.assertEqual(report.path, "/v1/services/web/a/warn")
        self.assertEqual(report.query, {"check": "heartbeat:a@:0", "note": "slow", "node": "n1"})
        self.assertEqual((delete.method, delete.query), ("DELETE", {"node": "n1"}))

    def test_names_its_own_run_in_each_request(self) -> None:
        for _ in range(2):
            self.register(ttl=60).close()
        runs = [asked.headers["X-ClusterKit-Run"] for asked in self.fake.asked]
        self.assertEqual(runs, [runs[0]] * 3 + [runs[3]] * 3)
        self.assertNotEqual(runs[0], runs[3])

    def test_derives_the_id_of_a_cluster_wide_instance(self) -> None:
        self.services().register("web", address="pod", port=80, cluster_wide=True, ttl=60)
        report = self.fake.asked[-1]
        self.assertEqual(report.path, "/v1/services/web/web%40pod%3A80/pass")
        self.assertEqual(report.query["check"], "heartbeat:web@pod:80")

    def test_the_check_names_the_address_and_the_port(self) -> None:
        self.register(ttl=60, address="x" + "é" * 60, port=80)
        self.assertEqual(self.fake.asked[-1].query["check"], f"heartbeat:a@x{'é' * 49}:80")

    def test_cuts_a_note_so_that_nginx_accepts_the_request_line(self) -> None:
        wide = "é" * 64
        asks = self.enterContext(mock.patch("clusterkit.nodes.exchange", wraps=clusterkit.nodes.exchange))
        self.node_id, cases = wide, [("web", "é", 1024), ("web", '{"', 2048), (wide, "😀", 480)]
        for name, text, kept in cases:
            note = text * 9000
            with self.services().register(name, address=wide, health=lambda: (True, note)):
                self.services().report(name, "passing", note)
            for report in self.sent("POST")[-2:]:
                self.assertTrue(note.startswith(report.query["note"]))
                self.assertGreaterEqual(len(report.query["note"]), kept)
                self.assertLessEqual(len(report.query["note"].encode()), 2048)
        self.assertLessEqual(max(len(call.args[0].request.target) for call in asks.call_args_list), 7680)

    def test_reports_a_bool_with_a_note(self) -> None:
        for result, route, note in (
            ((True, "fine"), "pass", "fine"),
            ((False, "full"), "fail", "full"),
            (False, "fail", "the health function returned False"),
        ):
            with self.assertNoLogs("clusterkit"):
                self.register(ttl=60, health=lambda: result)
            report = self.fake.asked[-1]
            self.assertEqual((report.path, report.query["note"]), (f"/v1/services/web/a/{route}", note))

    def test_reports_and_logs_a_faulty_health_function_as_critical(self) -> None:
        for health, note in (
            (lambda: 1 / 0, "raised ZeroDivisionError: "),
            (lambda: "ok", "returned 'ok'"),
            (lambda: 1, "returned 1"),
            (lambda: asyncio.sleep(0), "returned a coroutine"),
        ):
            with self.assertLogs("clusterkit") as log:
                self.register(ttl=60, health=health)
            self.assertEqual(self.fake.asked[-1].path, "/v1/services/web/a/fail")
            self.assertIn(note, self.fake.asked[-1].query["note"])
            self.assertIn(note, log.output[0])

    def test_logs_a_faulty_health_function_once_per_change(self) -> None:
        results = [None, None, object(), object(), True, object(), True, True]
        with self.assertLogs("clusterkit") as log:
            self.register(health=lambda: results.pop(0) if results else True)
            self.eventually(lambda: not results)
        self.assertEqual(sum("is critical" in line for line in log.output), 3)

    def test_registers_again_when_another_node_has_replaced_its_own(self) -> None:
        def respond(asked: Asked) -> Reply:
            is_own = asked.query.get("node", own) == own
            return Reply({"node": own}) if is_own else refusal(503, "unavailable")

        own, self.fake = "n1", self.node(respond)
        self.enterContext(mock.patch("clusterkit.discovery.registration._MAX_ATTEMPT", 0.1))
        self.enterContext(self.assertLogs("clusterkit"))
        self.register()
        own = "n2"
        self.eventually(lambda: self.fake.asked[-1].query.get("node") == "n2")

    def test_refuses_invalid_options_before_any_request(self) -> None:
        self.assertRaisesRegex(ValueError, "ttl 0: expected", self.register, ttl=0)
        self.assertRaisesRegex(TypeError, "health True: expected", self.register, health=True)
        register = self.services().register
        for id in (7, 0):
            self.assertRaisesRegex(TypeError, f"id {id}: expected a str", register, "web", id=id)
        self.assertEqual(self.fake.asked, [])

    def test_registers_again_when_the_instance_is_lost_or_the_cluster_is_restored(self) -> None:
        self.register()
        with self.assertLogs("clusterkit") as log:
            self.has_instance = False
            self.eventually(lambda: self.has_instance)
        self.assertIn("another program uses the same ID", log.output[0])
        reports = len(self.sent("POST"))
        self.eventually(lambda: len(self.sent("POST")) > reports)
        self.cluster = RESTORED
        self.eventually(lambda: len(self.sent("PUT")) == 3)

    def test_shows_an_outage_and_logs_it_once(self) -> None:
        self.enterContext(mock.patch("clusterkit.discovery.registration._MAX_ATTEMPT", 0.1))
        registration = self.register()
        with self.assertLogs("clusterkit") as log:
            self.is_down = True
            self.eventually(lambda: registration.problem)
            first = registration.problem
            self.eventually(lambda: registration.problem is not first)
            self.is_down = False
            self.eventually(lambda: registration.problem is None)
            self.assertEqual(len(log.output), 1)

    def test_closing_settles_a_registration_in_progress_before_it_deregisters(self) -> None:
        self.enterContext(self.assertLogs("clusterkit"))
        registration, arrived, closed = self.register(), Gate(), Gate()
        self.addCleanup(closed.open)
        self.before_put = lambda: registration._plans._is_stopped or (arrived.open(), closed.wait())
        self.has_instance = False
        arrived.wait()
        registration.close()
        _, delayed, repeated = self.sent("PUT")
        self.assertEqual(delayed.headers["Idempotency-Key"], repeated.headers["Idempotency-Key"])
        self.assertEqual((self.has_instance, self.fake.asked[-1].method), (False, "DELETE"))

    def test_closing_the_client_undoes_a_first_registration_in_progress(self) -> None:
        def close_once() -> bool:
            self.before_put = lambda: True
            services.close()
            closed.open()
            return False

        services, closed, self.before_put = self.services(), Gate(), close_once
        self.assertRaises(clusterkit.Closed, services.register, "web")
        closed.wait()
        with self.assertNoLogs("clusterkit"):
            services.close()
        self.assertEqual([asked.method for asked in self.fake.asked], ["PUT", "PUT", "DELETE"])

    def test_closing_the_client_does_not_deregister_what_it_has_not_registered(self) -> None:
        services = self.services()
        self.assertRaises(clusterkit.Closed, services.register, "web", health=lambda: not services.close())
        self.assertEqual(self.fake.asked, [])

    def test_closing_the_client_waits_only_once_for_a_node_that_is_down(self) -> None:
        self.enterContext(mock.patch("clusterkit.discovery.owned._CLOSE_TIMEOUT", 0))
        self.enterContext(mock.patch("clusterkit.discovery.owned.CLEANUP_TIMEOUT", 0.1))
        services = self.services()
        first, second = (services.register("web", id=id, ttl=60) for id in "ab")
        self.is_down = True
        with self.assertLogs("clusterkit") as log:
            services.close()
        self.assertEqual({asked.path for asked in self.sent("DELETE")} - {"/v1/services/web/a"}, set())
        self.assertEqual((len(log.output), second.problem), (2, first.problem))

    def test_closing_repeats_an_unanswered_registration_so_that_it_cannot_arrive_later(self) -> None:
        self.enterContext(mock.patch("clusterkit.discovery.registration._MAX_ATTEMPT", 0.1))
        self.enterContext(self.assertLogs("clusterkit"))
        registration = self.register()
        self.before_put, self.has_instance = lambda: registration._plans._is_stopped, False
        self.eventually(lambda: registration.problem and len(self.sent("PUT")) > 1)
        registration.close()
        self.assertEqual(len({put.headers["Idempotency-Key"] for put in self.sent("PUT")[1:]}), 1)
        self.assertEqual([asked.method for asked in self.fake.asked[-2:]], ["PUT", "DELETE"])

    def test_a_health_function_that_hangs_does_not_block_closing_the_client(self) -> None:
        def hang() -> None:
            hangs.open()
            never.wait()

        hangs, never, services = Gate(), Gate(), self.services()
        self.addCleanup(never.open)
        services.register("web", ttl=0.06, health=lambda: self.has_instance and bool(hang()))
        hangs.wait()
        services.close()
        self.assertFalse(self.has_instance)

    def test_the_child_of_a_fork_does_not_deregister(self) -> None:
        services = self.services()
        registration = services.register("web")
        with warnings.catch_warnings(action="ignore", category=DeprecationWarning):
            child = os.fork()
        if child == 0:
            try:
                registration.close()
                services.close()
            finally:
                os._exit(0)
        os.waitpid(child, 0)
        self.assertEqual(self.sent("DELETE"), [])

    def test_only_a_cluster_wide_instance_uses_the_other_addresses(self) -> None:
        services = self.services(self.nobody(), self.fake.address, timeout=0.3)
        error = self.refused(lambda: services.register("web"))
        self.assertEqual((error.code, "only the first address" in error.message), ("unreachable", True))
        services.register("web", address="10.0.0.7", cluster_wide=True).close()
        self.assertEqual([asked.query.get("node") for asked in self.fake.asked], [None] * 3)

    def test_single_calls_use_all_addresses_until_the_id_is_registered_as_local(self) -> None:
        first = self.node(lambda asked: Reply({}) if asked.method == "PUT" else HANG_UP)
        services, self.has_instance = self.services(first.address, self.fake.address, timeout=0.3), True
        services.add("web", address="10.0.0.7", cluster_wide=True)
        services.report("web")
        self.assertTrue(services.remove("web"))
        services.add("web")
        self.assertEqual(self.refused(lambda: services.report("web")).code, "unreachable")

    def test_only_the_first_address_registers_an_instance_with_a_check_that_the_node_runs(self) -> None:
        services = self.services(self.nobody(), self.fake.address, timeout=0.3)
        options = {"address": "10.0.0.7", "cluster_wide": True}
        for call in (services.add, services.register):
            error = self.refused(lambda: call("web", checks=[{"ttl": "9s"}, {"tcp": "[::1]:1"}], **options))
            self.assertEqual((error.code, self.sent("PUT")), ("unreachable", []))
        services.add("web", checks={"ttl": "9s"}, **options)

    def test_other_addresses_take_the_reports_and_the_deregistration_of_such_an_instance(self) -> None:
        first = self.node(lambda asked: HANG_UP if first.asked[1:] else self.respond(asked))
        services = self.services(first.address, self.fake.address, timeout=0.3)
        with mock.patch("clusterkit.discovery.registration._log"):
            with services.register("web", address="h", cluster_wide=True, checks={"tcp": "h:1"}, ttl=0.6):
                self.eventually(lambda: self.sent("POST"))
                self.cluster = RESTORED
                self.eventually(lambda: [asked.method for asked in first.asked].count("PUT") > 1)
        self.assertEqual((self.sent("PUT"), self.has_instance), ([], False))


class AsyncioRegistrationTest(RegistrationStory, unittest.IsolatedAsyncioTestCase):
    async def test_closing_the_client_cancels_a_health_function_that_hangs(self) -> None:
        async def health() -> bool:
            if self.has_instance:
                hangs.set()
                await asyncio.Future()
            return True

        hangs = asyncio.Event()
        async with asyncio.timeout(TIMEOUT), clusterkit.aio.Services(self.fake.address, 3600) as services:
            await services.register("web", ttl=0.06, health=health)
            await hangs.wait()
        self.assertEqual([asked.method for asked in self.fake.asked], ["PUT", "POST", "DELETE"])

    async def test_a_cancelled_call_leaves_no_instance(self) -> None:
        def cancel_once() -> bool:
            self.before_put = lambda: True
            loop.call_soon_threadsafe(call.cancel)
            return True

        self.before_put, loop = cancel_once, asyncio.get_running_loop()
        async with clusterkit.aio.Services(self.fake.address) as services:
            call = asyncio.create_task(services.register("web"))
            await asyncio.wait([call])
            self.assertEqual((call.cancelled(), len(self.sent("DELETE"))), (True, 1))


if __name__ == "__main__":
    unittest.main()
