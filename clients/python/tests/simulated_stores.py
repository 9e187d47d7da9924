"""Stores that keep their rules: messages are late or lost, and stores die with or without their data."""

from __future__ import annotations

import asyncio
import random
from typing import Never

from clusterkit.sharding.messages import StoreReply, StoreRequest, VersionedValue
from clusterkit.sharding.registration import Claim
from clusterkit.sharding.reports import Report
from clusterkit.sharding.rules import StoreRules
from simulated_cluster import SimulatedCluster

Values = dict[int, dict[str, VersionedValue]]  # by partition and key


async def _never() -> Never:
    await asyncio.Future()
    raise AssertionError


class StoreProcess:
    """One run of a store. What it does after its death has no effect."""

    def __init__(self, store: SimulatedStore, run: int, data: Values) -> None:
        self.store = store
        self.data = data
        self.rules = StoreRules(store.node, run, self, self)

    @property
    def world(self) -> World:
        return self.store.world

    @property
    def is_alive(self) -> bool:
        return self.store.process is self

    # --- StoreData ---

    def keep(self, partition: int, key: str, value: VersionedValue) -> None:
        present = self.read(partition, key)
        if present is None or value.version > present.version:
            self.data.setdefault(partition, {})[key] = value

    def read(self, partition: int, key: str) -> VersionedValue | None:
        return self.data.get(partition, {}).get(key)

    def drop(self, partition: int) -> None:
        self.data.pop(partition, None)

    # --- StorePorts ---

    async def send(self, to: str, request: StoreRequest) -> StoreReply | None:
        reply = None
        try:
            async with asyncio.timeout(0.5):
                await self.world.travel()
                other = self.world.stores[to].process or await _never()
                reply = await other.rules.receive(request)
                if not other.is_alive:
                    await _never()
                await self.world.travel()
        except TimeoutError:
            reply = None
        return reply if self.is_alive else await _never()

    async def copy(self, partition: int, source: str) -> bool:
        """Key by key, so that much can happen meanwhile."""
        first = self.world.stores[source].process
        for key in list(first.data.get(partition, {})) if first else []:
            await self.world.delay()
            other = self.world.stores[source].process
            if other is None or self.world.is_lost():
                return False
            if value := other.read(partition, key):
                self.keep(partition, key, value)
        return first is not None

    async def report(self, report: Report) -> bool:
        await self.world.delay()
        return self.world.cluster.take(self.store.node, report) and await self._heard()

    async def refresh(self) -> bool:
        return await self._heard()

    def heartbeat(self, run: int) -> None:
        pass

    async def catch_up(self) -> bool:
        await self.world.delay()
        return await self._heard()

    async def _heard(self) -> bool:
        """The node beside hears of everything up to now."""
        now = self.world.cluster.ownership()
        await self.world.delay()
        if not self.is_alive:
            await _never()
        self.rules.follow(now)
        return True


class SimulatedStore:
    def __init__(self, world: World, node: str) -> None:
        self.world = world
        self.node = node
        self.process: StoreProcess | None = None
        self.lacks_data = False  # and the cluster does not know it yet
        self._data: Values = {}
        self._run = 0
        # Kept, because nothing else refers to what a dead store still waits for.
        self._processes: list[StoreProcess] = []
        self._tasks: list[asyncio.Task[None]] = []

    def start(self) -> None:
        self._run += 1 << 32
        data = {number: dict(values) for number, values in self._data.items()}
        self.process = StoreProcess(self, self._run, data)
        self._processes.append(self.process)
        self._tasks.append(asyncio.create_task(self._follow(self.process)))
        self.process.rules.start(Claim.INCOMPLETE if self.lacks_data else Claim.COMPLETE, self._started)

    def _started(self, refusal: str | None) -> None:
        self.lacks_data = False

    async def _follow(self, process: StoreProcess) -> None:
        """The node beside hears of the cluster late, and not of everything."""
        while process.is_alive:
            process.rules.follow(self.world.cluster.ownership())
            chance = self.world.random
            await asyncio.sleep(chance.uniform(0.0, 0.5 if chance.random() < 0.05 else 0.02))

    def die(self, with_data: bool) -> None:
        assert self.process is not None
        self._data = self.process.data if with_data else {}
        self.lacks_data |= not with_data
        self.process = None


class World:
    def __init__(self, seed: int, nodes: int, partitions: int, copies: int) -> None:
        names = [f"node-{n}" for n in range(1, nodes + 1)]
        self.random = random.Random(seed)
        self.loss = 0.0  # of messages
        self.cluster = SimulatedCluster(names, partitions, copies)
        self.stores = {name: SimulatedStore(self, name) for name in names}

    def is_lost(self) -> bool:
        return self.random.random() < self.loss

    async def delay(self) -> None:
        await asyncio.sleep(self.random.uniform(0.0001, 0.3 if self.random.random() < 0.1 else 0.003))

    async def travel(self) -> None:
        """Of a message, which may be lost."""
        await self.delay()
        if self.is_lost():
            await _never()
