"""Plans that keep the partition map fresh by following the events."""

from __future__ import annotations

import logging
from collections.abc import Callable

from clusterkit.cluster_map import ClusterMap, Node, node_of
from clusterkit.errors import Closed, ClusterKitError, Forked
from clusterkit.events import EventFeed
from clusterkit.messages import Answer
from clusterkit.nodes import Nodes
from clusterkit.plans import Pause, Plan

OWNERS_CHANGE = (
    "partition_change",
    "partition_released",
    "partition_ready",
    "node_join",
    "node_rejoin",
    "node_leave",
    "service_change",
)
LONGEST_SILENCE = 10.0  # seconds; some changes have no event, such as the start of a drain
_PAUSE = 1.0  # after what should not happen

_log = logging.getLogger("clusterkit")


def nodes_of(nodes: Nodes) -> Plan[list[Node]]:
    """As the answering node knows them."""
    found: list[Node] = []
    while True:
        page = (yield from nodes.read(f"/nodes?limit=1000&offset={len(found)}")).json()
        found += map(node_of, page["nodes"])
        if not page["has_more"]:
            return found


def keep_up(nodes: Nodes, refresh: Callable[[int], Plan[bool]]) -> Plan[None]:
    """Runs `refresh` for a map of at least this index of the log: after each change, and now and then.

    It returns False when another cluster has answered, with other events. Ends when the client is closed.
    """
    while True:
        try:
            events = EventFeed(nodes, types=OWNERS_CHANGE)
            yield from events.begin()
            least = events.index
            while (yield from refresh(least)):
                least = events.index if (yield from events.next(LONGEST_SILENCE)) else 0
        except (Closed, Forked):
            return
        except ClusterKitError as error:
            _log.warning("the partition map is not up to date: %s", error)
            yield Pause(_PAUSE)


class FollowedMap:
    """One plan at a time. Any thread may call get() after read()."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._map: ClusterMap | None = None
        self._etag = ""  # of the map

    def get(self) -> ClusterMap:
        assert self._map is not None
        return self._map

    def read(self) -> Plan[None]:
        yield from self._refresh(0)

    def keep_up(self) -> Plan[None]:
        return keep_up(self._nodes, self._refresh)

    def _refresh(self, at_least: int) -> Plan[bool]:
        unless = {"If-None-Match": self._etag} if self._etag else {}
        answer = yield from self._nodes.read("/cluster", at_least, unless)
        if answer.status == 304:
            return True
        known, told = self._map, (yield from self._map_in(answer))
        if known is not None and not told.is_newer_than(known):
            return True
        self._map, self._etag = told, answer.headers.get("etag", "")
        return known is None or known.cluster == told.cluster

    def _map_in(self, answer: Answer) -> Plan[ClusterMap]:
        told = answer.json()
        nodes = [node_of(record) for record in told["cluster"]["nodes"]]
        if any(node.address.startswith(":") for node in nodes):  # http.ip_format = port
            nodes = yield from nodes_of(self._nodes)
        return ClusterMap(told, nodes, answer.index)
