"""Items in the order of their times. It does no I/O."""

from __future__ import annotations

import heapq
import itertools
import math
from collections.abc import Hashable
from typing import Generic, TypeVar

T = TypeVar("T", bound=Hashable)


class Timetable(Generic[T]):
    """Has each item at most once. Items with the same time keep their order. It is not thread-safe."""

    def __init__(self) -> None:
        self._entries: dict[T, tuple[float, int, T]] = {}
        self._heap: list[tuple[float, int, T]] = []  # It also has entries that were removed.
        self._numbers = itertools.count()

    def __len__(self) -> int:
        return len(self._entries)

    @property
    def first(self) -> float:
        """The earliest time, or infinity if there is no item."""
        while self._heap and self._entries.get(self._heap[0][2]) is not self._heap[0]:
            heapq.heappop(self._heap)
        return self._heap[0][0] if self._heap else math.inf

    def add(self, item: T, time: float) -> None:
        """Adds an item, or gives it another time."""
        entry = self._entries[item] = time, next(self._numbers), item
        heapq.heappush(self._heap, entry)

    def remove(self, item: T) -> bool:
        """Returns False if the item was not there."""
        was_there = self._entries.pop(item, None) is not None
        if len(self._heap) > 2 * len(self._entries):
            self._heap = sorted(self._entries.values())
        return was_there

    def pop(self, latest: float = math.inf) -> T | None:
        """Removes and returns the earliest item, unless its time is after `latest`."""
        if self.first > latest or not self._heap:
            return None
        item = heapq.heappop(self._heap)[2]
        del self._entries[item]
        return item
