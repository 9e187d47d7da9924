"""Leader election for asyncio."""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager

from clusterkit.aio.calls import Calls
from clusterkit.aio.one_task import OneTask
from clusterkit.blocks import preserving
from clusterkit.election import ElectionBase, LeaderTerm
from clusterkit.errors import Closed
from clusterkit.nodes import Nodes
from clusterkit.observer import Leader, ObserverBase, ObserverPlans, read_leader
from clusterkit.term import deadline_after


class Observer(ObserverBase[Calls]):
    """Yields the current leader of an election and then each different one, or None while nobody leads.

    It continues through outages and restores, and never returns to a former leader. It skips a state that is
    over before it is read. Only one task at a time may use it. It needs no closing.
    """

    def __init__(self, calls: Calls, plans: ObserverPlans) -> None:
        super().__init__(calls, plans)
        self._reading = OneTask("an Observer")

    async def next(self, timeout: float | None = None) -> Leader | None:
        """Waits for the next state, and returns its leader, or None if nobody leads.

        It raises TimeoutError after `timeout` seconds without a change, also during an outage. After that or
        a cancellation, it can be called again. Permanent errors, such as `forbidden`, are raised as
        ClusterKitError.
        """
        with self._reading:
            return await self._calls.run(self._plans.next(timeout))

    def __aiter__(self) -> Observer:
        """Returns the observer, which is its own iterator."""
        return self

    async def __anext__(self) -> Leader | None:
        """Waits for the next state. The iteration ends when the client is closed."""
        try:
            return await self.next()
        except Closed:
            raise StopAsyncIteration from None


class Election(ElectionBase):
    """Elects one leader among the programs that campaign on a key. Client.election() creates it.

    The leader holds the key's lock, and the key has the leader's value. After `ttl` seconds without a
    renewal, the key is deleted, and another candidate can lead one `ttl` later. If the renewals fail, a task
    calls `on_lost` and awaits its result while a third of `ttl` is left. A paused leader may not notice a
    loss, so pass the election as the `fence` of your writes. Candidates lead in order of arrival.

    Each task that campaigns needs an Election of its own. After a fork, the parent keeps the leadership.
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
        super().__init__(nodes, key, ttl, name)
        self._calls, self._on_lost, self._campaigning = calls, on_lost, OneTask("an Election")

    async def campaign(self, value: bytes | str, timeout: float | None = None) -> bool:
        """Waits to become the leader with `value`, and returns False if others lead for `timeout` seconds.

        Without a timeout, it waits indefinitely. It also waits through an outage, and raises that
        ClusterKitError only when the timeout is over. Other errors, such as `forbidden`, are raised at once.
        It raises ValueError for an empty value, and RuntimeError if this Election leads or campaigns already.
        After a cancellation, it does not lead.

        After a loss it resigns first, so call it only when the former leader's work has stopped.
        """
        with self._campaigning:
            return await self._campaign(value, timeout)

    async def resign(self) -> None:
        """Gives up the leadership and deletes the key, so that another candidate can lead at once.

        Any task may call it. It is no error if this candidate does not lead, and it does not end a campaign
        that is still waiting. It raises ClusterKitError if the cluster refuses or does not respond to a
        leader in time. After an outage or a loss, the client retries in the background until it is closed.
        A second call waits for the first.
        """
        await self._calls.run(self._terms.latest.release())

    @asynccontextmanager
    async def leading(self, value: bytes | str) -> AsyncIterator[Election]:
        """Returns a context manager that campaigns without a timeout, and resigns at the end of its block.

        Check `leads` in the block, because a loss does not interrupt it. Entering raises ValueError for an
        empty value, and both ends may raise ClusterKitError. While the block is open, any other campaign of
        this Election raises RuntimeError.

        If the block raises an exception, that one propagates, and a failed resignation is only logged.
        """
        with self._campaigning:
            await self._campaign(value, None)
            try:
                yield self
            except BaseException as error:
                with preserving(error, f"the resignation from {self._options.key!r}"):
                    await self.resign()
                raise
            await self.resign()

    async def leader(self) -> Leader | None:
        """Returns the current leader, or None if nobody leads.

        The read is linearizable, so it raises ClusterKitError if the cluster has no quorum.
        """
        return await self._calls.run(read_leader(self._options))

    async def observe(self) -> Observer:
        """Returns an iterator of the current leader and each later one, with None while nobody leads.

        It raises ClusterKitError if the key cannot be watched. An observer need not be a candidate.
        """
        plans = ObserverPlans(self._options)
        await self._calls.run(plans.begin())
        return Observer(self._calls, plans)

    async def _campaign(self, value: bytes | str, timeout: float | None) -> bool:
        self._require_over()
        deadline, term = deadline_after(timeout), LeaderTerm(self._options, value, self._on_lost)
        return await self._calls.contend(self._terms.begin(term, deadline))
