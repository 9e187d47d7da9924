"""torture.py BUILD [FAULTS [SEED]]: strikes three of four machines with PostgreSQL during each move, under pgbench.

It exits with 1 if a commit is lost or applied twice, if a partition stays closed, or if a move leaves anything behind.
With TEST_RELEASED_HOOK, every second machine runs that hook.
"""
import os
import random
import signal
import subprocess
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from example import HOOK
import faults
from network import Networked, enter_namespace
from payments import PAYMENTS, Pgbench, create_database, wait_for_writes
from postgres_cluster import Cluster, children_of, signal_family, wait_for

# Of this many rounds, one restores the cluster, and two cut the power of all machines.
ROUNDS_PER_CYCLE = 12
# Each line of the file `calls` has the environment of one call.
RECORDING_HOOK = """#!/bin/sh
echo $(/usr/bin/env) >>../calls
exec "{hook}"
"""


class RecordedCluster(Networked, Cluster):
    def add_server(self):
        machine = super().add_server()
        machine.hook = os.environ.get("TEST_RELEASED_HOOK", HOOK) if len(self.machines) % 2 else HOOK
        (machine.directory / "hook/hook.py").write_text(RECORDING_HOOK.format(hook=machine.hook))
        (machine.directory / "calls").touch()
        machine.paused_hooks = []
        return machine

    def resume_hooks(self):
        for machine in self.machines:
            while machine.paused_hooks:
                signal_family(machine.paused_hooks.pop(), signal.SIGCONT)

    def __exit__(self, failure, *details):
        self.resume_hooks()
        if failure and self.machines:
            print(self.machines[0].cli("check", check=False))
        super().__exit__(failure, *details)


def calls_of(machine):
    return [dict(word.split("=", 1) for word in line.split() if "=" in word)
            for line in (machine.directory / "calls").read_text().splitlines()]


def repeat_old_calls(machine, seconds):
    """Runs recent calls again, as a slow webhook or a proxy's retry would."""
    calls = calls_of(machine)
    for kind in "partition_drop", "partition_open", "partition_copy":
        for call in [call for call in calls if call.get("CLUSTERKIT_EVENT_TYPE") == kind][-2:]:
            subprocess.run([*machine.launcher, "env", *map("=".join, call.items()), machine.hook],
                           cwd=machine.directory, capture_output=True, timeout=300)
        time.sleep(seconds / 3)


def outlive_node(machine, seconds):
    """Pauses the running hooks and restarts their node. The hooks continue during the next move."""
    machine.node.send_signal(signal.SIGSTOP)
    for pid in children_of(machine.node.pid):
        if is_hook(machine, pid):
            signal_family(pid, signal.SIGSTOP)
            machine.paused_hooks.append(pid)
    faults.kill_node(machine, seconds / 4)


def is_hook(machine, pid):
    with open(f"/proc/{pid}/cmdline") as command:
        return str(machine.hook) in command.read()


def kill_machine(machine, seconds):
    machine.kill_node_and_hooks()
    faults.kill_machine(machine, seconds)


def cancel(machine, _):
    machine.cli("rebalance", "cancel", check=False)


FAULTS = [faults.restart_server, faults.restart_server_quickly, faults.freeze_server, faults.freeze_node,
          faults.kill_node, kill_machine, faults.cut_off, faults.cut_one_link, faults.unplug, faults.drain, cancel,
          repeat_old_calls, outlive_node]

# The faults begin when the source shows that the move has reached one of these stages.
RENAMED = "NOT EXISTS (SELECT FROM pg_database WHERE datname = %(partition)s)"
STAGES = {
    "copying": "EXISTS (SELECT FROM pg_replication_slots WHERE database = %(partition)s)",
    "closing": "EXISTS (SELECT FROM pg_database WHERE datname = %(partition)s AND NOT datallowconn)",
    "closed": RENAMED,
}


def insist(machine, *command):
    wait_for(f"'{' '.join(command)}' succeeds", lambda: machine.cli(*command, check=False))


def begin_move(partition, source, target, stage):
    with source.connect() as connection:
        cursor = connection.cursor()

        def has_reached_stage():
            cursor.execute(f"SELECT {STAGES[stage]} OR {RENAMED}", {"partition": partition})
            return cursor.fetchone()[0]
        insist(source, "move", partition, target.name)
        wait_for(f"{partition} is {stage}", has_reached_stage)


def heal(cluster):
    def is_back(machine):
        machine.get("/v1/kv?limit=1")  # The read is linearizable.
        return machine.get(f"/v1/nodes/{machine.name}")["status"] == "active"
    wait_for("all nodes are back", lambda: all(map(is_back, cluster.machines)))
    # A new leader does not hold back the nodes that have failed often, which would take minutes.
    insist(cluster.machines[0], "transfer")
    cluster.machines[0].cli("rebalance", check=False)
    cluster.settle()


