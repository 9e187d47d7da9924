"""Lets the threads of a process share one blocking Lock or Election.

The acquisition belongs to the object, so every thread sees it and may release it. Only the attempts to
acquire and the `with` blocks take turns.
"""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from clusterkit.calls import Calls, wait_for
from clusterkit.errors import Closed, Outcome
from clusterkit.forks import PerProcess
from clusterkit.plans import Signal
from clusterkit.term import Term


class _Turn:
    """Admits one thread at a time, as often as it asks. Unlike with an RLock, any thread may give it back."""

    def __init__(self, calls: Calls) -> None:
        self._calls, self._mutex, self._changed = calls, threading.RLock(), Signal()
        self._count = 0
        self._owner: object = None
        # An ID may be reused, and under eventlet several green threads share one current_thread().
        self._threads = threading.local()

    def take(self, deadline: float) -> bool:
        """Returns False if another thread keeps the turn until the deadline. Raises Closed."""
        thread = self._caller()
        while True:
            with self._mutex:
                if self._count == 0 or self._owner is thread:
                    self._owner, self._count = thread, self._count + 1
                    return True
            if (left := deadline - time.monotonic()) <= 0:
                return False
            if self._calls.closed:
                raise Closed(Outcome.NOT_APPLIED)
            with self._calls.closing.listening(lambda: self._changed.notify()):  # Each thread adds its own.
                wait_for(self._changed, self._is_free_or_closed, left if left < math.inf else None)

    def give_back(self) -> None:
        with self._mutex:
            self._count -= 1
        self._changed.notify()

    def take_over(self) -> None:
        """Makes the calling thread the owner of a turn that is taken."""
        self._owner = self._caller()

    def _caller(self) -> object:
        if not hasattr(self._threads, "identity"):
            self._threads.identity = object()
        return self._threads.identity

    def _is_free_or_closed(self) -> bool:
        return self._count == 0 or self._calls.closed


class _State:
    """The state of one process, so that a child does not wait for threads that it does not have."""

    def __init__(self, calls: Calls) -> None:
        self.acquisition, self.block = _Turn(calls), _Turn(calls)
        self.mutex = threading.RLock()  # It guards `depth`.
        self.depth = 0  # This many blocks have been entered and have not begun to end.
        self.releases: set[tuple[int, Term]] = set()  # These are in progress, by the ID of their thread.


class Turns:
    """Orders the calls of several threads. It is thread-safe, and a signal handler may use it."""

    def __init__(self, calls: Calls) -> None:
        self._calls, self._state = calls, PerProcess(lambda: _State(calls))

    @contextmanager
    def acquisition(self, deadline: float) -> Iterator[bool]:
        """Waits for the attempts of other threads, and yields False if one lasts until the deadline."""
        turn = self._state.get().acquisition
        is_admitted = turn.take(deadline)
        try:
            yield is_admitted
        finally:
            if is_admitted:
                turn.give_back()

    def release(self, term: Term) -> None:
        """Releases a term, or waits for the release that another thread has begun."""
        releases, call = self._state.get().releases, (threading.get_ident(), term)
        if call in releases:  # A signal handler must not wait for the call that it has interrupted.
            return
        try:
            releases.add(call)
            self._calls.run(term.release())
        finally:
            releases.discard(call)

    def enter(self, acquire: Callable[[], object]) -> None:
        """Waits until no other thread is in a `with` block, and opens one once `acquire` has returned."""
        state = self._state.get()
        state.block.take(math.inf)
        try:
            acquire()
        except BaseException:
            state.block.give_back()
            raise
        with state.mutex:
            state.depth += 1

    def exit(self, release: Callable[[], object]) -> None:
        """Closes a `with` block on any thread, and calls `release` unless an outer block is open."""
        state = self._state.get()
        with state.mutex:
            was_entered = state.depth > 0  # It was not after ExitStack.push(), or in the child of a fork.
            state.depth -= was_entered
            is_outermost = state.depth == 0
        try:
            if is_outermost:
                if was_entered:  # The entering thread may be another one, which must wait for this release.
                    state.block.take_over()
                release()
        finally:
            if was_entered:
                state.block.give_back()
