"""Lets the threads of a process take turns with one blocking Lock or Election.

Each acquisition is a Term that belongs to the acquiring thread. A thread that has a term sees and releases
only that one, even after it was lost and another thread has acquired the lock. A thread without a term sees
and releases the latest one, so that one thread can acquire and another can release. A thread that has
given up waiting for another thread has an empty term, which is not held and releases nothing.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from clusterkit.calls import Calls
from clusterkit.errors import Closed, Outcome
from clusterkit.forks import PerProcess, Process
from clusterkit.term import LockOptions, Term

_POLL = 0.1  # A waiting thread checks at this interval whether the lock was lost or the client was closed.

NewTerm = Callable[[Callable[[], None]], Term]


class _Thread:
    """The state of one thread. The child of a fork has a copy for the thread that has forked."""

    def __init__(self) -> None:
        self.hold: _Hold | None = None
        self.blocks: list[Process] = []  # These are the open `with` blocks, by the process that entered them.
        self.reports_loss = False  # The thread runs `on_lost`.

    @property
    def is_in_block(self) -> bool:
        return any(process.is_current for process in self.blocks)


class _Hold:
    """A term with the thread that it belongs to."""

    term: Term

    def __init__(self, owner: _Thread) -> None:
        self.owner = owner


class _Gate:
    """The state of one process, so that a child does not wait for threads that it does not have."""

    def __init__(self) -> None:
        self.changed = threading.Condition()
        self.calls = 0  # This many acquisitions and releases are in progress.


class Turns:
    """Admits one thread at a time. It is thread-safe."""

    def __init__(self, calls: Calls, options: LockOptions, on_lost: Callable[[], object] | None) -> None:
        self._calls, self._options, self._on_lost = calls, options, on_lost
        self._gate, self._local = PerProcess(_Gate), threading.local()
        self._latest = self._empty_hold(_Thread())

    @property
    def term(self) -> Term:
        """The calling thread's term, or the latest one if it has none."""
        return (self._thread.hold or self._latest).term

    @property
    def own_term(self) -> Term:
        """The calling thread's term, or one that was never acquired."""
        thread = self._thread
        return (thread.hold or self._empty_hold(thread)).term

    def acquire(self, new_term: NewTerm, deadline: float) -> bool:
        """Waits for the other threads and then for the cluster. Returns False at the deadline.

        In `on_lost`, it acquires the lock for the thread that has lost it, unless that has released it.
        """
        thread, gate = self._thread, self._gate.get()
        former, hold = thread.hold, _Hold(thread)
        hold.term = new_term(lambda: self._report_loss(hold))
        if former is not None:
            self._calls.run(former.term.make_way())
        with self._turn(gate, deadline) as is_admitted:
            if not is_admitted:  # A release() in this thread's `finally` must not affect the holder.
                thread.hold = former or hold
                return False
            if not self._calls.run(hold.term.acquire(deadline)):
                return False
            with gate.changed:
                if former and thread.reports_loss and not thread.blocks and former.owner.hold is former:
                    hold.owner = former.owner
                self._latest = thread.hold = hold.owner.hold = hold
            return True

    def release(self) -> None:
        """Releases the calling thread's term, or the latest one if it has none."""
        thread = self._thread
        self._release(thread, thread.hold or self._latest)

    def enter(self, acquire: Callable[[], object]) -> None:
        """Opens a `with` block once `acquire` has returned."""
        thread = self._thread
        thread.blocks.append(Process())
        try:
            acquire()
        except BaseException:
            thread.blocks.pop()
            raise

    def exit(self) -> None:
        """Closes a `with` block. The outermost block releases the term of the thread that entered it."""
        thread = self._thread
        if not thread.blocks:  # An ExitStack or a generator may leave a block on another thread.
            thread = self._latest.owner
        if thread.blocks:
            thread.blocks.pop()
        if not thread.is_in_block and (hold := thread.hold) is not None:
            self._release(thread, hold)

    @property
    def _thread(self) -> _Thread:
        state: dict[str, _Thread] = vars(self._local)
        return state.get("thread") or state.setdefault("thread", _Thread())

    def _empty_hold(self, owner: _Thread) -> _Hold:
        hold = _Hold(owner)
        hold.term = Term(self._options)
        return hold

    def _report_loss(self, hold: _Hold) -> None:
        thread = self._thread
        thread.hold, thread.reports_loss = hold, True
        if self._on_lost is not None:
            self._on_lost()

    @contextmanager
    def _turn(self, gate: _Gate, deadline: float) -> Iterator[bool]:
        with gate.changed:
            while (is_taken := gate.calls > 0 or self._latest.term.held) and time.monotonic() < deadline:
                if self._calls.closed:
                    raise Closed(Outcome.NOT_APPLIED)
                gate.changed.wait(min(_POLL, deadline - time.monotonic()))
            gate.calls += not is_taken
        try:
            yield not is_taken
        finally:
            if not is_taken:
                self._end_call(gate)

    def _release(self, thread: _Thread, hold: _Hold) -> None:
        gate, owner = self._gate.get(), hold.owner
        with gate.changed:
            was_held = hold.term.held
            gate.calls += was_held
            # An owner that may still be working keeps its term, so that it cannot mistake a later one for it.
            if owner.hold is hold and not owner.is_in_block and (owner is thread or was_held):
                owner.hold = None
        try:
            self._calls.run(hold.term.release())
        finally:
            if was_held:
                self._end_call(gate)

    def _end_call(self, gate: _Gate) -> None:
        if gate is self._gate.get():  # Otherwise a signal handler has forked.
            with gate.changed:
                gate.calls -= 1
                gate.changed.notify_all()
