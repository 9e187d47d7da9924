"""A list of a service's passing instances that long polls keep up to date."""

from __future__ import annotations

import logging
import math
import threading
import time
from collections.abc import Sequence
from typing import Generic, TypeVar
from urllib.parse import urlencode

from clusterkit.background.duty import Duty
from clusterkit.calls import Calls
from clusterkit.clock import lease_clock
from clusterkit.cluster_map import may_follow
from clusterkit.discovery.instance_list import apply_changes, parse_changes
from clusterkit.discovery.requests import Service, list_target
from clusterkit.errors import Closed, ClusterKitError, Forked, Unreachable
from clusterkit.forks import PerProcess
from clusterkit.identity import parse_cluster_id
from clusterkit.map_age import reported_age
from clusterkit.messages import GZIP, NO_HEADERS, Answer, NoAnswer, Request
from clusterkit.nodes import Nodes
from clusterkit.plans import Background, Pause, Plan, Signal, Spawn, Until
from clusterkit.retrying import MAX_PAUSE, Refused

CallsT = TypeVar("CallsT")

_WAIT = 5  # One poll waits for this many seconds.
_GRACE = 2.0  # The response may take this many seconds longer.
_RETRY_PAUSE = 0.5  # After all addresses have failed, the next round begins this many seconds later.

_log = logging.getLogger("clusterkit")


class _Follower:
    def __init__(self) -> None:
        self.mutex = threading.RLock()
        self.background: Background | None = None


class ServiceWatchPlans(Duty):
    """The plans that both clients share. One background plan writes the state, and any thread may read it."""

    def __init__(self, nodes: Nodes, name: str, tags: str | Sequence[str], spawn: Spawn) -> None:
        what = f"the updates of the service {name!r}"
        super().__init__(what, lambda: not self.is_closed, resume=self._keep_up)
        self.instances: tuple[Service, ...] = ()
        self.confirmed_at, self.is_closed = -math.inf, False
        self._nodes, self._name, self._spawn = nodes, name, spawn
        self._target = list_target(name, tags, True) + "&changes=true"
        self._cursor, self._cluster, self._index = "", 0, 0
        self._failed_at = -math.inf  # The current problem began at this time.
        self._changed, self._follower = Signal(), PerProcess(_Follower)

    def open(self) -> Plan[None]:
        """Reads the first list and starts to follow it, or raises ClusterKitError."""
        sent_at = lease_clock()
        self._take((yield from self._nodes.read(self._target, headers=GZIP)), sent_at)
        self.follow()

    def follow(self) -> None:
        """Starts the background plan unless it is running. It is not after a fork or a failure."""
        follower = self._follower.get()
        with follower.mutex:
            if not self.is_closed and (follower.background is None or not follower.background.is_running()):
                follower.background = self._spawn(self._keep_up(), "clusterkit-service", self)

    def wait(self, known: Sequence[Service], timeout: float | None) -> Plan[tuple[Service, ...]]:
        """Returns the list once it differs from `known`, or after the timeout. Raises Closed."""
        known, deadline = tuple(known), time.monotonic() + (math.inf if timeout is None else timeout)
        self.follow()
        while (current := self.instances) is known or current == known:
            if self.is_closed:
                raise Closed()
            if (left := deadline - time.monotonic()) <= 0:
                break
            seconds = None if left == math.inf else left
            yield Until(self._changed, lambda: self.is_closed or self.instances is not current, seconds)
        return current

    def close(self) -> None:
        """Ends the polls and the waits. The last list stays readable."""
        follower = self._follower.get()
        with follower.mutex:
            self.is_closed = True
            if follower.background is not None:
                follower.background.stop()
        self._changed.notify()

    def _keep_up(self) -> Plan[None]:
        place, failures = self._nodes.preferred, 0
        while not self.is_closed:
            place, pause = self._nodes.endpoints.choose(place), 0.0
            try:
                if (yield from self._poll(place)):
                    self.problem, failures = None, 0
                    continue
            except Closed:
                return self.close()
            except Forked:
                return
            except NoAnswer as failure:
                self._fail(Unreachable(str(failure)))
            except Refused as refusal:
                self._fail(refusal.error)
                pause = refusal.retry_after if refusal.passing else MAX_PAUSE
            except ClusterKitError as error:
                self._fail(error)
            place, failures = self._nodes.after(place), failures + 1
            is_round_over = failures % len(self._nodes.addresses) == 0
            yield Pause(max(pause, _RETRY_PAUSE if is_round_over else 0.0))

    def _poll(self, place: int) -> Plan[bool]:
        """Returns False while no quorum has confirmed the list since the last problem began.

        During a problem, a poll does not wait for changes, so that it notices the recovery at once.
        Only then is the whole list likely, because the node may have restarted.
        """
        wait, sent_at = _WAIT if self.problem is None else 0, lease_clock()
        query = urlencode({"since": self._cursor, "wait": f"{wait}s"})
        request = Request("GET", f"{self._target}&{query}", headers=NO_HEADERS if wait else GZIP)
        response = yield from self._nodes.ask(place, request, wait + _GRACE)
        if self.is_closed:
            raise Closed()
        # A response that arrives after the wait was delayed, for example while this program was paused.
        self._take(response, min(lease_clock(), sent_at + wait))
        if self.problem is not None:
            return self.confirmed_at >= self._failed_at
        if reported_age(response) > _WAIT:
            raise ClusterKitError("not_ready", "no quorum has confirmed the node's list recently")
        return True

    def _take(self, response: Answer, written_at: float) -> None:
        cluster = parse_cluster_id(response.headers.get("x-clusterkit-cluster", ""))
        is_same_cluster = cluster == self._cluster
        if response.index < self._index if is_same_cluster else not may_follow(cluster, self._cluster):
            raise ClusterKitError("not_ready", "the node is behind the others")
        changes = None if response.status == 204 and self._cursor else parse_changes(response)
        self._cluster, self._index = cluster, response.index
        confirmed_at = written_at - reported_age(response)
        self.confirmed_at = max(self.confirmed_at, confirmed_at) if is_same_cluster else confirmed_at
        if changes is not None:
            if (instances := apply_changes(self.instances, changes)) is not self.instances:
                self.instances = instances
                self._changed.notify()
            self._cursor = changes.cursor  # It comes last, so that the child of a fork misses no change.

    def _fail(self, error: ClusterKitError) -> None:
        if self.is_closed:
            return
        if self.problem is None or self.has_stopped:
            self._failed_at = lease_clock()
            _log.info("the list of the service %r may be out of date: %s", self._name, error)
        self.problem = error


