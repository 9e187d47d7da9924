"""hook_test.py [TEST...]: tests calls of the PostgreSQL hook that fail, repeat or arrive late."""
import signal
import unittest

from hook_calls import BY_DUMP, HookCalls, is_awaited, wait_for


class Calls(HookCalls):
    def test_leaves_the_source_open_and_no_slot_when_the_target_lacks_a_role(self):
        self.a.sql("CREATE ROLE reader; GRANT SELECT ON items TO reader", self.name)
        for way in "SELECT 'by replication'", BY_DUMP:
            self.client(self.a, way)
            self.assertIn('role "reader" does not exist', self.refused("copy", 2, self.b, self.a).splitlines()[-1])
            self.assert_states("open", None)

    def test_keeps_clients_connected_and_leaves_no_slot_when_the_restore_fails(self):
        self.client(self.a, f"ALTER TABLE items ADD CONSTRAINT only_here CHECK (inet_server_addr() = '{self.a.host}')")
        with self.undisturbed_client():
            self.assertIn("only_here", self.refused("copy", 2, self.b, self.a).splitlines()[-1])
        self.assert_states("open", None)

    def test_closes_again_only_when_the_rows_of_a_failed_dump_can_be_restored(self):
        self.client(self.a, f"ALTER TABLE items ADD CHECK (inet_server_addr() = '{self.a.host}'); {BY_DUMP}")
        self.assertIn("by dump", self.refused("copy", 2, self.b, self.a))  # The trial has copied no rows.
        with self.undisturbed_client():
            self.assertIn("items_check", self.refused("copy", 2, self.b, self.a, EVENT_ATTEMPT="2"))
        self.assert_states("open", None)
        self.client(self.a, "ALTER TABLE items DROP CONSTRAINT items_check; INSERT INTO items VALUES (2)")
        self.call("copy", 2, self.b, self.a, EVENT_ATTEMPT="3")
        self.assert_equal_copies()

    def test_keeps_clients_connected_when_the_schema_of_a_dump_cannot_be_restored(self):
        self.client(self.a, f"""
            CREATE FUNCTION hidden(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1';
            CREATE FUNCTION wrapper(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT public.hidden($1)';
            CREATE INDEX ON items (wrapper(id)); DROP FUNCTION hidden; {BY_DUMP}""")
        with self.undisturbed_client():
            self.assertIn("hidden", self.refused("copy", 2, self.b, self.a))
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

    def test_drops_no_database_that_another_node_has_closed_for_its_move(self):
        cluster = {"CLUSTER_ID": "aaaaaaaa00000001"}
        with self.held_copy(2, **cluster) as copy:
            self.assertIn(f"recorded for {self.a.name}", self.refused("drop", 2, self.a, NODE="alias", **cluster))
        self.finish(copy)
        self.assertIn(f"recorded for {self.a.name}", self.refused("drop", 3, self.a, NODE="alias", **cluster))
        self.assert_states("closed", "closed")
        self.call("drop", 3, self.a, **cluster)

    def test_closes_nothing_on_a_server_that_another_node_has_claimed_until_the_operator_decides(self):
        cluster = {"CLUSTER_ID": "bbbbbbbb00000001"}
        self.assertIn("is open", self.refused("drop", 2, self.a, NODE="alias", **cluster))
        error = self.refused("copy", 2, self.b, self.a, **cluster)
        self.assert_states("open", None)
        self.assertIn(f"recorded for {self.a.name}", self.refused("drop", 2, self.a, NODE="alias", **cluster))
        self.a.sql(error.split("run there:")[1])
        self.call("copy", 2, self.b, self.a, **cluster)
        self.call("open", 3, self.a, NODE="of-a-new-cluster", CLUSTER_ID="cccccccc00000001")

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
        self.client(self.a, BY_DUMP)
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

    def test_refuses_a_second_copy_before_it_closes_anything(self):
        with self.undisturbed_client():
            self.assertIn("replication_factor is 2", self.refused("copy", 2, self.b, self.a, REPLICATION_FACTOR="2"))
            self.call("open", 2, self.a, REPLICATION_FACTOR="2")
        self.assert_states("open", None)

    def test_keeps_clients_connected_when_the_target_refuses_a_setting(self):
        self.a.sql(f"""INSERT INTO pg_db_role_setting SELECT oid, 0, '{{removed_in_the_next_version=on}}'
                       FROM pg_database WHERE datname = '{self.name}'""")
        with self.undisturbed_client() as client:
            for way in "SELECT 'by replication'", BY_DUMP:
                client.execute(way)
                self.assertIn("removed_in_the_next_version", self.refused("copy", 2, self.b, self.a))

    def test_disconnects_clients_only_once_when_the_switch_itself_fails(self):
        self.call("drop", 1, self.b)
        self.b.sql("ALTER TABLE clusterkit.histories ADD CONSTRAINT no_space CHECK (false) NOT VALID")
        try:
            self.assertIn("no_space", self.refused("copy", 2, self.b, self.a, EVENT_ATTEMPT="1"))
            with self.undisturbed_client():
                for attempt in 2, 3:  # Other moves raise the epoch.
                    output = self.refused("copy", attempt, self.b, self.a, EVENT_ATTEMPT=str(attempt))
                    self.assertRegex(output, "sink reload .*no_space")
        finally:
            self.b.sql("ALTER TABLE clusterkit.histories DROP CONSTRAINT no_space")
        self.call("copy", 3, self.b, self.a, EVENT_ATTEMPT="1")
        self.assert_equal_copies()

    def test_retries_when_the_target_was_lost_during_the_pause(self):
        with self.held_pause(2) as copy:
            self.b.shut_down()
            self.b.run_server()
        self.finish(copy, 1)
        self.assertEqual(self.call("copy", 2, self.b, self.a, EVENT_ATTEMPT="2"), "")
        self.assert_equal_copies()

    def test_retries_when_the_first_attempt_of_a_restarted_node_reaches_no_server(self):
        with self.held_pause(2) as copy:
            copy.terminate()
        self.finish(copy, 1)
        self.assertIn("stopped by the node", self.refused("copy", 2, self.b, self.a, EVENT_ATTEMPT="2"))  # A timeout.
        self.b.shut_down()
        self.refused("copy", 2, self.b, self.a, EVENT_ATTEMPT="1")
        self.b.run_server()
        self.call("copy", 2, self.b, self.a, EVENT_ATTEMPT="2")
        self.assert_equal_copies()
        self.assertEqual(list(self.b.directory.glob(f"{self.name}.*")), [])

    def test_moves_when_it_cannot_change_its_file_in_the_working_directory(self):
        (self.b.directory / f"{self.name}.first-attempt").mkdir()  # Permissions would not stop root.
        self.assertEqual(self.call("copy", 2, self.b, self.a), "")
        self.assert_equal_copies()

    def test_disconnects_clients_only_once_when_a_transaction_is_prepared_at_the_last_moment(self):
        with self.a.connect() as connection:
            cursor = connection.cursor()
            with self.held_copy(2) as copy:
                cursor.execute("BEGIN; LOCK pg_database IN SHARE MODE")
            self.wait_while_running(copy, "the pause begins", lambda: is_awaited(cursor, "pg_database"))
            self.client(self.a, "BEGIN; INSERT INTO items VALUES (2); PREPARE TRANSACTION 'late'")
        self.assertIn("prepared transaction 'late'", self.finish(copy, 1))
        with self.undisturbed_client() as client:
            client.execute("COMMIT PREPARED 'late'")
            self.assertIn("sink reload", self.refused("copy", 2, self.b, self.a, EVENT_ATTEMPT="2"))

    def test_ignores_functions_in_the_search_path_of_the_database(self):
        self.b.sql("CREATE FUNCTION public.set_config(text, text, bool) RETURNS int LANGUAGE sql AS 'SELECT 1 / 0'")
        self.addCleanup(self.b.sql, "DROP FUNCTION public.set_config")
        self.client(self.a, f"""
            ALTER DATABASE "{self.name}" SET search_path = public, pg_catalog;
            ALTER ROLE app IN DATABASE "{self.name}" SET search_path = public, pg_catalog""")
        self.call("copy", 2, self.b, self.a)
        self.assert_equal_copies()


if __name__ == "__main__":
    unittest.main()
