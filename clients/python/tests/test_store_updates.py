"""Clients count with update() while stores fail and partitions move."""

from __future__ import annotations

import asyncio
import itertools
import logging
import unittest

from clusterkit import Outcome
from clusterkit.sharding import lineage
from clusterkit.sharding.guarded_function import GuardedFunction
from clusterkit.sharding.messages import VersionedValue, WriteVersion
from clusterkit.sharding.shards import End
from simulated_stores import World
from simulated_time import run_simulated
from test_store_rules import FaultyWorld


class Counting(FaultyWorld):
    """A counter is the list of its increments, so each read shows which of them took effect."""

    def __init__(self, seed, faults, loss):
        super().__init__(seed, faults, loss)
        self.numbers = itertools.count()
        self.results = []

    async def write(self, key):
        await asyncio.gather(self.count(key), self.count(key))

    async def count(self, key):
        while not self.is_winding_down:
            await asyncio.sleep(0.03)
            if process := self.random.choice(list(self.stores.values())).process:
                tally, deadline = b"[%d]" % next(self.numbers), asyncio.get_running_loop().time() + 5
                result = await process.rules.update(key, lambda value: (value or b"") + tally, deadline)
                if process.is_alive:
                    self.results.append((key, tally, result))
                    self.ends[result.end] += 1

    async def keep_reading(self, key):
        """Reads would settle the values that updates have to cope with."""

    async def read(self, key):
        earlier = [(tally, result) for name, tally, result in self.results if name == key]
        read = await self.ask(key, None, timeout=5.0)
        if read is None or read.end != End.DONE:
            return False
        value = read.value and read.value.data or b""
        for tally, result in earlier:
            allowed = {End.DONE: [1], End.UNKNOWN: [0, 1]}.get(result.end, [0])
            assert value.count(tally) in allowed, (tally, result.end, value)
            assert result.end != End.DONE or value.startswith(result.value.data), (tally, value)
        return True


class StoreUpdatesTest(unittest.TestCase):
    def setUp(self):
        logging.disable(logging.ERROR)
        self.addCleanup(logging.disable, logging.NOTSET)

    def count(self, faults, loss):
        worlds = [Counting(seed, faults, loss) for seed in range(1, 7)]
        for world in worlds:
            run_simulated(world.run(6.0))
        return (sum(world.ends[end] for world in worlds) for end in (End.DONE, End.UNKNOWN))

    def test_no_increment_is_lost_or_counted_twice(self):
        done, _ = self.count({"crash": 0.3, "loss": 0.2, "suspicion": 0.5, "move": 3.0}, loss=0.03)
        self.assertGreater(done, 200)

    def test_moves_leave_hardly_any_update_in_doubt(self):
        done, unknown = self.count({"move": 2.0}, loss=0.0)
        self.assertLess(unknown * 300, done)

    def test_writers_have_the_texts_of_the_protocol(self):
        inherited = VersionedValue(WriteVersion(9, 0, b"@7.5.^6.2.1"), b"")
        self.assertEqual(lineage.update_of(inherited, 9), b"^9.7.5")
        self.assertEqual(lineage.update_of(inherited, 6), b"^6.2.1")
        self.assertTrue(lineage.may_have_replaced(WriteVersion(2, 1, b"^2.1.1"), WriteVersion(3, 2, b"+1")))

    def test_a_function_that_returns_text_changes_nothing(self):
        guarded = GuardedFunction(lambda value: "text")
        self.assertEqual((guarded(b"old"), guarded.outcome), (b"old", Outcome.NOT_APPLIED))
        self.assertEqual(str(guarded.raised), "an update must return bytes or None, not str")

    def test_a_copy_does_not_wait_for_a_source_that_is_down(self):
        async def story():
            world = World(seed=1, nodes=3, partitions=1, copies=3)
            world.stores["node-3"].lacks_data = True
            for store in world.stores.values():
                store.start()
            process = world.stores["node-3"].process
            send = process.send
            process.send = lambda to, request: asyncio.sleep(600) if to == "node-1" else send(to, request)
            await asyncio.sleep(3.0)
            self.assertFalse(process.rules.is_in_sync())
            world.cluster.lose("node-1")
            await asyncio.sleep(3.0)
            self.assertTrue(process.rules.is_in_sync())

        run_simulated(story())
