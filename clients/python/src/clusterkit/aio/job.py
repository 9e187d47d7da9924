"""Background work of an asyncio client, which may outlive its task and its event loop."""

from __future__ import annotations

import asyncio
import weakref
from collections.abc import Awaitable, Callable
from contextlib import suppress

from clusterkit.aio.on_loop import EXIT_TIMEOUT, OnLoop
from clusterkit.aio.tasks import Task, entered
from clusterkit.background.duty import Duty
from clusterkit.background.scheduler import Sleeps, schedulers
from clusterkit.clock import lease_clock
from clusterkit.plans import Flag, Plan

_RESTART_DELAY = 0.5  # A loop that still runs this many seconds after a cancellation is taken to stay.
_LOG_DELAY = 1.0  # A process that still runs this many seconds after an interruption is not exiting.

CANCELLED = "their task was cancelled, as at the end of asyncio.run()"
_INTERRUPTIONS = (asyncio.CancelledError, KeyboardInterrupt, SystemExit)

Run = Callable[[Plan[None], Flag], Awaitable[None]]


class Job:
    """Runs a plan in a task. After an interruption, it resumes the plan's duty or winds that up.

    It is in `jobs` while it runs or is interrupted.
    """

    task: Task[None]
    _here: OnLoop

    def __init__(self, name: str, duty: Duty, run: Run, jobs: set[Job]) -> None:
        self.alarm, self._name, self._duty, self._run, self._jobs = Flag(), name, duty, run, jobs
        self._is_interrupted = False
        creator = asyncio.current_task()
        self._creator = None if creator is None else weakref.ref(creator)

    def start(self, here: OnLoop, plan: Plan[None]) -> None:
        """Runs the plan on the running event loop."""
        self._here, self._is_interrupted = here, False
        self._jobs.add(self)
        self.task = here.keep(entered(self._perform(plan), self._name))

    def is_running(self) -> bool:
        """Returns whether the job runs in this process, or will after an interruption."""
        return self in self._jobs and self._here.process.is_current

    def stop(self) -> None:
        """Ends the job for good."""
        if self.is_running():
            self._jobs.discard(self)
            self.alarm.set()
            if not self._here.loop.is_closed() and self.task is not asyncio.current_task(self._here.loop):
                self.task.cancel()  # A callback may stop its own plan, and is not cancelled then.

    def interrupt(self, cause: str) -> None:
        """Records that the task ends, or has ended, although the program has not asked for that."""
        if self._is_interrupted or not self.is_running():
            return
        self._is_interrupted = True
        self._duty.interrupt(cause)
        if not self._here.loop.is_closed():
            self._here.loop.call_later(_RESTART_DELAY, self._carry_on_after, self.task)
        if self._duty.is_needed():
            later = self._log_later(self.task)
            with suppress(RuntimeError):  # Without a thread, the line waits for the next use of the client.
                schedulers.get().start("clusterkit-log", lambda _: later)

    def report_pause(self) -> None:
        """Reports work whose loop is open but does not run, and which continues if that loop runs again."""
        if self._duty.resume is not None and not self._duty.has_stopped:
            self._duty.interrupt("their event loop no longer runs, but is not closed")
            self._duty.log_interruption()

    def carry_on(self, here: OnLoop, is_closed: bool) -> None:
        """Continues an interrupted job, now that the program is known to continue on this loop."""
        duty = self._duty
        self._jobs.discard(self)
        duty.log_interruption(continues=duty.resume is not None and not is_closed)
        if not is_closed and (make := (duty.resume if duty.is_needed() else None) or duty.wind_up):
            self.start(here, make())

    def _carry_on_after(self, task: Task[None]) -> None:
        if not task.done():
            task.add_done_callback(self._carry_on_after)
        elif self._here.is_ending and self._duty.resume is not None:
            pass  # The next loop resumes the job, unless the client is closed.
        elif self.is_running():
            self.carry_on(self._here, self._here.is_ending)

    def _log_later(self, task: Task[None]) -> Sleeps:
        yield lease_clock() + _LOG_DELAY, 0.0
        if task is self.task and self._here.process.is_current:
            self._duty.log_interruption()

    async def _perform(self, plan: Plan[None]) -> None:
        try:
            await asyncio.sleep(0)
            await self._run(self._duty.guard(plan, _INTERRUPTIONS), self.alarm)
        except asyncio.CancelledError:
            self.interrupt(CANCELLED)
            await self._wind_up()
            raise
        except (KeyboardInterrupt, SystemExit) as error:  # These stop the loop, so there is no time to wait.
            self.interrupt(repr(error))
            raise
        if not self._is_interrupted:
            self._jobs.discard(self)

    async def _wind_up(self) -> None:
        """Has a time limit, because a callback may depend on a task that was cancelled too."""
        if self._duty.wind_up is not None and self.is_running():
            self.task.uncancel()
            await self._await_creator()
            limit = self._here.loop.call_later(EXIT_TIMEOUT, self.task.cancel)
            try:
                await self._run(self._duty.guard(self._duty.wind_up(), _INTERRUPTIONS), self.alarm)
            finally:
                limit.cancel()

    async def _await_creator(self) -> None:
        """Lets a holder that was cancelled too clean up and release. `on_lost` might interrupt that."""
        creator = None if self._creator is None else self._creator()
        if creator is None or creator.done() or not creator.cancelling():
            return
        if self.alarm.is_set() or self._here.is_ending:  # close() waits for this task.
            return
        is_over, until = Flag(), min(self._duty.valid_until(), lease_clock() + EXIT_TIMEOUT)
        creator.add_done_callback(lambda _: is_over.set())
        with self.alarm.listening(is_over.set):
            await self._here.sleep(is_over, until)
