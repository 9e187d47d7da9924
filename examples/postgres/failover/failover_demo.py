"""failover_demo.py BUILD: kills a primary during a move under pgbench, and exits with 1 if a commit is wrong."""
import sys

from patroni_cluster import Pair, PatroniCluster, enter_namespaces
from payments import PAYMENTS, Pgbench, create_database, wait_for_writes
from postgres_cluster import wait_for
from postgres_demo import show


def kill_during_move(cluster: PatroniCluster, partition: str, source: Pair, target: Pair) -> None:
    victim = source.wait_for_standby()
    with source.connect() as connection:
        # A new replication slot waits for running transactions, so this keeps the move from finishing early.
        connection.cursor().execute("BEGIN; SELECT pg_current_xact_id()")
        source.cli("move", partition, target.name)
        wait_for("the move has begun", source.slots)
        victim.kill()
    print(f"   {victim.name} is dead. Patroni waits 20 seconds for its lock to expire.")
    wait_for("the standby is promoted", source.primary)
    victim.start()
    print(f"   {source.wait_for_standby().name} is the primary, and {victim.name} has returned as its standby.")
    wait_for("the move has finished", lambda: cluster.owners().get(partition) is target, 300)
    cluster.settle()


def main(build: str) -> int:
    with PatroniCluster(build, partitions=4) as cluster:
        print("1. Start two synchronous pairs and PgBouncer, and adopt four databases of pair-1.")
        cluster.start()
        first, second = cluster.machines
        for partition in cluster.partitions:
            create_database(first, partition)
        cluster.adopt()
        show(cluster)

        moved = next(name for name, owner in cluster.owners().items() if owner is first)
        with Pgbench(cluster, *PAYMENTS, "--rate=20") as pgbench:
            print(f"2. Run pgbench on each database through PgBouncer, and move {moved} to pair-2.")
            wait_for_writes(cluster)
            cluster.move(moved, second)
            show(cluster)

            print(f"3. Kill the primary of pair-2 while {moved} moves back.")
            kill_during_move(cluster, moved, second, first)
            wait_for_writes(cluster)
            show(cluster)

        faults = pgbench.audit()
    print("\n".join(faults) or f"All {pgbench.confirmed()} commits are there, each once.")
    return int(bool(faults))


if __name__ == "__main__":
    enter_namespaces()
    sys.exit(main(sys.argv[1]))
