"""The shards and Services that a client closes before itself. It does no I/O."""

from __future__ import annotations

import threading
from collections.abc import Callable
from typing import Generic, TypeVar

from clusterkit.errors import Closed
from clusterkit.forks import PerProcess

T = TypeVar("T")


class Dependents(Generic[T]):
    """Keeps objects until they have ended or the client is closed. It is thread-safe."""

    def __init__(self, has_ended: Callable[[T], bool]) -> None:
        self._has_ended = has_ended
        self._mutex = PerProcess(threading.RLock)  # It guards the next two.
        self._kept: list[T] = []
        self._is_closing = False

    def adopt(self, dependent: T) -> None:
        """Keeps an object for close(), or raises Closed."""
        with self._mutex.get():
            if self._is_closing:
                raise Closed()
            self._kept = [one for one in self._kept if not self._has_ended(one)] + [dependent]

    def close(self) -> list[T]:
        """Refuses further objects, and returns those that the caller must close."""
        with self._mutex.get():
            self._is_closing = True
            return self._kept
