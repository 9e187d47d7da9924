"""Runs one table of scenarios against stores that copy in a partition_change handler, or in a merge callback.

handlers_test.py BUILD [--busy-machine] [--rows short|long] [--only STEP]... [--in-turns] PROGRAM...

With the manual's handler, clients write and read throughout. A primary must have every confirmed write, and a replica
those from before its move or restart. Under 2 % of the requests may fail during a planned step. After each step, every
owner must have every confirmed write. The library's handlers ignore a failed fetch, so they run without clients.
With callbacks, the keys must also have the right values, and former owners must have dropped their partitions.
"""
import argparse
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from typing import NamedTuple

import store_steps as steps
from callback_cluster import CallbackCluster
from callback_load import CallbackLoad
from store_cluster import BUSY_MACHINE, FEW_PARTITIONS, StoreCluster
from store_load import Load

BOTH, WITH_CALLBACKS = ("manual", "library"), tuple(CallbackCluster.MACHINES)
ALL = (*StoreCluster.MACHINES, *WITH_CALLBACKS)
LOADS = {"manual": Load, "callbacks": CallbackLoad}
PARSER = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
PARSER.add_argument("programs", nargs="+", choices=ALL, metavar="PROGRAM", help=", ".join(ALL))
PARSER.add_argument("--busy-machine", action="store_true", help="detects failures later than the default settings")
PARSER.add_argument("--rows", choices=("short", "long"), help="runs only these rows")
PARSER.add_argument("--only", action="append", metavar="STEP", help="runs only the rows with one of these steps")
PARSER.add_argument("--in-turns", action="store_true", help="runs each row with only one of the programs")
OPTIONS = PARSER.parse_args()


class Row(NamedTuple):
    """A short row has 16 partitions whose copies take 0.1 s. The others have 64, and their copies take 0.5 s."""
    size: int
    steps: list
    handlers: tuple = ("manual",)  # They apply to the programs without callbacks.
    programs: tuple = ALL
    settings: dict = {}
    is_short: bool = False
    follows: bool = False  # With a script hook, the cluster follows the store's service.


# The longest rows are first.
TABLE = [
    Row(3, [steps.restart_as_in_the_manual], BOTH),
    Row(3, [steps.grow_to_ten_without_waiting, steps.drain_to_three], BOTH),
    Row(4, [steps.fail_and_rejoin_during_the_repair], BOTH),
    Row(3, [steps.restart_a_source_during_a_join]),
    Row(6, [steps.stop_before_the_copies_are_made] * 3, BOTH, settings={"node.leave_on_stop": "true"}),
    Row(5, [steps.leave_on_stop] * 2, settings={"node.leave_on_stop": "true", "node.leave_timeout": "5m"}),
    Row(3, [steps.grow_by_two, steps.drain_to_three], settings={"cluster.replication_factor": "1"}),
    Row(4, [steps.kill_a_store_until_its_copies_move, steps.freeze_a_store], follows=True, is_short=True),
    Row(3, [steps.grow_by_two, steps.drain_to_three, steps.restart_as_in_the_manual], is_short=True),
    Row(3, [steps.cut_a_node_off, steps.restart_a_store_at_once, steps.start_daemons_before_their_stores],
        is_short=True, follows=True),
    Row(3, [steps.cut_a_store_off_from_its_daemon], programs=("go", "page-go", "page-python"), is_short=True),
    Row(3, [steps.write_below_a_stored_epoch, steps.restart_a_sources_program_during_a_copy], programs=WITH_CALLBACKS,
        is_short=True),
    Row(3, [steps.grow_by_two, steps.restart_a_store_at_once, steps.drain_to_three], programs=WITH_CALLBACKS,
        settings={"rebalance.handoff": "acknowledged"}, is_short=True),
    Row(3, [steps.grow_by_two, steps.restart_a_store_at_once, steps.drain_to_three], programs=WITH_CALLBACKS,
        settings={"rebalance.follow": "kv"}, is_short=True),  # The service is registered at run time.
]


def run_step(label, step, cluster, load):
    start = time.monotonic()
    cluster.begin_step()
    step(cluster, load)
    cluster.await_copies()
    if load:
        load.await_writes()
    missing = cluster.missing_keys()
    summary, faults = f"{len(missing)} keys missing", [f"these owners lack keys: {missing[:20]}"] if missing else []
    if load:
        results = load.take_results()
        summary += (f", {len(results.violations)} wrong responses, "
                    f"{results.failures.total()} of {results.requests} requests failed")
        faults += results.faults(is_planned=step in steps.PLANNED)
    if isinstance(cluster, CallbackCluster):
        kept = cluster.kept_partitions()
        summary += f", {len(kept)} partitions not dropped"
        faults += [f"these nodes have not dropped partitions: {kept[:20]}"] if kept else []
    print(f"{label}, {step.__name__}: {summary}, {time.monotonic() - start:.0f} s", flush=True)
    assert not faults, f"{step.__name__}: {faults}"


def run_row(row, program, handler):
    settings = (BUSY_MACHINE if OPTIONS.busy_machine else {}) | (FEW_PARTITIONS if row.is_short else {}) | row.settings
    if row.follows and program == "script":
        settings["rebalance.follow"] = "kv"
    has_links = bool({steps.cut_a_node_off, steps.cut_a_store_off_from_its_daemon} & set(row.steps))
    label = program if handler == "callbacks" else f"{program}, {handler}'s handler"
    with (CallbackCluster if handler == "callbacks" else StoreCluster)(program, handler, settings) as cluster:
        cluster.fill(row.size, copy_ms=100 if row.is_short else 500, has_links=has_links)
        with LOADS[handler](cluster) if handler in LOADS else nullcontext() as load:
            for step in row.steps:
                run_step(label, step, cluster, load)
            assert not load or load.reads["primary"] > 0, "no read has reached a primary"


def is_selected(row):
    has_step = not OPTIONS.only or any(step.__name__ in OPTIONS.only for step in row.steps)
    return has_step and OPTIONS.rows in (None, "short" if row.is_short else "long")


def selected_cells():
    """Yields each row with a program and its handler."""
    for number, row in enumerate(filter(is_selected, TABLE)):
        programs = [program for program in OPTIONS.programs if program in row.programs]
        for program in [programs[number % len(programs)]] if OPTIONS.in_turns and programs else programs:
            for handler in ("callbacks",) if program in WITH_CALLBACKS else row.handlers:
                yield row, program, handler


class Handlers(unittest.TestCase):
    def test_reads_and_owners_have_every_confirmed_write(self):
        with ThreadPoolExecutor(3 if OPTIONS.busy_machine else 5) as pool:  # The scenarios mostly wait.
            runs = [((program, handler, row.steps[0].__name__, row.settings),
                     pool.submit(run_row, row, program, handler)) for row, program, handler in selected_cells()]
        self.assertTrue(runs, "the options select no row")
        for cell, run in runs:
            with self.subTest(cell):
                run.result()


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
