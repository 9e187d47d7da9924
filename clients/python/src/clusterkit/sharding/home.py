"""The node that a store stands beside, reached by HTTP. Every call blocks. Thread-safe."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Mapping

from clusterkit.access import Access
from clusterkit.addresses import checked_address
from clusterkit.background.duty import Duty
from clusterkit.calls import Calls
from clusterkit.cluster_map import Node, node_of
from clusterkit.errors import ClusterKitError
from clusterkit.followed_map import Position, keep_up, read_map
from clusterkit.identity import ANY, Identity
from clusterkit.messages import JSON, Answer, NoAnswer, Request
from clusterkit.nodes import Nodes
from clusterkit.plans import Call, Pause, Plan
from clusterkit.retrying import Refused
from clusterkit.sharding.ownership import NO_MAP, OwnershipMap, ownership_of
from clusterkit.sharding.reports import Report, store_path

_HEARTBEAT_TIMEOUT = 1.0  # seconds
_POLL_PAUSE = 0.025  # In a rebalance, one poll gets all changes of this many seconds.


class Home:
    """All calls raise ClusterKitError."""

    def __init__(self, address: str, timeout: float, access: Access, cluster_id: str | None = ANY) -> None:
        self._node = Nodes([checked_address(address)], timeout, identity=Identity(cluster_id))
        self._calls = Calls(access)
        try:
            self.node: str = self._read("/v1/status").json()["node"]["id"]
        except BaseException:
            self._calls.close()
            raise
        self.nodes: Mapping[str, Node] = {}  # replaced, never changed
        self._follow: Callable[[OwnershipMap], object]
        self._watcher: threading.Thread | None = None
        self._refreshing = threading.Lock()  # It makes the rules get the maps in their order.
        self._map, self._position = NO_MAP, Position()

    def follow(self, follow: Callable[[OwnershipMap], object]) -> None:
        """Once, before the calls below. `follow` gets every map that is newer than the last one."""
        self._follow = follow
        self._refresh(0)
        polls = keep_up(self._node, lambda: self._position, self._take_in_plan)
        plan = Duty("the updates of the store's partition map").guard(polls)
        self._watcher = threading.Thread(
            target=self._calls.run, args=(plan,), name="clusterkit-store-events", daemon=True
        )
        self._watcher.start()

    # When one of these returns, `follow` has had a map with everything that it was about.

    def report(self, report: Report) -> None:
        target, body = report.post(self.node)
        compact = json.dumps(body, separators=(",", ":")).encode()
        self._refresh(self._calls.run(self._node.change("POST", target, compact, JSON)).index)

    def refresh(self) -> None:
        self._refresh(0)

    def heartbeat(self, run: int) -> bytes | None:
        """Its answer is another one when the map has changed. None: the node is away."""
        body = json.dumps({"run": f"{run:x}"}).encode()
        request = Request("POST", f"{store_path(self.node)}/heartbeat", body, JSON)
        try:
            return self._calls.run(self._node.ask(0, request, _HEARTBEAT_TIMEOUT)).body
        except (NoAnswer, Refused, ClusterKitError):
            return None

    def catch_up(self) -> None:
        self._refresh(self._read("/v1/kv?limit=1").index)  # linearizable

    def confirms_in_sync(self) -> bool:
        """Unlike the store, the node knows of partitions that are about to arrive."""
        try:
            self._calls.run(self._node.ask(0, Request("GET", "/readyz?store=true"), _HEARTBEAT_TIMEOUT))
        except (NoAnswer, Refused, ClusterKitError):
            return False
        return True

    def source_of_copy(self, partition: int, source: str) -> Node | None:
        """Returns None if, by the newest map, the source has failed or the order to copy has ended."""
        node, partitions = self.nodes.get(source), self._map.partitions
        if node is None or node.status == "down" or partition >= len(partitions):
            return None
        now = partitions[partition]
        return node if now.is_source(source) and self.node in now.filling else None

    def close(self) -> None:
        self._calls.close()
        if self._watcher:
            self._watcher.join()

    def _read(self, target: str) -> Answer:
        return self._calls.run(self._node.read(target))

    def _take_in_plan(self, since: Position, response: Answer, _: float) -> Plan[bool]:
        yield Call(lambda: self._take_polled(since, response))
        yield Pause(_POLL_PAUSE)
        return True

    def _take_polled(self, since: Position, response: Answer) -> None:
        """A poll waits without the lock, and the next one gets the rest if the map has changed meanwhile."""
        with self._refreshing:
            if self._position == since:
                self._take(response)

    def _refresh(self, at_least: int) -> None:
        with self._refreshing:
            self._take(self._calls.run(read_map(self._node, self._position, at_least)))

    def _take(self, response: Answer) -> None:
        body = response.json()
        if body["cursor"] == self._position.cursor:
            return
        self._map = ownership_of(body, response.number("x-clusterkit-epoch"), response.index, self._map)
        if "nodes" in body["cluster"]:
            self.nodes = {record["id"]: node_of(record) for record in body["cluster"]["nodes"]}
        self._position = Position(body["cursor"])
        self._follow(self._map)
