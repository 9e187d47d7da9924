"""Runs the background jobs of all blocking clients of a process on one timer and a few threads.

A job that sleeps has no thread. Jobs that are due run one after another on the same thread, and get more
threads only if they would otherwise be late. A job that hangs in blocking() delays the others by at most
their slack. If it hangs elsewhere, for example in a log handler, the timer notices that a little later.

The timer's thread runs no code of the program, and neither does a thread that holds the mutex. Logging is
such code.
"""

from __future__ import annotations

import logging
import math
import queue
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import TypeAlias

from clusterkit.background.timetable import Timetable
from clusterkit.clock import lease_clock, next_check
from clusterkit.forks import Daemon, PerProcess, Process

_IDLE_TIMEOUT = 12.0  # A thread ends after this many seconds without a job, unless it is in the reserve.
_LINGER = 0.5  # All threads end this many seconds after the last job.
# This many threads are kept free for the sleeping jobs, because the process may reach its limit of threads.
# One can report the loss of a session while the other waits for the renewal.
_RESERVE = 2
_PATIENCE = 0.05  # A job is overdue, and a thread outside blocking() is stuck, after this many seconds.
_MAX_RUNNING = 8  # Overdue jobs get no more threads that make progress, because the CPU is the limit then.

_log = logging.getLogger("clusterkit")

# A job yields the time of lease_clock() until which it sleeps, and by how many seconds it may be late.
Sleeps = Iterator[tuple[float, float]]


class Job:
    """One generator. Its body gets a function that ends its current or next sleep, on any thread."""

    def __init__(self, name: str, body: Callable[[Callable[[], None]], Sleeps], inbox: Inbox) -> None:
        self.name, self.sleeps = name, body(lambda: inbox.put(self))
        self.latest = -math.inf  # The job should continue by this time.
        self.is_new, self.is_woken, self.has_ended, self.is_urgent = True, False, False, False


Inbox: TypeAlias = "queue.SimpleQueue[Job | None]"


class _Worker(Daemon):
    def __init__(self, work: Callable[[_Worker], None]) -> None:
        super().__init__(lambda: work(self), "clusterkit-idle")
        self.bell = threading.Lock()  # The thread waits for it at its start, and while it is idle.
        self.bell.acquire()
        self.stuck_at = math.inf  # It is finite while the thread runs a job outside blocking().


def _report_shortage(error: RuntimeError) -> Sleeps:
    _log.error("a renewal or a report had to wait for a thread: %s", error)
    yield from ()


