"""Faults for any cluster of examples/common. Each takes a machine and a duration, and undoes itself at the end."""
import shutil
import signal
import sys
import time
from pathlib import Path

from network import CLIENTS, partitioned

sys.path.append(str(Path(__file__).resolve().parents[2] / "examples/common"))
from local_cluster import kill, wait_for  # noqa: E402


def restart_server(machine, seconds):
    machine.kill_server()
    time.sleep(seconds)
    machine.start_server()


def restart_server_quickly(machine, _):
    restart_server(machine, 0)


def freeze(send_signal, seconds):
    send_signal(signal.SIGSTOP)
    time.sleep(seconds)
    send_signal(signal.SIGCONT)


def freeze_server(machine, seconds):
    freeze(machine.signal_server, seconds)


def freeze_node(machine, seconds):
    freeze(machine.node.send_signal, seconds)


def kill_node(machine, seconds):
    kill(machine.node)
    time.sleep(seconds)
    machine.start_node()


def kill_machine(machine, seconds):
    machine.kill_server()
    kill_node(machine, seconds)
    machine.start_server()


def peers_of(machine):
    return [other.host for other in machine.cluster.machines if other is not machine]


def cut_off(machine, seconds):
    """The machine reaches no other machine, but clients still reach its node and its server."""
    with partitioned(machine, peers_of(machine)):
        time.sleep(seconds)


def cut_one_link(machine, seconds):
    with partitioned(machine, peers_of(machine)[:1]):
        time.sleep(seconds)


def unplug(machine, seconds):
    with partitioned(machine, [*peers_of(machine), CLIENTS]):
        time.sleep(seconds)


def undrain(machine):
    wait_for("the drain is over", lambda: machine.cli("undrain", machine.name, check=False))


def drain(machine, seconds):
    machine.cli("drain", machine.name, check=False)
    time.sleep(seconds)
    undrain(machine)


def cancel(machine, seconds):
    """Cancels the moves of a drain."""
    machine.cli("drain", machine.name, check=False)
    time.sleep(seconds / 10)
    machine.cli("rebalance", "cancel", check=False)
    time.sleep(seconds)
    undrain(machine)
    machine.cli("rebalance", check=False)


def cut_power(cluster):
    """Ends all processes. The nodes are frozen first, so that none sees another one fail."""
    for machine in cluster.machines:
        machine.node.send_signal(signal.SIGSTOP)
    for machine in cluster.machines:
        machine.kill()


def boot(machines, *flags):
    for machine in machines:
        machine.start_node()
    for machine in machines:
        machine.start_server(*flags)


def lose_all_nodes(cluster):
    """Kills the nodes and deletes their data. The servers keep running."""
    kill(*(machine.node for machine in cluster.machines))
    for machine in cluster.machines:
        shutil.rmtree(machine.directory / "data")


def start_all_nodes(cluster):
    for machine in cluster.machines:
        machine.start_node()
    first, count = cluster.machines[0], len(cluster.machines)
    wait_for("all hooks run", lambda: first.cli("stores", check=False).count(" running\n") == count)


def restore(cluster, backup):
    """Replaces all nodes from a file of `snapshot save`. The partitions then wait for `adopt` or `promote`."""
    lose_all_nodes(cluster)
    first = cluster.machines[0]
    first.cli("snapshot", "restore", str(backup), "--set", f"node.data_dir={first.directory}/data",
              "--set", f"node.id={first.name}", "--set", f"http.listen={first.address}")
    start_all_nodes(cluster)
