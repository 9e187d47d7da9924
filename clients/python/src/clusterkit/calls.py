"""Runs the steps of plans on the caller's thread, or in the background on those of the scheduler."""

from __future__ import annotations

import math
import queue
import threading
from collections.abc import Callable, Generator
from contextlib import suppress
from functools import partial
from typing import TypeVar

from clusterkit.access import Access
from clusterkit.background.duty import Duty, Followed
from clusterkit.background.scheduler import Scheduler, schedulers
from clusterkit.clock import lease_clock
from clusterkit.connections import Connections
from clusterkit.errors import Closed
from clusterkit.forks import Daemon, PerProcess, Process
from clusterkit.plans import (
    AfterClose,
    Ask,
    Background,
    Call,
    Flag,
    Pause,
    Plan,
    ReadToken,
    Signal,
    Sleep,
    Start,
    Step,
    Until,
    intercept,
)

T = TypeVar("T")

_CLEANUP_WAIT = 3.0  # A closing client waits at most this many seconds for its waiters to give up.


def wait_for(signal: Signal, is_met: Callable[[], bool], seconds: float | None) -> None:
    """Runs an Until step. Unlike an Event, it can be woken by a signal handler of the same thread."""
    woken: queue.SimpleQueue[None] = queue.SimpleQueue()
    with signal.listening(partial(woken.put, None)), suppress(queue.Empty):
        if not is_met():
            woken.get(timeout=None if seconds is None else max(seconds, 0))


class _Follower:
    def __init__(self) -> None:
        self.lock = threading.Lock()  # It is held while the first map is read.
        self.thread: threading.Thread | None = None


class Calls:
    """Runs the plans of one blocking client. It is thread-safe."""

    def __init__(self, access: Access) -> None:
        self.access, self.closing = access, Signal()
        self._connections = Connections(access)
        self._followers: PerProcess[dict[Followed, _Follower]] = PerProcess(dict)
        self._contenders: PerProcess[dict[Flag, int]] = PerProcess(dict)  # The values are IDs of threads.

    @property
    def closed(self) -> bool:
        """Whether close() was called."""
        return self._connections.closed

    def run(self, plan: Plan[T]) -> T:
        """Runs a plan to its end, and returns its result or raises its error."""
        process = Process()
        try:
            step = next(plan)
            while True:
                try:
                    process.require_for_step()  # A signal handler or a callback may have forked.
                    result = self._take(step)
                except BaseException as error:
                    step = plan.throw(error)
                else:
                    step = plan.send(result)
        except StopIteration as end:
            returned: T = end.value
            return returned

    def contend(self, plan: Plan[T]) -> T:
        """Runs a plan that waits for a lock. join() waits for it, because it may have to release the lock."""
        contenders, ended = self._contenders.get(), Flag()
        try:
            contenders[ended] = threading.get_ident()
            return self.run(plan)
        finally:
            contenders.pop(ended, None)
            ended.set()

    def spawn(self, plan: Plan[None], name: str, duty: Duty, is_urgent: bool = False) -> Background:
        """Runs a plan on daemon threads, which do not keep the process from exiting."""
        scheduler, alarm = schedulers.get(), Flag()
        take = partial(self._take_in_background, scheduler, alarm)
        job = scheduler.start(name, lambda wake: intercept(duty.guard(plan), partial(take, wake)), is_urgent)
        return Background(alarm.set, alarm.set, lambda: scheduler.process.is_current and not job.has_ended)

    def follow(self, followed: Followed) -> None:
        """Reads a map and starts the thread that updates it, once in each process and again after a stop."""
        followers = self._followers.get()
        follower = followers.get(followed) or followers.setdefault(followed, _Follower())
        with follower.lock:
            if follower.thread is None or followed.has_stopped:
                self.run(followed.read())
                keep_up = partial(self.run, followed.guard(followed.keep_up()))
                thread = Daemon(keep_up, "clusterkit-events")
                thread.start()
                follower.thread = thread

    def close(self) -> None:
        """Closes the connections, which also ends the calls of other threads."""
        self._connections.close()
        self.closing.notify()

    def join(self) -> None:
        """Waits for the threads that follow maps or wait for locks. Call it after close()."""
        deadline = lease_clock() + _CLEANUP_WAIT
        for ended, thread_id in self._contenders.get().copy().items():
            if thread_id != threading.get_ident():  # Otherwise a signal handler has interrupted that call.
                wait_for(ended, ended.is_set, deadline - lease_clock())
        for follower in list(self._followers.get().values()):
            with follower.lock:
                thread = follower.thread
            if thread is not None:
                thread.join()

    def _take(self, step: Step) -> object:
        match step:
            case Ask(address, request, timeout, body_timeout):
                if self.closed:
                    raise Closed()
                return self._connections.ask(address, request, timeout, body_timeout)
            case ReadToken():
                if self.closed:
                    raise Closed()
                return self.access.token()
            case Pause(seconds):
                self._connections.pause(seconds)
            case Sleep():
                raise AssertionError("only a background plan may sleep")
            case Start(plan, name, duty):
                return self.spawn(plan, name, duty, is_urgent=True).wake
            case AfterClose(plan):
                calls = Calls(self.access)
                try:
                    calls.run(plan)
                finally:
                    calls.close()
            case Until(signal, is_met, limit):
                wait_for(signal, is_met, limit)
            case Call(function):
                return function()
        return None

    def _take_in_background(
        self, scheduler: Scheduler, alarm: Flag, wake: Callable[[], None], step: Step
    ) -> Generator[tuple[float, float], None, object]:
        """Gives up the thread for each step that only waits."""
        scheduler.process.require_for_step()
        signal: Signal
        is_met: Callable[[], bool]
        slack = 0.0
        match step:
            case Sleep(until, slack):
                signal, is_met = alarm, alarm.is_set
            case Pause(seconds):
                signal, is_met, until = self.closing, lambda: self.closed, lease_clock() + seconds
            case Until(signal, is_met, limit):
                until = math.inf if limit is None else lease_clock() + limit
            case _:
                with scheduler.blocking():
                    return self._take(step)
        with signal.listening(wake):
            while not is_met() and lease_clock() < until:
                yield until, slack
        return None
