"""A worker of a group whose renewals and callbacks are tasks."""

from __future__ import annotations

import asyncio
import inspect
import logging
from collections import deque
from collections.abc import Callable
from functools import partial

from clusterkit.aio.calls import Calls
from clusterkit.aio.job import CANCELLED, Job
from clusterkit.aio.on_loop import EXIT_TIMEOUT
from clusterkit.aio.tasks import Event, wait_for
from clusterkit.groups.callbacks import UserFunctions
from clusterkit.groups.grant import GrantWith
from clusterkit.groups.renewals import Lane, Renewals
from clusterkit.groups.requests import Run
from clusterkit.groups.worker import WorkerView
from clusterkit.nodes import Nodes
from clusterkit.plans import Flag, Plan

__all__ = ["Grant", "Worker"]

_log = logging.getLogger("clusterkit")


class Grant(GrantWith[asyncio.Event]):
    """A worker's right to work on one partition, which the callbacks `gained` and `lost` receive.

    Work until the `asyncio.Event` in `stopping` is set, and check `held` before each step. Pass the grant as
    `fence` to a write, so that the cluster refuses the write once the partition has moved. Use a grant only
    on the worker's event loop.

    Attributes:
        group: The group's name.
        partition: The partition's name, such as `partition-7`, or the task's name.
        epoch: The fencing token. Every later grant of the partition has a higher one.
        partition_count: The number of partitions to hash keys with. It is 0 in a group of tasks.
    """

    def _new_flag(self) -> asyncio.Event:
        return Event()


class RenewalTasks(Renewals[Grant]):
    """Runs the worker, its requests and its callbacks as tasks of one event loop.

    `asyncio.run()` cancels all tasks when it ends, for example after `sys.exit()` in a signal handler. The
    worker takes that as a request to leave. If it is already leaving, it ends at once.
    """

    decided: Event
    left: Event
    _job: Job

    def __init__(
        self, calls: Calls, nodes: Nodes, run: Run, stop_time: float | None, functions: UserFunctions[Grant]
    ) -> None:
        super().__init__(nodes, run, stop_time, functions, Grant)
        self.decided, self.left = Event(), Event()
        self.calls = Calls(calls.access).belong_to(calls)  # closed by the worker itself, after its leave
        self._inbox: deque[Callable[[], None]] = deque()
        self._has_mail = Event()
        self._exit_timeout = max(stop_time or 0, min(run.ttl, EXIT_TIMEOUT))

    def start(self) -> None:
        self._job = self.calls.start_job(self.live(), "clusterkit-worker", self.duty, self._live)

    async def _live(self, plan: Plan[None], _: Flag) -> None:
        try:
            await self.calls.run_and_close(plan, self.run.response_timeout)  # This delivers the last errors.
        finally:
            if self.calls.closed:
                self._mark_left()

    def _post(self, job: Callable[[], None]) -> None:
        self._inbox.append(job)
        self._has_mail.set()

    async def _do_posted(self, timeout: float) -> None:
        try:
            await asyncio.sleep(0)  # Requests and callbacks get their turn even if jobs are waiting.
            await wait_for(self._has_mail, timeout)
        except asyncio.CancelledError:
            if self._state.is_leaving or not self.process.is_current:
                raise
            self._leave_after_cancellation()
        self._has_mail.clear()
        for _ in range(len(self._inbox)):
            self._inbox.popleft()()

    def _leave_after_cancellation(self) -> None:
        """Begins a leave with a short time limit, because `lost` may depend on a cancelled task."""
        task = asyncio.current_task()
        assert task is not None
        task.uncancel()
        self._job.interrupt(CANCELLED)
        self._state.leave()
        timer = task.get_loop().call_later(self._exit_timeout, self._give_up, task)
        task.add_done_callback(lambda _: timer.cancel())

    def _give_up(self, task: asyncio.Task[None]) -> None:
        message = "worker %s of group %s was cancelled and has not left within %gs; its lease will expire"
        _log.error(message, self.run.id, self.run.group, self._exit_timeout)
        task.cancel()

    def _start_request(self, lane: Lane, plan: Plan[None]) -> None:
        self.calls.start(plan, "clusterkit-renewal", partial(self._post, partial(self._abandoned, lane)))

    def _start_callback(self, plan: Plan[None]) -> None:
        def start_unless_begun() -> None:
            # A plan that has begun reports its own cancellation. The leave would wait forever for any other.
            if inspect.getgeneratorstate(plan) == inspect.GEN_CREATED:
                self._start_callback(plan)

        self.calls.start(plan, "clusterkit-callback", partial(self._post, start_unless_begun))


