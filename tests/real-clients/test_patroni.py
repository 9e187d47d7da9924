"""Two PostgreSQL servers under Patroni: one is the primary, never two."""

import glob
import os
import shutil
import signal
import threading
import time
import unittest

import psycopg2
from cluster import Cluster, eventually, free_ports

CONFIG = """
scope: demo
name: pg{number}
restapi: {{listen: "127.0.0.1:{rest}", connect_address: "127.0.0.1:{rest}"}}
consul: {{host: "127.0.0.1:{consul}", register_service: true}}
bootstrap:
  dcs: {{ttl: 20, loop_wait: 1, retry_timeout: 3, maximum_lag_on_failover: 1048576,
         postgresql: {{use_pg_rewind: true, parameters: {{fsync: "off", wal_log_hints: "on"}}}}}}
  initdb: [{{encoding: UTF8}}, data-checksums]
  pg_hba: ["local all all trust", "host all all 127.0.0.1/32 trust", "host replication all 127.0.0.1/32 trust"]
postgresql:
  listen: 127.0.0.1:{port}
  connect_address: 127.0.0.1:{port}
  data_dir: {folder}/data
  bin_dir: {programs}
  pgpass: {folder}/pgpass
  authentication: {{superuser: {{username: postgres, password: a}}, replication: {{username: repl, password: b}}}}
  parameters: {{unix_socket_directories: "{folder}"}}
"""


class Watcher(threading.Thread):
    """Looks at both servers all the time; remembers a moment at which both took writes."""

    def __init__(self, ports):
        super().__init__(daemon=True)
        self.ports, self.ended, self.looks, self.fault = ports, threading.Event(), 0, None

    def run(self):
        while not self.ended.wait(0.02):
            self.looks += 1
            # The first one is asked again behind the other: else one that has just stepped down would count.
            order = [*self.ports, self.ports[0]]
            if all(takes_writes(port) for port in order):
                self.fault = f"both were primaries at {time.strftime('%H:%M:%S')}"


def takes_writes(port):
    try:
        connection = psycopg2.connect(f"host=127.0.0.1 port={port} user=postgres dbname=postgres connect_timeout=1")
    except psycopg2.Error:
        return False
    try:
        with connection.cursor() as cursor:
            cursor.execute("SELECT NOT pg_is_in_recovery() AND current_setting('transaction_read_only') = 'off'")
            return cursor.fetchone()[0]
    except psycopg2.Error:
        return False
    finally:
        connection.close()


class Patroni(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)
        ports = free_ports(4)
        self.postgres, self.rest = dict(enumerate(ports[:2], 1)), dict(enumerate(ports[2:], 1))
        self.patroni = {}
        for number in (1, 2):
            self.start(number)
        self.watcher = Watcher(list(self.postgres.values()))

    def start(self, number):
        directory = f"{self.cluster.folder}/pg{number}"
        os.makedirs(directory, mode=0o700, exist_ok=True)
        user = {}
        if os.getuid() == 0:  # PostgreSQL refuses to run as root
            shutil.chown(directory, "postgres", "postgres")
            user = {"user": "postgres", "group": "postgres", "extra_groups": []}
        config = CONFIG.format(
            number=number,
            rest=self.rest[number],
            port=self.postgres[number],
            consul=self.cluster.consul[number],
            folder=directory,
            programs=sorted(glob.glob("/usr/lib/postgresql/*/bin"))[-1],
        )
        path = self.cluster.write(f"patroni{number}.yml", config)
        self.patroni[number] = self.cluster.run(f"patroni{number}", "patroni", path, cwd=directory, **user)

    def primary(self):
        found = [number for number, port in self.postgres.items() if takes_writes(port)]
        return found[0] if len(found) == 1 else None

    def query(self, number, text):
        connection = psycopg2.connect(host="127.0.0.1", port=self.postgres[number], user="postgres", dbname="postgres")
        connection.autocommit = True
        with connection.cursor() as cursor:
            cursor.execute(text)
            rows = cursor.fetchall() if cursor.description else None
        connection.close()
        return rows

    def replicates(self, number):
        """The other one has its copy and follows. While it makes that copy, it has another name."""
        rows = self.query(number, "SELECT application_name FROM pg_stat_replication WHERE state = 'streaming'")
        return rows == [(f"pg{3 - number}",)]

    def fail_over(self, number):
        """Patroni and its primary are killed; the other one takes over, and the first comes back as a replica."""
        other = 3 - number
        with open(f"{self.cluster.folder}/pg{number}/data/postmaster.pid", encoding="utf-8") as file:
            postmaster = int(file.readline())
        self.patroni[number].kill()
        os.kill(postmaster, signal.SIGKILL)  # it has a session of its own
        eventually(lambda: self.primary() == other, 60, f"pg{other} takes over")
        self.query(other, f"INSERT INTO story VALUES ({other})")
        self.start(number)
        eventually(lambda: self.replicates(other), 60, f"pg{number} is a replica")

    def healthy_services(self, node):
        return {one["Service"]["Port"] for one in self.cluster.ask("health/service/demo?passing", node=node)}

    def test_fails_over_and_back_without_two_primaries(self):
        first = eventually(self.primary, 60, "there is a primary")
        other = 3 - first
        self.watcher.start()
        eventually(lambda: self.replicates(first), 60, "there is a replica")
        self.query(first, "CREATE TABLE story (by int)")
        self.fail_over(first)
        self.cluster.lead(3)
        self.cluster.kill(3)
        # Longer than the primary may be without its lock.
        end = time.monotonic() + 25
        while time.monotonic() < end:
            self.assertNotEqual(self.primary(), first, "the death of a node is no reason to fail over")
            time.sleep(0.2)
        self.assertEqual(self.primary(), other)
        self.fail_over(other)
        self.assertEqual(self.query(first, "SELECT by FROM story ORDER BY by"), [(1,), (2,)])
        eventually(lambda: self.healthy_services(first) == set(self.postgres.values()), what="both are registered")
        self.watcher.ended.set()
        self.watcher.join()
        self.assertGreater(self.watcher.looks, 100)
        self.assertIsNone(self.watcher.fault)


if __name__ == "__main__":
    unittest.main()
