"""Runs the steps of plans on the caller's thread."""

from __future__ import annotations

import threading
from typing import TypeVar

from clusterkit.access import Access
from clusterkit.connections import Connections
from clusterkit.errors import Closed
from clusterkit.forks import PerProcess, Process
from clusterkit.plans import (
    Ask,
    Background,
    Call,
    Followed,
    Pause,
    Plan,
    ReadToken,
    Sleep,
    Start,
    Step,
    Until,
)

T = TypeVar("T")


class _Follower:
    def __init__(self) -> None:
        self.lock = threading.Lock()  # It is held while the first map is read.
        self.thread: threading.Thread | None = None


class Calls:
    """Runs the plans of one blocking client. It is thread-safe."""

    def __init__(self, access: Access) -> None:
        self.access = access
        self._connections = Connections(access)
        self._followers: PerProcess[dict[Followed, _Follower]] = PerProcess(dict)

    @property
    def closed(self) -> bool:
        """Whether close() was called."""
        return self._connections.closed

    def run(self, plan: Plan[T], woken: threading.Event | None = None) -> T:
        """Runs a plan to its end, and returns its result or raises its error. `woken` ends its sleeps."""
        process = Process()
        try:
            step = next(plan)
            while True:
                try:
                    process.require_for_step()  # A signal handler or a callback may have forked.
                    result = self._take(step, woken)
                except BaseException as error:
                    step = plan.throw(error)
                else:
                    step = plan.send(result)
        except StopIteration as end:
            returned: T = end.value
            return returned

    def spawn(self, plan: Plan[None], name: str) -> Background:
        """Runs a plan on a daemon thread, which does not keep the process from exiting."""
        alarm = threading.Event()
        return Background(alarm.set, alarm.set, self._start(plan, name, alarm).is_alive)

    def follow(self, followed: Followed) -> None:
        """Reads a map and starts the thread that updates it, once in each process."""
        followers = self._followers.get()
        follower = followers.get(followed) or followers.setdefault(followed, _Follower())
        with follower.lock:
            if follower.thread is None:
                self.run(followed.read())
                follower.thread = self._start(followed.keep_up(), "clusterkit-events", None)

    def close(self) -> None:
        """Closes the connections, which also ends the calls of other threads."""
        self._connections.close()

    def join(self) -> None:
        """Waits for the threads that follow maps. Call it after close()."""
        for follower in list(self._followers.get().values()):
            with follower.lock:
                thread = follower.thread
            if thread is not None:
                thread.join()

    def _take(self, step: Step, woken: threading.Event | None) -> object:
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
            case Sleep(seconds):
                assert woken is not None
                woken.wait(seconds)
            case Start(plan, name):
                return self.spawn(plan, name).wake
            case Until(signal, is_met, limit):
                notified, listeners = threading.Event(), signal.listeners.get()
                listeners.add(notified.set)
                try:
                    if not is_met():
                        notified.wait(limit)
                finally:
                    listeners.discard(notified.set)
            case Call(function):
                return function()
        return None

    def _start(self, plan: Plan[None], name: str, woken: threading.Event | None) -> threading.Thread:
        thread = threading.Thread(target=self.run, args=(plan, woken), name=name, daemon=True)
        thread.start()
        return thread