class Scheduler:
    """The timer and the threads of one process. It has no thread while it has no job.

    Other threads only write to the timer's inbox, so neither a signal handler nor a KeyboardInterrupt can
    find or leave the state half changed.
    """

    def __init__(self) -> None:
        self.process = Process()
        self._inbox: Inbox = queue.SimpleQueue()  # It has new and woken jobs. None only wakes the timer.
        self._here = threading.local()  # Under eventlet, current_thread() is slow and may be wrong.
        self._starting, self._has_timer = threading.RLock(), False
        self._mutex = threading.Lock()  # It guards all below, but blocking() changes _running without it.
        self._sleeping, self._due = Timetable[Job](), Timetable[Job]()
        self._urgent = Timetable[Job]()  # These due jobs go before the others.
        self._job_count = 0
        self._workers: set[_Worker] = set()
        self._idle: list[_Worker] = []
        self._running: set[_Worker] = set()  # These are not idle, in blocking() or known to be stuck.
        self._lacks_threads = False
        self._relieved_at = -math.inf  # The overdue jobs were last looked after at this time.
        self._checks_at = math.inf  # The timer wakes at this time.

    def start(self, name: str, body: Callable[[Callable[[], None]], Sleeps], is_urgent: bool = False) -> Job:
        """Starts a job, which should wait only in blocking(). Raises RuntimeError if there is no thread."""
        job = Job(name, body, self._inbox)
        job.is_urgent = is_urgent
        with self._starting:
            if not self._has_timer:
                self._start_timer()
                self._has_timer = True
            self._inbox.put(job)
        return job

    @contextmanager
    def blocking(self) -> Iterator[None]:
        """Lets other threads take over the jobs that would be late because of the calling one.

        It never waits for the mutex, because under CPU load that can take longer than a renewal may.
        """
        worker: _Worker = self._here.worker
        worker.stuck_at = math.inf
        self._running.discard(worker)
        if self._mutex.acquire(blocking=False):  # Otherwise the timer finds the late jobs.
            try:
                self._leave_due_jobs(worker)
            finally:
                self._mutex.release()
        try:
            yield
        finally:
            worker.stuck_at = lease_clock() + _PATIENCE
            self._running.add(worker)

    def _start_timer(self) -> None:
        first = _Worker(self._work)
        first.start()
        timer = Daemon(lambda: self._keep_time(first), "clusterkit-timer")
        try:
            timer.start()
        except RuntimeError:
            first.bell.release()  # It finds that there is no timer, and ends.
            raise

    def _keep_time(self, first: _Worker) -> None:
        with self._mutex:
            self._workers.add(first)
            self._idle.append(first)
        seconds: float | None = _LINGER
        while True:
            try:
                woken = self._inbox.get(timeout=seconds)
            except queue.Empty:
                if self._job_count == 0 and self._retire():
                    return
                woken = None
            if not self.process.is_current:  # A green thread outlives a fork.
                return
            with self._mutex:
                seconds = self._check(woken, lease_clock())

    def _check(self, woken: Job | None, now: float) -> float | None:
        """Hands out the jobs that are due. Returns the seconds until the next check, or None for no limit."""
        former = len(self._due)
        if woken is not None:
            self._wake(woken, now)
        while job := self._sleeping.pop(now):
            self._make_due(job, job.latest)
        latest = self._due.first
        if not self._running and (len(self._due) > former or latest <= now):
            self._add_thread()
        if max(latest, self._relieved_at) + _PATIENCE <= now:
            self._relieve(now)
        self._fill_reserve()
        looks_at = latest if latest > now else max(latest, self._relieved_at) + _PATIENCE
        first = min(self._sleeping.first, looks_at)
        if self._job_count == 0:
            self._checks_at = now + _LINGER
        else:
            self._checks_at = next_check(first, now) if first < math.inf else math.inf
        return self._checks_at - now if self._checks_at < math.inf else None

    def _relieve(self, now: float) -> None:
        """Adds threads for overdue jobs. Two replace a stuck one, because the next jobs may get stuck too."""
        self._relieved_at = now
        stuck = {worker for worker in self._running.copy() if worker.stuck_at <= now}
        self._running -= stuck
        wanted = 2 * len(stuck) + (len(self._running) < _MAX_RUNNING)
        for _ in range(min(wanted, len(self._due))):
            self._add_thread()

    def _fill_reserve(self) -> None:
        free = len(self._idle) + len(self._running)
        with suppress(RuntimeError):  # The next check tries again, and a job that has to wait is reported.
            for _ in range(min(_RESERVE - free, self._job_count - len(self._workers))):
                self._start_worker()

    def _wake(self, job: Job, now: float) -> None:
        self._job_count += job.is_new
        if job.is_new or self._sleeping.remove(job):
            self._make_due(job, now)
        else:
            job.is_woken = True
        job.is_new = False

    def _make_due(self, job: Job, latest: float) -> None:
        self._due.add(job, latest)
        if job.is_urgent:
            self._urgent.add(job, latest)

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

    def _leave_due_jobs(self, worker: _Worker) -> None:
        self._running.discard(worker)
        if not self._running and self._due.first <= lease_clock():
            self._add_thread()

    def _add_thread(self) -> None:
        if self._idle:
            self._ring(self._idle.pop())  # The others stay idle, so that they end.
            return
        try:
            self._start_worker()
        except RuntimeError as error:  # The timer tries again while a job is due.
            if not self._lacks_threads:
                report = _report_shortage(error)
                self._inbox.put(Job("clusterkit-log", lambda _: report, self._inbox))
            self._lacks_threads = True

    def _start_worker(self) -> None:
        worker = _Worker(self._work)
        worker.start()
        self._lacks_threads = False
        self._workers.add(worker)
        self._ring(worker)

    def _ring(self, worker: _Worker) -> None:
        self._running.add(worker)
        worker.bell.release()

    def _work(self, worker: _Worker) -> None:
        self._here.worker = worker
        worker.bell.acquire()
        while job := self._next_job(worker):
            worker.name, worker.stuck_at = job.name, lease_clock() + _PATIENCE
            try:
                sleep = next(job.sleeps, None)
            except BaseException:  # threading.excepthook reports it.
                if self.process.is_current:
                    with self._mutex:
                        self._end(job)
                        self._workers.remove(worker)
                        self._leave_due_jobs(worker)
                raise
            if not self.process.is_current:  # A callback has forked, and the other jobs are the parent's.
                return
            worker.stuck_at = math.inf
            with self._mutex:
                if sleep is None:
                    self._end(job)
                else:
                    self._put_to_sleep(job, *sleep)

    def _next_job(self, worker: _Worker) -> Job | None:
        while True:
            with self._mutex:
                if job := self._urgent.pop() or self._due.pop():
                    self._due.remove(job)
                    self._running.add(worker)
                    return job
                self._running.discard(worker)
                if not self._has_timer:
                    self._workers.discard(worker)
                    return None
                self._idle.append(worker)
            worker.name = "clusterkit-idle"
            while not worker.bell.acquire(timeout=_IDLE_TIMEOUT):
                with self._mutex:
                    if len(self._idle) > _RESERVE and worker in self._idle:
                        self._idle.remove(worker)
                        self._workers.remove(worker)
                        return None

    def _put_to_sleep(self, job: Job, until: float, slack: float) -> None:
        if job.is_woken:
            job.is_woken = False
            now = lease_clock()
            self._make_due(job, now)
            self._check_by(now + _PATIENCE)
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
