"""schemas_test.py [TEST...]: tests that the PostgreSQL hook copies every kind of object, online where it can."""
import itertools
import subprocess
import unittest

from hook_calls import HookCalls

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


class Schemas(HookCalls):
    def assert_moves_online(self, schema, writes):
        self.client(self.a, schema)
        with self.held_copy(2) as copy:
            self.client(self.a, writes)
        self.assertEqual(self.finish(copy), "")
        self.assert_equal_copies()

    def copied(self, query):
        return self.b.sql(query, f"{self.name}.closed")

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
        self.client(self.a, "CREATE MATERIALIZED VIEW one AS SELECT 1")
        changes = {"GRANT SELECT ON one TO PUBLIC": "schema has changed",
                   "ALTER TABLE items ALTER id TYPE int USING id + 10": "schema has changed",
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

    def test_stays_online_when_materialized_views_are_refreshed(self):
        self.assert_moves_online("""
            CREATE TABLE no_key AS SELECT 10 AS id;
            CREATE VIEW middle AS SELECT 0 AS id;
            CREATE MATERIALIZED VIEW total AS SELECT sum(id) FROM middle;
            CREATE MATERIALIZED VIEW ids AS SELECT id, 'long'::text FROM (TABLE items UNION TABLE no_key) rows;
            CREATE OR REPLACE VIEW middle AS SELECT id FROM ids;
            CREATE UNIQUE INDEX ON total (sum); CREATE INDEX ON ids (id);
            CREATE MATERIALIZED VIEW untouched AS TABLE items; CREATE MATERIALIZED VIEW emptied AS TABLE items""", """
            INSERT INTO items VALUES (2); INSERT INTO no_key VALUES (20);
            REFRESH MATERIALIZED VIEW ids; REFRESH MATERIALIZED VIEW CONCURRENTLY total;
            REFRESH MATERIALIZED VIEW emptied WITH NO DATA""")
        self.assertEqual(self.copied("SELECT * FROM total, untouched"), [(33, 1)])

    def test_stays_online_when_temporary_objects_come_and_go(self):
        temporary = """
            CREATE TEMP TABLE cart (id serial PRIMARY KEY, note text DEFAULT '' CHECK (id > 0));
            ALTER TABLE cart ADD n int; CREATE INDEX ON cart (n); COMMENT ON TABLE cart IS 'mine'; TRUNCATE cart;
            CREATE TEMP VIEW joined AS SELECT FROM cart, items; ANALYZE cart"""
        with self.a.connect(self.name, "app") as early, self.a.connect(self.name, "app") as late:
            early.cursor().execute(temporary)
            with self.held_copy(2) as copy:
                late.cursor().execute(f"{temporary}; INSERT INTO items VALUES (2)")
            self.assertEqual(self.finish(copy), "")
        self.assert_equal_copies()

    def test_stays_online_when_row_security_is_forced(self):
        self.assert_moves_online("""
            CREATE TABLE no_key AS SELECT 1; INSERT INTO items VALUES (-1);
            ALTER TABLE no_key ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
            ALTER TABLE items ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
            CREATE POLICY tenant ON items USING (id > 0);
            CREATE MATERIALIZED VIEW visible AS TABLE items""", "UPDATE items SET id = 2")
        self.assertEqual(self.copied("TABLE visible"), [(1,)])

    def test_fails_when_the_rows_of_a_materialized_view_depend_on_the_session(self):
        self.client(self.a, """
            ALTER TABLE items ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
            CREATE POLICY tenant ON items USING (id = current_setting('app.tenant', true)::int);
            CREATE MATERIALIZED VIEW visible AS TABLE items WITH NO DATA""")
        with self.undisturbed_client() as client:
            with self.held_copy(2) as copy:
                client.execute("SET app.tenant = 1; REFRESH MATERIALIZED VIEW visible")
            self.assertIn("row-level security", self.finish(copy, 1))
            self.assertRegex(self.refused("copy", 2, self.b, self.a), "row-level security.*visible")
            client.execute("REFRESH MATERIALIZED VIEW visible WITH NO DATA")
        self.assertEqual(self.call("copy", 2, self.b, self.a), "")
        self.assert_equal_copies()

    def test_stays_online_when_tables_have_generated_columns(self):
        kinds = {"plain": "STORED, PRIMARY KEY (n)", "in_key": "STORED PRIMARY KEY", "whole_row": "STORED"}
        if self.a.sql("SELECT true WHERE current_setting('server_version_num')::int >= 180000"):
            kinds["computed"] = "VIRTUAL, PRIMARY KEY (n)"
        self.assert_moves_online(
            "".join(f"CREATE TABLE {table} (n int, twice int GENERATED ALWAYS AS (2 * n) {kind});"
                    f"INSERT INTO {table} VALUES (1), (2);" for table, kind in kinds.items())
            + "ALTER TABLE whole_row REPLICA IDENTITY FULL",
            "".join(f"DELETE FROM {table} WHERE n = 1; UPDATE {table} SET n = 3;" for table in kinds))

    def test_stays_online_with_postgis_topology(self):
        if not self.b.sql("SELECT name FROM pg_available_extensions WHERE name = 'postgis_topology'"):
            self.skipTest("PostGIS is not installed")
        self.a.sql(f'DROP DATABASE "{self.name}" (FORCE)')
        self.a.sql(f'CREATE DATABASE "{self.name}"')  # PostGIS needs UTF-8.
        self.a.sql("CREATE EXTENSION postgis_topology CASCADE; SELECT topology.CreateTopology('roads')", self.name)
        with self.held_copy(2) as copy:
            self.a.sql("SELECT TopoGeo_AddLineString('roads', 'LINESTRING(0 0, 1 1)')", self.name)
        self.assertEqual(self.finish(copy), "")
        self.assert_equal_copies()

    def test_lets_clients_update_a_table_whose_key_they_drop_during_the_move(self):
        with self.held_copy(2) as copy:
            self.client(self.a, "ALTER TABLE items DROP CONSTRAINT items_pkey; UPDATE items SET id = 2")
        self.assertIn("schema has changed", self.finish(copy))
        self.assert_equal_copies()


if __name__ == "__main__":
    unittest.main()
