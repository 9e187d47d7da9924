"""Threads for the user's functions: as many as run at once, so that none waits for another."""

from __future__ import annotations

import logging
import threading
from collections import deque
from collections.abc import Callable

_log = logging.getLogger("clusterkit")


class Threads:
    """Thread-safe. Each thread starts the next one, so run() is quick also for thousands of jobs."""

    def __init__(self) -> None:
        self._changed = threading.Condition()  # guards the next three
        self._jobs: deque[Callable[[], None]] = deque()
        self._unfinished = 0
        self._is_starting = False  # a thread is about to take a job
        self._here = threading.local()

    @property
    def is_current(self) -> bool:
        """Whether the caller is a job."""
        return hasattr(self._here, "runs_jobs")

    def run(self, job: Callable[[], None]) -> None:
        """`job` raises nothing."""
        with self._changed:
            self._jobs.append(job)
            self._unfinished += 1
        self._start_one()

    def join(self, timeout: float) -> None:
        with self._changed:
            self._changed.wait_for(lambda: self._unfinished == 0, timeout)

    def _start_one(self) -> None:
        with self._changed:
            if self._is_starting or not self._jobs:
                return
            self._is_starting = True
        try:
            threading.Thread(target=self._work, name="clusterkit-callback", daemon=True).start()
        except RuntimeError as error:
            with self._changed:
                self._is_starting = False
            _log.error("a callback of a worker has to wait for a thread: %s", error)

    def _work(self) -> None:
        self._here.runs_jobs = True
        with self._changed:
            self._is_starting = False
            job = self._next()
        while job is not None:
            self._start_one()
            job()
            with self._changed:
                self._unfinished -= 1
                self._changed.notify_all()
                job = self._next()

    def _next(self) -> Callable[[], None] | None:
        return self._jobs.popleft() if self._jobs else None
