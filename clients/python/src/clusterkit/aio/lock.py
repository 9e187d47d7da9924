"""A lock that all programs of a cluster share, for `async with`."""

from __future__ import annotations

from collections.abc import Callable

from clusterkit.aio.calls import Calls
from clusterkit.aio.one_task import OneTask
from clusterkit.blocks import is_exit, preserving
from clusterkit.lock import LockPlans, new_terms
from clusterkit.nodes import Nodes
from clusterkit.term import Term, deadline_after


class Lock(LockPlans):
    """A lock on a key, which at most one program holds. Client.lock() creates it.

    The lock expires after `ttl` seconds without a renewal, and others can acquire it one `ttl` later. If the
    renewals fail, a task calls `on_lost` and awaits its result while a third of `ttl` is left. A paused
    program may not notice a loss, so fence your writes. Waiters get the lock in order of arrival.

    Each task needs a Lock of its own. After a fork, the parent keeps the lock, and the child holds nothing.
    """

    def __init__(
        self,
        calls: Calls,
        nodes: Nodes,
        key: str,
        ttl: float,
        name: str,
        on_lost: Callable[[], object] | None,
    ) -> None:
        self._terms = new_terms(nodes, key, ttl, name)
        super().__init__(self._terms)
        self._calls, self._on_lost, self._changing = calls, on_lost, OneTask("a Lock")

    async def acquire(self, timeout: float | None = None) -> bool:
        """Waits for the lock, and returns False if others hold it for `timeout` seconds.

        Without a timeout, it waits indefinitely. It also waits through an outage, and raises that
        ClusterKitError only when the timeout is over. Other errors, such as `forbidden`, are raised at once.
        It raises RuntimeError if this Lock is held or in use already. After a cancellation, nothing is held.
        """
        with self._changing:
            if self.held:  # A second task would believe that it has the lock for itself.
                raise RuntimeError("this Lock is held already: make one for each task")
            term = Term(self._terms.options, self._on_lost)
            return await self._calls.contend(self._terms.begin(term, deadline_after(timeout)))

    async def release(self) -> None:
        """Releases the lock, so that others can acquire it at once.

        It does nothing if the lock was released already. It raises ClusterKitError if the lock was lost
        unnoticed, or if the cluster does not respond in time. After a known loss, it only deletes the
        session, and others can acquire the lock one `ttl` later. In an outage, the client retries in the
        background until it is closed.
        """
        with self._changing:
            await self._calls.run(self._terms.latest.release())

    async def __aenter__(self) -> Lock:
        """Waits for the lock without a timeout, and returns it."""
        await self.acquire()
        return self

    async def __aexit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        """Releases the lock, or raises ClusterKitError.

        After a cancellation, SystemExit or KeyboardInterrupt, it waits just as long, but only logs a failure.
        """
        key = self._terms.options.key
        with preserving(error if is_exit(error) else None, f"the release of the lock {key!r}"):
            await self.release()
