"""The map of a group, kept fresh by a thread whose request waits for a change."""

from __future__ import annotations

import logging
import random
import threading

from clusterkit.calls import Calls
from clusterkit.connections import Answer, NoAnswer, Request
from clusterkit.errors import Closed, ClusterKitError, Unreachable
from clusterkit.groups.group_map import GroupMap
from clusterkit.groups.requests import group_path
from clusterkit.retrying import Refused, not_from_a_node, pause_before

_WAIT = 5  # seconds of one request; a node that freezes or is cut off goes unnoticed for so long
_GRACE = 2.0  # seconds, for the response after the wait

_log = logging.getLogger("clusterkit")


class FollowedGroup:
    """Reads the map and starts the thread when it is asked for the first time. Thread-safe."""

    def __init__(self, calls: Calls, name: str) -> None:
        self.name = name
        self.problem: ClusterKitError | None = None  # why the map may be old
        self._calls, self._path = calls, group_path(name)
        self._lock = threading.Lock()  # held while the first map is read
        self._map: GroupMap | None = None
        self._is_deleted = False
        self._thread: threading.Thread | None = None

    def join(self) -> None:
        """After the calls were closed."""
        with self._lock:
            thread = self._thread
        if thread is not None:
            thread.join()

    def get(self) -> GroupMap:
        if self._calls.connections.closed:
            raise Closed()
        with self._lock:
            if self._map is None:
                try:
                    self._map = _map_in(self._calls.read(self._path))
                except Refused as refusal:
                    raise refusal.error from None
                self._thread = threading.Thread(target=self._follow, name="clusterkit-group", daemon=True)
                self._thread.start()
        if self._is_deleted:
            raise ClusterKitError("not_found", f"there is no group '{self.name}' any more")
        return self._map

    def _follow(self) -> None:
        place, failures, count = self._calls.preferred, 0, len(self._calls.addresses)
        while not self._calls.connections.closed:
            least_pause = 0.0
            try:
                if self._poll(place):
                    failures = 0
                    continue
            except NoAnswer as silence:
                self.problem = Unreachable(str(silence))
            except Refused as refusal:
                self._refused(refusal)
                least_pause = refusal.retry_after
            place, failures = (place + 1) % count, failures + 1
            self._calls.connections.pause(max(pause_before(failures, count, random.random()), least_pause))

    def _poll(self, place: int) -> bool:
        """False: this node has an older map."""
        assert self._map is not None
        request = Request("GET", f"{self._path}?wait={_WAIT}s", headers={"If-None-Match": self._map.etag})
        answer = self._calls.ask(place, request, _WAIT + _GRACE)
        if answer.status != 304:
            told = _map_in(answer)
            if not told.is_newer_than(self._map):
                return False
            self._map = told
        self.problem, self._is_deleted = None, False
        return True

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
