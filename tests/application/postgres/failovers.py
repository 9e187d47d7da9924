"""failovers.py BUILD [FAILOVERS [SEED]]: fails Patroni pairs over before, during and after moves, under pgbench.

It exits with 1 if a commit is lost or applied twice, if a database is open on both pairs, if a move does not finish by
itself, or if it leaves anything behind.
"""
import itertools
import json
import random
import subprocess
import sys
import threading
import time
from urllib.request import Request

import psycopg2

import example  # noqa: F401
from patroni_cluster import PatroniCluster, enter_namespaces
from payments import PAYMENTS, Pgbench, create_database, wait_for_writes
from postgres_cluster import DIRECT, wait_for
from torture import RENAMED, insist, leftovers

# A move has reached a stage when this holds at that end. Each condition also holds at the later stages.
STAGES = {
    "unmoved": ("source", "true"),
    "copying": ("target", "EXISTS (SELECT FROM pg_database WHERE starts_with(datname, %(partition)s))"),
    "closing": ("source", "NOT EXISTS (SELECT FROM pg_database WHERE datname = %(partition)s AND datallowconn)"),
    "closed": ("source", RENAMED),
    "copied": ("target", "EXISTS (SELECT FROM pg_database WHERE replace(datname, '.closed', '') = %(partition)s)"),
    "opened": ("target", f"NOT {RENAMED}"),
    "dropped": ("source", "NOT EXISTS (SELECT FROM pg_database WHERE starts_with(datname, %(partition)s))"),
}


class Watcher(threading.Thread):
    """Looks for a database that is open on the primaries of both pairs, during a `with` statement."""

    def __init__(self, cluster):
        super().__init__()
        self.cluster, self.stopped, self.cursors, self.looks, self.open_twice = cluster, threading.Event(), {}, 0, set()

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        assert self.is_alive(), "the watcher has failed"
        self.stopped.set()
        self.join()

    def open_at(self, member):
        try:
            if member not in self.cursors:
                self.cursors[member] = member.connect().thing.cursor()
            self.cursors[member].execute("SELECT datname FROM pg_database WHERE NOT pg_is_in_recovery()")
            return {name for name, in self.cursors[member] if name in self.cluster.partitions}
        except psycopg2.Error:  # The server is down.
            self.cursors.pop(member, None)
            return set()

    def run(self):
        first, second = self.cluster.machines
        while not self.stopped.wait(0.1):
            # The first pair is asked twice, because a database can move between two queries.
            seen = [set().union(*map(self.open_at, pair.members)) for pair in (first, second, first)]
            self.open_twice |= set.intersection(*seen)
            self.looks += 1


def crash(pair, primary):
    primary.kill()


def crash_and_expire(pair, primary):
    """Ends the dead primary's session early, which saves 20 seconds."""
    primary.kill()
    consul = next(f"http://{member.host}:8500/v1" for member in pair.members if member is not primary)

    def expire():
        with DIRECT.open(f"{consul}/session/node/{primary.name}") as response:
            for session in json.load(response):
                DIRECT.open(Request(f"{consul}/session/destroy/{session['ID']}", method="PUT")).close()
        return True
    wait_for("the session has ended", expire)


def switch_over(pair, primary):
    standby = next(member for member in pair.members if member is not primary)
    subprocess.run(["patronictl", "-c", primary.directory / "postgres/patroni.yml", "switchover", "--force",
                    "--candidate", standby.name], check=True, stdout=subprocess.DEVNULL)


def run_round(cluster, partition, stage, struck, fault):
    source = cluster.owners()[partition]
    target = next(pair for pair in cluster.machines if pair is not source)
    ends, (watched, condition) = {"source": source, "target": target}, STAGES[stage]
    pair = ends[struck]
    primary = pair.wait_for_standby()
    with ends[watched].connect() as connection:
        cursor = connection.cursor()

        def has_reached_stage():
            cursor.execute(f"SELECT {condition}", {"partition": partition})
            return cursor.fetchone()[0]
        if stage != "unmoved":
            insist(source, "move", partition, target.name)
        wait_for(f"{partition} is {stage}", has_reached_stage, 300)
        fault(pair, primary)
    if stage == "unmoved":
        insist(source, "move", partition, target.name)
    wait_for("the standby is promoted", lambda: time.sleep(0.5) or pair.primary() not in (None, primary))
    if fault is not switch_over:
        primary.start()
    pair.wait_for_standby()
    # A new leader does not hold back the nodes that have failed often, which would take minutes.
    insist(source, "transfer")
    wait_for("the move has finished", lambda: cluster.owners().get(partition) is target, 300)
    settle(cluster)


def settle(cluster):
    cluster.settle()
    wait_for_writes(cluster)
    wait_for("nothing of a move is left", lambda: time.sleep(0.5) or not leftovers(cluster))


def main(build, count="50", seed=""):
    seed = seed or str(int(time.time()))
    print("seed", seed)
    choices, cases = random.Random(int(seed)), list(itertools.product(STAGES, ["source", "target"]))
    choices.shuffle(cases)
    with PatroniCluster(build, partitions=2) as cluster:
        cluster.start()
        first = cluster.machines[0]
        for partition in cluster.partitions:
            create_database(first, partition)
        first.sql("CREATE MATERIALIZED VIEW total AS SELECT sum(balance) FROM accounts", "partition-0")
        first.sql("SELECT lo_create(0)", "partition-1")  # It moves by dump.
        cluster.adopt()
        for partition, owner in cluster.owners().items():  # A pinned partition moves only in its own round.
            first.cli("move", partition, owner.name)
        with Watcher(cluster) as watcher, Pgbench(cluster, *PAYMENTS, "--rate=20") as pgbench:
            settle(cluster)
            for number, (stage, struck) in zip(range(1, int(count) + 1), itertools.cycle(cases)):
                [partition] = choices.choices(cluster.partitions, [3, 1])
                [fault] = choices.choices([crash, crash_and_expire, switch_over], [1, 5, 1])
                print(f"{number} {partition} is {stage}: {fault.__name__}({struck})", flush=True)
                run_round(cluster, partition, stage, struck, fault)
        wrong = pgbench.audit() + [f"{name} was open on both pairs" for name in watcher.open_twice]
    print("\n".join(wrong) or f"none of {pgbench.confirmed()} commits was lost or applied twice in {count} failovers, "
          f"and no database was open on both pairs in {watcher.looks} samples")
    return int(bool(wrong))


if __name__ == "__main__":
    enter_namespaces()
    sys.exit(main(*sys.argv[1:]))
