"""The cluster, for a program on asyncio."""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable, Sequence

from clusterkit.access import Access
from clusterkit.aio.calls import Calls
from clusterkit.aio.election import Election
from clusterkit.aio.ephemeral import EphemeralSession
from clusterkit.aio.group import Group
from clusterkit.aio.lock import Lock
from clusterkit.aio.readers import Events, Watch
from clusterkit.aio.worker import Grant, RenewalTasks, Worker
from clusterkit.client_base import ClientBase
from clusterkit.cluster_map import Node, Owners
from clusterkit.ephemeral import EphemeralPlans
from clusterkit.events import EventFeed
from clusterkit.followed_map import nodes_of
from clusterkit.groups.callbacks import ErrorCallback, UserFunctions
from clusterkit.groups.requests import Run, new_id
from clusterkit.lookup import KeyOwners, look_up
from clusterkit.transaction import Committed, Fence, Transaction
from clusterkit.values import Pages, Value, item_in
from clusterkit.watch import WatchFeed


class Client(ClientBase[Worker]):
    """clusterkit.Client describes the calls. Any number of tasks of one event loop may use it.

    It can be made before the loop runs. A change that is cancelled may have been made, or may still be.
    """

    def _prepare(self, access: Access) -> None:
        super()._prepare(access)
        self._calls = Calls(access)

    async def get(self, key: str, *, local: bool = False) -> Value | None:
        return await self._calls.run(self._values.get(key, local))

    async def set(
        self,
        key: str,
        data: bytes | str,
        *,
        cas: int | None = None,
        fence: Fence | None = None,
        ttl: float | None = None,
    ) -> int:
        return await self._calls.run(self._values.set(key, data, cas, fence, ttl))

    async def delete(self, key: str, *, cas: int | None = None, fence: Fence | None = None) -> bool:
        return await self._calls.run(self._values.delete(key, cas, fence))

    async def delete_prefix(self, prefix: str) -> int:
        return await self._calls.run(self._values.delete_prefix(prefix))

    async def transact(self, transaction: Transaction) -> Committed:
        return await self._calls.run(self._values.transact(transaction))

    async def keys(self, prefix: str = "", *, local: bool = False) -> AsyncIterator[str]:
        pages = Pages(self._nodes, prefix, local, False)
        while pages.has_more:
            for entry in await self._calls.run(pages.next()):
                yield entry["key"]

    async def items(self, prefix: str = "", *, local: bool = False) -> AsyncIterator[tuple[str, Value]]:
        pages = Pages(self._nodes, prefix, local, True)
        while pages.has_more:
            for entry in await self._calls.run(pages.next()):
                yield item_in(entry)

    async def watch(
        self, key: str | None = None, *, prefix: str | None = None, cursor: str | None = None
    ) -> Watch:
        feed = WatchFeed(self._nodes, key, prefix, cursor)
        await self._calls.run(feed.begin())
        return Watch(self._calls, feed)

    async def owners(self, key: str) -> Owners:
        await self._calls.follow(self._map)
        return self._map.get().owners(key)

    async def lookup(self, key: str) -> KeyOwners:
        return await self._calls.run(look_up(self._nodes, key))

    async def nodes(self) -> list[Node]:
        return await self._calls.run(nodes_of(self._nodes))

    async def events(self, since: int | None = None, types: str | Sequence[str] = ()) -> Events:
        feed = EventFeed(self._nodes, since, types)
        await self._calls.run(feed.begin())
        return Events(self._calls, feed)

    async def ephemeral_session(
        self, ttl: float = 15.0, name: str = "", on_lost: Callable[[], object] | None = None
    ) -> EphemeralSession:
        plans = EphemeralPlans(self._nodes, ttl, on_lost)
        await self._calls.run(plans.create(name))
        return EphemeralSession(self._calls, plans)

    def lock(
        self, key: str, ttl: float = 15.0, name: str = "", on_lost: Callable[[], object] | None = None
    ) -> Lock:
        return Lock(self._calls, self._nodes, key, ttl, name, on_lost)

    def election(
        self, key: str, ttl: float = 15.0, name: str = "", on_lost: Callable[[], object] | None = None
    ) -> Election:
        """Returns an Election on `key`, to campaign in it or to find its leader. It sends no request.

        A leadership expires after `ttl` seconds without a renewal. `name` identifies the candidate to people.
        `on_lost` is called in a task, which awaits its result, when the leadership can no longer be kept.
        It raises ValueError for an empty key, and TypeError if `ttl` is not a number.
        """
        return Election(self._calls, self._nodes, key, ttl, name, on_lost)

    def worker(
        self,
        group: str,
        *,
        partitions: int | None = None,
        gained: Callable[[Grant], object] | None = None,
        lost: Callable[[Grant], object] | None = None,
        on_error: ErrorCallback | None = None,
        id: str | None = None,
        ttl: float = 10.0,
        stop_time: float | None = None,
        weight: int = 1,
        address: str = "",
        zone: str = "",
        max_partitions: int | None = None,
        progress_timeout: float | None = None,
    ) -> Worker:
        """Each call of a callback is a task, which awaits what the callback returns."""
        id = new_id() if id is None else id
        run = Run(group, id, partitions, ttl, weight, address, zone, max_partitions, progress_timeout)
        functions = UserFunctions(gained, lost, on_error)
        renewals = RenewalTasks(self._calls.access, self._nodes, run, stop_time, functions)
        return Worker(self._calls, renewals, self._adopt)

    def group(self, name: str) -> Group:
        return Group(self._calls, self._followed_group(name))

    async def close(self) -> None:
        """Ends calls that are under way in other tasks, too. Workers that have not left yet do so."""
        self._calls.closed = True
        workers = list(self._workers.get())
        for worker in workers:
            await worker.leave(timeout=0)  # all begin at once
        await self._calls.close(self._nodes.timeout)
        for worker in workers:
            await worker.leave()

    async def __aenter__(self) -> Client:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
