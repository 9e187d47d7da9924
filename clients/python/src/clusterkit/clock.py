"""The clock of leases and sessions."""

from __future__ import annotations

import time

MAX_SLEEP = 0.5  # seconds; the clock of a sleep is paused during a suspend

_CLOCK = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)


def lease_clock() -> float:
    """Seconds. It goes on during a suspend, where the system has such a clock."""
    return time.clock_gettime(_CLOCK)


def next_check(due: float, now: float) -> float:
    """Returns when a timer reads the clock again. All timers choose the same moments, and wake together."""
    return min(due, (now // MAX_SLEEP + 1) * MAX_SLEEP)
