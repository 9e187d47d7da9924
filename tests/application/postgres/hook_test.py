"""hook_test.py [TEST...]: calls the PostgreSQL hook as a node would, on two real servers without nodes."""
import contextlib
import itertools
import os
import signal
import subprocess
import unittest

from example import HOOK
from postgres_cluster import PGBIN, Cluster, wait_for

NUMBERS = itertools.count()

SCHEMA = '''
    CREATE SCHEMA "odd %s";
    CREATE TABLE "odd %s"."no key" ("a ""b" float8, day date, twice float8 GENERATED ALWAYS AS ("a ""b" * 2) STORED);
    CREATE UNLOGGED TABLE unlogged (id serial PRIMARY KEY);
    CREATE TABLE deferred (id int PRIMARY KEY DEFERRABLE);
    CREATE TABLE ranges (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, long text, n int) PARTITION BY RANGE (id);
    CREATE TABLE rest PARTITION OF ranges DEFAULT;
    CREATE TABLE parent (id int UNIQUE);
    CREATE TABLE child (id int PRIMARY KEY REFERENCES parent (id) ON DELETE CASCADE);
    CREATE SEQUENCE unused;
    CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS
        'BEGIN INSERT INTO public.unlogged DEFAULT VALUES; RETURN NULL; END';
    CREATE TRIGGER audit AFTER INSERT ON items FOR EACH ROW EXECUTE FUNCTION audit();
    INSERT INTO deferred VALUES (1); INSERT INTO parent VALUES (1); INSERT INTO child VALUES (1);
    INSERT INTO ranges (long) SELECT string_agg(md5(g::text), '') FROM generate_series(1, 1000) g'''
WRITES = '''
    INSERT INTO "odd %s"."no key" VALUES (pi(), '2020-03-04'); UPDATE "odd %s"."no key" SET day = day + 1;
    INSERT INTO items VALUES (2); DELETE FROM items WHERE id = 1; UPDATE deferred SET id = 2;
    UPDATE ranges SET n = 1; INSERT INTO ranges (long) VALUES ('é'); SELECT setval('unused', 7, false)'''


