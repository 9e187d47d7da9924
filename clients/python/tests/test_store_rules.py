"""Clients write and read numbers that only rise, while stores die, lose their data, and partitions move."""

from __future__ import annotations

import asyncio
import logging
import unittest
from collections import Counter

from clusterkit.sharding.registration import Claim
from clusterkit.sharding.shards import End, Result
from simulated_stores import World
from simulated_time import run_simulated

COPIES = 2
KEYS = ("apple", "pear", "plum")


class FaultyWorld(World):
    def __init__(self, seed: int, faults: dict[str, float], loss: float) -> None:
        super().__init__(seed, nodes=4, partitions=2, copies=COPIES)
        self.faults = faults  # per second
        self.loss = loss
        self.is_winding_down = False
        self.known: Counter[str] = Counter()  # every later read returns at least this
        self.ends: Counter[End] = Counter()
        self.dead: dict[str, float] = {}  # nodes, since when

    # --- Clients ---

    async def ask(self, key: str, number: int | None, timeout: float) -> Result | None:
        """Follows to the primary. None: there was no answer."""
        node = self.random.choice(list(self.stores))
        deadline = asyncio.get_running_loop().time() + timeout
        for _ in range(3):
            process = self.stores[node].process
            if process is None:
                return None
            try:
                async with asyncio.timeout(timeout + 1):
                    if number is None:
                        result = await process.rules.read(key, deadline)
                    else:
                        result = await process.rules.write(key, b"%d" % number, deadline)
            except TimeoutError:
                return None
            if not process.is_alive:
                return None
            if result.end != End.NOT_PRIMARY:
                return result
            if result.primary is None:
                return None
            node = result.primary
        return None

    async def write(self, key: str) -> None:
        number = 0
        while not self.is_winding_down:
            number += 1
            result = await self.ask(key, number, timeout=5.0 if self.random.random() < 0.8 else 0.1)
            if result is not None:
                self.ends[result.end] += 1
                if result.end == End.DONE:
                    self.known[key] = max(self.known[key], number)
            await self.delay()

    async def read(self, key: str) -> bool:
        minimum = self.known[key]
        result = await self.ask(key, None, timeout=5.0)
        if result is None or result.end != End.DONE:
            return False
        number = int(result.value.data or b"0") if result.value else 0
        if number < minimum:
            raise AssertionError(f"{key} is {number}, and was {minimum} before")
        self.known[key] = max(self.known[key], number)
        return True

    async def keep_reading(self, key: str) -> None:
        while not self.is_winding_down:
            await self.read(key)
            await self.delay()

    # --- Faults, and the cluster's leader ---

    async def inject_faults(self) -> None:
        while not self.is_winding_down:
            await asyncio.sleep(0.05)
            name = self.random.choice(list(self.stores))
            runs = self.stores[name].process is not None
            drawn = (fault for fault, rate in self.faults.items() if self.random.random() < rate / 20)
            fault = next(drawn, None)
            if fault == "suspicion":
                self.cluster.lose(name)
            elif fault == "move":
                nodes = [node for node in self.stores if self.cluster.is_up(node)]
                if len(nodes) >= COPIES:
                    self.cluster.move(self.random.randrange(2), self.random.sample(nodes, COPIES))
            elif fault == "loss" and runs and self.may_lose(name):
                self.spawn(self.crash(name, with_data=False, with_node=self.random.random() < 0.5))
            elif fault in ("crash", "store crash") and runs:
                self.spawn(self.crash(name, with_data=True, with_node=fault == "crash"))

    def may_lose(self, name: str) -> bool:
        """The promise counts on one whole owner of each partition that still has its data."""
        others = {other for other, store in self.stores.items() if other != name and not store.lacks_data}
        return len(others) == len(self.stores) - 1 and all(
            others & {*p.whole} for p in self.cluster.partitions
        )

    async def crash(self, name: str, with_data: bool, with_node: bool) -> None:
        self.stores[name].die(with_data)
        if with_node:
            self.dead[name] = asyncio.get_running_loop().time()
        await asyncio.sleep(self.random.choice((0.05, self.random.uniform(0.0, 3.0))))
        self.dead.pop(name, None)
        self.stores[name].start()

    async def lead(self) -> None:
        while True:
            await asyncio.sleep(0.2)
            now = asyncio.get_running_loop().time()
            for name in self.stores:
                if self.cluster.is_up(name) and now - self.dead.get(name, now) > 1.0:
                    self.cluster.lose(name)
                elif not self.cluster.is_up(name) and name not in self.dead:
                    self.cluster.regain(name)

    # --- The story ---

    def spawn(self, work) -> asyncio.Task:
        return self.group.create_task(work)

    async def run(self, seconds: float) -> None:
        async with asyncio.TaskGroup() as self.group:
            for store in self.stores.values():
                store.start()
            leader = self.spawn(self.lead())
            self.spawn(self.inject_faults())
            for key in KEYS:
                self.spawn(self.write(key))
                self.spawn(self.keep_reading(key))
            await asyncio.sleep(seconds)
            self.is_winding_down, self.loss = True, 0.0
            async with asyncio.timeout(60):
                while not self.cluster.is_settled():
                    await asyncio.sleep(0.1)
            for turn in range(COPIES):  # each owner is seen to have everything
                for number, partition in enumerate(self.cluster.partitions):
                    self.cluster.promote(number, sorted(partition.owners)[turn])
                for key in KEYS:
                    async with asyncio.timeout(20):
                        while not await self.read(key):
                            await asyncio.sleep(0.1)
            leader.cancel()


