"""Plans that keep the map of a group fresh by a request that waits for a change."""

from __future__ import annotations

import logging
import random

from clusterkit.background.duty import Followed
from clusterkit.errors import Closed, ClusterKitError, Unreachable
from clusterkit.groups.group_map import GroupMap
from clusterkit.groups.requests import group_path
from clusterkit.messages import Answer, NoAnswer, Request
from clusterkit.nodes import Nodes
from clusterkit.plans import Pause, Plan
from clusterkit.retrying import Refused, not_from_a_node, pause_before

_WAIT = 5  # seconds of one request; a node that freezes or is cut off goes unnoticed for so long
_GRACE = 2.0  # seconds, for the response after the wait

_log = logging.getLogger("clusterkit")


class FollowedGroup(Followed):
    """One plan at a time. Any thread may call get() after read()."""

    def __init__(self, nodes: Nodes, name: str) -> None:
        super().__init__(f"the map of group {name}")
        self.nodes, self.name, self.path = nodes, name, group_path(name)
        self._map: GroupMap | None = None
        self._is_deleted = False

    def get(self) -> GroupMap:
        if self._is_deleted:
            raise ClusterKitError("not_found", f"there is no group '{self.name}' any more")
        assert self._map is not None
        return self._map

    def read(self) -> Plan[None]:
        response = yield from self.nodes.read(f"{self.path}/map")
        try:
            self._take(response)
        except Refused as refusal:
            raise refusal.error from None
        self.problem, self._is_deleted = None, False

    def keep_up(self) -> Plan[None]:
        place, failures = self.nodes.preferred, 0
        while True:
            min_pause = 0.0
            try:
                if (yield from self._poll(place)):
                    failures = 0
                    continue
            except Closed:
                return
            except NoAnswer as silence:
                self.problem = Unreachable(str(silence))
            except Refused as refusal:
                self._refused(refusal)
                min_pause = refusal.retry_after
            place, failures, count = self.nodes.after(place), failures + 1, len(self.nodes.addresses)
            yield Pause(max(pause_before(failures, count, random.random()), min_pause))

    def _poll(self, place: int) -> Plan[bool]:
        """False: this node has an older map."""
        assert self._map is not None
        request = Request("GET", f"{self.path}/map?since={self._map.cursor}&wait={_WAIT}s")
        if not self._take((yield from self.nodes.ask(place, request, _WAIT + _GRACE))):
            return False
        self.problem, self._is_deleted = None, False
        return True

    def _take(self, response: Answer) -> bool:
        try:
            received = GroupMap(response.json(), self._map)
        except (ValueError, KeyError, TypeError, AttributeError):
            raise not_from_a_node(response, False) from None
        if self._map is not None and not received.may_replace(self._map):
            return False
        self._map = received
        return True

    def _refused(self, refusal: Refused) -> None:
        known, self.problem = self.problem, refusal.error
        if refusal.error.code == "not_found":
            self._is_deleted = True
        elif not refusal.passing and (known is None or known.code != refusal.error.code):
            _log.warning("the map of group %s is not up to date: %s", self.name, refusal.error)
