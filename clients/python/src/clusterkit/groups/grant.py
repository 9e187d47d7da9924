"""A partition that a worker holds."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable

HIGHEST_LOAD = 1e18

_CLOCK = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)


def lease_clock() -> float:
    """Seconds. It goes on during a suspend, where the system has such a clock."""
    return time.clock_gettime(_CLOCK)


class Grant:
    """Thread-safe. `epoch` is the fencing number: each later grant of the partition has a higher one."""

    def __init__(self, group: str, partition: str, epoch: int, stops_at: Callable[[], float]) -> None:
        self.group, self.partition, self.epoch = group, partition, epoch
        self.stopping = threading.Event()  # set when the work has to end; never cleared
        self.ran_out = False  # `held` has said so; a late renewal does not undo that
        self._stops_at = stops_at
        self._load: float | None = None

    @property
    def held(self) -> bool:
        """Whether the work may go on. It reads the clock, so it is right also just after a standstill."""
        if lease_clock() >= self._stops_at():
            self.ran_out = True
        return not self.ran_out and not self.stopping.is_set()

    @property
    def load(self) -> float | None:
        """In any unit that all workers of the group use. Each renewal tells the cluster the last one set."""
        return self._load

    @load.setter
    def load(self, load: float | None) -> None:
        if load is not None and not 0 <= load <= HIGHEST_LOAD:  # a refused renewal would cost the lease
            raise ValueError(f"load {load!r}: allowed is a number from 0 to 1e18")
        self._load = None if load is None else float(load)

    def fence(self) -> dict[str, str]:
        """The parameters of a fenced write."""
        return {"group": self.group, "partition": self.partition, "epoch": str(self.epoch)}

    def __repr__(self) -> str:
        return f"Grant(group={self.group!r}, partition={self.partition!r}, epoch={self.epoch})"
