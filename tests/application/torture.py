"""torture.py BUILD [FAULTS [SEED]]: strikes two of four machines with Redis at a time, while clients write and delete.

It runs in a network namespace of its own, and exits with 1 if an in-sync owner lacks an acknowledged write."""
import os
import random
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from load import Cluster, Writers, kill, wait_for


def restart_redis(machine, seconds):
    kill(machine.server)
    time.sleep(seconds)
    machine.start_server()


def restart_redis_quickly(machine, _):
    restart_redis(machine, 0)


def freeze(process, seconds):
    process.send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    process.send_signal(signal.SIGCONT)


def freeze_redis(machine, seconds):
    freeze(machine.server, seconds)


def freeze_node(machine, seconds):
    freeze(machine.node, seconds)


def kill_node(machine, seconds):
    kill(machine.node)
    time.sleep(seconds)
    machine.start_node()


def kill_machine(machine, seconds):
    kill(machine.server)
    kill_node(machine, seconds)
    machine.start_server()


def cut_off(machine, seconds):
    """The node hears nothing from the others, but clients still reach it and its Redis."""
    rules = f"ip daddr {machine.host} tcp dport 9080 drop; ip saddr {machine.host} tcp sport 9080 drop;"
    subprocess.run(["nft", f"table ip {machine.name} {{ chain c {{ type filter hook output priority 0; {rules} }}; }}"],
                   check=True)
    time.sleep(seconds)
    subprocess.run(["nft", f"delete table ip {machine.name}"], check=True)


def drain(machine, seconds):
    machine.cli("drain", machine.name, check=False)
    time.sleep(seconds)
    wait_for("the drain is over", lambda: machine.cli("undrain", machine.name, check=False))


FAULTS = [restart_redis, restart_redis_quickly, freeze_redis, freeze_node, kill_node, kill_machine, cut_off, drain]


def main(build, faults="200", seed=""):
    seed = seed or str(int(time.time()))
    choices = random.Random(int(seed))
    with Cluster(build, "cluster.partition_count=12", "rebalance.grace=2s") as cluster, ThreadPoolExecutor() as pool:
        cluster.add(4)
        writers = Writers(cluster, 4, timeout=2)
        for done in range(2, int(faults) + 2, 2):
            pairs = zip(choices.sample(FAULTS, 2), choices.sample(cluster.machines, 2))
            strikes = [(fault, victim, choices.uniform(0, 3.5)) for fault, victim in pairs]
            print(done, *(f"{fault.__name__}({victim.name})" for fault, victim, _ in strikes), flush=True)
            with writers:
                for strike in [pool.submit(*strike) for strike in strikes]:
                    strike.result()
                # A new leader does not hold back the nodes that have failed often, which would take minutes.
                wait_for("all nodes are back", lambda: all(is_back(machine) for machine in cluster.machines))
                wait_for("another node leads", lambda: cluster.machines[0].cli("transfer", check=False))
                cluster.settle()
            if writers.wrong_keys():
                break
    print(f"seed {seed}: {len(writers.wrong)} keys are wrong after {writers.acknowledged} writes and {done} faults")
    return int(bool(writers.wrong) or not writers.acknowledged)


def is_back(machine):
    machine.get("/v1/kv?limit=1")  # The read is linearizable.
    return machine.get("/readyz") and machine.get(f"/v1/nodes/{machine.name}")["status"] == "active"


if __name__ == "__main__":
    if "TORTURE_NETWORK" not in os.environ:
        unshare = ["unshare", "--user", "--map-root-user", "--net"]
        if subprocess.run([*unshare, "true"]).returncode:
            print("skipped: this machine allows no network namespaces")
            sys.exit(77)
        os.execvp("unshare", [*unshare, "env", "TORTURE_NETWORK=1", sys.executable, "-B", *sys.argv])
    os.environ["PATH"] += ":/usr/sbin"
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    sys.exit(main(*sys.argv[1:]))
