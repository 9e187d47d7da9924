"""A lock that all programs of a cluster share."""

from __future__ import annotations

import logging
from collections.abc import Callable
from types import TracebackType

from clusterkit.blocks import is_exit, preserving
from clusterkit.calls import Calls
from clusterkit.errors import ClusterKitError
from clusterkit.nodes import Nodes
from clusterkit.term import LockOptions, Term, Terms, deadline_after
from clusterkit.turns import Turns

_log = logging.getLogger("clusterkit")


def new_terms(nodes: Nodes, key: str, ttl: float, name: str) -> Terms:
    """Returns the state of a new lock or election. Raises ValueError or TypeError for an invalid option."""

    def log_outage(error: ClusterKitError) -> None:
        _log.warning("still waiting for the lock %r: %s", key, error)

    return Terms(LockOptions(nodes, key, ttl, name, log_outage))


class LockBase:
    """The part of a lock or an election that is the same with and without asyncio."""

    def __init__(self, terms: Terms) -> None:
        self._terms = terms

    @property
    def index(self) -> int:
        """The fencing token of the last acquisition, or 0 before the first.

        It rises with each acquisition. Send it to the protected resource, and have that reject lower ones.
        """
        return self._terms.latest.index

    @index.setter
    def index(self, index: int) -> None:
        self._terms.latest.index = index

    def fence(self) -> dict[str, str]:
        """Returns the parameters of a fenced write, which `set(..., fence=this)` sends for you.

        It raises ValueError before the first acquisition. After a release or a loss, the cluster refuses
        the write with Fenced.
        """
        return self._terms.latest.fence()


class LockPlans(LockBase):
    """The part of a lock that is the same with and without asyncio."""

    def __init__(self, terms: Terms) -> None:
        super().__init__(terms)
        self._terms = terms

    @property
    def held(self) -> bool:
        """Whether the lock is held. It turns False as soon as the lock can no longer be kept."""
        return self._terms.latest.held


class Lock(LockPlans):
    """A lock on a key, which at most one program holds. Client.lock() creates it.

    The lock expires after `ttl` seconds without a renewal, and others can acquire it one `ttl` later. If the
    renewals fail, `on_lost` is called on another thread while a third of `ttl` is left. A paused program may
    not notice a loss, so fence your writes. Waiters get the lock in order of arrival.

    The lock belongs to this object, not to a thread: any thread may acquire it, use its fence or release it.
    So threads that compete through acquire() need a Lock each.

    The `with` blocks of different threads exclude each other: a thread waits until the other has left its
    outermost block, even if the lock was lost meanwhile. Of nested blocks, the outermost releases the lock.

    After a fork, the parent keeps the lock. The child holds nothing and releases nothing, and it may acquire
    the lock like any other program.
    """

    def __init__(
        self, calls: Calls, nodes: Nodes, key: str, ttl: float, name: str, on_lost: Callable[[], None] | None
    ) -> None:
        self._terms, self._turns = new_terms(nodes, key, ttl, name), Turns(calls)
        super().__init__(self._terms)
        self._calls, self._on_lost = calls, on_lost

    def acquire(self, timeout: float | None = None) -> bool:
        """Waits for the lock, and returns False if others hold it for `timeout` seconds.

        Without a timeout, it waits indefinitely. It also waits through an outage, and raises that
        ClusterKitError only when the timeout is over. Other errors, such as `forbidden`, are raised at once.

        While this Lock is held, any thread gets True again, and one release() is still enough.
        """
        terms, deadline = self._terms, deadline_after(timeout)
        former = terms.latest
        if self._calls.run(former.confirm(deadline)):
            return True
        with self._turns.acquisition(deadline) as is_admitted:
            if terms.latest is not former and terms.latest.held:  # Another thread has acquired it meanwhile.
                return True
            term = Term(terms.options, self._on_lost)
            return is_admitted and self._calls.contend(terms.begin(term, deadline))

    def release(self) -> None:
        """Releases the lock, so that others can acquire it at once.

        It does nothing if the lock was released already. It raises ClusterKitError if the lock was lost
        unnoticed, or if the cluster does not respond in time. After a known loss, it only deletes the
        session, and others can acquire the lock one `ttl` later. In an outage, the client retries in the
        background until it is closed.
        """
        self._turns.release(self._terms.latest)

    def __enter__(self) -> Lock:
        """Waits for the blocks of other threads and for the lock, without a timeout. Returns the lock."""
        self._turns.enter(self.acquire)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        """Releases the lock at the end of the outermost block, or raises ClusterKitError.

        After SystemExit or KeyboardInterrupt, it waits just as long, but only logs a failure.
        """
        key = self._terms.options.key
        with preserving(error if is_exit(error) else None, f"the release of the lock {key!r}"):
            self._turns.exit(self.release)
