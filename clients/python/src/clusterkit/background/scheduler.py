"""Runs the background jobs of all blocking clients of a process on one timer and a few threads.

A job that sleeps has no thread. Jobs that are due run one after another on the same thread, and get more
threads only if they would otherwise be late. So a job that hangs delays the others by at most their slack.
"""

from __future__ import annotations

import logging
import math
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from queue import Empty, SimpleQueue

from clusterkit.background.timetable import Timetable
from clusterkit.clock import lease_clock, next_check
from clusterkit.forks import PerProcess, Process

_IDLE_TIMEOUT = 12.0  # A thread ends after this many seconds without a job.
_LINGER = 0.5  # All threads end this many seconds after the last job.

_log = logging.getLogger("clusterkit")

# A job yields the time of lease_clock() until which it sleeps, and by how many seconds it may be late.
Sleeps = Iterator[tuple[float, float]]


class Job:
    """One generator. Its body gets a function that ends its current or next sleep, on any thread."""

    def __init__(self, name: str, body: Callable[[Callable[[], None]], Sleeps], inbox: Inbox) -> None:
        self.name, self.sleeps = name, body(lambda: inbox.put(self))
        self.latest = -math.inf  # The job should continue by this time.
        self.is_new, self.is_woken, self.has_ended = True, False, False


Inbox = SimpleQueue[Job | None]


class Scheduler:
    """The timer and the threads of one process. It has no thread while it has no job.

    Other threads only write to the timer's inbox, so neither a signal handler nor a KeyboardInterrupt can
    find or leave the state half changed.
    """

    def __init__(self) -> None:
        self.process = Process()
        self._inbox: Inbox = SimpleQueue()  # It has new and woken jobs. None only wakes the timer.
        self._starting, self._has_timer = threading.RLock(), False
        self._mutex = threading.Lock()  # It guards all below.
        self._sleeping, self._due = Timetable[Job](), Timetable[Job]()
        self._job_count = 0
        self._idle: list[threading.Lock] = []  # Each idle thread waits for one of these locks.
        self._unblocked = 0  # This many threads are neither idle nor in blocking().
        self._checks_at = math.inf  # The timer wakes at this time.

    def start(self, name: str, body: Callable[[Callable[[], None]], Sleeps]) -> Job:
        """Starts a job. It must enclose in blocking() whatever may take long."""
        job = Job(name, body, self._inbox)
        with self._starting:
            if not self._has_timer:
                threading.Thread(target=self._keep_time, name="clusterkit-timer", daemon=True).start()
                self._has_timer = True
            self._inbox.put(job)
        return job

    @contextmanager
    def blocking(self) -> Iterator[None]:
        """Lets other threads take over the jobs that would be late because of the calling one."""
        with self._mutex:
            self._leave_due_jobs()
        try:
            yield
        finally:
            if self.process.is_current:  # A callback may have forked while another thread had the mutex.
                with self._mutex:
                    self._unblocked += 1

    def _keep_time(self) -> None:
        seconds: float | None = _LINGER
        while True:
            try:
                woken = self._inbox.get(timeout=seconds)
            except Empty:
                if self._job_count == 0 and self._retire():
                    return
                woken = None
            with self._mutex:
                seconds = self._check(woken, lease_clock())

    def _check(self, woken: Job | None, now: float) -> float | None:
        """Hands out the jobs that are due. Returns the seconds until the next check, or None for no limit."""
        former = len(self._due)
        if woken is not None:
            self._wake(woken, now)
        while job := self._sleeping.pop(now):
            self._due.add(job, job.latest)
        latest = self._due.first
        if self._unblocked == 0 and (len(self._due) > former or latest <= now):
            self._add_thread()
        first = min(self._sleeping.first, latest if latest > now else math.inf)
        if self._job_count == 0:
            self._checks_at = now + _LINGER
        else:
            self._checks_at = next_check(first, now) if self._due or first < math.inf else math.inf
        return self._checks_at - now if self._checks_at < math.inf else None

    def _wake(self, job: Job, now: float) -> None:
        self._job_count += job.is_new
        if job.is_new or self._sleeping.remove(job):
            self._due.add(job, now)
        else:
            job.is_woken = True
        job.is_new = False

    def _retire(self) -> bool:
        with self._starting, self._mutex:
            if not self._inbox.empty():
                return False
            self._has_timer = False
            while self._idle:
                self._add_thread()  # It finds that there is no timer, and ends.
            return True

    def _check_by(self, time: float) -> None:
        if time < self._checks_at:
            self._checks_at = time
            self._inbox.put(None)

    def _leave_due_jobs(self) -> None:
        self._unblocked -= 1
        if self._unblocked == 0 and self._due:
            if self._due.first <= lease_clock():
                self._add_thread()
            else:
                self._check_by(self._due.first)

    def _add_thread(self) -> None:
        if self._idle:
            self._idle.pop().release()  # The others stay idle, so that they end.
        else:
            try:
                threading.Thread(target=self._work, name="clusterkit-idle", daemon=True).start()
            except RuntimeError as error:
                _log.error("a renewal or a report has to wait for a thread: %s", error)
                if self._checks_at == math.inf:
                    self._check_by(lease_clock())
                return
        self._unblocked += 1

    def _work(self) -> None:
        bell = threading.Lock()
        bell.acquire()
        while job := self._next_job(bell):
            threading.current_thread().name = job.name
            try:
                sleep = next(job.sleeps, None)
            except BaseException:  # threading.excepthook reports it.
                if self.process.is_current:
                    with self._mutex:
                        self._end(job)
                        self._leave_due_jobs()
                raise
            if not self.process.is_current:  # A callback has forked, and the other jobs are the parent's.
                return
            with self._mutex:
                if sleep is None:
                    self._end(job)
                else:
                    self._put_to_sleep(job, *sleep)

    def _next_job(self, bell: threading.Lock) -> Job | None:
        while True:
            with self._mutex:
                if job := self._due.pop():
                    return job
                self._unblocked -= 1
                if not self._has_timer:
                    return None
                self._idle.append(bell)
            threading.current_thread().name = "clusterkit-idle"
            if not bell.acquire(timeout=_IDLE_TIMEOUT):
                with self._mutex:
                    if not bell.acquire(blocking=False):
                        self._idle.remove(bell)
                        return None

    def _put_to_sleep(self, job: Job, until: float, slack: float) -> None:
        if job.is_woken:
            job.is_woken = False
            self._due.add(job, lease_clock())
        else:
            job.latest = until + slack
            self._sleeping.add(job, until)
            self._check_by(until)

    def _end(self, job: Job) -> None:
        job.has_ended = True
        self._job_count -= 1
        if self._job_count == 0:
            self._check_by(lease_clock() + _LINGER)


schedulers = PerProcess(Scheduler)
