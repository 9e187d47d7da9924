"""Threads for the user's functions: as many as run at once, so that none waits for another."""

from __future__ import annotations

import logging
import math
import sys
import threading
import time
from collections import deque
from collections.abc import Callable

from clusterkit.forks import Daemon, Process

_PAUSE = 1.0  # seconds, after the system has refused a thread
# Jobs that give way use 1/16 of a core together, because a busy machine grants the process only a fraction.
_YIELD_FACTOR = 16

_log = logging.getLogger("clusterkit")


class Threads:
    """Thread-safe. serve() starts threads while jobs wait; each thread takes jobs until none is left."""

    def __init__(self) -> None:
        lock = threading.Lock()  # guards all below
        self._wanted, self._finished = threading.Condition(lock), threading.Condition(lock)
        self._jobs: deque[Callable[[], None]] = deque()
        self._unfinished = 0
        self._is_closed = False
        self._here, self._process = threading.local(), Process()  # Green threads outlive a fork.

    @property
    def is_current(self) -> bool:
        """Whether the caller is a job."""
        return hasattr(self._here, "runs_jobs")

    def run(self, job: Callable[[], None]) -> None:
        """Never waits. `job` raises nothing."""
        with self._wanted:
            self._jobs.append(job)
            self._unfinished += 1
            self._wanted.notify()

    def give_way(self, max_pause: float) -> None:
        """Pauses a job in proportion to its CPU time, so that all jobs together leave the GIL mostly free."""
        if not self.is_current:
            return
        now = time.monotonic()
        last_call, cpu_time = getattr(self._here, "gave_way", (-math.inf, 0.0))
        used = time.thread_time() - cpu_time
        if now - last_call > max_pause:  # Most of that time was used before the renewal was late.
            used = min(used, sys.getswitchinterval())
        time.sleep(min(_YIELD_FACTOR * used * (self._unfinished - 1), max_pause))
        self._here.gave_way = time.monotonic(), time.thread_time()

    def serve(self) -> None:
        """Needs a thread of its own, until close()."""
        while True:
            with self._wanted:
                self._wanted.wait_for(lambda: self._jobs or self._is_closed)
                if not self._jobs or not self._process.is_current:
                    return
            try:
                Daemon(self._work, "clusterkit-callback").start()
            except RuntimeError as error:
                _log.error("a callback of a worker has to wait for a thread: %s", error)
                time.sleep(_PAUSE)

    def close(self, timeout: float) -> None:
        """Waits for the jobs that are left, for `timeout` seconds at most."""
        with self._wanted:
            self._is_closed = True
            self._wanted.notify()
            self._finished.wait_for(lambda: self._unfinished == 0, timeout)

    def _work(self) -> None:
        self._here.runs_jobs = True
        while self._process.is_current and (job := self._next()):
            job()
            if not self._process.is_current:  # The other jobs are the parent's.
                return
            with self._finished:
                self._unfinished -= 1
                self._finished.notify_all()

    def _next(self) -> Callable[[], None] | None:
        with self._wanted:
            return self._jobs.popleft() if self._jobs else None
