"""Runs several machines on loopback addresses. Each has a node, and a PostgreSQL that requires passwords."""
from __future__ import annotations

import contextlib
import os
import random
import secrets
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import psycopg2  # type: ignore

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "common"))
import local_cluster  # noqa: E402

DIRECT, kill, wait_for = local_cluster.DIRECT, local_cluster.kill, local_cluster.wait_for
NOBODY = 65534


def find_programs() -> Path:
    initdb = shutil.which("initdb") or max(Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=None)
    if not initdb:
        sys.exit("initdb was not found: install PostgreSQL 15 or newer, or add its programs to PATH")
    return Path(initdb).resolve().parent


PGBIN = find_programs()


def children_of(pid: int) -> list[int]:
    children: list[int] = []
    for thread in Path(f"/proc/{pid}/task").glob("*"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # The thread has ended.
            children += map(int, (thread / "children").read_text().split())
    return children


def signal_family(pid: int, number: int) -> None:
    """Signals a process and its descendants, which have their own process groups."""
    with contextlib.suppress(ProcessLookupError, FileNotFoundError):
        os.kill(pid, signal.SIGSTOP)  # It must not start further children meanwhile.
        for child in children_of(pid):
            signal_family(child, number)
        os.kill(pid, number)


def without_root(directory: Path) -> list[str]:
    """PostgreSQL refuses to run as root. Returns a command prefix for another user, who then owns the directory."""
    if os.getuid() != 0:
        return []
    try:
        os.chown(directory, NOBODY, NOBODY)
    except OSError:  # This is a user namespace that has only root.
        return ["unshare", f"--map-user={NOBODY}"]
    return ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups"]


class Machine(local_cluster.Machine):
    """After `install`, a machine has a running server with the roles `postgres` and `app`, and no node yet."""
    programs = PGBIN

    @property
    def server_host(self) -> str:
        return self.host

    def install_hook(self) -> None:
        (self.directory / "hook").mkdir(0o755)
        for file in HERE.glob("hook/*.py"):
            shutil.copyfile(file, self.directory / "hook" / file.name).chmod(0o755)

    def create_home(self) -> Path:
        """Returns a directory for the user under whom the server runs."""
        self.directory.chmod(0o755)
        home = self.directory / "postgres"
        home.mkdir(0o700)
        self.as_server, self.data = ["env", "-i", *without_root(home)], home / "data"
        return home

    def install(self, password: str) -> None:
        self.install_hook()
        home = self.create_home()
        (home / "password").write_text(password)
        (home / "password").chmod(0o644)
        subprocess.run([*self.as_server, self.programs / "initdb", "--no-sync", "--username=postgres",
                        "--pwfile=password", "--auth=scram-sha-256", "--encoding=UTF8", self.data],
                       cwd=home, stdout=subprocess.DEVNULL, check=True)
        (self.data / "pg_hba.conf").write_text("host all,replication all samenet scram-sha-256\n")
        shutil.copyfile(HERE / "postgresql.conf", self.data / "postgresql.conf")
        self.run_server()
        self.sql(f"CREATE USER app PASSWORD '{password}'")

    def run_server(self) -> None:
        command: list[str | Path] = [*self.as_server, self.programs / "postgres", "-D", self.data, "-h", self.host,
                                     "-k", "", "--dynamic_shared_memory_type=mmap"]
        self.server = self.spawn(*command)

        def is_ready() -> bool:
            if self.server.poll() is not None:  # It refuses to start until all of a killed server has exited.
                self.server = self.spawn(*command)
            return subprocess.run([PGBIN / "pg_isready", "-q", "-h", self.host, "-U", "postgres"]).returncode == 0
        wait_for(f"PostgreSQL runs on {self.name}", is_ready)

    def announce_start(self, *flags: str) -> None:
        self.cli("service", "starting", "db", *flags)

    @property
    def marker(self) -> Path:
        """PostgreSQL's tools take this file for a temporary one, and leave it out of their copies."""
        return self.data / "global/pgsql_tmp.clusterkit"

    def start_server(self, *flags: str) -> None:
        self.announce_start(f"--marker={self.marker}", *flags)  # PostgreSQL keeps every commit on disk.
        self.run_server()

    def signal_server(self, number: int) -> None:
        signal_family(self.server.pid, number)

    def kill_server(self) -> None:
        self.signal_server(signal.SIGKILL)
        self.server.wait()

    def kill_node_and_hooks(self) -> None:
        signal_family(self.node.pid, signal.SIGKILL)
        self.node.wait()

    def shut_down(self) -> None:
        if hasattr(self, "node") and self.node.poll() is None:
            self.kill_node_and_hooks()
        if hasattr(self, "server") and self.server.poll() is None:
            self.signal_server(signal.SIGCONT)
            self.server.send_signal(signal.SIGQUIT)  # Unlike SIGKILL, this frees the shared memory.
            self.server.wait()

    def connect(self, database: str = "postgres", user: str = "postgres") -> contextlib.closing[Any]:
        connection = psycopg2.connect(host=self.server_host, dbname=database, user=user)
        connection.autocommit = True
        return contextlib.closing(connection)

    def sql(self, statements: str, database: str = "postgres", user: str = "postgres") -> list[Any]:
        with self.connect(database, user) as connection:
            cursor = connection.cursor()
            cursor.execute(statements)
            return list(cursor) if cursor.description else []

    def databases(self) -> list[str]:
        return sorted(name for name, in self.sql("SELECT datname FROM pg_database WHERE datname LIKE 'partition-%'"))

    def slots(self) -> list[str]:
        return [name for name, in self.sql("SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical'")]


class Cluster(local_cluster.Cluster):
    service = "db"
    files = [HERE / "node.ini"]
    machines: list[Machine]  # type: ignore[assignment]

    def __init__(self, build: str | Path, *settings: str, partitions: int = 6) -> None:
        super().__init__(build, f"cluster.partition_count={partitions}", *settings)
        self.partitions = [f"partition-{number}" for number in range(partitions)]
        self.seeds, self.password = self.seeds[:1], secrets.token_hex(16)
        self.directory.chmod(0o711)
        passwords = self.directory / "pgpass"
        passwords.touch(0o600)
        passwords.write_text(f"*:*:*:*:{self.password}\n")
        for name in [name for name in os.environ if name.startswith("PG")]:  # They are meant for other servers.
            del os.environ[name]
        os.environ.update(PGBIN=str(PGBIN), PGPASSFILE=str(passwords), PGCONNECT_TIMEOUT="30")

    def __exit__(self, failure: object, *details: object) -> None:
        for machine in self.machines:
            machine.shut_down()
        super().__exit__(failure, *details)

    def new_machine(self, number: int) -> Machine:
        return Machine(self, number)

    def add_server(self, programs: Path = PGBIN) -> Machine:
        self.machines.append(self.new_machine(len(self.machines) + 1))
        self.machines[-1].programs = programs
        self.machines[-1].install(self.password)
        return self.machines[-1]

    def bootstrap(self) -> None:
        """Starts a cluster beside the first server, which has all databases and keeps running."""
        self.machines[0].start_node()
        self.machines[0].announce_start("--complete", f"--marker={self.machines[0].marker}")
        self.adopt()

    def adopt(self) -> None:
        """Ends the setup. The cluster finds each database, on whichever server it is."""
        first = self.machines[0]
        wait_for("all hooks run", lambda: first.cli("stores").count(" running\n") == len(self.machines))
        first.cli("adopt")
        self.wait_until_spread()

    def add(self, count: int = 1, timeout: float = 300) -> None:
        new = [self.add_server() for _ in range(count)]
        for machine in new:
            machine.shut_down()
            machine.start_node()
        for machine in new:
            machine.start_server()
        self.wait_until_spread(timeout)

    def wait_until_spread(self, timeout: float = 300) -> None:
        wait_for("all machines have partitions",
                 lambda: len(set(self.owners().values())) == min(len(self.machines), len(self.partitions)), timeout)
        self.settle(timeout)

    def owners(self, asked: Machine | None = None) -> dict[str, Machine]:
        partitions = (asked or self.machines[0]).get("/cluster")["cluster"]["partition_map"]["partitions"]
        return {name: machine for name, partition in partitions.items()
                for machine in self.machines if machine.name == partition["primary_node"]}

    def locate(self, partition: str) -> str | None:
        """Returns the parameters with which a client reaches the partition's server, if it has one."""
        owner = self.owners(random.choice(self.machines)).get(partition)
        return f"host={owner.host}" if owner else None

    def disconnect_clients(self) -> None:
        for machine in self.machines:
            machine.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app'")

    def settle(self, timeout: float = 300) -> None:
        """Waits until nothing moves, and each partition is open at its owner."""
        def is_open() -> bool:
            time.sleep(0.25)  # Each connection costs the server a process.
            owners = self.owners()
            return all(name in owners and name in owners[name].databases() for name in self.partitions)
        first = self.machines[0]
        wait_for("all partitions are open", lambda: first.get("/health/detailed")["cluster"]["status"] == "healthy"
                 and first.get("/v1/rebalance")["state"] == "idle" and is_open(), timeout)

    def move(self, partition: str, target: Machine) -> None:
        target.cli("move", partition, target.name)
        wait_for(f"{partition} has moved", lambda: self.owners().get(partition) is target, 600)
        self.settle()
