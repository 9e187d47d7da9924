"""Runs the rules of a store on an event loop that has a thread of its own."""

from __future__ import annotations

import asyncio
import selectors
import threading
from collections.abc import Callable, Coroutine
from concurrent.futures import CancelledError, Future
from typing import Any, TypeVar

from clusterkit.errors import Closed, Forked, Outcome
from clusterkit.forks import Process

_MIN_WAIT = 1.0  # A caller without time still gets the present state, if that takes fewer seconds than this.

T = TypeVar("T")
Work = Callable[[], Coroutine[Any, Any, T]]


class StoreLoop:
    """Lets other threads run work on the loop, from its creation until `end`.

    Work that is started or awaited after `end` raises Closed. In the child of a fork, it raises Forked.
    """

    def __init__(self) -> None:
        self.process = Process()
        # A child of a fork shares an epoll with its parent, and would change it when it collects the loop.
        # eventlet removes PollSelector, and its default has neither an epoll nor a limit on descriptors.
        selector = getattr(selectors, "PollSelector", selectors.DefaultSelector)
        self._loop = asyncio.SelectorEventLoop(selector())
        self._end = asyncio.Event()
        self._ending = threading.Lock()  # This is held while something is given to the loop.
        self._has_ended = False
        self._thread = threading.Thread(target=self._run, name="clusterkit-store", daemon=True)
        self._thread.start()

    def require_process(self) -> None:
        if not self.process.is_current:
            raise Forked("this ShardedStore", Outcome.NOT_APPLIED)

    def time(self) -> float:
        return self._loop.time()

    def post(self, function: Callable[[], object]) -> None:
        """Calls `function` on the loop, unless the loop has ended."""
        with self._ending:
            if not self._has_ended:
                self._loop.call_soon_threadsafe(function)

    def call(self, work: Work[T]) -> T:
        return self.wait(self.begin(work))

    def begin(self, work: Work[T]) -> Future[T]:
        self.require_process()
        with self._ending:
            if self._has_ended:
                raise Closed(Outcome.NOT_APPLIED)
            return asyncio.run_coroutine_threadsafe(work(), self._loop)

    def wait(self, work: Future[T], timeout: float | None = None) -> T:
        try:
            return work.result(timeout)
        except CancelledError:
            raise Closed(Outcome.UNKNOWN) from None

    def holds(self, condition: Work[bool], timeout: float) -> bool:
        """Returns the result of `condition`, or False after `timeout` seconds."""
        work = self.begin(condition)
        try:
            return self.wait(work, min(max(timeout, _MIN_WAIT), threading.TIMEOUT_MAX))
        except TimeoutError:
            work.cancel()
            return False

    def end(self) -> bool:
        """Cancels all work without waiting for it. Returns False if the loop has ended before."""
        with self._ending:
            if self._has_ended:
                return False
            self._has_ended = True
            self._loop.call_soon_threadsafe(self._end.set)
            return True

    def join(self) -> None:
        self._thread.join()

    def _run(self) -> None:
        with asyncio.Runner(loop_factory=lambda: self._loop) as runner:
            runner.run(self._end.wait())
