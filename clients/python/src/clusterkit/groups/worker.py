"""A process that holds partitions of a group."""

from __future__ import annotations

import queue
import threading
from collections.abc import Callable
from functools import partial
from types import TracebackType
from typing import Generic

from clusterkit.access import Access
from clusterkit.calls import Calls
from clusterkit.clock import lease_clock
from clusterkit.errors import Closed, ClusterKitError, Forked
from clusterkit.forks import Daemon
from clusterkit.groups.callbacks import UserFunctions
from clusterkit.groups.grant import G, Grant
from clusterkit.groups.renewals import Lane, Renewals
from clusterkit.groups.requests import Run
from clusterkit.groups.threads import Threads
from clusterkit.nodes import Nodes
from clusterkit.plans import Plan

__all__ = ["Worker", "WorkerView"]


class RenewalThreads(Renewals[Grant]):
    """Runs the worker on one thread, each lane on another, and the callbacks on further threads."""

    decided: threading.Event
    left: threading.Event

    def __init__(
        self, access: Access, nodes: Nodes, run: Run, stop_time: float | None, functions: UserFunctions[Grant]
    ) -> None:
        super().__init__(nodes, run, stop_time, functions, Grant)
        self.decided, self.left, self.threads = threading.Event(), threading.Event(), Threads()
        self._calls = Calls(access)  # closed by the worker itself, after its leave
        self._inbox: queue.SimpleQueue[Callable[[], None]] = queue.SimpleQueue()
        self._requests: dict[Lane, queue.SimpleQueue[Plan[None] | None]] = {
            lane: queue.SimpleQueue() for lane in (self._waiting, self._urgent)
        }

    def start(self) -> None:
        lanes: list[Callable[[], None]] = [partial(self._serve, lane) for lane in self._requests]
        for target in [*lanes, self.threads.serve, self._live]:
            Daemon(target, "clusterkit-worker").start()

    def _live(self) -> None:
        try:
            self._calls.run(self.duty.guard(self.live()))
        finally:
            self._calls.close()
            for requests in self._requests.values():
                requests.put(None)
            self.threads.close(self.run.response_timeout)  # This delivers the last errors.
            self._mark_left()

    def _serve(self, lane: Lane) -> None:
        while (plan := self._requests[lane].get()) and self.process.is_current:
            self._calls.run(plan)

    def _give_way(self) -> None:
        # A timely renewal arrives with half the lease left. A late one may be waiting for the GIL.
        now = lease_clock()
        if self._state.lease_end - self.run.ttl * 0.48 < now < self._stops_at:
            self._short_waits_until = now + 30 * self.run.ttl
            self.threads.give_way(min(2 * self.run.response_timeout, self._stops_at - now))

    def _post(self, job: Callable[[], None]) -> None:
        self._inbox.put(job)

    def _do_posted(self, timeout: float) -> None:
        try:
            self._inbox.get(timeout=timeout)()
        except queue.Empty:
            return
        for _ in range(self._inbox.qsize()):
            self._inbox.get()()

    def _start_request(self, lane: Lane, plan: Plan[None]) -> None:
        self._requests[lane].put(plan)

    def _start_callback(self, plan: Plan[None]) -> None:
        self.threads.run(lambda: self._calls.run(plan))