class Worker(WorkerView[Grant]):
    """A member of a group that holds some of its partitions, which a client's `worker` returns.

    Use it in an `async with` statement, or await `join` and `leave`. In between, background tasks renew its
    lease and run its callbacks, so a program that blocks the event loop loses its partitions. A worker can
    join only once.

    To leave gracefully on SIGTERM, let a handler on the event loop end the block:

        stop = asyncio.Event()
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
        async with cluster.worker("mail", partitions=16, gained=gained, lost=lost):
            await stop.wait()

    When `asyncio.run` ends earlier, for example after `sys.exit()`, it cancels the running callbacks. The
    worker then still calls `lost` and leaves, but gives up after 2 seconds or a shorter `ttl`. If you have
    set a longer `stop_time`, that is the limit. It does not join again on the next event loop, and `problem`
    has the code `stopped`.

    After a fork, the worker stays with the parent. In the child, `leave` does nothing, and the other methods
    raise Forked.

    Attributes:
        group: The group's name.
        id: The worker's ID in the group.
    """

    def __init__(self, calls: Calls, renewals: RenewalTasks, on_join: Callable[[Worker], None]) -> None:
        """Initializes a worker that has not joined yet. Programs call a client's `worker` instead."""
        super().__init__(renewals)
        self._calls, self._renewals, self._on_join = calls, renewals, on_join

    async def join(self) -> None:
        """Joins the group, and returns once the cluster has accepted the worker.

        The grants arrive later, through `gained`. Some refusals pass with time, for example while the cluster
        has no leader or another process has this ID. If one lasts for the client's timeout, the call returns
        anyway and the worker keeps trying. `problem` then has the reason. If the call is cancelled, the
        worker leaves.

        Raises:
            Unreachable: No node responded within the client's timeout.
            Closed: The client is closed.
            ClusterKitError: The cluster has refused the worker for a reason that waiting does not fix, such
                as `forbidden`, `not_found` or `partitions_differ`.
            RuntimeError: This worker has already tried to join.
        """
        self._begin(self._calls.closed)
        self._on_join(self)
        self._renewals.start()
        try:
            await wait_for(self._renewals.decided, self._renewals.timeout)
            self._renewals.conclude_join(self._calls.closed)
        except (Exception, asyncio.CancelledError):
            await self.leave()
            raise

    async def wait(self, timeout: float | None = None) -> bool:
        """Waits until the worker has left, and returns True, or returns False after `timeout` seconds.

        Without `timeout`, it waits indefinitely. An outage or an expired lease does not end the wait, because
        the worker keeps trying to join again. If an error has ended the worker, the call raises that error.

        Cancelling the call does not affect the worker.
        """
        self._require_process()
        return self._conclude_wait(await wait_for(self._renewals.left, timeout))

    async def leave(self, timeout: float | None = None) -> bool:
        """Stops all work and leaves the group gracefully.

        The worker sets `stopping` on every grant, and releases each partition when its `lost` has returned.
        If the cluster does not confirm the leave, the error goes to `on_error`, and the partitions move when
        the lease expires.

        Returns True once the worker has left, or if it never joined. Returns False after `timeout` seconds,
        and at once if the caller is one of the worker's callbacks. The leave then continues in the
        background. Without `timeout`, the call waits for all callbacks. The leave also continues if the call
        is cancelled.
        """
        if not self._has_begun_here:
            return True
        self._look()
        self._renewals.leave()
        if self.has_left:
            return True
        return await wait_for(self._renewals.left, 0 if self._renewals.calls.is_in_task else timeout)

    def _look(self) -> None:
        self._renewals.calls.carry_on()

    async def __aenter__(self) -> Worker:
        """Joins the group and returns the worker.

        Raises ClusterKitError if no node responds, or if the cluster refuses the worker permanently.
        """
        await self.join()
        return self

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        """Leaves the group gracefully, and waits until all callbacks have returned.

        If an error has ended the worker and the block itself raised nothing, that error is raised.
        """
        await self.leave()
        if kind is None and self._process.is_current:
            await self.wait(0)
