"""A lock that all programs of a cluster share, for `async with`."""

from __future__ import annotations

from collections.abc import Callable

from clusterkit.aio.calls import Calls
from clusterkit.aio.one_task import OneTask
from clusterkit.lock import LockPlans
from clusterkit.nodes import Nodes


class Lock(LockPlans):
    """Each task needs a Lock of its own. A task renews the session, and awaits what `on_lost` returns."""

    def __init__(
        self,
        calls: Calls,
        nodes: Nodes,
        key: str,
        ttl: float,
        name: str,
        on_lost: Callable[[], object] | None,
    ) -> None:
        super().__init__(nodes, key, ttl, name, on_lost)
        self._calls, self._changing = calls, OneTask("a Lock")

    async def acquire(self, timeout: float | None = None) -> bool:
        """As clusterkit.Lock.acquire(). After a cancellation nothing is held."""
        with self._changing:
            if self.held:  # a second task would believe that it has the lock for itself
                raise RuntimeError("this Lock is held already: make one for each task")
            return await self._calls.run(self._acquire(timeout))

    async def release(self) -> None:
        """Another program can have it at once. Raises ClusterKitError if the lock was lost unnoticed."""
        with self._changing:
            await self._calls.run(self._release())

    async def __aenter__(self) -> Lock:
        await self.acquire()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.release()
