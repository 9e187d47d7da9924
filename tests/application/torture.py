"""torture.py BUILD [FAULTS [SEED]]: strikes two of four machines with Redis at a time, while clients read and write.

After every 20 faults it cuts the power, and halfway it restores all nodes from a backup. It runs in network namespaces
of its own, and exits with 1 if a read is stale or an in-sync owner lacks a confirmed write."""
import random
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import faults
from load import Cluster, Writers, wait_for
from network import Networked, enter_namespace

RECORDING_HOOK = '#!/bin/sh\necho $(env | grep ^CLUSTERKIT_) >>../calls\nexec ../real-hook.sh\n'


class TorturedCluster(Networked, Cluster):
    keeps_data = False  # Except after a power cut, a server starts empty.

    def __exit__(self, failure, *rest):
        try:
            for command in ["check", "nodes", "rebalance show"] if failure and self.machines else []:
                print(self.machines[0].cli(*command.split(), check=False))
        finally:
            super().__exit__(failure, *rest)

    def new_machine(self, number):
        machine = super().new_machine(number)
        hook = machine.directory / "hook.sh"
        hook.rename(hook.with_name("real-hook.sh"))
        hook.write_text(RECORDING_HOOK)
        hook.chmod(0o755)
        hook.with_name("calls").touch()
        return machine

    def server_command(self, machine):
        log = machine.directory / "appendonlydir"
        if log.exists() and not self.keeps_data:
            shutil.rmtree(log)
        # The network is not loopback. Without syncs, Redis never postpones a write to its log.
        return [*super().server_command(machine), "--protected-mode", "no", "--appendonly", "yes",
                "--appendfsync", "no"]


def late_hooks(machine, seconds):
    """Runs earlier calls again, as if they had hung until now: the last drops, and a sample of all."""
    calls = (machine.directory / "calls").read_text().splitlines()
    late = [call for call in calls if "partition_drop" in call][-8:]
    late += random.Random(seconds).sample(calls, min(len(calls), 4))
    for call in late:
        subprocess.run([*machine.launcher, "env", *call.split(), machine.directory / "real-hook.sh"],
                       stderr=subprocess.DEVNULL)
        time.sleep(seconds / len(late))


FAULTS = [faults.restart_server, faults.restart_server_quickly, faults.freeze_server, faults.freeze_node,
          faults.kill_node, faults.kill_machine, faults.cut_off, faults.cut_one_link, faults.unplug, faults.drain,
          faults.cancel, late_hooks]


def is_back(machine):
    machine.get("/v1/kv?limit=1")  # The read is linearizable.
    return machine.get("/readyz") and machine.get(f"/v1/nodes/{machine.name}")["status"] == "active"


def recover(cluster):
    wait_for("all nodes are back", lambda: all(map(is_back, cluster.machines)))
    # A new leader does not hold back the nodes that have failed often, which would take minutes.
    wait_for("another node leads", lambda: cluster.machines[0].cli("transfer", check=False))
    cluster.settle()


def cut_power(cluster, choices):
    """All machines but one return, and must serve every partition without a command."""
    late, *others = choices.sample(cluster.machines, len(cluster.machines))
    print(f"power cut, without {late.name}", flush=True)
    faults.cut_power(cluster)
    cluster.keeps_data = True
    faults.boot(others, "--complete")
    client = cluster.client(60)
    for number in range(100):
        client.set(f"after-the-cut-{number}", b"served")
    faults.boot([late], "--complete")
    cluster.keeps_data = False
    recover(cluster)


def main(build, count="200", seed=""):
    seed, rounds = seed or str(int(time.time())), (int(count) + 1) // 2
    choices, settings = random.Random(int(seed)), ["cluster.partition_count=12", "rebalance.grace=2s"]
    with TorturedCluster(build, *settings) as cluster, ThreadPoolExecutor() as pool:
        cluster.add(4)
        writers, backup = Writers(cluster, 3, timeout=2), cluster.directory / "backup"
        cluster.machines[0].cli("snapshot", "save", str(backup))
        for number in range(rounds):
            pairs, done = zip(choices.sample(FAULTS, 2), choices.sample(cluster.machines, 2)), 2 * number + 2
            strikes = [(fault, victim, choices.uniform(0, 3.5)) for fault, victim in pairs]
            print(done, *(f"{fault.__name__}({victim.name})" for fault, victim, _ in strikes), flush=True)
            with writers:
                for strike in [pool.submit(*strike) for strike in strikes]:
                    strike.result()
                recover(cluster)
                if number % 10 == 0:
                    cut_power(cluster, choices)
                if number == rounds // 2:
                    print("restore", flush=True)
                    faults.restore(cluster, backup)
                    cluster.machines[0].cli("promote", "--all", "--lose-writes")
                    recover(cluster)
            if writers.wrong_keys():
                break
    print(f"seed {seed}: {len(writers.lost)} keys lost a write and {len(writers.stale)} had a stale read, "
          f"in {writers.acknowledged} writes, {writers.reads} reads and {done} faults")
    return int(bool(writers.lost or writers.stale) or not writers.acknowledged)


if __name__ == "__main__":
    enter_namespace()
    sys.exit(main(*sys.argv[1:]))
