"""The part of an asyncio client that ends with its event loop."""

from __future__ import annotations

import asyncio
import logging
import sys
from collections import defaultdict
from collections.abc import AsyncGenerator, Coroutine
from contextlib import suppress
from functools import partial

from clusterkit.access import Access
from clusterkit.aio.connections import Connections
from clusterkit.aio.tasks import Task
from clusterkit.aio.timer import Timer, resolve
from clusterkit.background.duty import Followed
from clusterkit.clock import lease_clock
from clusterkit.forks import Process
from clusterkit.plans import Flag, Signal

EXIT_TIMEOUT = 2.0  # Cancelled work gets this many seconds to tell the program and the cluster.

_log = logging.getLogger("clusterkit")


class OnLoop:
    """The connections, tasks and timer of one client on the running event loop of one process."""

    def __init__(self, access: Access) -> None:
        self.loop, self.process = asyncio.get_running_loop(), Process()
        self.connections = Connections(access)
        self.closing, self.timer = Signal(), Timer()
        self.contenders: set[asyncio.Future[None]] = set()
        self.tasks: set[Task[None]] = set()
        self.first_reads: defaultdict[Followed, asyncio.Lock] = defaultdict(asyncio.Lock)
        self.is_ending = False  # The client is closed or the loop shuts down, so no work starts again.
        self._shutdown = self._await_shutdown()
        _begin(self._shutdown)

    def keep(self, task: Task[None]) -> Task[None]:
        """Keeps a background task until it ends, and returns it."""
        self.tasks.add(task)
        task.add_done_callback(self._forget)
        return task

    async def sleep(self, alarm: Flag, until: float) -> None:
        """Runs a Sleep step."""
        if not alarm.is_set() and lease_clock() < until:
            woken = self.loop.create_future()
            self.timer.add(woken, until)
            try:
                with alarm.listening(partial(resolve, woken)):
                    await woken
            finally:
                self.timer.remove(woken)

    def abandon(self) -> None:
        """Ends the tasks and connections that a closed loop has left behind."""
        while self.tasks:
            if isinstance(coroutine := self.tasks.pop().get_coro(), Coroutine):
                try:
                    coroutine.close()
                except RuntimeError as error:  # The cleanup of a callback has used the loop.
                    _log.info("a callback could not clean up after its event loop was closed: %s", error)
        self.connections.disown()

    def _forget(self, task: Task[None]) -> None:
        self.tasks.discard(task)
        if not task.cancelled() and isinstance(error := task.exception(), Exception):
            _log.error("the task %s has failed", task.get_name(), exc_info=error)

    async def _await_shutdown(self) -> AsyncGenerator[None, None]:
        """A loop closes its asynchronous generators last, which is the only notice that it gives."""
        try:
            yield
        finally:
            if self.process.is_current and not self.is_ending:
                self.is_ending = True
                if late := [task for task in self.tasks if task.cancel()]:
                    await asyncio.wait(late, timeout=2 * EXIT_TIMEOUT)
                await self.connections.close_idle()


def _begin(generator: AsyncGenerator[None, None]) -> None:
    """Registers a generator with the loop, but keeps the loop from starting a task when it is collected."""
    hooks = sys.get_asyncgen_hooks()
    sys.set_asyncgen_hooks(finalizer=lambda _: None)
    try:
        with suppress(StopIteration):
            next(generator.asend(None).__await__())
    finally:
        sys.set_asyncgen_hooks(*hooks)
