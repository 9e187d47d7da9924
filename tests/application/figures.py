"""figures.py --build DIR [--only PART]: measures a sharded Redis, and Redis's own replication beside it."""
import argparse
import statistics
import subprocess
import time

import redis

import confirming_client
from load import (Cluster, ThroughHaproxy, Writers, changes_by_restarting_daemons, grow_drain_and_deploy, kill, server,
                  wait_for)
from servers import Connection


def seconds_of(action):
    start = time.monotonic()
    action()
    return time.monotonic() - start


def unsharded(cluster, number, *options):
    """Starts a Redis without a node, and connects as the example's client does."""
    machine = cluster.new_machine(number)
    machine.spawn(*cluster.server_command(machine), *options)
    wait_for("Redis runs", lambda: Connection(f"{machine.host}:6379"))
    return Connection(f"{machine.host}:6379")


def rates(build):
    """One thread sends one request at a time. The contenders take turns, so that all see the same machine."""
    keys, value = [f"key-{number}" for number in range(500)], "x" * 100
    with Cluster(build, "cluster.partition_count=12", "service.kv.timeout=10s") as cluster:
        cluster.add(3)
        fenced, confirming = cluster.client(), confirming_client.Client(cluster.seeds)
        plain, primary = unsharded(cluster, 4), unsharded(cluster, 5, "--repl-diskless-sync-delay", "0")
        for number in 6, 7:
            unsharded(cluster, number, "--replicaof", *primary.address.split(":"))
        wait_for("the replicas are in sync", lambda: primary.call("SET", "k", 1) and primary.call("WAIT", 2, 100) == 2)
        contenders = {
            "confirming the epoch": (lambda key: confirming.set(key, value.encode()), confirming.get),
            "fenced": (lambda key: fenced.set(key, value.encode()), fenced.get),
            "plain Redis": (lambda key: plain.call("SET", key, value), lambda key: plain.call("GET", key)),
            "two replicas and WAIT 2": (lambda key: (primary.call("SET", key, value), primary.call("WAIT", 2, 0)),
                                        lambda key: primary.call("GET", key)),
        }
        rounds = {name: [] for name in contenders}
        for _ in range(8):  # The first round warms up.
            for name, operations in contenders.items():
                rounds[name].append([len(keys) / seconds_of(lambda: list(map(one, keys))) for one in operations])
    medians = {name: [statistics.median(column) for column in zip(*rows[1:])] for name, rows in rounds.items()}
    base_writes, base_reads = medians["confirming the epoch"]
    for name, (writes, reads) in medians.items():
        print(f"{name}: {writes:.0f} writes/s ({writes / base_writes:.1f}x), "
              f"{reads:.0f} reads/s ({reads / base_reads:.1f}x)")


def planned(build):
    with Cluster(build, ThroughHaproxy.SETTING) as cluster:
        cluster.add(3)
        print(f"partition events of a rolling restart of the daemons: {len(changes_by_restarting_daemons(cluster))}")
        with Writers(cluster, 4, timeout=0) as writers, ThroughHaproxy(cluster) as readers:
            grow_drain_and_deploy(cluster)
        print(f"growth, drain and deploy: {len(writers.failures)} of {writers.requests} reads with a write failed, and "
              f"{len(readers.failures)} of {readers.requests} reads through HAProxy; "
              f"{len(writers.wrong_keys())} keys are wrong")


def failover(build):
    pauses = []
    with Cluster(build) as cluster:
        cluster.add(3)
        client = cluster.client()
        for _ in range(10):
            name = client.cluster.lookup("key").owners[0].node
            primary = next(machine for machine in cluster.machines if machine.name == name)
            kill(primary.server)
            pauses.append(seconds_of(lambda: client.set("key", b"value")))
            primary.start_server()
            cluster.settle()
    print(f"pause after the primary's Redis dies: median {statistics.median(pauses):.2f} s, most {max(pauses):.2f} s")


def redis_cluster(build):
    def responds(address, *command):
        try:
            return server(address).execute_command(*command)
        except redis.RedisError:
            return None

    with Cluster(build) as cluster:
        machines = [cluster.new_machine(number) for number in range(1, 7)]
        servers = {f"{m.host}:6379": m.spawn(*cluster.server_command(m), "--cluster-enabled", "yes",
                                             "--cluster-announce-ip", m.host) for m in machines}
        wait_for("Redis runs", lambda: all(responds(address, "PING") for address in servers))
        subprocess.run(["redis-cli", "--cluster", "create", *servers, "--cluster-replicas", "1", "--cluster-yes"],
                       stdout=subprocess.DEVNULL, check=True, timeout=120)

        def primary():
            return next((address for address in servers if responds(address, "SET", "key", "value")), None)
        wait_for("a replica is in sync", lambda: (address := primary()) and responds(address, "WAIT", 1, 500))
        kill(servers[primary()])
        print(f"the same pause in Redis Cluster: {seconds_of(lambda: wait_for('a replica takes over', primary)):.2f} s")


def growth(build):
    for partitions in 1024, 10240:
        with Cluster(build, f"cluster.partition_count={partitions}", "service.kv.timeout=10s") as cluster:
            *others, hook = Cluster.files
            cluster.files = [*others, cluster.directory / "hook.sh"]
            cluster.files[-1].write_text("#!/bin/sh\n")  # The first servers have no data to copy.
            cluster.files[-1].chmod(0o755)
            cluster.add(3, timeout=1200)
            cluster.files = Cluster.files
            for machine in cluster.machines:
                (machine.directory / "hook.sh").write_text(hook.read_text())
                batch = server(f"{machine.host}:6379").pipeline(transaction=False)
                for partition in range(partitions):
                    batch.hset(f"partition-{partition}", mapping={key: "0" * 140 for key in range(10)})
                batch.execute()
            seconds = seconds_of(lambda: cluster.add(timeout=1200))
            copies = len(server(f"{cluster.machines[3].host}:6379").keys("partition-*"))
            print(f"growth from 3 to 4 nodes with {partitions} partitions: {copies} copies in {seconds:.1f} s")


if __name__ == "__main__":
    parts = {part.__name__: part for part in (rates, planned, failover, redis_cluster, growth)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", default="build/release")
    parser.add_argument("--only", choices=parts, action="append")
    arguments = parser.parse_args()
    for name in arguments.only or parts:
        parts[name](arguments.build)
