"""Runs the steps of plans on the running event loop."""

from __future__ import annotations

import asyncio
import inspect
import math
import weakref
from collections.abc import Callable
from typing import TypeVar

from clusterkit.access import Access
from clusterkit.aio.job import Job, Run
from clusterkit.aio.on_loop import OnLoop
from clusterkit.aio.tasks import Task, entered, wait_until
from clusterkit.aio.timer import resolve
from clusterkit.background.duty import Duty, Followed
from clusterkit.errors import Closed
from clusterkit.forks import PerProcess
from clusterkit.plans import (
    AfterClose,
    Ask,
    Background,
    Call,
    Flag,
    Pause,
    Plan,
    ReadToken,
    Sleep,
    Start,
    Step,
    Until,
)

T = TypeVar("T")


class Calls:
    """Runs the plans of one asyncio client.

    It serves one event loop at a time, and continues on another when that is closed or after a fork.
    """

    def __init__(self, access: Access) -> None:
        self.access, self.closed = access, False
        self._last: OnLoop | None = None
        self._family = weakref.WeakSet([self])
        self._jobs: PerProcess[set[Job]] = PerProcess(set)
        self._followers: dict[Followed, Job] = {}

    def belong_to(self, other: Calls) -> Calls:
        """Makes a use of either on a new event loop continue the background work of both. Returns self."""
        self._family = other._family
        self._family.add(self)
        return self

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

    async def run_and_close(self, plan: Plan[None], timeout: float) -> None:
        """Runs a plan and then close(), unless that has happened already or the loop is closed first."""
        is_discarded = self.closed
        try:
            if not self.closed:
                await self.run(plan)
        except GeneratorExit:
            is_discarded = True
            raise
        finally:
            if not is_discarded:
                await self.close(timeout)

    async def contend(self, plan: Plan[T]) -> T:
        """Runs a plan that waits for a lock. close() waits for it, because it may have to release that."""
        here = self._here()
        here.contenders.add(ended := here.loop.create_future())
        try:
            return await self.run(plan)
        finally:
            here.contenders.discard(ended)
            resolve(ended)

    def start(self, plan: Plan[None], name: str, on_cancelled: Callable[[], object]) -> Task[None]:
        """Returns a task for a plan. It calls `on_cancelled` also if it is discarded with its loop."""

        async def work() -> None:
            try:
                await asyncio.sleep(0)
                await self.run(plan)
            except (asyncio.CancelledError, GeneratorExit):
                on_cancelled()
                raise

        return self._here().keep(entered(work(), name))

    def start_job(self, plan: Plan[None], name: str, duty: Duty, run: Run | None = None) -> Job:
        """Runs a plan in the background, with `run` in the place of run()."""
        here, job = self._here(), Job(name, duty, run or self.run, self._jobs.get())
        job.start(here, plan)
        return job

    def spawn(self, plan: Plan[None], name: str, duty: Duty) -> Background:
        """Runs a plan in a task of the running event loop."""
        job = self.start_job(plan, name, duty)
        return Background(job.alarm.set, job.stop, job.is_running)

    async def follow(self, followed: Followed) -> None:
        """Reads a map and starts the task that updates it, once in each process and again after a stop."""
        async with self._here().first_reads[followed]:
            follower = self._followers.get(followed)
            if follower is not None and (self.closed or follower.is_running()) and not followed.has_stopped:
                return
            if follower is not None:
                follower.stop()
            await self.run(followed.read())
            self._followers[followed] = self.start_job(followed.keep_up(), "clusterkit-events", followed)

    def carry_on(self) -> None:
        """Notices the end of the last event loop, and continues the background work on the running one.

        It raises nothing, and a thread without an event loop may call it.
        """
        last = self._last
        if last is None or last.loop.is_running() or not last.process.is_current:
            return
        if last.loop.is_closed():
            if has_running_loop():
                self._here()
            else:
                self._interrupt_jobs()
        elif has_running_loop():
            for job in list(self._jobs.get()):
                job.report_pause()

    async def close(self, timeout: float) -> None:
        """Ends the calls in progress, and waits up to `timeout` seconds for start() and contend()."""
        self.closed = True
        here = self._here()
        here.is_ending = True
        here.closing.notify()
        here.timer.wake(math.inf)
        await here.connections.close()
        if others := (here.tasks | here.contenders) - {asyncio.current_task()}:
            await asyncio.wait(others, timeout=timeout)

    def _here(self) -> OnLoop:
        last = self._last
        if last is not None and last.process.is_current:
            if last.loop is asyncio.get_running_loop():
                return last
            if not last.loop.is_closed():
                advice = "close that loop first, or make a client for each loop"
                raise RuntimeError(f"this client is in use on another event loop: {advice}")
            self._interrupt_jobs()
            last.abandon()
        here = self._last = OnLoop(self.access)
        for job in list(self._jobs.get()):
            job.carry_on(here, self.closed)
        for other in list(self._family):
            if other._last is not None and other._last.loop.is_closed():
                other.carry_on()
        return here

    def _interrupt_jobs(self) -> None:
        for job in list(self._jobs.get()):
            job.interrupt("their event loop was closed")

    async def _take(self, here: OnLoop, step: Step, alarm: Flag | None) -> object:
        if self.closed and isinstance(step, Ask | ReadToken | Sleep):
            raise Closed()
        match step:
            case Ask(address, request, timeout):
                return await here.connections.ask(address, request, timeout)
            case ReadToken(timeout):
                return await here.connections.read_token(timeout)
            case Pause(seconds):
                await wait_until(here.closing, lambda: self.closed, seconds)
            case Sleep(until):
                assert alarm is not None
                await here.sleep(alarm, until)
            case Start(plan, name, duty):
                return self.spawn(plan, name, duty).wake
            case AfterClose(plan):
                await Calls(self.access).run_and_close(plan, 0)
            case Until(signal, is_met, limit):
                await wait_until(signal, is_met, limit)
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


def has_running_loop() -> bool:
    """Returns whether the caller runs on an event loop."""
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return False
    return True
