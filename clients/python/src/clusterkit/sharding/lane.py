"""Threads for calls that block.

A ThreadPoolExecutor takes no work once the main thread has ended, while the application's server may go on.
"""

from __future__ import annotations

import queue
import threading
from collections.abc import Callable
from concurrent.futures import Future
from typing import TypeVar

T = TypeVar("T")


class Lane:
    """Of up to `threads` threads. run() and close() are for one thread at a time."""

    def __init__(self, threads: int) -> None:
        self._max_threads = threads
        self._threads: list[threading.Thread] = []
        self._work: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()

    def run(self, call: Callable[[], T]) -> Future[T]:
        future: Future[T] = Future()

        def work() -> None:
            if not future.set_running_or_notify_cancel():
                return
            try:
                future.set_result(call())
            except BaseException as error:
                future.set_exception(error)

        self._work.put(work)
        if len(self._threads) < self._max_threads:
            self._threads.append(threading.Thread(target=self._serve, name="clusterkit-call", daemon=True))
            self._threads[-1].start()
        return future

    def close(self) -> None:
        """Waits for the calls that have begun; the others must be cancelled."""
        for _ in self._threads:
            self._work.put(None)
        for thread in self._threads:
            thread.join()

    def _serve(self) -> None:
        while work := self._work.get():
            work()
