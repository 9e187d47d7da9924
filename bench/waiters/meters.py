"""Reads what processes and the loopback interface have used so far."""

import os
import pathlib
import time
from collections.abc import Iterable

MAX_SETTLING = 3  # seconds


def loopback_bytes() -> int:
    """Counts each packet of this network namespace once, with its TCP and IP headers."""
    devices = pathlib.Path("/proc/self/net/dev").read_text("utf-8")
    return int(devices.partition("lo:")[2].split()[0])


def cpu_seconds(pids: Iterable[int]) -> float:
    """Reads the clocks of clock_getcpuclockid(3), which Python lacks. They are finer than /proc/PID/stat."""
    return sum(time.clock_gettime(~pid << 3 | 2) for pid in pids)


def threads(pid: int) -> int:
    return len(os.listdir(f"/proc/{pid}/task"))


def descriptors(pid: int) -> int:
    return len(os.listdir(f"/proc/{pid}/fd"))


def settle(pids: list[int]) -> None:
    """Waits until the work of a setup has ended. If the processes stay busy, that is part of what is measured."""
    step, end = 0.1, time.monotonic() + MAX_SETTLING
    while time.monotonic() < end:
        before = cpu_seconds(pids)
        time.sleep(step)
        if cpu_seconds(pids) - before < step / 10:
            return
