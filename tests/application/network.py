"""Gives each machine of a cluster (examples/common) a network namespace, so that a test can partition the network.

The test itself, with its clients, is on the bridge that connects the machines. Nothing leads out of that network."""
import contextlib
import itertools
import os
import subprocess
import sys

NETWORK = "10.77.0"
CLIENTS = f"{NETWORK}.254"
TABLES = itertools.count()


def enter_namespace():
    """Runs this program again as root of new namespaces, or exits with 77 (skipped) if that is not allowed."""
    if "TORTURE_NETWORK" in os.environ:
        return
    os.environ["PATH"] += ":/usr/sbin"
    unshare = ["unshare", "--user", "--map-root-user", "--net"]
    if subprocess.run([*unshare, "sh", "-c", "ip link add type bridge && ip link add type veth"]).returncode:
        print("skipped: this machine allows no network namespaces")
        sys.exit(77)
    os.execvp("unshare", [*unshare, "env", "TORTURE_NETWORK=1", sys.executable, "-B", *sys.argv])


def ip(*commands, launcher=()):
    subprocess.run([*launcher, "ip", "-batch", "-"], input="\n".join(commands) + "\n", text=True, check=True)


class Networked:
    """This is a mixin that precedes a Cluster class. A program can have one such cluster, after enter_namespace()."""

    def choose_network(self):
        assert "TORTURE_NETWORK" in os.environ, "call enter_namespace() first"
        # Without a fixed MAC address, a bridge takes the lowest one of its ports.
        ip("link set lo up", "link add hub address 02:00:00:00:00:01 type bridge", f"address add {CLIENTS}/24 dev hub",
           "link set hub up")
        self.settings += ("cluster.access=open",)  # The test is not on a member's machine.
        return NETWORK

    def new_machine(self, number):
        machine = super().new_machine(number)
        holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"],
                                  stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.processes.append(holder)
        holder.stdout.readline()  # The namespace exists now.
        machine.launcher = ["nsenter", f"--net=/proc/{holder.pid}/ns/net"]
        ip(f"link add {machine.name} type veth peer name eth0 netns {holder.pid}",
           f"link set {machine.name} master hub up")
        ip("link set lo up", f"address add {machine.host}/24 dev eth0", "link set eth0 up", launcher=machine.launcher)
        return machine


@contextlib.contextmanager
def partitioned(machine, hosts):
    """Drops all packets between the machine and these addresses. Several partitions may overlap."""
    table, others = f"table ip cut{next(TABLES)}", ", ".join(hosts)
    rules = (f"chain i {{ type filter hook input priority 0; ip saddr {{ {others} }} drop; }}; "
             f"chain o {{ type filter hook output priority 0; ip daddr {{ {others} }} drop; }};")
    subprocess.run([*machine.launcher, "nft", f"{table} {{ {rules} }}"], check=True)
    try:
        yield
    finally:
        subprocess.run([*machine.launcher, "nft", f"delete {table}"], check=True)
