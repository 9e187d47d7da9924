"""The life of a worker: it renews the lease, starts and stops work, and leaves."""

from __future__ import annotations

import math
import random
from abc import ABC, abstractmethod
from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Generic

from clusterkit.background.duty import Duty
from clusterkit.clock import MAX_SLEEP, lease_clock
from clusterkit.errors import Closed, ClusterKitError, Outcome, Unreachable
from clusterkit.forks import Process
from clusterkit.groups.callbacks import Callbacks, UserFunctions
from clusterkit.groups.grant import Flag, G
from clusterkit.groups.requests import MAX_WAIT, Run, new_run_name, parse_response
from clusterkit.groups.worker_state import Report, Response, WorkerState
from clusterkit.messages import NoAnswer, Request
from clusterkit.nodes import Nodes
from clusterkit.plans import Call, Plan
from clusterkit.retrying import Refused, pause_before

_RUN_IS_OVER = ("worker_ended", "worker_runs", "not_found", "group_in_use")
_RESOLVED_BY_WAITING = ("worker_ended", "worker_runs", "group_in_use")
_MAX_PAUSE = 0.25  # seconds, between attempts that may succeed any moment
_OPERATOR_PAUSE = 1.0  # seconds, between attempts that need an operator


def _raise(error: Exception) -> None:
    raise error


class Lane:
    """One request at a time."""

    def __init__(self) -> None:
        self.free_at = 0.0  # infinite while a request is under way
        self.failures = 0  # in a row


