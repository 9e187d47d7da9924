"""standbys_test.py [TEST...]: tests the PostgreSQL hook on servers that each have an asynchronous standby."""
import contextlib
import os
import signal
import subprocess
import unittest

from hook_calls import HookCalls, wait_for


def add_standby(primary):
    cluster = primary.cluster
    standby = cluster.new_machine(len(cluster.machines) + 1)
    cluster.machines.append(standby)
    home = standby.create_home()
    subprocess.run([*standby.as_server, primary.programs / "pg_basebackup", "--write-recovery-conf", "--no-sync",
                    "--checkpoint=fast", "--create-slot", "--slot=spare", "-D", standby.data, "-d",
                    f"host={primary.host} user=postgres password={cluster.password} application_name=spare"],
                   cwd=home, check=True)
    primary.standby = standby
    start_standby(primary)


def senders(primary, name="spare"):
    return primary.sql(f"SELECT pid FROM pg_stat_replication WHERE application_name = '{name}' AND state = 'streaming'")


def start_standby(primary):
    primary.standby.run_server()
    wait_for("the standby streams", lambda: senders(primary))


def stop_standby(primary):
    primary.standby.shut_down()
    wait_for("the standby has left", lambda: not senders(primary))


@contextlib.contextmanager
def lagging(primary):
    [(receiver,)] = primary.standby.sql("SELECT pid FROM pg_stat_wal_receiver")
    os.kill(receiver, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(receiver, signal.SIGCONT)


@contextlib.contextmanager
def synchronous(primary, names):
    def configure(value):
        primary.sql(f"ALTER SYSTEM SET synchronous_standby_names = '{value}'")
        primary.sql("SELECT pg_reload_conf()")
        wait_for("the setting applies", lambda: primary.sql("SHOW synchronous_standby_names") == [(value,)])
    configure(names)
    try:
        yield
    finally:
        configure("")


class Standbys(HookCalls):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        add_standby(cls.a)
        add_standby(cls.b)

    def assert_waits_for_standby(self, process, primary):
        """A call that does not wait sends only a few of these queries."""
        polls = set()
        with primary.connect() as connection:
            cursor = connection.cursor()

            def has_polled():
                cursor.execute("SELECT query_start FROM pg_stat_activity WHERE application_name = %s "
                               "AND query ~ 'pg_stat_replication|synchronous_standby'", [f"clusterkit {self.name}"])
                polls.update(cursor)
                return len(polls) > 12
            self.wait_while_running(process, "the hook waits for the standby", has_polled)

    def test_waits_before_the_pause_when_a_standby_lags(self):
        for epoch, primary in (2, self.a), (4, self.b):
            with lagging(primary), self.undisturbed_client():
                copy = self.start("copy", epoch, self.b, self.a)
                self.assert_waits_for_standby(copy, primary)
            self.assertEqual(self.finish(copy), "")
            self.call("open", epoch + 1, self.a)
            self.call("drop", epoch + 1, self.b)

    def test_succeeds_only_when_both_standbys_have_the_switch(self):
        with contextlib.ExitStack() as source_lag, contextlib.ExitStack() as target_lag:
            with self.held_pause(2) as copy:
                source_lag.enter_context(lagging(self.a))
                target_lag.enter_context(lagging(self.b))
            self.assert_waits_for_standby(copy, self.a)
            self.assertNotIn(f"{self.name}.closed", self.b.databases())
            source_lag.close()
            self.assert_waits_for_standby(copy, self.b)
            copy.kill()
            repetition = self.start("copy", 2, self.b, self.a)
            self.assert_waits_for_standby(repetition, self.b)
        self.finish(repetition)
        self.assert_equal_copies()
        with lagging(self.b):
            opening = self.start("open", 3, self.b)
            self.assert_waits_for_standby(opening, self.b)
            self.assertEqual(self.client(self.b), [1])
        self.finish(opening)

    def test_names_a_disconnected_standby_before_it_closes_anything(self):
        for primary, names in (self.a, ""), (self.b, "spare"):
            stop_standby(primary)
            with synchronous(primary, names), self.undisturbed_client():
                self.assertIn(f"standby spare of {primary.host}:5432", self.refused("copy", 2, self.b, self.a))
                self.call("open", 2, self.a)
            start_standby(primary)
        with synchronous(self.b, "without_slot"):
            self.assertIn("standby without_slot", self.refused("copy", 2, self.b, self.a))
        self.assert_states("open", None)

    def test_names_the_remedy_for_a_slot_of_patroni_in_a_line_that_check_shows_whole(self):
        self.a.sql("SELECT pg_create_physical_replication_slot('cascading_member_of_pair_1', true)")
        self.addCleanup(self.a.sql, "SELECT pg_drop_replication_slot('cascading_member_of_pair_1')")
        line = self.refused("copy", 2, self.b, self.a).replace(self.a.host, "primary.pair-1.service.consul")
        self.assertIn("set member_slots_ttl=0 (patronictl edit-config)", f"exit code 1: {line}"[:239])

    def test_reopens_the_source_and_retries_when_a_standby_is_lost_during_the_pause(self):
        with self.held_pause(2) as copy:
            stop_standby(self.b)
        self.assertIn("standby spare", self.finish(copy, 1))
        self.client(self.a, "INSERT INTO items VALUES (2)")
        start_standby(self.b)
        self.call("copy", 2, self.b, self.a, EVENT_ATTEMPT="2")
        self.assert_equal_copies()

    def test_does_not_subscribe_when_that_would_confirm_commits(self):
        self.client(self.a, "CREATE TABLE large AS SELECT repeat('x', 1000) FROM generate_series(1, 10000)")
        with synchronous(self.a, "ANY 1 (*)"):
            wait_for("the standby is synchronous",
                     lambda: self.a.sql("SELECT 1 FROM pg_stat_replication WHERE sync_priority > 0"))
            self.assertIn("by dump: the * in synchronous_standby_names", self.call("copy", 2, self.b, self.a))
        self.assert_equal_copies()

    def test_dumps_when_a_wildcard_is_configured_during_the_move(self):
        with contextlib.ExitStack() as setting:
            with self.held_copy(2) as copy:
                setting.enter_context(synchronous(self.a, "*"))
                self.client(self.a, "INSERT INTO items VALUES (2)")
            self.assertIn("by dump: the * in synchronous_standby_names", self.finish(copy))
        self.assert_equal_copies()

    def test_does_not_wait_for_unused_or_logical_slots(self):
        for primary in self.a, self.b:
            primary.sql("SELECT pg_create_physical_replication_slot('unused'), "
                        "pg_create_logical_replication_slot('feed', 'pgoutput')")
            self.addCleanup(primary.sql, "SELECT pg_drop_replication_slot('unused'), pg_drop_replication_slot('feed')")
        self.assertEqual(self.call("copy", 2, self.b, self.a), "")

    def test_does_not_wait_until_a_delayed_standby_replays(self):
        for standby in self.a.standby, self.b.standby:
            standby.sql("ALTER SYSTEM SET recovery_min_apply_delay = '1h'")
            standby.sql("SELECT pg_reload_conf()")
            self.addCleanup(standby.sql, "SELECT pg_reload_conf()")
            self.addCleanup(standby.sql, "ALTER SYSTEM RESET recovery_min_apply_delay")
        self.assertEqual(self.call("copy", 2, self.b, self.a), "")
        self.assertNotIn(f"{self.name}.closed", self.b.standby.databases())

    def test_reopens_only_what_its_own_move_has_closed_while_a_standby_is_away(self):
        with contextlib.ExitStack() as lag:
            with self.held_pause(2, EVENT_ID="own") as copy:
                lag.enter_context(lagging(self.a))
            self.assert_waits_for_standby(copy, self.a)
            copy.kill()
        stop_standby(self.a)
        self.assertIn("rebalance cancel", self.refused("copy", 2, self.b, self.a, EVENT_ID="other"))
        self.assertNotIn(self.name, self.a.databases())
        self.assertRegex(self.refused("copy", 2, self.b, self.a, EVENT_ID="own"), "^the standby spare")
        self.client(self.a, "INSERT INTO items VALUES (2)")
        start_standby(self.a)
        self.assertEqual(self.call("copy", 2, self.b, self.a, EVENT_ID="own"), "")
        self.assert_equal_copies()

    def test_needs_only_the_standby_of_the_target_when_the_copy_is_finished(self):
        self.call("copy", 2, self.b, self.a, EVENT_ID="own")
        stop_standby(self.a)
        self.addCleanup(start_standby, self.a)
        self.call("copy", 2, self.b, self.a, EVENT_ID="own")
        stop_standby(self.b)
        self.addCleanup(start_standby, self.b)
        self.assertRegex(self.refused("copy", 2, self.b, self.a, EVENT_ID="own"), "rebalance cancel.*standby spare")
        self.assert_states("closed", "closed")

    def test_does_not_wait_for_an_archiver(self):
        archive = self.b.directory / "archive"
        archive.mkdir()
        self.b.sql("SELECT pg_create_physical_replication_slot('archive')")
        archiver = self.b.spawn(self.b.programs / "pg_receivewal", "-h", self.b.host, "-U", "postgres",
                                "--slot=archive", "-D", archive)
        wait_for("the archiver streams", lambda: senders(self.b, "pg_receivewal"))
        self.assertEqual(self.call("copy", 2, self.b, self.a), "")
        archiver.kill()
        wait_for("the slot is dropped", lambda: self.b.sql("""
            SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
            WHERE slot_name = 'archive' AND NOT active"""))


if __name__ == "__main__":
    unittest.main()
