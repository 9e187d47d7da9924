"""Events and watches, for `async for`."""

from __future__ import annotations

from typing import Generic, Self, TypeVar

from clusterkit.aio.calls import Calls
from clusterkit.aio.one_task import OneTask
from clusterkit.errors import Closed, ClusterKitError
from clusterkit.events import Event
from clusterkit.feed import Feed
from clusterkit.watch import Change

T = TypeVar("T")


class Reader(Generic[T]):
    """For one task at a time. A call that is cancelled loses nothing: the next one gets the item."""

    def __init__(self, calls: Calls, feed: Feed[T]) -> None:
        self._calls, self._feed = calls, feed
        self._reading = OneTask("a reader of events or changes")

    @property
    def problem(self) -> ClusterKitError | None:
        """Why the last request had no answer."""
        return self._feed.problem

    async def next(self, timeout: float | None = None) -> T | None:
        """None when nothing came within `timeout` seconds, also while no node answers: see `problem`."""
        with self._reading:
            return await self._calls.run(self._feed.next(timeout))

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> T:
        """Waits for the next item. Ends when the client is closed."""
        try:
            item = await self.next()
        except Closed:
            raise StopAsyncIteration from None
        assert item is not None
        return item


class Events(Reader[Event]):
    """As clusterkit.Events."""


class Watch(Reader[Change]):
    """As clusterkit.Watch."""