class WorkerView(Generic[G]):
    """The part of a worker that sends no request, which both clients share."""

    def __init__(self, renewals: Renewals[G]) -> None:
        """Initializes the view of a worker that has not joined yet."""
        self.group, self.id = renewals.run.group, renewals.run.id
        self._known: Renewals[G] = renewals
        self._process = renewals.process
        self._has_begun = False

    @property
    def problem(self) -> ClusterKitError | None:
        """The error of the worker's last request, or None if that request succeeded.

        The worker keeps retrying by itself, unless the code is `stopped`: then it ends although the program
        has not told it to leave. In the child of a fork, the value is a Forked error.
        """
        if not self._process.is_current:
            return Forked("this Worker")
        self._look()
        return self._known.duty.problem or self._known.problem

    @property
    def has_left(self) -> bool:
        """Whether the worker has ended, after a leave or a failed join.

        Raises Forked in the child of a fork.
        """
        self._require_process()
        return self._known.left.is_set()

    def grants(self) -> dict[str, G]:
        """Returns the grants whose work may continue now, by partition name.

        It sends no request. Raises Forked in the child of a fork.
        """
        self._require_process()
        return {grant.partition: grant for grant in self._known.callbacks.grants() if grant.held}

    def holds(self, partition: str) -> bool:
        """Returns whether the worker holds `partition`, and its work may continue now.

        It sends no request. Raises Forked in the child of a fork.
        """
        self._require_process()
        grant = self._known.callbacks.grant(partition)
        return grant is not None and grant.held

    def _look(self) -> None:
        """Brings the worker's state up to date."""

    def _require_process(self) -> None:
        self._process.require("this Worker")
        self._look()

    def _begin(self, is_closed: bool) -> None:
        # Also if it has not joined yet: all children would be one run, and hold the same partitions.
        self._process.require("this Worker")
        if self._has_begun:
            raise RuntimeError("a Worker joins once: make another one")
        if is_closed:
            raise Closed()
        self._has_begun = True

    def _conclude_wait(self, has_left: bool) -> bool:
        """Returns `has_left`, or raises the failure that has ended the worker."""
        if has_left and self._known.failure is not None:
            raise self._known.failure
        return has_left

    @property
    def _has_begun_here(self) -> bool:
        """Whether this process has called join(). Otherwise there is nothing to leave."""
        return self._has_begun and self._process.is_current


class Worker(WorkerView[Grant]):
    """A member of a group that holds some of its partitions, which a client's `worker` returns.

    Use it in a `with` statement, or call `join` and `leave`. In between, background threads renew its lease
    and run its callbacks. A worker can join only once. It is thread-safe.

    After a fork, the worker stays with the parent. In the child, `leave` does nothing, and the other methods
    raise Forked.

    Attributes:
        group: The group's name.
        id: The worker's ID in the group.
    """

    def __init__(self, calls: Calls, renewals: RenewalThreads, on_join: Callable[[Worker], None]) -> None:
        """Initializes a worker that has not joined yet. Programs call a client's `worker` instead."""
        super().__init__(renewals)
        self._calls, self._renewals, self._on_join = calls, renewals, on_join

    def join(self) -> None:
        """Joins the group, and returns once the cluster has accepted the worker.

        The grants arrive later, through `gained`. Some refusals pass with time, for example while the cluster
        has no leader or another process has this ID. If one lasts for the client's timeout, the call returns
        anyway and the worker keeps trying. `problem` then has the reason.

        Raises:
            Unreachable: No node responded within the client's timeout.
            Closed: The client is closed.
            ClusterKitError: The cluster has refused the worker for a reason that waiting does not fix, such
                as `forbidden`, `not_found` or `partitions_differ`.
            RuntimeError: This worker has already tried to join.
        """
        self._begin(self._calls.closed)
        self._renewals.start()
        try:
            self._on_join(self)
            self._renewals.decided.wait(self._renewals.timeout)
            self._renewals.conclude_join(self._calls.closed)
        except BaseException:
            self.leave()
            raise

    def wait(self, timeout: float | None = None) -> bool:
        """Waits until the worker has left, and returns True, or returns False after `timeout` seconds.

        Without `timeout`, it waits indefinitely. An outage or an expired lease does not end the wait, because
        the worker keeps trying to join again. If an error has ended the worker, the call raises that error.
        """
        self._process.require("this Worker")
        return self._conclude_wait(self._renewals.left.wait(timeout))

    def leave(self, timeout: float | None = None) -> bool:
        """Stops all work and leaves the group gracefully.

        The worker sets `stopping` on every grant, and releases each partition when its `lost` has returned.
        If the cluster does not confirm the leave, the error goes to `on_error`, and the partitions move when
        the lease expires.

        Returns True once the worker has left, or if it never joined. Returns False after `timeout` seconds,
        and at once if the caller is one of the worker's callbacks. The leave then continues in the
        background. Without `timeout`, the call waits for all callbacks.
        """
        if not self._has_begun_here:
            return True
        self._renewals.leave()
        return self._renewals.left.wait(0 if self._renewals.threads.is_current else timeout)

    def __enter__(self) -> Worker:
        """Joins the group and returns the worker.

        Raises ClusterKitError if no node responds, or if the cluster refuses the worker permanently.
        """
        self.join()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        """Leaves the group gracefully, and waits until all callbacks have returned.

        If an error has ended the worker and the block itself raised nothing, that error is raised.
        """
        self.leave()
        if error is None and self._process.is_current:
            self.wait(0)
