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
    """The part that the readers of events and of changes share. It is for one task at a time."""

    def __init__(self, calls: Calls, feed: Feed[T]) -> None:
        """Initializes the reader. Programs call a client's `events` or `watch` instead."""
        self._calls, self._feed = calls, feed
        self._reading = OneTask("a reader of events or changes")

    @property
    def problem(self) -> ClusterKitError | None:
        """The error that made the reader try another node, or None if the last request succeeded."""
        return self._feed.problem

    async def next(self, timeout: float | None = None) -> T | None:
        """Waits for the next item and returns it, or returns None after `timeout` seconds.

        Without `timeout`, it waits indefinitely. An outage raises nothing: the reader keeps trying the nodes,
        and `problem` has the last error. A silent node can delay the return by 3 seconds. A cancelled call
        loses nothing, because the next call gets the item.

        Raises:
            Closed: The client is closed.
            ClusterKitError: A node has refused the request for a reason that a retry does not fix, such as
                `forbidden`.
            RuntimeError: Another task is already waiting on this reader.
        """
        with self._reading:
            return await self._calls.run(self._feed.next(timeout))

    def __aiter__(self) -> Self:
        """Returns the reader itself, for use in `async for`."""
        return self

    async def __anext__(self) -> T:
        """Waits for the next item and returns it, or ends the iteration when the client is closed.

        It keeps waiting during an outage. Raises ClusterKitError for a refusal that a retry does not fix, and
        RuntimeError if another task is already waiting on this reader.
        """
        try:
            item = await self.next()
        except Closed:
            raise StopAsyncIteration from None
        assert item is not None
        return item


class Events(Reader[Event]):
    """A reader of the cluster's events, which a client's `events` returns.

    Use it in `async for`, or await `next` to wait with a timeout. When a node fails, the reader continues on
    another one without loss or duplicates. An event of the type `gap` stands for events up to its `seq` that
    are no longer retained. After a gap, read again whatever you have derived from events.

    Only one task at a time may use a reader.
    """


class Watch(Reader[Change]):
    """A reader of the changes to a key or a prefix, which a client's `watch` returns.

    Use it in `async for`, or await `next` to wait with a timeout. Unless it resumes from a cursor, it first
    gives `reset`, each existing key as `present`, and `synced`. Then it gives `set` and `deleted`. When a
    node fails, the watch continues on another one without loss or duplicates. If the cluster no longer has
    the changes, the watch starts again with `reset`.

    Only one task at a time may use a watch.
    """
