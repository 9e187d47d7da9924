"""Waits until the lock on a key is free, with no other permission than that for the key."""

from __future__ import annotations

from urllib.parse import urlencode

from clusterkit.feed import Feed
from clusterkit.messages import Answer
from clusterkit.nodes import Nodes
from clusterkit.plans import Plan
from clusterkit.retrying import SHORT_PAUSE


class ReleaseFeed(Feed[bool]):
    """Gives an item whenever the lock may be free. It needs no call of begin()."""

    _headers = {"X-ClusterKit-Until-Unlocked": "true"}
    max_pause = SHORT_PAUSE

    def __init__(self, nodes: Nodes, key: str) -> None:
        super().__init__(nodes)
        self._query = {"key": key}

    def next(self, timeout: float | None) -> Plan[bool | None]:
        """Polls the node that has just refused the lock, and others only if that one fails."""
        self._place = self._nodes.preferred
        return super().next(timeout)

    def _target(self, wait: float) -> str:
        return "/v1/watch?" + urlencode(self._query | {"wait": f"{int(wait * 1000)}ms"})

    def _take(self, response: Answer) -> None:
        # With a cursor, the node needs no read barrier, and sends no unchanged value.
        self._query["cursor"] = response.json()["cursor"]
        self._pending.append(True)
