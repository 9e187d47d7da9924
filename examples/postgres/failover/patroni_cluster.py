"""Runs two Patroni pairs and PgBouncer, in namespaces in which the nodes are the system's name servers."""
from __future__ import annotations

import contextlib
import json
import os
import shutil
import signal
import string
import subprocess
import sys
from pathlib import Path

import psycopg2  # type: ignore

from postgres_cluster import DIRECT, PGBIN, Cluster, Machine, kill, signal_family, wait_for, without_root

HERE = Path(__file__).resolve().parent


def enter_namespaces() -> None:
    """Runs this program again with its own network, mounts and processes, or exits with 77 if that is not allowed."""
    if "PATRONI_EXAMPLE_NAMESPACES" in os.environ:
        return
    os.environ.update(PATRONI_EXAMPLE_NAMESPACES="1", PATH=f"{os.environ['PATH']}:/usr/sbin")
    if missing := [program for program in ("patroni", "pgbouncer", "ip") if not shutil.which(program)]:
        sys.exit(f"{missing[0]} was not found: run scripts/install-deps --patroni")
    os.execv(HERE / "in_namespaces.sh", ["in_namespaces.sh", *sys.orig_argv])


class Member(Machine):
    """A machine with Patroni, its PostgreSQL, and a node as its Consul agent."""

    def __init__(self, cluster: PatroniCluster, number: int, pair: str, letter: str) -> None:
        super().__init__(cluster, number)
        self.name = pair + letter
        shutil.copyfile(HERE / "agent.ini", self.directory / "node.ini")
        home = self.create_home()
        configuration = string.Template((HERE / "patroni.yml").read_text()).substitute(
            PAIR=pair, NODE=self.name, HOST=self.host, HOME=home, PGBIN=PGBIN, PASSWORD=cluster.password)
        # A killed server would leave the default kind of shared memory behind.
        (home / "patroni.yml").write_text(
            configuration.replace("parameters: {", "parameters: {dynamic_shared_memory_type: mmap, "))

    def start(self) -> None:
        self.start_node()
        wait_for(f"{self.name} has joined", lambda: self.get("/v1/kv?limit=1"))
        self.server = self.spawn(*self.as_server, str(shutil.which("patroni")), "postgres/patroni.yml")

    def kill_server(self) -> None:
        super().kill_server()
        with contextlib.suppress(FileNotFoundError):  # PostgreSQL is not a child of Patroni.
            signal_family(abs(int((self.data / "postmaster.pid").read_text().split()[0])), signal.SIGKILL)


class Pair(Machine):
    """The node that owns a pair's partitions. Its server is whichever member is the primary."""

    def __init__(self, cluster: PatroniCluster, number: int) -> None:
        super().__init__(cluster, number)
        self.name = f"pair-{number}"
        shutil.copyfile(HERE / "pair.ini", self.directory / "node.ini")
        self.install_hook()
        self.members = [Member(cluster, 10 * number + index, self.name, letter) for index, letter in enumerate("ab")]

    @property
    def server_host(self) -> str:
        return f"primary.{self.name}.service.consul"

    def primary(self) -> Member | None:
        try:
            rows = self.sql("SELECT host(inet_server_addr()) WHERE NOT pg_is_in_recovery()")
        except psycopg2.OperationalError:
            return None
        return next((member for member in self.members if (member.host,) in rows), None)

    def wait_for_standby(self) -> Member:
        """Returns the primary, as soon as Patroni would promote the other member in its place."""
        found: list[Member] = []

        def is_synchronous() -> bool:
            with DIRECT.open(f"http://{self.members[0].host}:8500/v1/kv/service/{self.name}/sync?raw") as response:
                state = json.load(response)
            if state.get("sync_standby") and (primary := self.primary()) and primary.name == state["leader"]:
                found.append(primary)
            return bool(found)
        wait_for(f"{self.name} has a synchronous standby", is_synchronous, 300)
        return found[0]


class PatroniCluster(Cluster):
    """Needs `enter_namespaces`. After `start`, both pairs run and are empty, and `adopt` is still to be called."""
    machines: list[Pair]  # type: ignore[assignment]

    def __init__(self, build: str | Path, *settings: str, partitions: int = 6) -> None:
        assert "PATRONI_EXAMPLE_NAMESPACES" in os.environ, "call enter_namespaces() first"
        super().__init__(build, "dns.listen={host}:53", *settings, partitions=partitions)
        self.machines = [Pair(self, 1), Pair(self, 2)]
        self.members = [member for pair in self.machines for member in pair.members]

    def __exit__(self, failure: object, *details: object) -> None:
        for member in self.members:
            if hasattr(member, "server") and member.server.poll() is None:
                member.kill_server()
                if failure:
                    lines = (member.directory / "env.log").read_text().splitlines()
                    print(f"-- Patroni of {member.name}", *lines[-15:], sep="\n", file=sys.stderr)
        super().__exit__(failure, *details)

    def start(self) -> None:
        servers = "".join(f"nameserver {pair.host}\n" for pair in self.machines)
        for name, text in ("resolv.conf", servers), ("nsswitch.conf", "passwd: files\nhosts: files dns\n"):
            (self.directory / name).write_text(text)
            subprocess.run(["mount", "--bind", self.directory / name, f"/etc/{name}"], check=True)
        for pair in self.machines:
            pair.start_node()
        for member in self.members:
            member.start()
        for pair in self.machines:
            pair.wait_for_standby()
            pair.sql(f"CREATE USER app PASSWORD '{self.password}'")
            pair.announce_start("--complete")  # Once is enough, because a pair never loses a commit.
        users = self.machines[0].directory / "userlist.txt"
        users.touch(0o600)
        users.write_text(f'"app" "{self.password}"\n')
        self._start_pgbouncer()

    def _start_pgbouncer(self) -> None:
        machine = self.machines[0]
        self.pgbouncer = machine.spawn(*without_root(machine.directory), "pgbouncer", HERE / "pgbouncer.ini")

    def locate(self, partition: str) -> str:
        return "host=127.0.0.1 port=6432"

    def disconnect_clients(self) -> None:
        kill(self.pgbouncer)
        self._start_pgbouncer()
