"""A partition that a worker holds."""

from __future__ import annotations

import threading
from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import Generic, Protocol, TypeVar

from clusterkit.clock import lease_clock
from clusterkit.forks import Process

HIGHEST_LOAD = 1e18


class Flag(Protocol):
    """An Event of threading or of asyncio."""

    def set(self) -> None: ...

    def is_set(self) -> bool: ...


F = TypeVar("F", bound=Flag, covariant=True)


class GrantWith(ABC, Generic[F]):
    """`epoch` is the fencing number: each later grant of the partition has a higher one.

    The child of a fork hears of no renewal: there `held` and `stopping` raise Forked, and fence() works.
    """

    def __init__(
        self, group: str, partition: str, epoch: int, stops_at: Callable[[], float], partition_count: int = 0
    ) -> None:
        self.group, self.partition, self.epoch = group, partition, epoch
        # Keys are hashed with this count. It is 0 in a group of tasks, and at an older node.
        self.partition_count = partition_count
        self.ran_out = False  # `held` has said so; a late renewal does not undo that
        self._stopping = self._new_flag()
        self._stops_at = stops_at
        self._load: float | None = None
        self._process = Process()
        self.progress_at = lease_clock()
        # The worker sets these two.
        self.on_failure: Callable[[str], None] = lambda reason: None
        self.give_way: Callable[[], None] = lambda: None

    @abstractmethod
    def _new_flag(self) -> F:
        """For `stopping`."""

    @property
    def stopping(self) -> F:
        """Set when the work has to end; never cleared."""
        self._process.require("the worker of this grant")
        return self._stopping

    @property
    def held(self) -> bool:
        """Whether the work may go on. It reads the clock, so it is right also just after a standstill."""
        if not self.stopping.is_set():
            self.give_way()
        if lease_clock() >= self._stops_at():
            self.ran_out = True
        return not self.stopping.is_set() and not self.ran_out

    @property
    def load(self) -> float | None:
        """In any unit that all workers of the group use. Each renewal tells the cluster the last one set."""
        return self._load

    @load.setter
    def load(self, load: float | None) -> None:
        self._process.require("the worker of this grant")
        if load is not None and not 0 <= load <= HIGHEST_LOAD:  # a refused renewal would cost the lease
            raise ValueError(f"load {load!r}: expected a number from 0 to 1e18")
        self._load = None if load is None else float(load)

    def fail(self, reason: str) -> None:
        """Gives the partition back as failed. `lost` follows, and then another worker gets the partition."""
        if not self.stopping.is_set():
            self.stopping.set()
            self.on_failure(str(reason))

    def progress(self) -> None:
        """Restarts the worker's `progress_timeout`. It sends no request."""
        self._process.require("the worker of this grant")
        self.progress_at = lease_clock()

    def fence(self) -> dict[str, str]:
        """The parameters of a fenced write."""
        return {"group": self.group, "partition": self.partition, "epoch": str(self.epoch)}

    def __repr__(self) -> str:
        return f"Grant(group={self.group!r}, partition={self.partition!r}, epoch={self.epoch})"


class Grant(GrantWith[threading.Event]):
    """Thread-safe."""

    def _new_flag(self) -> threading.Event:
        return threading.Event()


G = TypeVar("G", bound=GrantWith[Flag])
