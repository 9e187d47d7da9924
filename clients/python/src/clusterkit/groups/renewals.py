"""A worker's own thread: it renews the lease, starts and stops work, and leaves."""

from __future__ import annotations

import math
import queue
import random
import threading
from collections.abc import Callable
from functools import partial

from clusterkit.calls import Calls
from clusterkit.connections import NoAnswer, Request
from clusterkit.errors import ClusterKitError, Outcome, Unreachable
from clusterkit.groups.callbacks import Callbacks, UserFunctions
from clusterkit.groups.grant import Grant, lease_clock
from clusterkit.groups.requests import LONGEST_WAIT, Run, response_in
from clusterkit.groups.worker_state import Report, Response, WorkerState
from clusterkit.retrying import Refused, pause_before

_RUN_IS_OVER = ("worker_ended", "worker_runs", "not_found", "group_in_use")
_MENDED_BY_WAITING = ("worker_ended", "worker_runs", "group_in_use")
_LONGEST_PAUSE = 0.25  # seconds, between attempts that may succeed any moment
_HOPELESS_PAUSE = 1.0  # seconds, between attempts that need an operator
_LONGEST_SLEEP = 0.5  # seconds; the clock of a sleep stands still during a suspend


class _Lane:
    """One request at a time, on a thread of its own."""

    def __init__(self) -> None:
        self.free_at = 0.0  # infinite while a request is under way
        self.failures = 0  # in a row
        self.jobs: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()

    def serve(self) -> None:
        while job := self.jobs.get():
            job()


