"""One instance of a sharded service, whose callbacks are tasks."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from functools import partial

from clusterkit.aio.calls import Calls
from clusterkit.aio.job import Job
from clusterkit.aio.tasks import entered
from clusterkit.followed_map import FollowedMap
from clusterkit.moves.call_table import ListedCall, current_call
from clusterkit.moves.callbacks import require_async, require_finished
from clusterkit.moves.shard import ShardView
from clusterkit.nodes import Nodes

__all__ = ["Shard"]


class Shard(ShardView):
    """This program's instance of a sharded service, which a client's `shard` returns.

    Use it in an `async with` statement, or await `start` and `close`. In between, a background task reports
    to the node at the client's first address, and each call of a callback is a task. A program that blocks
    the event loop for about a second has no local routes until its leases are renewed. A shard can start only
    once.

    When `asyncio.run` cancels all tasks, the shard still signs off, and stays closed. After a fork, the shard
    stays with the parent. In the child, `close` does nothing, and the other methods raise Forked.
    """

    _calls: Calls

    def __init__(
        self,
        calls: Calls,
        nodes: Nodes,
        followed: FollowedMap,
        service: str,
        callbacks: Mapping[str, Callable[..., Awaitable[object]]],
        on_start: Callable[[Shard], None],
    ) -> None:
        """Initializes a shard that has not started yet. Programs call a client's `shard` instead."""
        require_async(callbacks)
        super().__init__(service, nodes, followed, self._launch)
        self._calls, self._callbacks, self._on_start = calls, callbacks, on_start
        self._job: Job | None = None

    async def start(self) -> None:
        """Announces this instance, and returns once the cluster has admitted it.

        Your server must already be listening, because other instances may copy from it at once. Without a
        quorum, the call returns after 4 seconds anyway, and no route is local until the admission. If the
        call fails or is cancelled, the shard is closed.

        Raises:
            Unreachable: The node at the first address did not respond within the client's timeout.
            Closed: The client or the shard is closed.
            ClusterKitError: The node has refused the program, for example because the token lacks a
                permission or the cluster has `handoff = safe`.
            RuntimeError: This shard has already tried to start.
        """
        self._begin()
        try:
            self._on_start(self)
            node_id = await self._calls.run(self._reports.read_node_id())
            await self._calls.follow(self._reports.followed)
            self._reports.router.node_id = node_id
            # The sign-off needs a connection while the client is closing.
            calls, reports = Calls(self._calls.access).belong_to(self._calls), self._reports
            self._job = calls.start_job(
                reports.live(), "clusterkit-shard", reports.duty, lambda plan, _: calls.run_and_close(plan, 0)
            )
            await self._calls.run(self._reports.await_admission())
        except GeneratorExit:  # The coroutine is being discarded, and cannot wait any more.
            raise
        except BaseException:
            await self.close()
            raise

    async def close(self) -> None:
        """Lets the other owners take over, and waits until all callbacks have returned.

        No route is local any more, and the tasks of running merges are cancelled. Keep your server running
        until the call returns. It raises no ClusterKitError: a failed sign-off goes to the logger
        `clusterkit`.

        If the caller is one of the shard's callbacks, or is cancelled, the closing continues in the
        background.
        """
        if not self._reports.process.is_current:
            return
        self._calls.carry_on()
        self._reports.close()
        task = None if self._job is None else self._job.task
        if task and not task.get_loop().is_closed() and not self._reports.table.is_caller_a_callback:
            await asyncio.wait([task])

    @property
    def _has_ended(self) -> bool:
        return self._reports.router.is_closed and (self._job is None or self._job.task.done())

    def _launch(self, call: ListedCall) -> Callable[[], object]:
        task = entered(self._run(call), f"clusterkit-{call.callback}")
        task.add_done_callback(partial(self._end, call))
        if call.callback == "merge":
            return task.cancel
        # A canceled task ends at once, but a thread that it awaits would delete during the next merge.
        return lambda: None

    async def _run(self, call: ListedCall) -> None:
        await asyncio.sleep(0)
        current_call.set(call)
        require_finished(await self._callbacks[call.callback](*call.arguments))

    def _end(self, call: ListedCall, task: asyncio.Task[None]) -> None:
        try:
            failure = task.exception()
        except asyncio.CancelledError as error:  # The table knows whether it has asked for this.
            failure = error
        self._reports.table.end(call, failure)

    async def __aenter__(self) -> Shard:
        """Starts the shard and returns it. It raises ClusterKitError if the start fails."""
        await self.start()
        return self

    async def __aexit__(self, *_: object) -> None:
        """Closes the shard, and waits until all callbacks have returned."""
        await self.close()
