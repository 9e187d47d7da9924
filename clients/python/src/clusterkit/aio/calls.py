"""Runs the steps of plans on the running event loop."""

from __future__ import annotations

import asyncio
import inspect
import logging
import math
from collections import defaultdict
from collections.abc import Callable, Coroutine
from functools import partial
from typing import Any, TypeVar

from clusterkit.access import Access
from clusterkit.aio.connections import Connections
from clusterkit.aio.timer import Timer, resolve
from clusterkit.clock import lease_clock
from clusterkit.errors import Closed
from clusterkit.forks import Process
from clusterkit.plans import (
    AfterClose,
    Ask,
    Background,
    Call,
    Flag,
    Followed,
    Pause,
    Plan,
    ReadToken,
    Signal,
    Sleep,
    Start,
    Step,
    Until,
)

T = TypeVar("T")

_log = logging.getLogger("clusterkit")


async def wait_for(event: asyncio.Event, timeout: float | None) -> bool:
    """Waits for an event, and returns False after the timeout.

    Unlike asyncio.timeout() of Python 3.11.2, it works after a cancellation.
    """
    if not event.is_set():
        waiting = asyncio.create_task(event.wait())
        try:
            await asyncio.wait([waiting], timeout=timeout)
        finally:
            waiting.cancel()
    return event.is_set()


class _OnLoop:
    """The state that belongs to one event loop of one process."""

    def __init__(self, access: Access) -> None:
        self.loop, self.process = asyncio.get_running_loop(), Process()
        self.connections = Connections(access)
        self.closing, self.timer = Signal(), Timer()
        self.contenders: set[asyncio.Future[None]] = set()
        self.tasks: set[asyncio.Task[None]] = set()
        self.first_reads: defaultdict[Followed, asyncio.Lock] = defaultdict(asyncio.Lock)
        self.followers: dict[Followed, asyncio.Task[None]] = {}

    async def wait(self, signal: Signal, is_met: Callable[[], bool], seconds: float | None) -> None:
        """Runs an Until step."""
        if not is_met():
            woken = self.loop.create_future()
            limit = None if seconds is None else self.loop.call_later(seconds, resolve, woken)
            try:
                with signal.listening(partial(resolve, woken)):
                    await woken
            finally:
                if limit is not None:
                    limit.cancel()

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


class Calls:
    """Runs the plans of one asyncio client.

    It serves one event loop at a time, and continues on another when that is closed or after a fork.
    """

    def __init__(self, access: Access) -> None:
        self.access, self.closed = access, False
        self._last: _OnLoop | None = None

    @property
    def is_in_task(self) -> bool:
        """Whether the caller is a task of start()."""
        return asyncio.current_task() in self._here().tasks

    async def run(self, plan: Plan[T], alarm: Flag | None = None) -> T:
        """Runs a plan to its end, and returns its result or raises its error.

        A cancellation is raised in the plan, which may run more steps to clean up.
        """
        here = self._here()
        try:
            step = next(plan)
            while True:
                try:
                    here.process.require_for_step()
                    result = await self._take(here, step, alarm)
                except BaseException as error:
                    if isinstance(error, GeneratorExit) or (isinstance(step, Call) and _ends_task(error)):
                        plan.close()
                        raise
                    step = plan.throw(error)
                else:
                    step = plan.send(result)
        except StopIteration as end:
            returned: T = end.value
            return returned

    async def contend(self, plan: Plan[T]) -> T:
        """Runs a plan that waits for a lock. close() waits for it, because it may have to release that."""
        here = self._here()
        here.contenders.add(ended := here.loop.create_future())
        try:
            return await self.run(plan)
        finally:
            here.contenders.discard(ended)
            resolve(ended)

    def start(self, work: Coroutine[Any, Any, None], name: str) -> asyncio.Task[None]:
        """Returns a task for `work`, which begins only after this call has returned.

        create_task() would begin it at once on a loop with asyncio.eager_task_factory.
        """
        tasks, task = self._here().tasks, asyncio.Task(work, name=name)
        tasks.add(task)
        task.add_done_callback(tasks.discard)
        task.add_done_callback(_log_failure)
        return task

    def spawn(self, plan: Plan[None], name: str) -> Background:
        """Runs a plan in a task of the running event loop."""
        alarm = Flag()
        task = self.start(self.run(plan, alarm), name)

        def is_running() -> bool:
            return not task.done() and not task.get_loop().is_closed()

        def stop() -> None:
            if is_running():
                alarm.set()
                if task is not asyncio.current_task():  # A callback may stop its own plan.
                    task.cancel()

        return Background(alarm.set, stop, is_running)

    async def follow(self, followed: Followed) -> None:
        """Reads a map and starts the task that updates it, once on each event loop."""
        here = self._here()
        async with here.first_reads[followed]:
            follower = here.followers.get(followed)
            if follower is None or (follower.done() and not self.closed):  # The program cancelled all tasks.
                await self.run(followed.read())
                here.followers[followed] = self.start(self.run(followed.keep_up()), "clusterkit-events")

    async def close(self, timeout: float) -> None:
        """Ends the calls in progress, and waits up to `timeout` seconds for start() and contend()."""
        self.closed = True
        here = self._here()
        here.closing.notify()
        here.timer.wake(math.inf)
        await here.connections.close()
        if others := (here.tasks | here.contenders) - {asyncio.current_task()}:
            await asyncio.wait(others, timeout=timeout)

    def _here(self) -> _OnLoop:
        last = self._last
        if last is not None and last.process.is_current:
            if last.loop is asyncio.get_running_loop():
                return last
            if not last.loop.is_closed():
                raise RuntimeError("this client is in use on another event loop: make one for each loop")
            last.connections.disown()
        self._last = _OnLoop(self.access)
        return self._last

    async def _take(self, here: _OnLoop, step: Step, alarm: Flag | None) -> object:
        if self.closed and isinstance(step, Ask | ReadToken | Sleep):
            raise Closed()
        match step:
            case Ask(address, request, timeout):
                return await here.connections.ask(address, request, timeout)
            case ReadToken(timeout):
                return await here.connections.read_token(timeout)
            case Pause(seconds):
                await here.wait(here.closing, lambda: self.closed, seconds)
            case Sleep(until):
                assert alarm is not None
                await here.sleep(alarm, until)
            case Start(plan, name):
                return self.spawn(plan, name).wake
            case AfterClose(plan):
                calls = Calls(self.access)
                try:
                    await calls.run(plan)
                finally:
                    await calls.close(0)
            case Until(signal, is_met, limit):
                await here.wait(signal, is_met, limit)
            case Call(function):
                result = function()
                return await result if inspect.isawaitable(result) else result
        return None


def _ends_task(error: BaseException) -> bool:
    """Returns False for a failure of the called function, which may have awaited a cancelled task."""
    if isinstance(error, asyncio.CancelledError):
        task = asyncio.current_task()
        return task is None or task.cancelling() > 0
    return isinstance(error, KeyboardInterrupt | SystemExit)


def _log_failure(task: asyncio.Task[None]) -> None:
    if not task.cancelled() and isinstance(error := task.exception(), Exception):
        _log.error("the task %s has failed", task.get_name(), exc_info=error)
