import json
import math
import queue
import threading
from typing import Any
from unittest import main, mock

import clusterkit
from fake_node import HANG_UP, Asked, Reply, one_by_one, refusal
from story import TIMEOUT, Gate, Story


class Leader:
    """Answers one worker as a cluster does, with the grants that a test gives it."""

    def __init__(self, *partitions: str) -> None:
        self.bodies: list[dict[str, Any]] = []
        self.refusals: list[Reply] = []  # for the next requests
        self.max_waiting = self.waiting = 0
        self._changed = threading.Condition()
        self._version = 1
        self._grants: dict[str, Any] = {name: {"partition": name, "epoch": 5} for name in partitions}

    def holds(self, partition: str) -> bool:
        return partition in self._grants

    def order_release(self, partition: str) -> None:
        with self._changed:
            self._grants[partition]["release"] = True
            self._change()

    def refuse(self, *refusals: Reply) -> None:
        with self._changed:
            self.refusals += refusals
            self._change()

    def __call__(self, asked: Asked) -> Reply:
        if asked.method != "POST":
            return Reply({})
        body = json.loads(asked.body)
        with self._changed:
            self.bodies.append(body)
            if self.refusals:
                return self.refusals.pop(0)
            for released in body.get("released", ()):
                if self._grants.pop(released["partition"], None):
                    self._change()
            wait = int(asked.query["wait"].removesuffix("ms")) / 1000
            self.waiting += wait > 0
            self._changed.wait_for(lambda: self._version != body["version"], min(wait, TIMEOUT))
            self.max_waiting = max(self.max_waiting, self.waiting)
            self.waiting -= wait > 0
            grants = [dict(grant) for grant in self._grants.values()]
            return Reply({"version": self._version, "lease_ms": int(body["ttl"][:-2]), "grants": grants})

    def _change(self) -> None:
        self._version += 1
        self._changed.notify_all()


