"""Calls the PostgreSQL hook as a node would, on two real servers without nodes.

The servers run the first PostgreSQL in PATH, or Debian's. TEST_TARGET_PGBIN names other programs for the second one.
The hook uses the programs of its target, or those in TEST_HOOK_PGBIN. TEST_HOOK_PYTHON can give it another libpq.
"""
import contextlib
import itertools
import os
import re
import subprocess
import unittest
from pathlib import Path

from example import HOOK
from postgres_cluster import PGBIN, Cluster, wait_for

NUMBERS = itertools.count()
BY_DUMP = "SELECT lo_create(0)"
PYTHON = [os.environ["TEST_HOOK_PYTHON"], "-B"] if "TEST_HOOK_PYTHON" in os.environ else []


def is_awaited(cursor, table):
    """Autovacuum also waits for locks, so only the hook's sessions count."""
    cursor.execute("""
        SELECT pg_stat_clear_snapshot();
        SELECT FROM pg_locks l, pg_stat_get_activity(l.pid) a
        WHERE relation = %s::regclass AND NOT granted AND starts_with(a.application_name, 'clusterkit ')""", [table])
    return cursor.rowcount


def major_version(machine):
    return int(machine.sql("SHOW server_version_num")[0][0]) // 10000


class HookCalls(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cluster = cls.enterClassContext(Cluster("unused"))
        cls.a, cls.b = cluster.add_server(), cluster.add_server(Path(os.environ.get("TEST_TARGET_PGBIN", PGBIN)))
        for machine in cluster.machines:
            machine.sql("ALTER SYSTEM SET fsync = off")
            machine.sql("ALTER SYSTEM SET max_prepared_transactions = 1")
            machine.shut_down()
            machine.as_server.insert(2, f"LOCPATH={cluster.directory}")  # This follows `env -i`.
            machine.run_server()

    def setUp(self):
        self.name = f"partition-{next(NUMBERS)}"
        self.create(self.a)

    def create(self, machine):
        machine.sql(f'CREATE DATABASE "{self.name}" OWNER app ENCODING LATIN1 LOCALE "C" TEMPLATE template0')
        self.client(machine, "CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1)")

    def client(self, machine, statements="SELECT id FROM items ORDER BY id"):
        return [row[0] for row in machine.sql(statements, self.name, "app")]

    def start(self, call, epoch, target, source=None, reason="move", hook=HOOK, variables=None, **fields):
        fields = {"NODE": target.name, "REPLICATION_FACTOR": "1",
                  **({"SOURCE_NODE": source.name} if source else {}), **fields}
        fields |= {"EVENT_TYPE": f"partition_{call}", "EVENT_EPOCH": str(epoch), "PARTITION": self.name,
                   "TARGET": f"{target.host}:5432"}
        if source:
            fields.update(SOURCE=f"{source.host}:5432", REASON=reason)
        environment = {"PATH": os.environ.get("TEST_HOOK_PGBIN", str(target.programs)), "PGUSER": "postgres",
                       "PGPASSFILE": os.environ["PGPASSFILE"], **(variables or {}),
                       **{f"CLUSTERKIT_{name}": value for name, value in fields.items()}}
        process = self.enterContext(subprocess.Popen(
            [*PYTHON, hook], cwd=target.directory, env=environment,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(process.kill)
        return process

    def finish(self, process, status=0):
        output = process.communicate(timeout=180)[0]
        self.assertEqual(process.returncode, status, output)
        self.assertNotIn("Traceback", output)
        return output

    def call(self, *arguments, **fields):
        return self.finish(self.start(*arguments, **fields))

    def refused(self, *arguments, **fields):
        return self.finish(self.start(*arguments, **fields), 1)

    @contextlib.contextmanager
    def held_copy(self, epoch, **fields):
        """Holds a copy from a to b after its dump, and before its subscription."""
        with self.b.connect() as connection:
            cursor = connection.cursor()
            cursor.execute("BEGIN; LOCK pg_subscription IN SHARE MODE")
            process = self.start("copy", epoch, self.b, self.a, **fields)
            self.wait_while_running(process, "the copy subscribes", lambda: is_awaited(cursor, "pg_subscription"))
            yield process

    def assert_states(self, at_a, at_b):
        """Also asserts that nothing of a move is left."""
        for machine, state in (self.a, at_a), (self.b, at_b):
            names = [name for name in machine.databases() if name.split(".")[0] == self.name]
            self.assertEqual(names, {"open": [self.name], "closed": [f"{self.name}.closed"], None: []}[state])
            for name in names:
                self.assertEqual([], machine.sql("""
                    SELECT pubname FROM pg_publication UNION SELECT subname FROM pg_subscription
                    UNION SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical'
                    UNION SELECT nspname FROM pg_namespace WHERE nspname ~ 'clusterkit'""", name))

    def assert_equal_copies(self):
        def dump(machine):
            text = subprocess.check_output([self.b.programs / "pg_dump", "--create", "-h", machine.host,
                                            "-U", "postgres", f"{self.name}.closed"], encoding="latin1")
            if self.a.programs != self.b.programs:  # From version 16, the text of a view omits needless table names.
                text = re.sub(r"(SELECT .*?)\w+\.", r"\1", text)
            return sorted(line for line in text.splitlines()
                          if not line.startswith(("\\restrict", "\\unrestrict", "-- Dumped")))
        self.assert_states("closed", "closed")
        self.assertEqual(dump(self.a), dump(self.b))

    def wait_while_running(self, process, what, condition):
        def holds():
            self.assertIsNone(process.poll(), process.returncode is not None and process.stdout.read())
            return condition()
        wait_for(what, holds)

    @contextlib.contextmanager
    def undisturbed_client(self):
        """Yields a cursor at a, and asserts that it is still connected afterward."""
        with self.a.connect(self.name, "app") as connection:
            yield connection.cursor()
            connection.cursor().execute("SELECT")

    @contextlib.contextmanager
    def held_pause(self, epoch, **fields):
        """Holds a copy from a to b after it has disconnected the clients, and before it renames the source."""
        self.call("open", epoch, self.a)  # This creates the hook's tables.
        with self.a.connect() as connection:
            cursor = connection.cursor()
            cursor.execute("BEGIN; LOCK clusterkit.histories IN SHARE MODE")
            process = self.start("copy", epoch, self.b, self.a, **fields)
            self.wait_while_running(process, "the pause has begun", lambda: is_awaited(cursor, "clusterkit.histories"))
            yield process
