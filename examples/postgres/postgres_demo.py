"""postgres_demo.py BUILD: shards a PostgreSQL under pgbench, and exits with 1 if a commit is wrong afterward."""
import sys

from payments import PAYMENTS, Pgbench, create_database
from postgres_cluster import Cluster, Machine, wait_for


def show(cluster: Cluster) -> None:
    for machine in cluster.machines:
        print(f"   {machine.name}:", *[name for name in machine.databases() if name in cluster.partitions] or ["none"])


def kill_during_move(cluster: Cluster, source: Machine, target: Machine) -> None:
    partition = next(name for name, owner in cluster.owners().items() if owner is source)
    with source.connect() as connection:
        # A new replication slot waits for running transactions, so this keeps the move from finishing early.
        connection.cursor().execute("BEGIN; SELECT pg_current_xact_id()")
        source.cli("move", partition, target.name)
        wait_for("the move has begun", source.slots)
        target.kill_node_and_hooks()
        target.kill_server()
    wait_for("the move is abandoned", lambda: not source.slots())
    print(f"   {partition} is still open on {source.name}, and the move's replication slot is gone.")
    source.cli("unpin", partition)
    target.start_node()
    target.start_server()
    cluster.settle()


def main(build: str) -> int:
    with Cluster(build) as cluster:
        print("1. Start a node beside one server that has six databases, and run pgbench on each.")
        first = cluster.add_server()
        for partition in cluster.partitions:
            create_database(first, partition)
        cluster.bootstrap()

        with Pgbench(cluster, *PAYMENTS, "--rate=20") as pgbench:
            print("2. Add two machines.")
            cluster.add(2)
            show(cluster)

            print("3. Kill node-2 and its server while a partition moves there, and start both again.")
            kill_during_move(cluster, first, cluster.machines[1])

            print("4. Drain node-3.")
            first.cli("drain", "node-3", "--wait")
            cluster.settle()
            show(cluster)

        faults = pgbench.audit()
    print("\n".join(faults) or f"All {pgbench.confirmed()} commits are there, each once.")
    return int(bool(faults))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
