"""Checks that a Go program which forwards writes like the library's server-side example never does so in a loop."""
import unittest

import store_steps as steps
from concurrent_tests import load_tests  # noqa: F401
from example_load import ExampleLoad
from store_cluster import BUSY_MACHINE, FEW_PARTITIONS, StoreCluster


class Forwarding(unittest.TestCase):
    def take_steps(self, *all_steps):
        with StoreCluster("go", "library", BUSY_MACHINE | FEW_PARTITIONS) as cluster:
            cluster.fill(4, copy_ms=100, has_links=True)
            with ExampleLoad(cluster) as load:
                for step in all_steps:
                    step(cluster, load)
                    cluster.await_copies()
                    load.await_writes()
                    self.assertEqual(load.loops(), [], step.__name__)
                    self.assertEqual(cluster.missing_keys(), [], step.__name__)
                    results = load.take_results()
                    if step in steps.PLANNED:
                        self.assertEqual(results.faults(is_planned=True), [], step.__name__)

    def test_no_write_circulates_and_no_read_misses_during_moves(self):
        self.take_steps(steps.grow_by_two, steps.drain_to_three)

    def test_no_write_circulates_while_a_program_restarts_or_is_cut_off_from_its_daemon(self):
        self.take_steps(steps.restart_a_store_at_once, steps.cut_a_store_off_from_its_daemon)

    def test_no_write_circulates_while_a_new_owner_is_cut_off(self):
        self.take_steps(steps.cut_a_new_owner_off)


if __name__ == "__main__":
    unittest.main()
