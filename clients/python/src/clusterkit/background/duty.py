"""What happens when background work ends although the program has not closed it. It does no I/O."""

from __future__ import annotations

import logging
import math
import sys
from abc import ABC, abstractmethod
from collections.abc import Callable

from clusterkit.errors import Closed, ClusterKitError, Forked
from clusterkit.forks import Process
from clusterkit.plans import Plan

_log = logging.getLogger("clusterkit")


class Duty:
    """The work of one or more background plans, such as the reports of an instance.

    Every background plan of both clients belongs to one. A stop sets `problem` and logs one line.
    """

    def __init__(
        self,
        what: str,
        is_needed: Callable[[], bool] = lambda: True,
        *,
        resume: Callable[[], Plan[None]] | None = None,
        wind_up: Callable[[], Plan[None]] | None = None,
        valid_until: Callable[[], float] = lambda: -math.inf,
        level: int = logging.WARNING,
    ) -> None:
        """`what` is a plural, such as "the reports of the instance 'web'".

        Work that can safely continue after an interruption has `resume`. Other work has `wind_up`, which
        tells the program of its loss, and may run several times. `wind_up` may be delayed until the time of
        lease_clock() that `valid_until` returns. `level` is for a lasting interruption.
        """
        self.problem: ClusterKitError | None = None  # The plans set it for other failures, and clear it.
        self.is_needed, self.resume, self.wind_up = is_needed, resume, wind_up
        self.valid_until, self._what, self._level = valid_until, what, level
        self._unlogged: list[ClusterKitError] = []  # Of two threads that log, only one pops the stop.
        self._last_failure = ""

    @property
    def has_stopped(self) -> bool:
        """Whether `problem` is a stop, from which the work has not recovered yet."""
        return (problem := self.problem) is not None and problem.code == "stopped"

    def guard(self, plan: Plan[None], interruptions: tuple[type[BaseException], ...] = ()) -> Plan[None]:
        """Runs a plan, and winds the work up if that fails. It raises only `interruptions`."""
        if not (yield from self._attempt(plan, interruptions)) and self.wind_up is not None:
            yield from self._attempt(self.wind_up(), interruptions)

    def interrupt(self, cause: str) -> None:
        """Records a stop without logging it yet, because a program's exit looks the same at first."""
        if self.is_needed():
            self.problem = self._stop(cause)
            self._unlogged = [self.problem]

    def log_interruption(self, continues: bool = False) -> None:
        """Logs the last interruption, once. Any thread may call it."""
        try:
            stop = self._unlogged.pop()
        except IndexError:
            return
        if self.is_needed() and continues:
            _log.info("%s; they continue now", stop)
        elif self.is_needed():
            hint = "; they continue when an event loop uses the client" if self.resume else ""
            _log.log(self._level, "%s%s", stop, hint)

    def _attempt(self, plan: Plan[None], interruptions: tuple[type[BaseException], ...]) -> Plan[bool]:
        """Returns False after a failure. Green threads outlive a fork, and end there without a word."""
        process = Process()
        try:
            yield from plan
        except (Closed, Forked):
            pass
        except BaseException as error:
            if isinstance(error, (GeneratorExit, *interruptions)):
                raise
            if process.is_current and not sys.is_finalizing():
                self._report_failure(error)
                return False
        return True

    def _report_failure(self, error: BaseException) -> None:
        self.problem = stop = self._stop(repr(error))
        stop.__cause__ = error
        if stop.message != self._last_failure:  # Each use of a watched list or a map starts it again.
            self._last_failure = stop.message
            _log.error("%s", stop, exc_info=error)

    def _stop(self, cause: str) -> ClusterKitError:
        return ClusterKitError("stopped", f"{self._what} have stopped: {cause}")


class Followed(Duty, ABC):
    """A map that each process reads once, and then keeps up to date."""

    def __init__(self, what: str) -> None:
        # An interruption needs no warning, because the next use reads the map again.
        super().__init__(f"the updates of {what}", resume=self.keep_up, level=logging.INFO)

    @abstractmethod
    def read(self) -> Plan[None]:
        """Reads the map and clears `problem`, or raises ClusterKitError."""

    @abstractmethod
    def keep_up(self) -> Plan[None]:
        """Applies the map's changes until the client is closed."""