class Renewals(ABC, Generic[G]):
    """A subclass runs live() on a thread or as a task. Others may call leave(), and read the public fields.

    One lane always has a request that waits for a change. The other lane tells of releases and of a leave,
    and does not wait. A release changes the grants and so ends the wait: no request is ever abandoned.
    """

    decided: Flag  # it has joined, or has ended
    left: Flag  # it has ended

    def __init__(
        self, nodes: Nodes, run: Run, stop_time: float | None, functions: UserFunctions[G], grant: type[G]
    ) -> None:
        name = f"worker {run.id} of group {run.group}"
        self.callbacks: Callbacks[G] = Callbacks(
            name, functions, self._post, self._start_callback, self._start_failed
        )
        self.problem: ClusterKitError | None = None  # of the last request
        self.failure: BaseException | None = None  # what has ended the worker before its leave
        self.duty = Duty(f"the renewals of {name}", lambda: not self._is_dismissed, wind_up=self._wind_up)
        self._is_dismissed = False  # The program has asked it to leave.
        self.was_answered = False  # by any node
        self.reports = False  # False while the start raises the errors
        self.run, self.timeout, self.process = run, nodes.timeout, Process()
        self._nodes = nodes
        self._grant: type[G] = grant
        self._stop_time = run.checked_stop_time(stop_time)
        self._state = WorkerState(self._stop_time, follows_count=run.partitions is None)
        self._waiting, self._urgent = Lane(), Lane()
        self._stops_at = -math.inf  # for the grants
        self._short_waits_until = -math.inf  # A late renewal sets this.
        self._makes_group = True
        self._may_have_joined = False
        self._must_resend = False  # The changes in a failed or cancelled request may not have arrived.
        self._reported = ""  # The user was last notified of a refusal with this code.
        self._overrun = -math.inf  # The user was last notified of the lease that ended at this time.

    @abstractmethod
    def _post(self, job: Callable[[], None]) -> None:
        """Has _do_posted() do it."""

    @abstractmethod
    def _do_posted(self, timeout: float) -> object:
        """Waits for a job, and does all that are there. It may be a coroutine."""

    @abstractmethod
    def _start_request(self, lane: Lane, plan: Plan[None]) -> None:
        """Never waits."""

    @abstractmethod
    def _start_callback(self, plan: Plan[None]) -> None:
        """Never waits."""

    def _give_way(self) -> None:
        """Runs on a user's thread whenever that asks whether a grant is held."""

    def leave(self) -> None:
        self._is_dismissed = True
        self._post(self._state.leave)

    def live(self) -> Plan[None]:
        try:
            while self._advance():
                self._send_what_is_due()
                yield Call(partial(self._do_posted, self._time_to_sleep()))
            yield from self._send_leave()
        except Exception as error:
            self.failure = self.failure or error
            raise
        finally:  # without renewals no work may go on
            for grant in self.callbacks.grants() if self.process.is_current else ():
                grant.stopping.set()

    def conclude_join(self, is_closed: bool) -> None:
        """After the wait for `decided`. Raises what join() raises."""
        is_decided = self.decided.is_set()
        if not is_decided and not self.was_answered:
            raise self.problem or Unreachable("no address responded")
        self.reports = True
        if self.failure is not None:
            raise self.failure
        if is_closed:
            raise Closed()
        if not is_decided and (problem := self.problem) is not None:
            message = f"it has not joined yet, and keeps trying: {problem}"
            self.callbacks.report(ClusterKitError(problem.code, message))

    def _wind_up(self) -> Plan[None]:
        """Calls `lost` and leaves, after live() has ended before its time."""
        self._state.leave()
        for lane in (self._waiting, self._urgent):
            self._abandoned(lane)
        return self.live()

    def _abandoned(self, lane: Lane) -> None:
        """Frees the lane of an unfinished request, which the node may or may not have received."""
        lane.free_at = 0.0
        self._must_resend = self._may_have_joined = True

    def _mark_left(self) -> None:
        """Wakes all who wait for the join or the leave. A subclass calls it last, after live() has ended."""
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
        if (timeout := self.run.progress_timeout) is not None:
            for grant in self.callbacks.grants():
                if now >= grant.progress_at + timeout:
                    grant.fail(f"no progress for {timeout:g}s")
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
                self.callbacks.start(self._new_grant(partition, epoch))

    def _new_grant(self, partition: str, epoch: int) -> G:
        state = self._state
        grant = self._grant(self.run.group, partition, epoch, lambda: self._stops_at, state.partition_count)
        grant.on_failure = lambda why: self._post(lambda: state.fail(partition, epoch, why))
        grant.give_way = self._give_way
        return grant

    def _start_failed(self, grant: G, reason: str) -> None:
        self._state.start_failed(grant.partition, grant.epoch, reason)

    def _time_to_sleep(self) -> float:
        now = lease_clock()
        if self._waiting.free_at <= now or self._state.stops_at <= now:
            return 0.0
        times = (self._state.stops_at, self._waiting.free_at, self._urgent.free_at, now + MAX_SLEEP)
        return min(time for time in times if time > now) - now

    def _send_what_is_due(self) -> None:
        now = lease_clock()
        if now >= self._waiting.free_at:
            self._send(self._waiting, now)
        elif now >= self._urgent.free_at and (self._must_resend or self._state.has_unsent_changes()):
            self._send(self._urgent, now)

    def _send(self, lane: Lane, now: float) -> None:
        is_urgent = lane.failures > 0 or self._must_resend or self._state.has_unsent_changes()
        report = self._state.request(now)
        wait = 0.0 if is_urgent else min(report.wait, MAX_WAIT)
        if now < self._short_waits_until:
            # Busy callbacks may delay the request until they give way, and its wait begins only then.
            wait = min(wait, self.run.ttl / 10)
        loads = {one.partition: load for one in self.callbacks.grants() if (load := one.load) is not None}
        request = self.run.request(report, wait, self._makes_group, loads)
        lane.free_at, self._must_resend = math.inf, False
        self._start_request(lane, self._ask(lane, report, request, self._nodes.preferred, wait))

    def _ask(self, lane: Lane, report: Report, request: Request, place: int, wait: float) -> Plan[None]:
        """Runs beside live()."""
        try:
            timeout = wait + self.run.response_timeout
            response = parse_response((yield from self._nodes.ask(place, request, timeout)))
        except Closed:
            pass  # the worker has ended
        except NoAnswer as silence:
            outcome = Outcome.UNKNOWN if silence.reached else Outcome.NOT_APPLIED
            self._post(partial(self._failed, lane, place, Unreachable(str(silence), outcome)))
        except Refused as refusal:
            self._post(partial(self._refused, lane, place, report, refusal))
        except Exception as error:  # Its lane would stay busy, so the error ends live().
            self._post(partial(_raise, error))
        else:
            self._post(partial(self._heard, lane, report, response))

    def _heard(self, lane: Lane, report: Report, response: Response) -> None:
        now = lease_clock()
        self.was_answered = self._may_have_joined = True
        self._makes_group = False
        if not self._state.heard(report, response, now):
            # Mostly the other lane was faster. A cluster that was founded anew goes on like this.
            lane.free_at = now + min(lane.failures**2 / 1000, _MAX_PAUSE)
            lane.failures += 1
            return
        lane.free_at, lane.failures = 0.0, 0
        self.problem, self._reported, self.reports = None, "", True
        self.decided.set()

    def _refused(self, lane: Lane, place: int, report: Report, refusal: Refused) -> None:
        error = refusal.error
        self.was_answered |= error.code != "unexpected_answer"
        if refusal.passing:
            return self._failed(lane, place, error, refusal.retry_after)
        if error.code == "partitions_differ" and self.run.partitions is None and self.reports:
            if self._state.count_refused(report):
                self.run = replace(self.run, name=new_run_name())
            return self._failed(lane, place, error)
        if error.code in _RUN_IS_OVER:
            self._state.ended(report)
        if error.code == "not_found" and self.run.partitions is not None and not self._makes_group:
            self._makes_group = True
            return self._failed(lane, place, error)
        needs_operator = error.code not in _RESOLVED_BY_WAITING
        if needs_operator and not self.reports:
            self.failure = error
            self._state.leave()
        elif error.code != self._reported:
            self._reported = error.code
            self.callbacks.report(error)
        self._failed(lane, place, error, _OPERATOR_PAUSE if needs_operator else _MAX_PAUSE / 2)

    def _failed(self, lane: Lane, place: int, problem: ClusterKitError, min_pause: float = 0.0) -> None:
        self.problem = problem
        self._may_have_joined |= problem.outcome == Outcome.UNKNOWN
        self._must_resend |= lane is self._urgent
        count = len(self._nodes.addresses)
        if self._nodes.preferred == place:  # otherwise the other lane has moved on
            self._nodes.preferred = self._nodes.after(place)
        lane.failures += 1
        max_pause = min(_MAX_PAUSE, self.run.response_timeout / 2)
        pause = min(pause_before(lane.failures, count, random.random()), max_pause)
        lane.free_at = lease_clock() + max(pause, min_pause)

    def _send_leave(self) -> Plan[None]:
        if not self._may_have_joined and self._waiting.free_at < math.inf:
            return
        timeout = min(self._nodes.timeout, self.run.response_timeout * (len(self._nodes.addresses) + 1))
        try:
            yield from self._nodes.change("DELETE", f"{self.run.path}?run={self.run.name}", timeout=timeout)
        except ClusterKitError as error:
            if self.reports and error.code not in _RUN_IS_OVER:
                message = f"the leave is not confirmed; the partitions move when the lease is over: {error}"
                self.callbacks.report(ClusterKitError(error.code, message, error.outcome))