def cut_power(cluster, choices):
    """Kills everything at once. The machines return in any order, nodes before servers, and one only much later."""
    for machine in cluster.machines:
        signal_family(machine.node.pid, signal.SIGSTOP)
    for machine in cluster.machines:
        machine.kill_server()
        machine.kill_node_and_hooks()
    *early, late = choices.sample(cluster.machines, len(cluster.machines))
    for machine in early:
        machine.start_node()
    for machine in choices.sample(early, len(early)):
        time.sleep(choices.uniform(0, 2))
        machine.start_server()

    def early_machines_serve():
        time.sleep(0.25)
        owners = cluster.owners(early[0])
        return len(owners) == len(cluster.partitions) and all(
            owner is late or name in owner.databases() for name, owner in owners.items())
    wait_for("the partitions of the returned machines are open", early_machines_serve)
    late.start_node()
    late.start_server()


def run_round(cluster, choices, number):
    """Strikes during one move, and returns the names of the faults."""
    restores, cuts_power = number % ROUNDS_PER_CYCLE == 1, number % ROUNDS_PER_CYCLE in (2, 8)
    partition, stage = choices.choice(cluster.partitions), choices.choice(list(STAGES))
    first, source, backup = cluster.machines[0], cluster.owners()[partition], cluster.directory / "backup"
    target, bystander = choices.sample([machine for machine in cluster.machines if machine is not source], 2)
    print(f"{partition} is {stage} from {source.name} to {target.name}:", end=" ", flush=True)
    if restores:
        backup.unlink(missing_ok=True)
        insist(first, "snapshot", "save", str(backup))
    begin_move(partition, source, target, stage)
    cluster.resume_hooks()
    if restores:
        command = choices.choice([["adopt"], ["promote", "--all", "--lose-writes"]])
        print("restore and", command[0], flush=True)
        faults.restore(cluster, backup)
        insist(first, *command)
        return ["restore"]
    if cuts_power:
        print("power cut", flush=True)
        cut_power(cluster, choices)
        return ["cut_power"]

    def strike(fault, victim, delay, seconds):
        time.sleep(delay)
        fault(victim, seconds)
    strikes = [(fault, victim, choices.choice([0, choices.random()]), choices.uniform(0, 6))
               for fault, victim in zip(choices.sample(FAULTS, 3), [source, target, bystander])]
    print(*(f"{fault.__name__}({victim.name})" for fault, victim, *_ in strikes), flush=True)
    with ThreadPoolExecutor(len(strikes)) as pool:
        for result in [pool.submit(strike, *arguments) for arguments in strikes]:
            result.result()
    return [fault.__name__ for fault, *_ in strikes]


def leftovers(cluster):
    owners = cluster.owners()
    return [f"{name} is left on {machine.name}" for machine in cluster.machines
            for name in machine.slots() + machine.databases() if owners.get(name) is not machine]


def main(build, count="200", seed=""):
    seed = seed or str(int(time.time()))
    print("seed", seed)
    choices, done, rounds = random.Random(int(seed)), Counter(), 0
    with RecordedCluster(build, "rebalance.grace=2s", "sink.shards.max_backoff=2s", partitions=4) as cluster:
        first = cluster.add_server()
        for partition in cluster.partitions:
            create_database(first, partition)
        first.sql("SELECT lo_create(0)", "partition-0")  # It moves by dump.
        first.sql("ALTER TABLE ledger DROP CONSTRAINT ledger_pkey", "partition-1")  # It is copied during the pause.
        cluster.bootstrap()
        with Pgbench(cluster, *PAYMENTS, "--rate=20", retry_after=0.5) as pgbench:
            cluster.add(3)
            cluster.adopt()  # Until then, the new servers keep the copies of abandoned moves.
            while done.total() < int(count):
                print(done.total(), end=" ")
                done.update(run_round(cluster, choices, rounds))
                heal(cluster)
                wait_for_writes(cluster)
                rounds += 1
            cluster.resume_hooks()
            deadline = time.monotonic() + 60
            while (wrong := leftovers(cluster)) and time.monotonic() < deadline:
                time.sleep(0.5)
        cluster.settle()
        wrong += pgbench.audit()
        done.update(call["CLUSTERKIT_EVENT_TYPE"] for machine in cluster.machines for call in calls_of(machine))
    print(", ".join(f"{times} {name}" for name, times in sorted(done.items())))
    print("\n".join(wrong) or f"none of {pgbench.confirmed()} commits was lost or applied twice")
    return int(bool(wrong))


if __name__ == "__main__":
    enter_namespace()
    sys.exit(main(*sys.argv[1:]))
