"""The one timer that all sleeping plans of an asyncio client share."""

from __future__ import annotations

import asyncio
import math

from clusterkit.background.timetable import Timetable
from clusterkit.clock import lease_clock, next_check


def resolve(future: asyncio.Future[None]) -> None:
    """Wakes the task that awaits the future, if there still is one."""
    if not future.done() and not future.get_loop().is_closed():
        future.set_result(None)


class Timer:
    """Resolves futures at times of lease_clock(), also after a suspend. It is for one event loop."""

    def __init__(self) -> None:
        self._sleeping = Timetable[asyncio.Future[None]]()
        self._check: asyncio.TimerHandle | None = None
        self._checks_at = math.inf

    def add(self, future: asyncio.Future[None], time: float) -> None:
        self._sleeping.add(future, time)
        if time < self._checks_at:
            self._plan_check()

    def remove(self, future: asyncio.Future[None]) -> None:
        self._sleeping.remove(future)

    def wake(self, now: float | None = None) -> None:
        """Resolves the futures that are due."""
        now = lease_clock() if now is None else now
        while future := self._sleeping.pop(now):
            resolve(future)
        self._plan_check()

    def _plan_check(self) -> None:
        if self._check is not None:
            self._check.cancel()
        self._check, self._checks_at = None, math.inf
        if self._sleeping:
            now = lease_clock()
            self._checks_at = next_check(self._sleeping.first, now)
            self._check = asyncio.get_running_loop().call_later(self._checks_at - now, self.wake)
