"""The routes of a shard, from a map and leases that the test sets."""

import dataclasses
import json
import math
import unittest
from unittest import mock

from clusterkit import NoRoute
from clusterkit.addresses import checked_address
from clusterkit.clock import lease_clock
from clusterkit.followed_map import FollowedMap
from clusterkit.forks import Process
from clusterkit.map_age import MapAge
from clusterkit.messages import Answer
from clusterkit.moves.admission import admission_after
from clusterkit.moves.route import Router
from clusterkit.nodes import Nodes
from clusterkit.plans import Plan
from clusterkit.primary_lease import LeaseEnds
from fake_program_node import CLUSTER, map_body, member

RESTORED = "00000000c1010001"


def respond(read: Plan[bool], index: int, body: object) -> None:
    """Gives the response to a read that has sent its request."""
    try:
        read.send(Answer(200, {"x-clusterkit-index": str(index)}, json.dumps(body).encode()))
    except StopIteration:
        return
    raise AssertionError("the read has not ended")


class RouteTest(unittest.TestCase):
    def setUp(self) -> None:
        self.begin(MapAge())

    def begin(self, age: MapAge) -> None:
        self.followed = FollowedMap(Nodes([checked_address("a:8080")], 10), age)
        self.router = Router("kv", self.followed, Process())
        self.router.node_id = "a"
        self.set_map(10)
        self.admit(10)

    def begin_read(self) -> Plan[bool]:
        read = self.followed.catch_up()
        next(read)
        return read

    def set_map(self, index: int, *members: dict, cluster: str = CLUSTER, **changes: object) -> None:
        nodes = {id: member(id) for id in "abc"} | {one["id"]: one for one in members}
        respond(self.begin_read(), index, map_body(list(nodes.values()), cluster, **changes))

    def admit(self, index: int, cluster: str = CLUSTER, ago: float = 0, admitted: bool = True) -> None:
        response, sent_at = {"admitted": admitted, "index": index, "lease_ms": 60_000}, lease_clock() - ago
        self.router.admission = admission_after(self.router.admission, response, int(cluster, 16), sent_at)

    def route(self) -> tuple[object, ...]:
        return dataclasses.astuple(self.router.route("key"))

    def assert_no_route(self, cause: str) -> None:
        with self.assertRaisesRegex(NoRoute, cause) as raised:
            self.route()
        self.assertEqual(raised.exception.code, "no_route")

    def test_a_local_route_has_the_replicas_and_another_only_the_primary(self) -> None:
        self.assertEqual(self.route(), ("partition-0", 7, True, "a:7000", ("b:7000", "c:7000")))
        self.set_map(11, primary_node="b", replica_nodes=["a", "c"])
        self.router.admission = None
        self.assertEqual(self.route(), ("partition-0", 7, False, "b:7000", ()))

    def test_only_replicas_that_are_gone_or_have_no_program_are_left_out(self) -> None:
        for other in (member("c", "down"), member("c", "left"), member("c", no_data_hook=True, services={})):
            self.set_map(11, member("b", "suspect"), other)
            self.assertEqual(self.router.route("key").replicas, ("b:7000",))

    def test_a_change_without_nodes_keeps_those_that_have_no_program(self) -> None:
        self.set_map(11, member("c", no_data_hook=True))
        respond(self.begin_read(), 12, map_body([], epoch=8) | {"full": False})
        self.assertEqual(self.route(), ("partition-0", 8, True, "a:7000", ("b:7000",)))

    def test_a_partition_without_a_live_primary_has_no_route(self) -> None:
        for changes in ({"primary_node": ""}, {"state": "offline"}, {"primary_node": "c"}):
            self.set_map(11, member("c", "down"), **changes)
            self.assert_no_route("partition-0 has no live primary")

    def test_every_node_but_the_local_one_needs_an_address(self) -> None:
        self.set_map(11, member("a", services={}))
        self.assertEqual(self.router.route("key").primary, "")
        for primary in "ab":
            self.set_map(11, member("b", services={}), primary_node=primary)
            self.assert_no_route(r"^b has no address for the service kv: add \[service.kv\]")

    def test_the_map_must_reach_the_latest_admission(self) -> None:
        self.admit(20)
        self.assert_no_route("older than the admission")
        self.set_map(20)
        self.assertTrue(self.router.route("key").is_local)

    def test_after_a_restore_only_the_new_map_counts_although_its_index_is_lower(self) -> None:
        self.admit(3, RESTORED)
        self.assert_no_route("older than the admission")
        self.set_map(3, cluster=RESTORED)
        self.assertTrue(self.router.route("key").is_local)

    def test_both_leases_must_last(self) -> None:
        self.admit(10, ago=61)
        self.admit(10, admitted=False)
        self.assert_no_route("has not renewed the lease")
        self.admit(10)
        self.followed.lease.ends = LeaseEnds(math.inf, {"a": lease_clock()})
        self.assert_no_route("no quorum confirms")

    def test_a_stale_primary_needs_no_lease_but_the_map_of_its_start(self) -> None:
        self.begin(MapAge(allows_stale_primary=True))
        self.admit(20, ago=61)
        self.assertTrue(self.router.route("key").is_local)
        self.router.admission = None
        self.admit(20)
        self.assert_no_route("older than the admission")

    def test_there_is_no_route_before_the_start_or_from_a_map_that_is_too_old(self) -> None:
        self.followed.age = MapAge(1)
        self.assert_no_route("older than max_age")
        self.router.node_id = None
        self.assert_no_route("has not started")

    def test_a_response_that_was_overtaken_does_not_set_the_map_back(self) -> None:
        slow = self.begin_read()
        self.set_map(12, epoch=9)
        respond(slow, 11, map_body([], epoch=8) | {"full": False})
        self.assertEqual(self.router.route("key").epoch, 9)

    def test_confirm_needs_the_same_local_route_after_half_a_second(self) -> None:
        changes = (
            lambda: self.set_map(12, epoch=8),
            lambda: self.set_map(12, member("c", "down")),
            lambda: self.set_map(12, primary_node="b"),
            lambda: self.admit(10, ago=61),
        )
        for change in changes:
            self.begin(MapAge())
            made_at = lease_clock()
            with mock.patch("clusterkit.moves.route.lease_clock", return_value=made_at):
                route = self.router.route("key")
            self.set_map(11, state="moving", replica_nodes=["c", "b"])
            later = mock.patch("clusterkit.moves.route.lease_clock", return_value=made_at + 1)
            with later:
                route.confirm()
            change()
            with mock.patch("clusterkit.moves.route.lease_clock", return_value=made_at + 0.4):
                route.confirm()
            with later:
                self.assertRaises(NoRoute, route.confirm)

    def test_a_route_that_is_not_local_is_never_confirmed(self) -> None:
        self.set_map(11, primary_node="b")
        self.assertRaisesRegex(NoRoute, "not the primary", self.router.route("key").confirm)


if __name__ == "__main__":
    unittest.main()
