"""The cluster, for a program that does not embed a node."""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from types import TracebackType
from typing import Any

from clusterkit.access import Access
from clusterkit.calls import Calls
from clusterkit.client_base import ClientBase
from clusterkit.cluster_map import Node, Owners
from clusterkit.election import Election
from clusterkit.ephemeral import EphemeralPlans, EphemeralSession
from clusterkit.errors import Closed
from clusterkit.events import EventFeed, Events
from clusterkit.followed_map import nodes_of
from clusterkit.forks import PerProcess
from clusterkit.groups.callbacks import Callback, ErrorCallback, UserFunctions
from clusterkit.groups.group import Group
from clusterkit.groups.requests import Run, new_id
from clusterkit.groups.worker import RenewalThreads, Worker
from clusterkit.lock import Lock
from clusterkit.lookup import KeyOwners, look_up
from clusterkit.transaction import Committed, Fence, Transaction
from clusterkit.values import Pages, Value, item_in
from clusterkit.watch import Watch, WatchFeed


class Client(ClientBase[Worker]):
    """Thread-safe. Every call raises ClusterKitError, after `timeout` seconds at the latest.

    In the child of a fork it goes on with connections and threads of its own.
    """

    def _prepare(self, access: Access) -> None:
        super()._prepare(access)
        self._calls = Calls(access)
        self._mutex = PerProcess(threading.Lock)  # guards _workers

    def get(self, key: str, *, local: bool = False) -> Value | None:
        """The newest value. With `local` what one node has, maybe an older one, also without a majority."""
        return self._calls.run(self._values.get(key, local))

    def set(
        self,
        key: str,
        data: bytes | str,
        *,
        cas: int | None = None,
        fence: Fence | None = None,
        ttl: float | None = None,
    ) -> int:
        """Returns the new version. With `cas` only if the value has this version now, 0: if there is none.

        With `fence` only while the cluster counts that grant or lock as held; otherwise it raises Fenced.
        With `ttl` the value is deleted after so many seconds, unless it is written again.
        """
        return self._calls.run(self._values.set(key, data, cas, fence, ttl))

    def delete(self, key: str, *, cas: int | None = None, fence: Fence | None = None) -> bool:
        """False: there was no value."""
        return self._calls.run(self._values.delete(key, cas, fence))

    def delete_prefix(self, prefix: str) -> int:
        """All at once. Returns how many values there were."""
        return self._calls.run(self._values.delete_prefix(prefix))

    def transact(self, transaction: Transaction) -> Committed:
        """When a condition fails, it raises VersionConflict or Fenced with the place in `condition`."""
        return self._calls.run(self._values.transact(transaction))

    def keys(self, prefix: str = "", *, local: bool = False) -> Iterator[str]:
        """In the order of their bytes. Each thousand is read at another moment."""
        return (entry["key"] for entry in self._entries(Pages(self._nodes, prefix, local, False)))

    def items(self, prefix: str = "", *, local: bool = False) -> Iterator[tuple[str, Value]]:
        """The same keys, each with its value."""
        return map(item_in, self._entries(Pages(self._nodes, prefix, local, True)))

    def watch(self, key: str | None = None, *, prefix: str | None = None, cursor: str | None = None) -> Watch:
        """The present values of a key or a prefix, and then each change.

        With the `cursor` of a change, it continues after that change, or begins with reset if it cannot.
        """
        return Watch(self._calls, WatchFeed(self._nodes, key, prefix, cursor))

    def owners(self, key: str) -> Owners:
        """Without a request, but for the first time: from then on a thread follows the map."""
        self._calls.follow(self._map)
        return self._map.get().owners(key)

    def lookup(self, key: str) -> KeyOwners:
        """Returns the current owners. It is linearizable, so each call sends a request and needs a quorum."""
        return self._calls.run(look_up(self._nodes, key))

    def nodes(self) -> list[Node]:
        return self._calls.run(nodes_of(self._nodes))

    def events(self, since: int | None = None, types: str | Sequence[str] = ()) -> Events:
        """Those after the number `since`, 0: all that are kept. Without it from now on."""
        return Events(self._calls, EventFeed(self._nodes, since, types))

    def ephemeral_session(
        self, ttl: float = 15.0, name: str = "", on_lost: Callable[[], None] | None = None
    ) -> EphemeralSession:
        """Creates a session whose keys are deleted when it is closed, or `ttl` seconds after a crash.

        `on_lost` is called on another thread when the session cannot be kept.
        """
        plans = EphemeralPlans(self._nodes, ttl, on_lost)
        self._calls.run(plans.create(name))
        return EphemeralSession(self._calls, plans)

    def lock(
        self, key: str, ttl: float = 15.0, name: str = "", on_lost: Callable[[], None] | None = None
    ) -> Lock:
        """`name` tells people who has it."""
        return Lock(self._calls, self._nodes, key, ttl, name, on_lost)

    def election(
        self, key: str, ttl: float = 15.0, name: str = "", on_lost: Callable[[], None] | None = None
    ) -> Election:
        """Returns an Election on `key`, to campaign in it or to find its leader. It sends no request.

        A leadership expires after `ttl` seconds without a renewal. `name` identifies the candidate to people.
        `on_lost` is called on another thread when the leadership can no longer be kept.
        It raises ValueError for an empty key, and TypeError if `ttl` is not a number.
        """
        return Election(self._calls, self._nodes, key, ttl, name, on_lost)

    def worker(
        self,
        group: str,
        *,
        partitions: int | None = None,
        gained: Callback | None = None,
        lost: Callback | None = None,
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
        """A worker for `with`, or for join() and leave(). With `partitions` it makes a group that is missing.

        `gained(grant)` starts the work of a partition, or does it until `grant.stopping` is set.
        `lost(grant)` follows when that is set and `gained` has returned. The partition is released when
        `lost` has returned. Callbacks of different partitions run at once, on other threads.

        Without a renewal, work is told to stop `stop_time` seconds before the lease ends, by default a fifth
        of `ttl`. Errors go to `on_error`, or else to the logger `clusterkit`.
        """
        id = new_id() if id is None else id
        run = Run(group, id, partitions, ttl, weight, address, zone, max_partitions, progress_timeout)
        functions = UserFunctions(gained, lost, on_error)
        renewals = RenewalThreads(self._calls.access, self._nodes, run, stop_time, functions)
        return Worker(self._calls, renewals, self._adopt)

    def group(self, name: str) -> Group:
        """Costs no request. All objects of one name share their map."""
        return Group(self._calls, self._followed_group(name))

    def close(self) -> None:
        """Ends calls that are under way in other threads, too. Workers that have not left yet do so."""
        self._calls.close()
        with self._mutex.get():
            workers = list(self._workers.get())
        for worker in workers:
            worker.leave(timeout=0)  # all begin at once
        for worker in workers:
            worker.leave()
        self._calls.join()

    def _entries(self, pages: Pages) -> Iterator[Mapping[str, Any]]:
        while pages.has_more:
            yield from self._calls.run(pages.next())

    def _adopt(self, worker: Worker) -> None:
        with self._mutex.get():
            if self._calls.closed:
                raise Closed()
            super()._adopt(worker)

    def __enter__(self) -> Client:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()
