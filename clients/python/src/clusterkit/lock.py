"""A lock that all programs of a cluster share."""

from __future__ import annotations

import logging
from abc import ABC, abstractmethod
from collections.abc import Callable
from functools import partial
from types import TracebackType

from clusterkit.blocks import is_exit, preserving
from clusterkit.calls import Calls
from clusterkit.errors import ClusterKitError
from clusterkit.nodes import Nodes
from clusterkit.term import LockOptions, Term, deadline_after
from clusterkit.turns import Turns

_log = logging.getLogger("clusterkit")


class LockBase(ABC):
    """The part of a lock or an election that is the same with and without asyncio."""

    def __init__(self, nodes: Nodes, key: str, ttl: float, name: str) -> None:
        def log_outage(error: ClusterKitError) -> None:
            _log.warning("still waiting for the lock %r: %s", key, error)

        self._options = LockOptions(nodes, key, ttl, name, log_outage)

    @property
    def index(self) -> int:
        """The fencing token of the last acquisition, or 0 before the first.

        It rises with each acquisition. Send it to the protected resource, and have that reject lower ones.
        """
        return self._term.index

    @index.setter
    def index(self, index: int) -> None:
        self._term.index = index

    def fence(self) -> dict[str, str]:
        """Returns the parameters of a fenced write, which `set(..., fence=this)` sends for you.

        It raises ValueError before the first acquisition. After a release or a loss, the cluster refuses
        the write with Fenced.
        """
        return self._term.fence()

    @property
    @abstractmethod
    def _term(self) -> Term:
        """The acquisition that the caller refers to."""


class LockPlans(LockBase):
    """The part of a lock that is the same with and without asyncio."""

    @property
    def held(self) -> bool:
        """Whether the lock is held. It turns False as soon as the lock can no longer be kept."""
        return self._term.held


class Lock(LockPlans):
    """A lock on a key, which at most one program holds. Client.lock() creates it.

    The lock expires after `ttl` seconds without a renewal, and others can acquire it one `ttl` later. If the
    renewals fail, `on_lost` is called on another thread while a third of `ttl` is left. A paused program may
    not notice a loss, so fence your writes. Waiters have no order.

    Threads can share a Lock: each waits until the holder has released or lost it. Nested `with` blocks on
    one thread are allowed, and the outermost one releases the lock. A thread that has lost the lock keeps
    seeing its own `held`, `index` and fence until it releases, even if another thread has the lock by then.

    One thread may acquire the lock and another may release it. But once two threads have competed for this
    Lock, each thread that has ever tried to acquire it sees and releases only its own acquisitions.

    After a fork, the parent keeps the lock. The child holds nothing and releases nothing, and it may acquire
    the lock like any other program.
    """

    def __init__(
        self, calls: Calls, nodes: Nodes, key: str, ttl: float, name: str, on_lost: Callable[[], None] | None
    ) -> None:
        super().__init__(nodes, key, ttl, name)
        self._calls, self._turns = calls, Turns(calls, self._options, on_lost)

    def acquire(self, timeout: float | None = None) -> bool:
        """Waits for the lock, and returns False if other programs or threads hold it for `timeout` seconds.

        Without a timeout, it waits indefinitely. It also waits through an outage, and raises that
        ClusterKitError only when the timeout is over. Other errors, such as `forbidden`, are raised at once.

        The holding thread gets True again, and one release() is still enough. Called from `on_lost`, it
        acquires the lock again for the thread that has lost it.
        """
        deadline = deadline_after(timeout)
        if self._calls.run(self._turns.own_term.confirm(deadline)):
            return True
        return self._turns.acquire(partial(Term, self._options), deadline)

    def release(self) -> None:
        """Releases the lock, so that others can acquire it at once.

        It does nothing if the lock was released already. It raises ClusterKitError if the lock was lost
        unnoticed, or if the cluster does not respond in time. After a known loss, it only deletes the
        session, and others can acquire the lock one `ttl` later. In an outage, the client retries in the
        background until it is closed.
        """
        self._turns.release()

    @property
    def _term(self) -> Term:
        return self._turns.term

    def __enter__(self) -> Lock:
        """Waits for the lock without a timeout, unless this thread holds it, and returns the lock."""
        self._turns.enter(lambda: self._turns.own_term.held or self.acquire())
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        """Releases the lock at the end of the outermost block, or raises ClusterKitError.

        After SystemExit or KeyboardInterrupt, it waits just as long, but only logs a failure.
        """
        with preserving(error if is_exit(error) else None, f"the release of the lock {self._options.key!r}"):
            self._turns.exit(self.release)
