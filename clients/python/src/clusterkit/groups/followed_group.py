"""Plans that keep the map of a group fresh by a request that waits for a change."""

from __future__ import annotations

import logging
import random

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


class FollowedGroup:
    """One plan at a time. Any thread may call get() after read()."""

    def __init__(self, nodes: Nodes, name: str) -> None:
        self.nodes, self.name, self.path = nodes, name, group_path(name)
        self.problem: ClusterKitError | None = None  # why the map may be old
        self._map: GroupMap | None = None
        self._is_deleted = False

    def get(self) -> GroupMap:
        if self._is_deleted:
            raise ClusterKitError("not_found", f"there is no group '{self.name}' any more")
        assert self._map is not None
        return self._map

    def read(self) -> Plan[None]:
        try:
            self._take(_map_in((yield from self.nodes.read(self.path))))
        except Refused as refusal:
            raise refusal.error from None
        self.problem, self._is_deleted = None, False

    def keep_up(self) -> Plan[None]:
        place, failures, count = self.nodes.preferred, 0, len(self.nodes.addresses)
        while True:
            least_pause = 0.0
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
                least_pause = refusal.retry_after
            place, failures = (place + 1) % count, failures + 1
            yield Pause(max(pause_before(failures, count, random.random()), least_pause))

    def _poll(self, place: int) -> Plan[bool]:
        """False: this node has an older map."""
        assert self._map is not None
        request = Request("GET", f"{self.path}?wait={_WAIT}s", headers={"If-None-Match": self._map.etag})
        answer = yield from self.nodes.ask(place, request, _WAIT + _GRACE)
        if answer.status != 304 and not self._take(_map_in(answer)):
            return False
        self.problem, self._is_deleted = None, False
        return True

    def _take(self, told: GroupMap) -> bool:
        is_newer = self._map is None or told.is_newer_than(self._map)
        if is_newer:
            self._map = told
        return is_newer

    def _refused(self, refusal: Refused) -> None:
        known, self.problem = self.problem, refusal.error
        if refusal.error.code == "not_found":
            self._is_deleted = True
        elif not refusal.passing and (known is None or known.code != refusal.error.code):
            _log.warning("the map of group %s is not up to date: %s", self.name, refusal.error)


def _map_in(answer: Answer) -> GroupMap:
    try:
        return GroupMap(answer.json(), answer.headers["etag"])
    except (ValueError, KeyError, TypeError):
        raise not_from_a_node(answer, False) from None
