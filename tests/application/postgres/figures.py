"""figures.py --build DIR [--only PART] [--rounds N]: measures a sharded PostgreSQL with pgbench's own workload."""
import argparse
import itertools
import re
import statistics
import subprocess
import time

import example  # noqa: F401
from patroni_cluster import PatroniCluster, enter_namespaces
from payments import Pgbench
from postgres_cluster import PGBIN, Cluster, wait_for

PARTITION = "partition-0"


def pgbench(machine, *options):
    return subprocess.run([PGBIN / "pgbench", "-h", machine.server_host, "-U", "app", *options, PARTITION],
                          capture_output=True, text=True, check=True).stdout


def summary(values):
    return f"{statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})"


def start(cluster):
    first = cluster.add_server()
    first.sql(f'CREATE DATABASE "{PARTITION}" OWNER app')
    cluster.bootstrap()
    first.cli("move", PARTITION, first.name)
    return first


def pause_of_one_move(cluster):
    """Returns the longest time between two commits, which includes the clients' lookup and reconnection."""
    def count(machine):
        return machine.sql("SELECT count(*) FROM pgbench_history", PARTITION)[0][0]

    def wait_for_commits(machine):
        enough = count(machine) + 100
        wait_for("pgbench writes", lambda: count(machine) > enough)

    source = cluster.owners()[PARTITION]
    target = next(machine for machine in cluster.machines if machine is not source)
    before = count(source)
    with Pgbench(cluster, "--client=4", "--rate=200", retry_after=0.05) as load:
        wait_for_commits(source)
        cluster.move(PARTITION, target)
        wait_for_commits(target)
    assert count(target) >= before + load.confirmed(), "commits are lost"
    times = sorted(commit.time for commit in load.commits[PARTITION])
    return max(later - earlier for earlier, later in itertools.pairwise(times))


def pause(build, rounds):
    with Cluster(build, partitions=1) as cluster:
        start(cluster)
        cluster.add()
        ways = {"dump": "SELECT lo_create(1)", "replication": "SELECT lo_unlink(1)"}
        for scale in 1, 10:
            pgbench(cluster.owners()[PARTITION], "--initialize", f"--scale={scale}")
            pauses = {way: [] for way in ways}
            for _, way in itertools.product(range(rounds), ways):
                cluster.owners()[PARTITION].sql(ways[way], PARTITION)
                pauses[way].append(pause_of_one_move(cluster))
            for way in ways:
                print(f"longest write pause, {scale * 100_000:,} rows by {way}: {summary(pauses[way])} s", flush=True)


def pooled(build, rounds):
    """Moves a database with a materialized view between synchronous pairs, with the clients behind PgBouncer."""
    with PatroniCluster(build, partitions=1) as cluster:
        cluster.start()
        cluster.machines[0].sql(f'CREATE DATABASE "{PARTITION}" OWNER app')
        cluster.adopt()
        for scale in 1, 10:
            owner = cluster.owners()[PARTITION]
            owner.sql("DROP MATERIALIZED VIEW IF EXISTS totals", PARTITION)
            pgbench(owner, "--initialize", f"--scale={scale}")
            owner.sql("CREATE MATERIALIZED VIEW totals AS SELECT bid, sum(abalance) FROM pgbench_accounts GROUP BY 1",
                      PARTITION, "app")
            pauses = [pause_of_one_move(cluster) for _ in range(rounds)]
            print(f"longest write pause, {scale * 100_000:,} rows through PgBouncer: {summary(pauses)} s", flush=True)


def overhead(build, rounds):
    with Cluster(build, partitions=1) as cluster:
        machine = start(cluster)
        pgbench(machine, "--initialize", "--scale=4")

        def rate(has_node):
            if not has_node:
                machine.node.terminate()
                machine.node.wait()
            elif machine.node.poll() is not None:
                machine.start_node()
                cluster.settle()
            time.sleep(1)  # The start of a node is not part of the measurement.
            return float(re.search(r"tps = ([\d.]+)", pgbench(machine, "--client=4", "--time=4"))[1])

        rate(True)  # This warms the caches.
        pairs = [{has_node: rate(has_node) for has_node in order}
                 for order in [(True, False), (False, True)] * rounds]
    print(f"pgbench without a node: {summary([pair[False] for pair in pairs])} transactions per second")
    print(f"with a node, relative to that: {summary([pair[True] / pair[False] for pair in pairs])}")


if __name__ == "__main__":
    parts = {part.__name__: part for part in (pause, overhead, pooled)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", default="build/release")
    parser.add_argument("--only", choices=parts, action="append")
    parser.add_argument("--rounds", type=int, default=5)
    arguments = parser.parse_args()
    if "pooled" in (arguments.only or parts):
        enter_namespaces()
    for name in arguments.only or parts:
        parts[name](arguments.build, arguments.rounds)
