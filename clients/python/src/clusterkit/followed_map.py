"""Plans that keep the partition map fresh by long polls for its changes."""

from __future__ import annotations

import logging
import random
import threading
from collections.abc import Callable
from dataclasses import dataclass, field

from clusterkit.background.duty import Followed
from clusterkit.clock import lease_clock
from clusterkit.cluster_map import ClusterMap, Node, Owners, node_of
from clusterkit.errors import Closed, ClusterKitError, Forked
from clusterkit.forks import PerProcess
from clusterkit.map_age import MapAge
from clusterkit.messages import Answer, NoAnswer, Request, duration_text
from clusterkit.nodes import Nodes
from clusterkit.plans import Pause, Plan, Signal
from clusterkit.primary_lease import MIN_WAIT, PrimaryLease
from clusterkit.retrying import MAX_PAUSE, SHORT_PAUSE, Refused, pause_before

STALE_MAP = "the partition map is older than max_age: no node with a quorum has confirmed it"
_WAIT = 5  # One poll waits for this many seconds.
_GRACE = 3.0  # The response may take this many seconds longer.
_PAUSE = 1.0  # after what should not happen
_PAUSE_AFTER_LAG = 0.05  # It does not grow, because all nodes lag during an election.

_log = logging.getLogger("clusterkit")


def nodes_of(nodes: Nodes) -> Plan[list[Node]]:
    """As the answering node knows them."""
    found: list[Node] = []
    while True:
        page = (yield from nodes.read(f"/nodes?limit=1000&offset={len(found)}")).json()
        found += map(node_of, page["nodes"])
        if not page["has_more"]:
            return found


@dataclass(frozen=True)
class Position:
    """Tells a node which map the client has."""

    cursor: str = ""
    known: ClusterMap | None = field(default=None, compare=False)  # Changes apply to this map.


# This applies the response to a request from that position, which was sent at that time of lease_clock(). It
# returns False if the node has an older map.
Take = Callable[[Position, Answer, float], Plan[bool]]


def read_map(nodes: Nodes, since: Position, at_least: int = 0, timeout: float | None = None) -> Plan[Answer]:
    """Reads the changes without waiting."""
    return nodes.read("/v1/map" + (since.cursor and f"?since={since.cursor}"), at_least, timeout=timeout)


def _take_and_confirm(read: Plan[Answer], since: Position, take: Take, age: MapAge) -> Plan[bool]:
    sent_at = lease_clock()
    response = yield from read
    if taken := (yield from take(since, response, sent_at)):
        age.confirm(sent_at, response)
    return taken


def _poll(
    nodes: Nodes, place: int, since: Position, take: Take, age: MapAge, lease: PrimaryLease
) -> Plan[bool]:
    """Returns False if this node has failed, or has an older map."""
    wait = lease.wait(age.wait(_WAIT))
    query = since.cursor and f"?since={since.cursor}&wait={duration_text('wait', wait)}"
    poll = nodes.ask(place, Request("GET", "/v1/map" + query), wait + lease.grace(age.grace(_GRACE)))
    try:
        return (yield from _take_and_confirm(poll, since, take, age))
    except NoAnswer:
        return False
    except Refused as refusal:
        if refusal.passing:
            yield Pause(refusal.retry_after)
            return False
        raise refusal.error from None


def keep_up(
    nodes: Nodes,
    position: Callable[[], Position],
    take: Take,
    age: MapAge | None = None,
    lease: PrimaryLease | None = None,
) -> Plan[None]:
    """Passes each change of the map to `take`, until the client is closed.

    The polls are frequent enough for `age`, and for a `lease` that `take` renews.
    """
    place, failures, age, lease = nodes.preferred, 0, age or MapAge(), lease or PrimaryLease()
    while True:
        since, place = position(), nodes.endpoints.choose(place)
        try:
            failures = 0 if (yield from _poll(nodes, place, since, take, age, lease)) else failures + 1
        except (Closed, Forked):
            return
        except ClusterKitError as error:
            _log.warning("the partition map is not up to date: %s", error)
            yield Pause(_PAUSE)
        if failures:
            place, max_pause = nodes.after(place), SHORT_PAUSE if lease.applies else MAX_PAUSE
            yield Pause(pause_before(failures, len(nodes.addresses), random.random(), max_pause))
        elif age.node_lags or lease.node_lags:
            place = nodes.after(place)
            yield Pause(_PAUSE_AFTER_LAG)


def _is_older(received: ClusterMap, known: ClusterMap | None) -> bool:
    return known is not None and known.is_newer_than(received) and not received.is_newer_than(known)


class FollowedMap(Followed):
    """The partition map of one client. After read(), any thread may use it and run catch_up()."""

    def __init__(self, nodes: Nodes, age: MapAge) -> None:
        super().__init__("the partition map")
        self._nodes, self.age, self.lease = nodes, age, PrimaryLease()
        self.changed = Signal()  # It is notified of each response that was applied.
        self._position = Position()
        self._mutex = PerProcess(threading.RLock)  # It guards changes of the position and the lease.

    @property
    def known(self) -> ClusterMap:
        """The cached map. Read the age and the lease first: a renewal says nothing about an earlier map."""
        known = self._position.known
        assert known is not None
        return known

    def owners(self, key: str) -> Owners:
        """Returns the owners of a key, or raises the code `stale_map`."""
        if self.age.is_stale:
            raise ClusterKitError("stale_map", STALE_MAP)
        lease_ends = self.lease.ends
        owners = self.known.owners(key)
        if (node := owners.primary) and self._is_local(node) and lease_clock() >= lease_ends.of(node.id):
            role = f"{node.id} was the primary of {owners.partition}"
            raise ClusterKitError("stale_map", f"{role}, but no quorum confirms that it still is")
        return owners

    def read(self) -> Plan[None]:
        """Repeats a read that met a silent node, or an idle one that is about to renew its lease."""
        yield from self.catch_up()
        if is_short := self.lease.is_short:
            yield Pause(MIN_WAIT)
        if is_short or self.age.is_stale:
            yield from self.catch_up()
        self.problem = None

    def catch_up(self, at_least: int = 0, timeout: float | None = None) -> Plan[bool]:
        """Reads the map as of a log index. A poll would return only when the map itself changes."""
        since = self._position
        return _take_and_confirm(read_map(self._nodes, since, at_least, timeout), since, self._take, self.age)

    def keep_up(self) -> Plan[None]:
        polls = keep_up(self._nodes, lambda: self._position, self._take_polled, self.age, self.lease)
        return self.age.report_during(polls)

    def _take_polled(self, since: Position, response: Answer, sent_at: float) -> Plan[bool]:
        if is_taken := (yield from self._take(since, response, sent_at)):
            self.problem = None
        return is_taken

    def _is_local(self, node: Node) -> bool:
        """Every node counts as local until the one at the first address has responded."""
        return self._nodes.local_id in (None, node.id)

    def _take(self, since: Position, response: Answer, sent_at: float) -> Plan[bool]:
        body = response.json()
        nodes = [node_of(record) for record in body["cluster"].get("nodes", ())]
        if any(node.address.startswith(":") for node in nodes):  # http.ip_format = port
            nodes = yield from nodes_of(self._nodes)
        received = ClusterMap(body, nodes, response.index, since.known)
        if _is_older(received, since.known):
            return False
        with self._mutex.get():
            if not _is_older(received, self._position.known):  # Another request may have overtaken this one.
                self._position = Position(body["cursor"], received)
            if not self.age.allows_stale_primary:
                self.lease.renew(sent_at, response, self.known)
        self.changed.notify()
        return True
