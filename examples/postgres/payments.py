"""Runs pgbench on each partition, and compares the commits that it has logged with the databases."""
from __future__ import annotations

import http.client
import itertools
import subprocess
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

import psycopg2  # type: ignore

from postgres_cluster import HERE, PGBIN, Cluster, Machine, wait_for

ACCOUNTS = 1000
PAYMENTS = f"--file={HERE}/payment.sql", "--define=number=0"


def create_database(machine: Machine, partition: str) -> None:
    machine.sql(f'CREATE DATABASE "{partition}" OWNER app')
    machine.sql(f"""
        CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
        CREATE TABLE ledger (id serial PRIMARY KEY, run int NOT NULL, number int NOT NULL);
        INSERT INTO accounts SELECT generate_series(1, {ACCOUNTS}), 0""", partition, "app")


def wait_for_writes(cluster: Cluster) -> None:
    first_count: dict[str, list[tuple[int]]] = {}
    waiting = list(cluster.partitions)

    def has_grown(partition: str) -> bool:
        try:
            count = cluster.owners()[partition].sql("SELECT count(*) FROM ledger", partition)
        except (KeyError, psycopg2.OperationalError):  # It is offline, or is moving again.
            return False
        return count > first_count.setdefault(partition, count)

    def have_grown() -> bool:
        time.sleep(0.25)
        waiting[:] = [partition for partition in waiting if not has_grown(partition)]
        return not waiting
    wait_for("all partitions take writes", have_grown)


class Commit(NamedTuple):
    time: float
    run: int
    number: int


class Pgbench:
    """Writes during a `with` statement. Like any client, it looks up its server again only after an error."""

    def __init__(self, cluster: Cluster, *options: str, retry_after: float = 0.25) -> None:
        self.cluster, self.options, self.retry_after = cluster, options, retry_after
        self.commits: dict[str, list[Commit]] = {partition: [] for partition in cluster.partitions}
        self.runs, self.stopped = itertools.count(), threading.Event()
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def __enter__(self) -> Pgbench:
        self.stopped.clear()
        self.pool = ThreadPoolExecutor(len(self.commits))
        self.writers = [self.pool.submit(self._write, partition) for partition in self.commits]
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        def have_stopped() -> bool:
            if failure:
                for process in list(self.processes.values()):
                    process.kill()
            else:  # A signal would lose the end of pgbench's log.
                self.cluster.disconnect_clients()
            return all(writer.done() for writer in self.writers)
        self.stopped.set()
        wait_for("pgbench has stopped", have_stopped)
        self.pool.shutdown()
        for writer in self.writers:
            writer.result()

    def _write(self, partition: str) -> None:
        while not self.stopped.wait(self.retry_after):
            try:
                server = self.cluster.locate(partition)
            except (OSError, http.client.HTTPException):  # That node is down.
                continue
            if server:
                self._run(partition, server, next(self.runs))

    def _run(self, partition: str, server: str, run: int) -> None:
        prefix = self.cluster.directory / f"pgbench-{run}"
        database = f"{server} dbname={partition} user=app keepalives_idle=2 keepalives_interval=2"
        process = self.processes[partition] = subprocess.Popen(
            [PGBIN / "pgbench", "--no-vacuum", "--time=600", "--log", f"--log-prefix={prefix}", f"--define=run={run}",
             *self.options, database], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        process.wait()
        log = prefix.with_suffix(f".{process.pid}")
        if log.exists() and process.returncode >= 0:
            for number, line in enumerate(log.read_text().splitlines(), start=1):
                seconds, microseconds = map(int, line.split()[4:6])
                self.commits[partition].append(Commit(seconds + microseconds / 1e6, run, number))
            log.unlink()

    def confirmed(self) -> int:
        return sum(map(len, self.commits.values()))

    def audit(self) -> list[str]:
        """Returns what is wrong with the payments. A commit whose response was lost may be there, but only once."""
        faults, owners = [], self.cluster.owners()
        for partition, commits in self.commits.items():
            ledger = Counter(owners[partition].sql("SELECT run, number FROM ledger", partition))
            accounts, total = owners[partition].sql("SELECT count(*), sum(balance) FROM accounts", partition)[0]
            if not commits:
                faults.append(f"{partition}: pgbench has committed nothing")
            if lost := sum((commit.run, commit.number) not in ledger for commit in commits):
                faults.append(f"{partition}: {lost} commits are lost")
            if repeated := ledger.total() - len(ledger):
                faults.append(f"{partition}: {repeated} commits were applied twice")
            if (accounts, total) != (ACCOUNTS, ledger.total()):
                faults.append(f"{partition}: {accounts} accounts hold {total} after {ledger.total()} payments")
        return faults