class WorkerTest(Story):
    def setUp(self) -> None:
        self.errors: queue.SimpleQueue[Any] = queue.SimpleQueue()

    def worker(self, *addresses: str, timeout: float = TIMEOUT, **options: Any) -> clusterkit.Worker:
        defaults = {"id": "w", "ttl": 600, "on_error": self.errors.put}
        return self.client(*addresses, timeout=timeout).worker("mail", **defaults | options)

    def error(self) -> Any:
        return self.errors.get(timeout=TIMEOUT)

    def test_says_who_it_is_and_leaves_with_its_run(self) -> None:
        leader, calls = Leader("a"), []
        node = self.node(leader)
        options = {"partitions": 4, "weight": 2, "address": "h:1", "zone": "z"}
        with self.worker(node.address, gained=calls.append, lost=calls.append, **options) as worker:
            self.eventually(lambda: worker.holds("a") and len(leader.bodies) > 1)
            grant = worker.grants()["a"]
        self.assertEqual((calls, grant.epoch, grant.held, worker.grants()), ([grant, grant], 5, False, {}))
        run = leader.bodies[0]["run"]
        self.assertEqual(leader.bodies[0], {"run": run, "version": 0, "ttl": "600000ms"} | options)
        self.assertNotIn("partitions", leader.bodies[1])
        left = [(asked.path, asked.query) for asked in node.asked if asked.method == "DELETE"]
        self.assertEqual(left, [("/v1/groups/mail/workers/w", {"run": run})])

    def test_begins_again_when_a_late_renewal_follows_the_end_that_the_work_has_seen(self) -> None:
        leader, gained = Leader("a"), queue.SimpleQueue()
        with self.worker(self.node(leader).address, gained=gained.put):
            first = gained.get(timeout=TIMEOUT)
            with mock.patch("clusterkit.groups.grant.lease_clock", return_value=math.inf):
                self.assertFalse(first.held)
            self.assertFalse(first.held)
            self.assertTrue(first.stopping.wait(TIMEOUT))
            leader.refuse()  # ends the request that waits
            self.assertTrue(gained.get(timeout=TIMEOUT).held)

    def test_releases_when_lost_has_returned_beside_the_one_request_that_waits(self) -> None:
        names = [str(number) for number in range(10)]
        leader, gates = Leader(*names), {name: Gate() for name in names}
        with self.worker(self.node(leader).address, lost=lambda one: gates[one.partition].wait()) as worker:
            self.eventually(lambda: len(worker.grants()) == 10)
            for name in names:
                leader.order_release(name)
            self.eventually(lambda: not worker.grants())
            for name in reversed(names):
                self.eventually(lambda: leader.waiting)
                self.assertTrue(leader.holds(name))
                gates[name].open()
                self.eventually(lambda: not leader.holds(name))
        self.assertEqual(leader.max_waiting, 1)

    def test_calls_lost_after_a_gained_that_does_the_work(self) -> None:
        calls: list[str] = []

        def gained(grant: clusterkit.Grant) -> None:
            calls.append(f"held: {grant.held}")
            calls.append(f"stopping: {grant.stopping.wait(TIMEOUT)}")

        with self.worker(self.node(Leader("a")).address, gained=gained, lost=lambda _: calls.append("lost")):
            self.eventually(lambda: calls)
        self.assertEqual(calls, ["held: True", "stopping: True", "lost"])

    def test_renews_and_hands_others_over_while_a_callback_holds_up_the_leave(self) -> None:
        leader, gate = Leader("slow", "quick"), Gate()
        address = self.node(leader).address
        with self.worker(address, ttl=2, lost=lambda one: one.partition == "quick" or gate.wait()) as worker:
            self.eventually(lambda: len(worker.grants()) == 2)
            self.assertFalse(worker.leave(timeout=0))
            self.eventually(lambda: not leader.holds("quick"))
            seen = len(leader.bodies)
            self.eventually(lambda: len(leader.bodies) > seen + 1)
            self.assertTrue(leader.bodies[-1]["leaving"] and leader.holds("slow"))
            gate.open()

    @mock.patch("clusterkit.groups.callbacks.PAUSE_AFTER_FAILURE", 0.0)
    def test_reports_what_callbacks_raise_and_begins_again(self) -> None:
        gained = mock.Mock(side_effect=[OSError("gained"), None])
        lost = mock.Mock(side_effect=[None, SystemExit("lost")])
        with self.worker(self.node(Leader("a")).address, gained=gained, lost=lost) as worker:
            self.eventually(lambda: gained.call_count == 2 and worker.holds("a"))
        self.assertEqual([str(self.error()), str(self.error())], ["gained", "lost"])

    def test_logs_errors_without_on_error(self) -> None:
        address = self.node(Leader("a")).address
        with self.assertLogs("clusterkit") as logs, self.worker(address, on_error=None, gained=int):
            self.eventually(lambda: logs.output)
        self.assertRegex(logs.output[0], r"(?s)worker w of group mail: gained\(a\).*TypeError")

    def test_raises_at_the_start_what_waiting_cannot_fix(self) -> None:
        codes = {"invalid_argument": 400, "unauthorized": 401, "forbidden": 403, "not_found": 404}
        for code, status in (codes | {"partitions_differ": 409, "upgrade_needed": 409}).items():
            node = self.node(one_by_one(refusal(status, code)))
            self.assertEqual((self.refused(self.worker(node.address).join).code, len(node.asked)), (code, 1))
        self.assertEqual(self.refused(self.worker(self.nobody(), timeout=0.2).join).code, "unreachable")

    def test_asks_again_until_it_can_join(self) -> None:
        leader = Leader("a")
        leader.refuse(refusal(503, "no_leader"), *[refusal(409, "worker_runs")] * 2)
        with self.worker(self.nobody(), self.node(leader).address) as worker:
            self.assertIsNone(worker.problem)
        self.assertEqual((self.error().code, self.errors.empty()), ("worker_runs", True))

    def test_stops_its_work_and_joins_again_when_it_is_ended(self) -> None:
        leader, grants = Leader("a"), []
        with self.worker(self.node(leader).address, gained=grants.append):
            leader.refuse(refusal(410, "worker_ended"))
            self.eventually(lambda: len(grants) == 2)
            self.assertEqual([grant.held for grant in grants], [False, True])
        self.assertEqual(self.error().code, "worker_ended")

    def test_makes_the_group_again_after_a_404(self) -> None:
        leader = Leader()
        with self.worker(self.node(leader).address, partitions=4):
            leader.refuse(refusal(404, "not_found"))
            self.eventually(lambda: sum("partitions" in body for body in leader.bodies) == 2)

    def test_reports_a_later_refusal_and_stops_before_the_lease_ends(self) -> None:
        leader, gate = Leader("a"), Gate()
        with self.worker(self.node(leader).address, ttl=2, lost=lambda _: gate.wait()) as worker:
            leader.refuse(*[refusal(401, "unauthorized")] * 100)
            codes = {self.error().code for _ in range(3)}
            self.assertEqual(codes, {"unauthorized", "lease_lost", "lease_overrun"})
            self.assertFalse(worker.holds("a"))
            gate.open()

    def test_asks_the_next_node_when_one_is_silent(self) -> None:
        end = Gate()
        silent = self.node(lambda _: end.wait() or HANG_UP)
        self.addCleanup(end.open)
        with self.worker(silent.address, self.node(Leader("a")).address, ttl=2) as worker:
            self.eventually(lambda: worker.holds("a"))

    def test_knows_at_once_after_a_pause_that_it_holds_nothing(self) -> None:
        with self.worker(self.node(Leader("a")).address) as worker:
            self.eventually(worker.grants)
            with mock.patch("clusterkit.groups.grant.lease_clock", lambda: math.inf):
                self.assertFalse(worker.holds("a"))

    def test_reports_loads_and_fences_writes(self) -> None:
        leader, values = Leader("a", "b"), self.node(one_by_one(refusal(409, "fenced")))
        with self.worker(self.node(leader).address) as worker:
            self.eventually(lambda: len(worker.grants()) == 2)
            grant = worker.grants()["a"]
            for wrong in (-1, math.nan, math.inf):
                with self.assertRaises(ValueError):
                    grant.load = wrong
            grant.load = 3.5
            leader.order_release("b")
            self.eventually(lambda: leader.bodies[-1].get("load") == {"a": 3.5})
        with self.assertRaises(clusterkit.Fenced):
            self.client(values.address).set("k", "v", fence=grant)
        self.assertEqual(values.asked[0].query, {"group": "mail", "partition": "a", "epoch": "5"})

    def test_leaves_from_a_callback_and_when_its_client_is_closed(self) -> None:
        client = self.client(self.node(Leader("a")).address)
        first: clusterkit.Worker = client.worker("mail", gained=lambda _: first.leave())
        with first:
            self.assertTrue(first.wait(TIMEOUT))
        second = client.worker("mail")
        second.join()
        client.close()
        self.assertTrue(second.has_left)
        self.assertEqual(self.refused(client.worker("mail").join).code, "closed")

    def test_refuses_options_that_cannot_work(self) -> None:
        for wrong in ({"ttl": 0.5}, {"ttl": math.nan}, {"stop_time": 201}, {"stop_time": -1}, {"id": ""}):
            with self.subTest(wrong), self.assertRaises(ValueError):
                self.worker(self.nobody(), **wrong)
        with self.assertRaisesRegex(TypeError, "ttl '10s': expected a number of seconds"):
            self.worker(self.nobody(), ttl="10s")


if __name__ == "__main__":
    main()