class Renewals:
    """Other threads may call start() and leave(), and read the public fields.

    One lane always has a request that waits for a change. The other lane tells of releases and of a leave,
    and does not wait. A release changes the grants and so ends the wait: no request is ever abandoned.
    """

    def __init__(self, calls: Calls, run: Run, stop_time: float, functions: UserFunctions) -> None:
        self._inbox: queue.SimpleQueue[Callable[[], None]] = queue.SimpleQueue()
        self.callbacks = Callbacks(f"worker {run.id} of group {run.group}", functions, self._inbox.put)
        self.problem: ClusterKitError | None = None  # of the last request
        self.failure: BaseException | None = None  # what has ended the worker before its leave
        self.was_answered = False  # by any node
        self.decided = threading.Event()  # it has joined, or has ended
        self.left = threading.Event()
        self.reports = False  # False while the start raises the errors
        self._calls, self._run, self._stop_time = calls, run, stop_time
        self._state = WorkerState(stop_time)
        self._waiting, self._urgent = _Lane(), _Lane()
        self._stops_at = -math.inf  # for the grants
        self._makes_group = True
        self._may_have_joined = False
        self._repeats_news = False
        self._reported = ""  # the code of the last refusal that the user was told
        self._overrun = -math.inf  # the last end of a lease that the user was told

    def start(self) -> None:
        for target in (self._waiting.serve, self._urgent.serve, self.callbacks.threads.serve, self._live):
            threading.Thread(target=target, name="clusterkit-worker", daemon=True).start()

    def leave(self) -> None:
        self._inbox.put(self._state.leave)

    def _live(self) -> None:
        try:
            while self._advance():
                self._send_what_is_due()
                self._sleep()
            self._say_goodbye()
        except Exception as error:  # without renewals no work may go on
            self.failure = error
            for grant in self.callbacks.grants():
                grant.stopping.set()
        finally:
            self._calls.connections.close()
            self._waiting.jobs.put(None)
            self._urgent.jobs.put(None)
            self.callbacks.threads.close(self._run.patience)  # the last errors are told
            self.decided.set()
            self.left.set()

    def _advance(self) -> bool:
        """False: it leaves, and all work has ended."""
        now = lease_clock()
        if now >= self._state.stops_at:
            why = f": {self.problem}" if self.problem else ""
            self.callbacks.report(ClusterKitError("lease_lost", f"the lease was not renewed in time{why}"))
        if any(one.ran_out and not one.stopping.is_set() for one in self.callbacks.grants()):
            self._state.lapse()  # its work may have ended, and begins again only by a new grant
        self._take_steps(now)
        while ended := self.callbacks.take_ended(now):
            for partition in ended:
                self._state.stopped(partition)
            self._take_steps(now)
        if self._overrun < self._state.lease_end <= now and (late := self.callbacks.grants()):
            self._overrun = self._state.lease_end
            message = f"the lease is over, and the work of {len(late)} grants has not ended, as {late[0]}"
            self.callbacks.report(ClusterKitError("lease_overrun", message))
        return not self._state.is_done

    def _take_steps(self, now: float) -> None:
        """Grants that are gone must not see the longer lease, and new ones must."""
        steps = self._state.advance(now)
        for kind, partition, _ in steps:
            if kind == "stop":
                self.callbacks.stop(partition)
        self._stops_at = self._state.lease_end - self._stop_time
        for kind, partition, epoch in steps:
            if kind == "start":
                self.callbacks.start(Grant(self._run.group, partition, epoch, lambda: self._stops_at))

    def _sleep(self) -> None:
        now = lease_clock()
        times = (self._state.stops_at, self._waiting.free_at, self._urgent.free_at, now + _LONGEST_SLEEP)
        until = min(time for time in times if time > now)
        if self._waiting.free_at <= now or self._state.stops_at <= now:
            until = now
        try:
            self._inbox.get(timeout=until - now)()
        except queue.Empty:
            return
        for _ in range(self._inbox.qsize()):
            self._inbox.get()()

    def _send_what_is_due(self) -> None:
        now = lease_clock()
        if now >= self._waiting.free_at:
            self._send(self._waiting, now)
        elif now >= self._urgent.free_at and (self._repeats_news or self._state.has_news()):
            self._send(self._urgent, now)

    def _send(self, lane: _Lane, now: float) -> None:
        is_urgent = lane.failures > 0 or self._repeats_news or self._state.has_news()
        report = self._state.request(now)
        wait = 0.0 if is_urgent else min(report.wait, LONGEST_WAIT)
        loads = {one.partition: load for one in self.callbacks.grants() if (load := one.load) is not None}
        request = self._run.request(report, wait, self._makes_group, loads)
        lane.free_at, self._repeats_news = math.inf, False
        lane.jobs.put(partial(self._ask, lane, report, request, self._calls.preferred, wait))

    def _ask(self, lane: _Lane, report: Report, request: Request, place: int, wait: float) -> None:
        """On the lane's thread."""
        try:
            response = response_in(self._calls.ask(place, request, wait + self._run.patience))
        except NoAnswer as silence:
            outcome = Outcome.UNKNOWN if silence.reached else Outcome.NOT_APPLIED
            self._inbox.put(partial(self._failed, lane, place, Unreachable(str(silence), outcome)))
        except Refused as refusal:
            self._inbox.put(partial(self._refused, lane, place, report, refusal))
        else:
            self._inbox.put(partial(self._heard, lane, report, response))

    def _heard(self, lane: _Lane, report: Report, response: Response) -> None:
        now = lease_clock()
        self.was_answered, self._may_have_joined, self._makes_group = True, True, False
        if not self._state.heard(report, response, now):
            # Mostly the other lane was faster. A cluster that was founded anew goes on like this.
            lane.free_at = now + min(lane.failures**2 / 1000, _LONGEST_PAUSE)
            lane.failures += 1
            return
        lane.free_at, lane.failures = 0.0, 0
        self.problem, self._reported, self.reports = None, "", True
        self.decided.set()

    def _refused(self, lane: _Lane, place: int, report: Report, refusal: Refused) -> None:
        error = refusal.error
        self.was_answered |= error.code != "unexpected_answer"
        if refusal.passing:
            return self._failed(lane, place, error, refusal.retry_after)
        if error.code in _RUN_IS_OVER:
            self._state.ended(report)
        if error.code == "not_found" and self._run.partitions is not None and not self._makes_group:
            self._makes_group = True
            return self._failed(lane, place, error)
        is_hopeless = error.code not in _MENDED_BY_WAITING
        if is_hopeless and not self.reports:
            self.failure = error
            self._state.leave()
        elif error.code != self._reported:
            self._reported = error.code
            self.callbacks.report(error)
        self._failed(lane, place, error, _HOPELESS_PAUSE if is_hopeless else _LONGEST_PAUSE / 2)

    def _failed(self, lane: _Lane, place: int, problem: ClusterKitError, least_pause: float = 0.0) -> None:
        self.problem = problem
        self._may_have_joined |= problem.outcome == Outcome.UNKNOWN
        self._repeats_news |= lane is self._urgent
        count = len(self._calls.addresses)
        if self._calls.preferred == place:  # otherwise the other lane has moved on
            self._calls.preferred = (place + 1) % count
        lane.failures += 1
        longest = min(_LONGEST_PAUSE, self._run.patience / 2)
        pause = min(pause_before(lane.failures, count, random.random()), longest)
        lane.free_at = lease_clock() + max(pause, least_pause)

    def _say_goodbye(self) -> None:
        if not self._may_have_joined and self._waiting.free_at < math.inf:
            return
        timeout = min(self._calls.timeout, self._run.patience * (len(self._calls.addresses) + 1))
        try:
            self._calls.change("DELETE", f"{self._run.path}?run={self._run.name}", timeout=timeout)
        except ClusterKitError as error:
            if self.reports and error.code not in _RUN_IS_OVER:
                message = f"the leave is not confirmed; the partitions move when the lease is over: {error}"
                self.callbacks.report(ClusterKitError(error.code, message, error.outcome))