class StoreRulesTest(unittest.TestCase):
    def setUp(self) -> None:
        logging.disable(logging.ERROR)  # of copies that fail
        self.addCleanup(logging.disable, logging.NOTSET)

    def test_nothing_with_an_answer_is_lost(self) -> None:
        faults = {"crash": 0.4, "store crash": 0.2, "loss": 0.2, "suspicion": 0.3, "move": 1.0}
        answered = []
        for seed in range(1, 16):
            with self.subTest(seed=seed):
                world = FaultyWorld(seed, faults, loss=0.05)
                run_simulated(world.run(8.0))
                answered.append(world.ends[End.DONE])
        self.assertGreater(sum(answered), 15 * 100, answered)

    def test_a_write_that_came_not_to_its_turn_is_sent_to_nobody(self) -> None:
        async def story() -> None:
            world = World(seed=1, nodes=2, partitions=1, copies=2)
            for store in world.stores.values():
                store.start()
            await asyncio.sleep(2.0)
            process, now = world.stores["node-1"].process, asyncio.get_running_loop().time()
            assert process is not None
            world.loss = 1.0
            first = asyncio.create_task(process.rules.write("key", b"1", now + 2.0))
            await asyncio.sleep(0.1)
            second = await process.rules.write("key", b"2", now + 1.0)
            self.assertEqual((second.end, second.primary), (End.NOT_PRIMARY, None))
            await first

        run_simulated(story())

    def test_a_store_that_starts_twice_keeps_its_writes(self) -> None:
        """Whoever starts it gives up waiting, and tries again."""

        async def story() -> None:
            world = World(seed=1, nodes=2, partitions=1, copies=2)
            for store in world.stores.values():
                store.start()
            await asyncio.sleep(2.0)
            process = world.stores["node-1"].process
            assert process is not None
            world.loss = 1.0
            deadline = asyncio.get_running_loop().time() + 9.0
            write = asyncio.create_task(process.rules.write("key", b"1", deadline))
            await asyncio.sleep(0.1)
            process.rules.start(Claim.COMPLETE, lambda refusal: None)
            await asyncio.sleep(1.0)
            world.cluster.promote(0, "node-1")
            world.loss = 0.0
            self.assertEqual((await write).end, End.DONE)

        run_simulated(story())


if __name__ == "__main__":
    unittest.main()