class Hook(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cluster = cls.enterClassContext(Cluster("unused"))
        cls.a, cls.b = cluster.add_server(), cluster.add_server()
        for machine in cluster.machines:  # No test stops a server.
            machine.sql("ALTER SYSTEM SET fsync = off")
            machine.sql("ALTER SYSTEM SET max_prepared_transactions = 1")
            machine.shut_down()
            machine.as_server.insert(2, f"LOCPATH={cluster.directory}")  # This follows `env -i`.
            machine.run_server()

    def setUp(self):
        self.name = f"partition-{next(NUMBERS)}"
        self.create(self.a)

    def create(self, machine):
        machine.sql(f'CREATE DATABASE "{self.name}" OWNER app ENCODING LATIN1 TEMPLATE template0')
        self.client(machine, "CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1)")

    def client(self, machine, statements="SELECT id FROM items ORDER BY id"):
        return [row[0] for row in machine.sql(statements, self.name, "app")]

    def start(self, call, epoch, target, source=None, reason="move"):
        fields = {"EVENT_TYPE": f"partition_{call}", "EVENT_EPOCH": str(epoch), "PARTITION": self.name,
                  "TARGET": f"{target.host}:5432"}
        if source:
            fields.update(SOURCE=f"{source.host}:5432", REASON=reason)
        environment = {"PATH": str(PGBIN), "PGUSER": "postgres", "PGPASSFILE": os.environ["PGPASSFILE"],
                       **{f"CLUSTERKIT_{name}": value for name, value in fields.items()}}
        process = self.enterContext(
            subprocess.Popen([HOOK], env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(process.kill)
        return process

    def finish(self, process, status=0):
        output = process.communicate(timeout=180)[0]
        self.assertEqual(process.returncode, status, output)
        self.assertNotIn("Traceback", output)
        return output

    def call(self, *arguments):
        return self.finish(self.start(*arguments))

    def refused(self, *arguments):
        return self.finish(self.start(*arguments), 1)

    @contextlib.contextmanager
    def held_copy(self, epoch):
        """Holds a copy from a to b after its dump, and before its subscription."""
        with self.b.connect() as connection:
            cursor = connection.cursor()
            cursor.execute("BEGIN; LOCK pg_subscription IN SHARE MODE")
            process = self.start("copy", epoch, self.b, self.a)

            def is_waiting():
                self.assertIsNone(process.poll(), process.returncode is not None and process.stdout.read())
                cursor.execute("SELECT FROM pg_locks WHERE relation = 'pg_subscription'::regclass AND NOT granted")
                return cursor.rowcount
            wait_for("the copy subscribes", is_waiting)
            yield process

    def assert_states(self, at_a, at_b):
        """Also asserts that nothing of a move is left."""
        for machine, state in (self.a, at_a), (self.b, at_b):
            names = [name for name in machine.databases() if name.split(".")[0] == self.name]
            self.assertEqual(names, {"open": [self.name], "closed": [f"{self.name}.closed"], None: []}[state])
            for name in names:
                self.assertEqual([], machine.sql("""
                    SELECT pubname FROM pg_publication UNION SELECT subname FROM pg_subscription
                    UNION SELECT slot_name FROM pg_replication_slots
                    UNION SELECT nspname FROM pg_namespace WHERE nspname ~ 'clusterkit'""", name))

    def assert_equal_copies(self):
        def dump(machine):
            text = subprocess.check_output([PGBIN / "pg_dump", "--create", "-h", machine.host, "-U", "postgres",
                                            f"{self.name}.closed"], encoding="latin1")
            return sorted(line for line in text.splitlines() if "restrict " not in line)  # That key is random.
        self.assert_states("closed", "closed")
        self.assertEqual(dump(self.a), dump(self.b))

    def test_copies_everything_when_clients_write_during_the_move(self):
        self.client(self.a, SCHEMA)
        database = f'DATABASE "{self.name}"'
        self.a.sql(f"""
            ALTER {database} SET search_path = public, "odd %s"; ALTER {database} SET datestyle = 'SQL, DMY';
            ALTER {database} SET extra_float_digits = -5; ALTER ROLE app IN {database} SET my.tenant = 'it''s';
            ALTER {database} CONNECTION LIMIT 9; REVOKE CONNECT ON {database} FROM PUBLIC;
            GRANT CONNECT ON {database} TO pg_monitor WITH GRANT OPTION; COMMENT ON {database} IS '100 %'""")
        with self.a.connect(self.name) as superuser:
            with self.held_copy(2) as copy:
                self.client(self.a, WRITES)
                self.client(self.a, "VACUUM ANALYZE items")
                superuser.cursor().execute("BEGIN; INSERT INTO items VALUES (3)")
            self.assertEqual(self.finish(copy), "")
            self.assertRaises(superuser.Error, superuser.cursor().execute, "COMMIT")
        self.assert_equal_copies()
        self.call("open", 3, self.b)
        self.call("drop", 3, self.a)
        self.assert_states(None, "open")
        self.assertEqual(self.client(self.b), [2])

    def test_dumps_when_the_schema_changes_during_the_move(self):
        changes = {"ALTER TABLE items ALTER id TYPE int USING id + 10": "schema has changed",
                   "ALTER TABLE items ADD n int; INSERT INTO items VALUES (2, 2)": "subscription has failed",
                   "SELECT lo_from_bytea(0, 'large')": "schema has changed"}
        for epoch, (change, reason) in zip(itertools.count(2, 2), changes.items()):
            with self.held_copy(epoch) as copy:
                self.client(self.a, change)
            self.assertIn(reason, self.finish(copy))
            self.assert_equal_copies()
            self.call("open", epoch + 1, self.a)
            self.call("drop", epoch + 1, self.b)

    def test_dumps_when_a_trigger_would_fire_twice(self):
        self.client(self.a, f"{SCHEMA}; ALTER TABLE items ENABLE ALWAYS TRIGGER audit")
        self.assertIn("by dump: a trigger", self.call("copy", 2, self.b, self.a))
        self.assert_equal_copies()

    def test_leaves_the_source_open_and_no_slot_when_the_target_lacks_a_role(self):
        self.a.sql("CREATE ROLE reader; GRANT SELECT ON items TO reader", self.name)
        for way in "SELECT 'by replication'", "CREATE MATERIALIZED VIEW by_dump AS SELECT 1":
            self.client(self.a, way)
            self.assertIn('role "reader" does not exist', self.refused("copy", 2, self.b, self.a).splitlines()[-1])
            self.assert_states("open", None)

    def test_leaves_the_source_open_and_no_slot_when_the_restore_fails(self):
        self.client(self.a, f"ALTER TABLE items ADD CONSTRAINT only_here CHECK (inet_server_addr() = '{self.a.host}')")
        for way in "SELECT 'by replication'", "CREATE MATERIALIZED VIEW by_dump AS SELECT 1":
            self.client(self.a, way)
            self.assertIn("only_here", self.refused("copy", 2, self.b, self.a).splitlines()[-1])
            self.assert_states("open", None)

    def test_leaves_no_slot_when_a_killed_move_is_abandoned(self):
        with self.held_copy(2) as copy:
            copy.kill()
        wait_for("the orphaned subscription runs", lambda: self.a.sql("SELECT 1 FROM pg_stat_replication"))
        self.call("open", 3, self.a)
        self.assertEqual(self.a.slots(), [])
        self.call("drop", 3, self.b)
        self.assert_states("open", None)

    def test_cannot_close_the_source_when_it_resumes_after_a_cancel(self):
        with self.held_copy(2) as copy:
            copy.send_signal(signal.SIGSTOP)
        self.call("open", 3, self.a)
        copy.send_signal(signal.SIGCONT)
        self.finish(copy, 1)
        self.assert_states("open", None)

    def test_cannot_reopen_the_source_when_a_repetition_has_finished(self):
        with self.held_copy(2) as copy:
            copy.send_signal(signal.SIGSTOP)
        self.call("copy", 2, self.b, self.a)
        copy.send_signal(signal.SIGCONT)
        self.finish(copy, 1)
        self.call("copy", 2, self.b, self.a)
        self.assert_equal_copies()

    def test_refuses_late_calls_when_the_partition_has_returned(self):
        self.call("copy", 2, self.b, self.a)
        self.call("open", 3, self.b)
        self.client(self.b, "INSERT INTO items VALUES (2)")
        self.call("copy", 4, self.a, self.b)
        for late in ("drop", 3, self.a), ("open", 3, self.b), ("copy", 2, self.b, self.a):
            self.assertIn("is outdated", self.refused(*late))
        self.assert_states("closed", "closed")
        self.call("open", 5, self.a)
        self.assertEqual(self.client(self.a), [1, 2])

    def test_keeps_the_newest_copy_when_it_recovers(self):
        self.call("copy", 1, self.a, self.b, "recovery")
        self.assert_states("open", None)
        self.call("copy", 2, self.b, self.a)
        self.call("open", 3, self.a)
        self.client(self.a, "INSERT INTO items VALUES (2)")
        self.call("copy", 4, self.a, self.b, "recovery")
        self.assert_states("open", "closed")
        self.call("copy", 5, self.b, self.a, "recovery")
        self.call("open", 6, self.b)
        self.assertEqual(self.client(self.b), [1, 2])

    def test_keeps_both_when_two_servers_have_unrelated_databases(self):
        self.create(self.b)
        for reason in "move", "recovery":
            self.assertIn("cannot be merged", self.refused("copy", 2, self.b, self.a, reason))
        self.assertIn("is open", self.refused("drop", 3, self.b))
        self.assert_states("open", "open")

    def test_changes_nothing_when_the_call_cannot_be_right(self):
        self.refused("copy", 2, self.a, self.a)
        self.assertIn("no such database", self.refused("copy", 2, self.a, self.b))
        self.assertIn("no such database", self.refused("open", 2, self.b))
        self.assert_states("open", None)

    def test_refuses_to_move_when_the_user_has_a_slot(self):
        self.a.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')", self.name)
        self.assertIn("slot or subscription feed", self.refused("copy", 2, self.b, self.a))
        self.a.sql("SELECT pg_drop_replication_slot('feed')")
        self.assert_states("open", None)

    def test_refuses_to_move_when_the_user_creates_a_slot_during_the_move(self):
        with self.held_copy(2) as copy:
            self.a.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')", self.name)
        try:
            self.assertIn("slot or subscription feed", self.finish(copy, 1))
        finally:
            self.a.sql("SELECT pg_drop_replication_slot('feed')")
        self.assert_states("open", None)

    def test_keeps_clients_connected_when_the_target_lacks_a_role(self):
        self.client(self.a, "CREATE MATERIALIZED VIEW by_dump AS SELECT 1")
        for use in ("GRANT SELECT ON items TO guest", f'GRANT CONNECT ON DATABASE "{self.name}" TO guest',
                    f'ALTER ROLE guest IN DATABASE "{self.name}" SET work_mem = 1024'):
            with self.a.connect(self.name) as client:
                client.cursor().execute(f"CREATE ROLE guest; {use}")
                self.assertIn('role "guest" does not exist', self.refused("copy", 2, self.b, self.a))
                client.cursor().execute("DROP OWNED BY guest; DROP ROLE guest")

    def test_leaves_the_source_open_when_a_transaction_is_prepared(self):
        self.client(self.a, "CREATE TABLE no_key (id int)")
        with self.held_copy(2) as copy:
            self.client(self.a, "BEGIN; LOCK no_key; INSERT INTO items VALUES (2); PREPARE TRANSACTION 'order'")
        self.assertIn("prepared transaction 'order'", self.finish(copy, 1))
        self.assert_states("open", None)
        with self.a.connect(self.name) as client:  # The next attempt must not disconnect it.
            self.assertIn("prepared transaction 'order'", self.refused("copy", 2, self.b, self.a))
            client.cursor().execute("COMMIT PREPARED 'order'")
        self.assertEqual(self.client(self.a), [1, 2])

    def test_keeps_text_when_the_database_sets_a_client_encoding(self):
        self.client(self.a, f"""
            CREATE TABLE no_key AS SELECT 'é'; ALTER DATABASE "{self.name}" SET client_encoding = UTF8""")
        self.assertEqual(self.call("copy", 2, self.b, self.a), "")
        self.assert_equal_copies()

    def test_keeps_amounts_when_the_servers_format_money_differently(self):
        locale = self.a.cluster.directory / "es_AR"  # It has the dollar sign of the C locale, but a decimal comma.
        if subprocess.run(["localedef", "-i", "es_AR", "-f", "ISO-8859-1", locale], umask=0o022).returncode:
            self.skipTest("the sources of the locales are not installed")
        self.b.sql("ALTER ROLE postgres SET lc_monetary = 'es_AR'")
        self.addCleanup(self.b.sql, "ALTER ROLE postgres RESET lc_monetary")
        self.client(self.a, "ALTER TABLE items ADD price money DEFAULT 1234.56")
        with self.held_copy(2) as copy:
            self.client(self.a, "INSERT INTO items VALUES (2)")
        self.assertEqual(self.finish(copy), "")
        self.call("open", 3, self.b)
        self.assertEqual(self.client(self.b, "SELECT price::numeric::text FROM items"), ["1234.56"] * 2)

    def test_copies_the_owner_and_empty_privileges_when_they_change_during_the_move(self):
        database = f'DATABASE "{self.name}"'
        with self.held_copy(2) as copy:
            self.a.sql(f"ALTER {database} OWNER TO postgres; REVOKE ALL ON {database} FROM PUBLIC, postgres")
        self.assertEqual(self.finish(copy), "")
        self.assert_equal_copies()

    def test_empties_a_table_without_a_key_before_the_pause(self):
        self.client(self.a, "CREATE TABLE no_key AS SELECT 1")
        with self.held_copy(2) as copy:
            [scratch] = [name for name in self.b.databases() if name.startswith(f"{self.name}.")]
            self.assertEqual(self.b.sql("TABLE no_key", scratch), [])
        self.assertEqual(self.finish(copy), "")
        self.assert_equal_copies()

    def test_dumps_when_a_table_without_a_key_violates_an_unvalidated_constraint(self):
        self.client(self.a, "CREATE TABLE no_key AS SELECT 0 AS n; ALTER TABLE no_key ADD CHECK (n > 0) NOT VALID")
        self.assertRegex(self.call("copy", 2, self.b, self.a), "by dump: .*no_key")
        self.assert_equal_copies()

    def test_dumps_when_the_user_publishes_a_table_without_a_key(self):
        self.client(self.a, "CREATE TABLE no_key AS SELECT 1; CREATE PUBLICATION feed FOR TABLE no_key")
        self.assertRegex(self.call("copy", 2, self.b, self.a), "by dump: .*no_key")
        for machine in self.a, self.b:
            machine.sql("DROP PUBLICATION feed", f"{self.name}.closed")
        self.assert_equal_copies()


if __name__ == "__main__":
    unittest.main()