class ServiceWatchBase(Generic[CallsT]):
    """The part of a watched list that is the same with and without asyncio."""

    def __init__(self, calls: CallsT, plans: ServiceWatchPlans) -> None:
        self._calls, self._plans = calls, plans

    @property
    def instances(self) -> tuple[Service, ...]:
        """The passing instances, ordered by node and then by ID.

        Reading them sends no request and never fails. In an outage they are the last known ones.
        """
        self._follow()
        return self._plans.instances

    @property
    def age(self) -> float:
        """The seconds since a quorum last confirmed the list, or infinity if none has yet.

        While the cluster is healthy, it stays below about 6, because a long poll takes up to 5 seconds.
        """
        self._follow()
        return lease_clock() - self._plans.confirmed_at

    @property
    def problem(self) -> ClusterKitError | None:
        """The last error of a poll, or None if a quorum has confirmed the list since.

        The code `stopped` means that the polls have ended although the watch is not closed.
        """
        self._follow()
        return self._plans.problem

    def _follow(self) -> None:
        self._plans.follow()


class ServiceWatch(ServiceWatchBase[Calls]):
    """The passing instances of a service, which a thread keeps up to date. Services.watch() creates it.

    The list follows the cluster across node failures and restores, and never goes back to an older state.
    The thread retries after every error. The object is thread-safe, and continues in the child of a fork.
    """

    def wait(self, known: Sequence[Service], timeout: float | None = None) -> tuple[Service, ...]:
        """Waits until the instances differ from `known`, and returns them.

        Pass the list that you read last, so that no change is missed, or `()` to wait for a first instance.
        After `timeout` seconds it returns the unchanged list. It raises Closed if the watch is closed.
        """
        return self._calls.run(self._plans.wait(known, timeout))

    def close(self) -> None:
        """Stops following the service, and ends the waits of other threads. It never fails."""
        self._plans.close()

    def __enter__(self) -> ServiceWatch:
        """Returns the watch, which is active already."""
        return self

    def __exit__(self, *_: object) -> None:
        """Stops following the service."""
        self.close()
