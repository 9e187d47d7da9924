"""Connects the rules of a store to the other stores, the node and the application, on threads."""

from __future__ import annotations

import asyncio
from collections import defaultdict
from collections.abc import Callable
from typing import Protocol, TypeVar

from clusterkit.access import Access
from clusterkit.addresses import checked_address
from clusterkit.cluster_map import Node
from clusterkit.connections import Connections
from clusterkit.errors import ClusterKitError
from clusterkit.messages import NoAnswer, Request
from clusterkit.sharding.home import Home
from clusterkit.sharding.lane import Lane
from clusterkit.sharding.messages import StoreReply, StoreRequest
from clusterkit.sharding.reports import Report
from clusterkit.sharding.shards import StoreData

__all__ = ["Application"]

SEND_TIMEOUT = 3.0  # seconds; an owner that answers later is asked again
THREADS = 4  # for each other node, for copies, and for the node beside

T = TypeVar("T")


class Application(StoreData, Protocol):
    """The four functions with which a ShardedStore accesses your data.

    Implement `keep`, `read`, `drop` and `copy` in any class; it need not inherit from this one. The library
    calls the first three one at a time on its own thread. A call that takes three seconds makes the store
    count as failed. Exceptions go to the logger `clusterkit`.

    Each partition has one deleted key that belongs to the library, "clusterkit.mark.N". Keep and copy it like
    any other key.
    """

    def copy(self, partition: int, source: Node) -> bool:
        """Copies a partition from the store beside the node `source`, and returns whether it succeeded.

        Fetch every value that the source has, including deletions, and store each with `keep`. The library
        calls this function on up to four threads, concurrently with the other functions. Use a timeout,
        because the source may hang. If the function returns False or raises an exception, the library logs
        that and calls it again.
        """


class HttpPorts:
    def __init__(
        self, home: Home, application: Application, service: str, path: str, tls: Access | None = None
    ) -> None:
        """`tls`: how the other stores are asked; None: without TLS."""
        self.problem = ""  # why the node refused the last request
        self._home = home
        self._application = application
        self._service = service
        self._path = path
        self._scheme = "https://" if tls else "http://"
        self._connections = Connections(tls or Access())
        # A node that does not answer holds up only what goes to it.
        self._lanes: defaultdict[str, Lane] = defaultdict(lambda: Lane(THREADS))
        self._catching_up = asyncio.Lock()
        self._next_catch_up: asyncio.Task[bool] | None = None
        self._beating: asyncio.Task[None] | None = None
        self._refreshing: asyncio.Task[None] | None = None
        self._refreshed_for: bytes | None = None  # the answer to a heartbeat

    async def send(self, to: str, request: StoreRequest) -> StoreReply | None:
        return await self._run(f"to {to}", lambda: self._post(to, request))

    async def copy(self, partition: int, source: str) -> bool | None:
        def copy() -> bool | None:
            node = self._home.source_of_copy(partition, source)
            return bool(self._application.copy(partition, node)) if node else None

        return await self._run("copies", copy)

    async def report(self, report: Report) -> bool:
        return await self._ask_home(lambda: self._home.report(report))

    async def refresh(self) -> bool:
        return await self._ask_home(self._home.refresh)

    async def confirm_in_sync(self) -> bool:
        return await self._run("home", self._home.confirms_in_sync)

    def heartbeat(self, run: int) -> None:
        if self._beating is None or self._beating.done():
            self._beating = asyncio.create_task(self._beat(run))

    async def _beat(self, run: int) -> None:
        """On a thread of its own, for other requests may wait long."""
        response = await self._run("heartbeats", lambda: self._home.heartbeat(run))
        has_changed = response not in (None, self._refreshed_for)
        if has_changed and (self._refreshing is None or self._refreshing.done()):
            self._refreshing = asyncio.create_task(self._refresh_for(response))

    async def _refresh_for(self, response: bytes | None) -> None:
        if await self.refresh():
            self._refreshed_for = response

    async def catch_up(self) -> bool:
        """All who wait when a request begins share its answer."""
        if self._next_catch_up is None:
            self._next_catch_up = asyncio.create_task(self._catch_up())
        return await asyncio.shield(self._next_catch_up)

    async def _catch_up(self) -> bool:
        async with self._catching_up:
            self._next_catch_up = None
            return await self._ask_home(self._home.catch_up)

    def close(self) -> None:
        self._connections.close()
        for lane in self._lanes.values():
            lane.close()

    async def _run(self, lane: str, work: Callable[[], T]) -> T:
        return await asyncio.wrap_future(self._lanes[lane].run(work))

    async def _ask_home(self, request: Callable[[], None]) -> bool:
        def ask() -> bool:
            try:
                request()
            except ClusterKitError as error:
                self.problem = error.message
                return False
            return True

        return await self._run("home", ask)

    def _post(self, to: str, request: StoreRequest) -> StoreReply | None:
        node = self._home.nodes.get(to)
        headers = {"Content-Type": "application/octet-stream"}
        question = Request("POST", self._path, request.encode(), headers)
        try:
            address = checked_address(self._scheme + (node.services.get(self._service, "") if node else ""))
            response = self._connections.ask(address, question, SEND_TIMEOUT)
            return StoreReply.decode(response.body) if response.status == 200 else None
        except (NoAnswer, ValueError):
            return None  # the rules ask again
