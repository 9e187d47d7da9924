"""What the child of a fork may use. It has copies of all objects, but no other thread, and shares sockets."""

from __future__ import annotations

import contextlib
import os
import socket
import weakref
from collections.abc import Callable
from typing import Generic, Protocol, TypeVar

from clusterkit.errors import Forked, Outcome

T = TypeVar("T")


class HasSockets(Protocol):
    def disown(self) -> None:
        """Called in the child, before anything else runs there. Takes no lock."""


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
    """A process id may come again, and a server that forks in C may call no hook."""
    return os.getpid(), _forks


def disown_at_fork(holder: HasSockets) -> None:
    _with_sockets.add(holder)


def close_inherited(inherited: socket.socket | None) -> None:
    """Closes the child's descriptor, and sends nothing: the connection goes on in the parent."""
    if inherited is not None and inherited.fileno() >= 0:
        with contextlib.suppress(OSError):  # the program has closed it by its number
            os.close(inherited.detach())


class Process:
    """The process that made this object."""

    def __init__(self) -> None:
        self._identity = _identity()

    @property
    def is_current(self) -> bool:
        return self._identity == _identity()

    def require(self, what: str) -> None:
        if not self.is_current:
            raise Forked(what)

    def require_for_step(self) -> None:
        """Raises Forked in a child that continues a call of its parent, whose outcome it cannot know."""
        if not self.is_current:
            raise Forked("a call that was under way", Outcome.UNKNOWN)


class PerProcess(Generic[T]):
    """Each process gets an object of its own. Thread-safe without a lock, which a fork could leave held."""

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._made: dict[tuple[int, int], T] = {}  # those of ancestors stay, so that no finalizer runs

    def get(self) -> T:
        identity = _identity()
        made = self._made.get(identity)
        return self._made.setdefault(identity, self._make()) if made is None else made
