"""The asyncio client of a cluster."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import AsyncExitStack

from clusterkit.access import Access
from clusterkit.aio.calls import Calls
from clusterkit.aio.election import Election
from clusterkit.aio.ephemeral import EphemeralSession
from clusterkit.aio.group import Group
from clusterkit.aio.lock import Lock
from clusterkit.aio.readers import Events, Watch
from clusterkit.aio.services import Services
from clusterkit.aio.shard import Shard
from clusterkit.aio.worker import Grant, RenewalTasks, Worker
from clusterkit.client_base import ClientBase
from clusterkit.cluster_map import Node, Owners
from clusterkit.dependents import Dependents
from clusterkit.ephemeral import EphemeralPlans
from clusterkit.events import EventFeed
from clusterkit.followed_map import nodes_of
from clusterkit.groups.callbacks import ErrorCallback, UserFunctions
from clusterkit.groups.requests import Run, new_id
from clusterkit.lookup import KeyOwners, look_up
from clusterkit.options import sharing_options
from clusterkit.transaction import Committed, Fence, Transaction
from clusterkit.values import Pages, Value, parse_item
from clusterkit.watch import WatchFeed


class Client(ClientBase[Worker]):
    """A client for key ownership, the key-value store, locks, elections, workers and events.

    Any number of tasks of one event loop may use it, and it can be created before the loop runs. A request
    that fails raises ClusterKitError, after `timeout` seconds at the latest. A write that is cancelled may
    have been applied, or may still be.

    Once its loop is closed, it continues on the next one that uses it. Locks, leaderships, sessions, workers
    and shards end with their loop.
    """

    def _prepare(self, access: Access) -> None:
        super()._prepare(access)
        self._calls = Calls(access)
        # The names are mangled, because programs have subclasses with private names.
        self._shards: Dependents[Shard] = Dependents(lambda shard: shard._has_ended)
        self._services: Dependents[Services] = Dependents(lambda services: services._calls.closed)

    async def get(self, key: str, *, local: bool = False) -> Value | None:
        """Returns the value of a key with its version, or None if the key does not exist.

        The read is linearizable. With `local`, one node responds from its own state, which may be older but
        needs no quorum. It raises ClusterKitError if the request fails.
        """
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
        """Writes a key, and returns its new version.

        With `cas`, it raises VersionConflict unless the key has that version; 0 means that the key must not
        exist. With `fence`, it raises Fenced unless that lock, leadership or grant is still held. With `ttl`,
        the key is deleted after this many seconds, unless it is written again.

        Any other failure raises ClusterKitError, whose `outcome` says whether the write may have been
        applied.
        """
        return await self._calls.run(self._values.set(key, data, cas, fence, ttl))

    async def delete(self, key: str, *, cas: int | None = None, fence: Fence | None = None) -> bool:
        """Deletes a key, and returns False if it did not exist.

        With `cas`, it raises VersionConflict unless the key has that version. With `fence`, it raises Fenced
        unless that lock, leadership or grant is still held. Any other failure raises ClusterKitError.
        """
        return await self._calls.run(self._values.delete(key, cas, fence))

    async def delete_prefix(self, prefix: str) -> int:
        """Deletes all keys with a prefix atomically, and returns their number.

        An empty prefix deletes every key. It raises ClusterKitError if the request fails.
        """
        return await self._calls.run(self._values.delete_prefix(prefix))

    async def transact(self, transaction: Transaction) -> Committed:
        """Applies a transaction atomically, and returns its log index and the results of its operations.

        If a condition fails, nothing changes, and it raises VersionConflict or Fenced with the condition's
        position in `condition`. Any other failure raises ClusterKitError.
        """
        return await self._calls.run(self._values.transact(transaction))

    async def keys(self, prefix: str = "", *, local: bool = False) -> AsyncIterator[str]:
        """Returns an asynchronous iterator of the keys with a prefix, in byte order.

        It reads pages of 1000 keys, so the result is not a snapshot. With `local`, a node responds from its
        own state, which may be older. The iteration raises ClusterKitError if a request fails.
        """
        pages = Pages(self._nodes, prefix, local, False)
        while pages.has_more:
            for entry in await self._calls.run(pages.next()):
                yield entry["key"]

    async def items(self, prefix: str = "", *, local: bool = False) -> AsyncIterator[tuple[str, Value]]:
        """Returns an asynchronous iterator of the keys with a prefix and their values, in byte order.

        It reads page by page, so the result is not a snapshot. With `local`, a node responds from its own
        state, which may be older. The iteration raises ClusterKitError if a request fails.
        """
        pages = Pages(self._nodes, prefix, local, True)
        while pages.has_more:
            for entry in await self._calls.run(pages.next()):
                yield parse_item(entry)

    async def watch(
        self, key: str | None = None, *, prefix: str | None = None, cursor: str | None = None
    ) -> Watch:
        """Returns a Watch that gives the current values of a key or a prefix, and then each change.

        With the `cursor` of a change, it resumes after that change, or begins with `reset` if it cannot. It
        raises TypeError unless exactly one of `key` and `prefix` is given, and ClusterKitError if the first
        request fails.
        """
        feed = WatchFeed(self._nodes, key, prefix, cursor)
        await self._calls.run(feed.begin())
        return Watch(self._calls, feed)

    async def owners(self, key: str) -> Owners:
        """Returns the nodes that own a key, according to the client's copy of the partition map.

        The first call reads the map, and raises ClusterKitError if that fails. A task then keeps the map up
        to date, so later calls send no request.

        It raises the code `stale_map` if the key's primary is the node at the first address, and no quorum
        has renewed that node's lease; `allow_stale_primary` turns this off. With `max_age`, it raises that
        code for all keys while the map is too old.
        """
        await self._calls.follow(self._map)
        return self._map.owners(key)

    async def lookup(self, key: str) -> KeyOwners:
        """Asks the cluster for the current owners of a key, and returns them with their addresses.

        The read is linearizable, so each call sends a request. It raises ClusterKitError if that fails, for
        example without a quorum.
        """
        return await self._calls.run(look_up(self._nodes, key))

    async def nodes(self) -> list[Node]:
        """Returns the members of the cluster, as the responding node knows them.

        It raises ClusterKitError if the request fails.
        """
        return await self._calls.run(nodes_of(self._nodes))

    async def events(self, since: int | None = None, types: str | Sequence[str] = ()) -> Events:
        """Returns a reader of the cluster's events, optionally only those of some `types`.

        It begins after the sequence number `since`, or now if that is None. With 0, it begins at the oldest
        retained event. It raises ClusterKitError if the first request fails.
        """
        feed = EventFeed(self._nodes, since, types)
        await self._calls.run(feed.begin())
        return Events(self._calls, feed)

    async def ephemeral_session(
        self, ttl: float = 15.0, name: str = "", on_lost: Callable[[], object] | None = None
    ) -> EphemeralSession:
        """Returns a new session whose keys are deleted when it is closed, or `ttl` seconds after a crash.

        `name` identifies the session to people. `on_lost` is called in a task, which awaits its result, when
        the session can no longer be kept. It raises ClusterKitError if the session cannot be created.
        It raises ValueError for a `ttl` of 0.
        """
        plans = EphemeralPlans(self._nodes, ttl, on_lost)
        await self._calls.run(plans.create(name))
        return EphemeralSession(self._calls, plans)

    def lock(
        self, key: str, ttl: float = 15.0, name: str = "", on_lost: Callable[[], object] | None = None
    ) -> Lock:
        """Returns a Lock on `key` that is not acquired yet. It sends no request.

        The lock expires after `ttl` seconds without a renewal. `name` identifies the holder to people.
        `on_lost` is called in a task, which awaits its result, when the lock can no longer be kept. It raises
        ValueError for an empty key or a `ttl` of 0, and TypeError if `ttl` is not a number.
        """
        return Lock(self._calls, self._nodes, key, ttl, name, on_lost)

    def election(
        self, key: str, ttl: float = 15.0, name: str = "", on_lost: Callable[[], object] | None = None
    ) -> Election:
        """Returns an Election on `key`, to campaign in it or to find its leader. It sends no request.

        A leadership expires after `ttl` seconds without a renewal. `name` identifies the candidate to people.
        `on_lost` is called in a task, which awaits its result, when the leadership can no longer be kept. It
        raises ValueError for an empty key or a `ttl` of 0, and TypeError if `ttl` is not a number.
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
        """Returns a Worker of `group`, which joins in `async with` or in join(). It sends no request.

        With `partitions`, the worker creates the group if that does not exist. `gained(grant)` starts the
        work of a partition, or does it until `grant.stopping` is set. `lost(grant)` is called once that is
        set and `gained` has returned. The partition is released when `lost` has returned. Each call of a
        callback is a task, which awaits the callback's result.

        `ttl` is the lease in seconds. Without a renewal, work is told to stop `stop_time` seconds before the
        lease expires, by default a fifth of `ttl`. Give an `id` that outlives restarts if you pin or drain
        workers. Routers see `address`, and the cluster assigns partitions by `weight`, `zone` and
        `max_partitions`. With `progress_timeout`, work must call `grant.progress()` at least this often.

        It raises ValueError for an invalid option. Errors of the running worker go to `on_error`, or else to
        the logger `clusterkit`.
        """
        id = new_id() if id is None else id
        run = Run(group, id, partitions, ttl, weight, address, zone, max_partitions, progress_timeout)
        functions = UserFunctions(gained, lost, on_error)
        renewals = RenewalTasks(self._calls, self._nodes, run, stop_time, functions)
        return Worker(self._calls, renewals, self._adopt)

    def group(self, name: str) -> Group:
        """Returns a Group, to route keys to its workers or to change its settings.

        It sends no request, and all objects for one name share their map. It raises ValueError for an empty
        name.
        """
        return Group(self._calls, self._followed_group(name))

    def shard(
        self,
        service: str,
        *,
        merge: Callable[[str, str], Awaitable[object]],
        drop: Callable[[str], Awaitable[object]],
    ) -> Shard:
        """Returns this program's Shard of `service`, which starts in `async with` or start().

        It sends no request. `async def merge(partition, source)` fetches a partition from the instance at the
        address `source`, and keeps the newer version of each key. `async def drop(partition)` deletes a
        partition's data. The node at the first address decides when they are called, and repeats a call that
        raises an exception. Their results are ignored. Each call is a task. That of a merge is cancelled when
        it is no longer needed. A drop runs to its end, because a thread that it awaits cannot be stopped.

        It raises ValueError for an invalid name, and TypeError unless both callbacks are coroutine functions
        with these parameters.
        """
        callbacks: dict[str, Callable[..., Awaitable[object]]] = {"merge": merge, "drop": drop}
        return Shard(self._calls, self._nodes, self._map, service, callbacks, self._shards.adopt)

    def services(self) -> Services:
        """Returns a new Services with this client's addresses, credentials, timeout and cluster.

        It sends no request. Closing the client closes the Services too, and so deregisters its instances. It
        raises Closed if the client is closed.
        """
        services = sharing_options(Services, self, self._calls.access)
        services._calls.belong_to(self._calls)
        self._services.adopt(services)
        return services

    async def close(self) -> None:
        """Closes the client with its shards and Services, and makes its workers leave.

        It raises no ClusterKitError. Calls that are in progress in other tasks fail, and so do later calls.
        Release locks and resign first: the client no longer renews or releases them, so they expire.
        A call that still waits for a lock gives up first, which leaves nothing held.
        """
        async with AsyncExitStack() as closing:  # It runs the steps in reverse, also after a cancellation.
            closing.push_async_callback(self._close_calls_and_workers)
            for services in self._services.close():
                closing.push_async_callback(services.close)
            for shard in self._shards.close():
                closing.push_async_callback(shard.close)

    async def _close_calls_and_workers(self) -> None:
        self._calls.closed = True
        workers = list(self._workers.get())
        for worker in workers:
            await worker.leave(timeout=0)  # All workers begin to leave at once.
        await self._calls.close(self._nodes.timeout)
        for worker in workers:
            await worker.leave()

    async def __aenter__(self) -> Client:
        """Returns the client."""
        return self

    async def __aexit__(self, *_: object) -> None:
        """Closes the client."""
        await self.close()
