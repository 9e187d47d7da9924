"""A partition that a worker holds."""

from __future__ import annotations

import threading
from abc import ABC, abstractmethod
from collections.abc import Callable
from typing import Generic, Protocol, TypeVar

from clusterkit.clock import lease_clock
from clusterkit.forks import Process

__all__ = ["Grant", "GrantWith"]

HIGHEST_LOAD = 1e18


class Flag(Protocol):
    """An event of `threading` or of `asyncio`."""

    def set(self) -> None: ...

    def is_set(self) -> bool: ...


F = TypeVar("F", bound=Flag, covariant=True)


class GrantWith(ABC, Generic[F]):
    """The part of a grant that the blocking client and the asyncio client share."""

    def __init__(
        self, group: str, partition: str, epoch: int, stops_at: Callable[[], float], partition_count: int = 0
    ) -> None:
        """Initializes the grant. Programs do not create grants, but get them from a worker."""
        self.group, self.partition, self.epoch = group, partition, epoch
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
        """Returns a new event for `stopping`."""

    @property
    def stopping(self) -> F:
        """An event that is set when the work on this partition must stop.

        That happens when the partition moves, the worker leaves, the lease is about to expire, or the work
        has failed. The event is never cleared. Raises Forked in the child of a fork.
        """
        self._process.require("the worker of this grant")
        return self._stopping

    @property
    def held(self) -> bool:
        """Whether the work on this partition may continue.

        Check it before each step of work. It sends no request, but compares the lease with the clock, so it
        is correct even right after the process was paused. In a callback of the blocking client, it may pause
        briefly to let a late renewal run. Raises Forked in the child of a fork.
        """
        if not self.stopping.is_set():
            self.give_way()
        if lease_clock() >= self._stops_at():
            self.ran_out = True
        return not self.stopping.is_set() and not self.ran_out

    @property
    def load(self) -> float | None:
        """The load of this partition, or None if the program has not set one.

        Set it in any unit that all workers of the group share. Each renewal reports the latest value, and the
        leader balances the partitions by it. Setting it raises ValueError unless the value is None or from 0
        to 1e18, and Forked in the child of a fork.
        """
        return self._load

    @load.setter
    def load(self, load: float | None) -> None:
        self._process.require("the worker of this grant")
        if load is not None and not 0 <= load <= HIGHEST_LOAD:  # a refused renewal would cost the lease
            raise ValueError(f"load {load!r}: expected a number from 0 to 1e18")
        self._load = None if load is None else float(load)

    def fail(self, reason: str) -> None:
        """Gives the partition back to the cluster, because its work has failed.

        The call sets `stopping` and returns at once. The worker then calls `lost` and reports `reason`, and
        the cluster grants the partition again, preferably to another worker. The call does nothing if
        `stopping` is already set. Raises Forked in the child of a fork.
        """
        if not self.stopping.is_set():
            self.stopping.set()
            self.on_failure(str(reason))

    def progress(self) -> None:
        """Records that the work has made progress, which restarts the worker's `progress_timeout`.

        It sends no request. Raises Forked in the child of a fork.
        """
        self._process.require("the worker of this grant")
        self.progress_at = lease_clock()

    def fence(self) -> dict[str, str]:
        """Returns the request parameters with which the cluster checks that this grant is still held.

        A client calls this method when you pass the grant as `fence`. It works even after the grant was lost,
        and the write then raises Fenced.
        """
        return {"group": self.group, "partition": self.partition, "epoch": str(self.epoch)}

    def __repr__(self) -> str:
        """Returns a text with the group, the partition and the epoch."""
        return f"Grant(group={self.group!r}, partition={self.partition!r}, epoch={self.epoch})"


class Grant(GrantWith[threading.Event]):
    """A worker's right to work on one partition, which the callbacks `gained` and `lost` receive.

    Work until the `threading.Event` in `stopping` is set, and check `held` before each step. Pass the grant
    as `fence` to a write, so that the cluster refuses the write once the partition has moved. A grant is
    thread-safe.

    Attributes:
        group: The group's name.
        partition: The partition's name, such as `partition-7`, or the task's name.
        epoch: The fencing token. Every later grant of the partition has a higher one.
        partition_count: The number of partitions to hash keys with. It is 0 in a group of tasks.
    """

    def _new_flag(self) -> threading.Event:
        return threading.Event()


G = TypeVar("G", bound=GrantWith[Flag])
