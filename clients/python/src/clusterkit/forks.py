"""Separates the state of a parent from that of its forked child.

The child has copies of all objects and shares the sockets, but has none of the other threads. Only green
threads, such as those of gevent, continue there.
"""

from __future__ import annotations

import contextlib
import os
import socket
import threading
import time
import weakref
from collections.abc import Callable
from typing import Generic, Protocol, TypeVar

from clusterkit.errors import Forked, Outcome

T = TypeVar("T")


class HasSockets(Protocol):
    """An object whose sockets a child must not use."""

    def disown(self) -> None:
        """Closes the inherited sockets. It runs first in the child, and must take no lock."""


_forks = 0
_with_sockets: weakref.WeakSet[HasSockets] = weakref.WeakSet()


def _in_child() -> None:
    global _forks
    _forks += 1
    for holder in list(_with_sockets):
        holder.disown()
    _with_sockets.clear()


os.register_at_fork(after_in_child=_in_child)


def _identity() -> tuple[int, int]:
    """Counts forks because a process ID may be reused, and has the ID because C code may skip the hook."""
    return os.getpid(), _forks


def disown_at_fork(holder: HasSockets) -> None:
    """Has `holder.disown()` called in the child of the next fork."""
    _with_sockets.add(holder)


def close_inherited(inherited: socket.socket | None) -> None:
    """Closes the child's descriptor without sending anything, so the parent keeps the connection."""
    if inherited is not None:
        with contextlib.suppress(OSError):  # The program may have closed it by its number.
            inherited.close()
            if inherited.fileno() >= 0:  # uvloop defers the close in the way of makefile().
                os.close(inherited.detach())


class Process:
    """The process that made this object."""

    def __init__(self) -> None:
        self._identity = _identity()

    @property
    def is_current(self) -> bool:
        """Whether the caller runs in that process."""
        return self._identity == _identity()

    def require(self, what: str) -> None:
        """Raises Forked, which names `what`, in any other process."""
        if not self.is_current:
            raise Forked(what)

    def require_for_step(self) -> None:
        """Raises Forked in a child that continues a call of its parent, whose outcome it cannot know."""
        if not self.is_current:
            raise Forked("a call that was under way", Outcome.UNKNOWN)


class Daemon(threading.Thread):
    """A thread that does not keep the process from exiting."""

    def __init__(self, work: Callable[[], object], name: str) -> None:
        super().__init__(target=work, name=name, daemon=True)
        self._creator = Process()

    def start(self) -> None:
        """Lets gevent finish the start, or else a fork that follows at once would print an AssertionError."""
        super().start()
        if threading.get_ident() == threading.main_thread().ident:
            time.sleep(0)

    def run(self) -> None:
        """Never ends as a green thread of a child, where `threading` has forgotten it and would raise."""
        super().run()
        if not self._creator.is_current and self not in threading.enumerate():
            threading.Event().wait()


class PerProcess(Generic[T]):
    """Gives each process an object of its own.

    It is thread-safe without a lock, which a fork could leave held.
    """

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._made: dict[tuple[int, int], T] = {}  # Ancestors' objects stay, so that no finalizer runs.

    def get(self) -> T:
        """Returns this process's object, and creates it at the first call."""
        identity = _identity()
        made = self._made.get(identity)
        return self._made.setdefault(identity, self._make()) if made is None else made
