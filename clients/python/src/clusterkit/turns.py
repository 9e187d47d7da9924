"""Lets the threads of a process take turns with one blocking Lock or Election.

Each acquisition is a Term that belongs to the acquiring thread. A program may pass the object from thread to
thread, as a thread pool does, or let threads compete for it. These rules choose the term that a thread sees
and releases:

* A thread whose term has not been released sees that term, even if it was lost and another one has begun.
* Once a thread has had to wait for another, each thread that has ever tried to acquire sees only its own last
  term. So a late fence or a second release cannot affect the next holder.
* Any other thread sees the latest term, so that one thread can acquire and another can release.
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
        self.is_alive = threading.current_thread().is_alive
        self.blocks: list[Process] = []  # These are the open `with` blocks, by the process that entered them.
        self.reports_loss = False  # The thread runs `on_lost`.
        self.is_releasing = False

    @property
    def is_in_block(self) -> bool:
        return any(process.is_current for process in self.blocks)


class _Hold:
    """A term with the thread that it belongs to."""

    term: Term

    def __init__(self, owner: _Thread) -> None:
        self.owner = owner
        self.is_in_use = False  # The term was acquired, and the owner may still be working under it.


class _Gate:
    """The state of one process, so that a child does not wait for threads that it does not have."""

    def __init__(self) -> None:
        self.changed = threading.Condition()
        self.calls = 0  # This many acquisitions and releases are in progress.
        self.is_contended = False  # A thread has had to wait for another.


class Turns:
    """Admits one thread at a time. It is thread-safe."""

    def __init__(self, calls: Calls, options: LockOptions, on_lost: Callable[[], object] | None) -> None:
        self._calls, self._options, self._on_lost = calls, options, on_lost
        self._gate, self._local = PerProcess(_Gate), threading.local()
        self._latest = self._empty_hold(_Thread())

    @property
    def term(self) -> Term:
        """The term that the calling thread sees."""
        return self._visible_hold().term

    @property
    def own_term(self) -> Term:
        """The calling thread's last term, or one that was never acquired."""
        self._visible_hold()  # This takes over the term of a thread that has ended.
        thread = self._thread
        return (thread.hold or self._empty_hold(thread)).term

    def acquire(self, new_term: NewTerm, deadline: float) -> bool:
        """Waits for the other threads and then for the cluster. Returns False at the deadline.

        In `on_lost`, it acquires the lock for the thread that has lost it, unless that has released it.
        """
        thread, gate = self._thread, self._gate.get()
        former = thread.hold = thread.hold or self._empty_hold(thread)
        hold = _Hold(thread)
        hold.term = new_term(lambda: self._report_loss(hold))
        self._calls.run(former.term.make_way())
        with self._turn(gate, deadline) as is_admitted:
            if not is_admitted or not self._calls.run(hold.term.acquire(deadline)):
                return False
            with gate.changed:
                if thread.reports_loss and not thread.blocks and former.is_in_use:
                    hold.owner = former.owner
                if hold.owner is former.owner:
                    former.is_in_use = False
                hold.is_in_use = True
                self._latest = thread.hold = hold.owner.hold = hold
            return True

    def release(self) -> None:
        """Releases the term that the calling thread sees."""
        thread, gate = self._thread, self._gate.get()
        if thread.is_releasing:  # A signal handler must not wait for the call that it has interrupted.
            return
        with gate.changed:
            hold = self._visible_hold()
            was_held = hold.term.held
            gate.calls += was_held
            # A release in `on_lost` or within a block does not show that the owner has stopped working.
            if not hold.owner.is_in_block and (hold.owner is thread or not thread.reports_loss):
                hold.is_in_use = False
        try:
            thread.is_releasing = True
            self._calls.run(hold.term.release())
        finally:
            thread.is_releasing = False
            if was_held:
                self._end_call(gate)

    def enter(self, acquire: Callable[[], object]) -> None:
        """Opens a `with` block once `acquire` has returned."""
        thread = self._thread
        thread.blocks.append(Process())
        try:
            acquire()
        except BaseException:
            thread.blocks.pop()
            raise

    def exit(self, release: Callable[[], object]) -> None:
        """Closes a `with` block, and calls `release` if it was the outermost one."""
        thread = owner = self._thread
        if not thread.blocks and not (thread.hold and thread.hold.is_in_use):
            # An ExitStack or a generator may leave a block on another thread than the one that entered it.
            thread.hold, owner = self._latest, self._latest.owner
        if owner.blocks:
            owner.blocks.pop()
        if not owner.is_in_block:
            release()

    @property
    def _thread(self) -> _Thread:
        state: dict[str, _Thread] = vars(self._local)
        return state.get("thread") or state.setdefault("thread", _Thread())

    def _visible_hold(self) -> _Hold:
        thread, gate = self._thread, self._gate.get()
        with gate.changed:
            own, latest = thread.hold, self._latest
            if own is None or not (own.is_in_use or gate.is_contended):
                return latest
            if gate.is_contended or not latest.term.held or latest.owner.is_alive():
                return own
            # A thread that has ended, such as a Timer, has acquired the lost lock again for this one.
            own.is_in_use, latest.owner, thread.hold = False, own.owner, latest
            own.owner.hold = latest
            return latest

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
            while is_taken := gate.calls > 0 or self._latest.term.held:
                gate.is_contended = True
                if time.monotonic() >= deadline:
                    break
                if self._calls.closed:
                    raise Closed(Outcome.NOT_APPLIED)
                gate.changed.wait(min(_POLL, deadline - time.monotonic()))
            gate.calls += not is_taken
        try:
            yield not is_taken
        finally:
            if not is_taken:
                self._end_call(gate)

    def _end_call(self, gate: _Gate) -> None:
        if gate is self._gate.get():  # Otherwise a signal handler has forked.
            with gate.changed:
                gate.calls -= 1
                gate.changed.notify_all()
