"""Runs one table of scenarios against stores that copy in a partition_change handler. Each copy takes 0.5 s.

handlers_test.py BUILD [--busy-machine] PROGRAM...

PROGRAM is embedded, script or go. The nodes have default settings. --busy-machine lets them detect failures later,
because other tests share the CPUs. The scenarios mostly wait, so several run at once.
"""
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from store_cluster import StoreCluster
from operated_cluster import name
from nodes import eventually

PROGRAMS = [word for word in sys.argv[1:] if word != "--busy-machine"]
SETTINGS = {"health.timeout": "4s", "consensus.election_timeout": "3s"} if "--busy-machine" in sys.argv else {}


def grow_to_ten_without_waiting(cluster):
    for _ in range(7):
        cluster.add()


def drain_to_three(cluster):
    cluster.drain_and_kill(cluster.nodes[:7])


def stop_with_leave_on_stop(cluster):
    cluster.nodes.pop(0).stop()


def restart_as_in_the_manual(cluster):
    for node in cluster.nodes:
        cluster.run_slowly("can-stop", name(node), "--wait", "5m")
        cluster.restart(node, {})
        cluster.run_slowly("rebalance", "--wait")


def fail_and_rejoin_during_the_repair(cluster):
    node = cluster.nodes[-1]
    node.kill()
    shares = "/partitions/stats"
    eventually(lambda: not cluster.get(cluster.nodes[0], shares)["partitions_per_node"].get(name(node)),
               what="its copies are reassigned", ignoring=KeyError, timeout=120)
    cluster.restart(node, {})


def restart_a_source_during_a_join(cluster):
    new = cluster.add()
    eventually(lambda: cluster.has_copies(new), ignoring=KeyError)
    cluster.nodes[1].kill()
    cluster.restart(cluster.nodes[1], {})


# Each row has the first number of nodes, further settings, the steps after each of which no key may be missing, and
# the handlers for which that holds. The library's handler ignores a failed fetch. The longest rows are first.
BOTH = ("manual", "library")
TABLE = [
    (3, {}, [restart_as_in_the_manual], BOTH),
    (3, {}, [grow_to_ten_without_waiting, drain_to_three], BOTH),
    (4, {}, [fail_and_rejoin_during_the_repair], BOTH),
    (3, {}, [restart_a_source_during_a_join], ("manual",)),
    (6, {"node.leave_on_stop": "true"}, [stop_with_leave_on_stop] * 3, BOTH),
]


def run_row(program, handler, size, settings, steps):
    with StoreCluster(program, handler, SETTINGS | settings) as cluster:
        cluster.fill(size, copy_ms=500)
        for step in steps:
            start = time.monotonic()
            step(cluster)
            cluster.await_copies()
            missing = cluster.missing_keys()
            print(f"{program}, {handler}'s handler, {step.__name__}: {len(missing)} keys missing, "
                  f"{time.monotonic() - start:.0f} s", flush=True)
            assert not missing, f"after {step.__name__}, these owners lack keys: {missing[:20]}"


class Handlers(unittest.TestCase):
    def test_every_owner_ends_with_every_key(self):
        self.assertTrue(PROGRAMS and set(PROGRAMS) <= {"embedded", "script", "go"}, __doc__)
        with ThreadPoolExecutor(5) as pool:
            runs = {(program, handler, steps[0].__name__): pool.submit(run_row, program, handler, size, settings, steps)
                    for size, settings, steps, handlers in TABLE for program in PROGRAMS for handler in handlers}
        for cell, run in runs.items():
            with self.subTest(cell):
                run.result()


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
