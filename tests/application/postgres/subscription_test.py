"""subscription_test.py [TEST...]: tests how the PostgreSQL hook connects its subscription, and judges its workers."""
import contextlib
import os
import shlex
import subprocess
import sys
import time
import unittest
from unittest import mock

from example import HOOK
from hook_calls import HookCalls, major_version, wait_for

sys.path.append(str(HOOK.parent))
from replication import WORKER_TIMEOUT, subscription_state  # noqa: E402
from session import Session  # noqa: E402
from tls import tls_parameters  # noqa: E402

DEFAULTS = {"sslmode": "prefer", "sslcompression": "0", "sslsni": "1", "ssl_min_protocol_version": "TLSv1.2"}
LARGE = "INSERT INTO items SELECT generate_series(2, 5000)"


class Defaults(unittest.TestCase):
    def test_omits_the_defaults_that_a_newer_libpq_reports(self):
        reported = {**DEFAULTS, "sslrootcert": "ca.pem", "sslnegotiation": "postgres", "sslcertmode": "allow",
                    "sslfuture": "off", "user": "postgres"}
        with mock.patch.dict(os.environ, PGSSLROOTCERT="ca.pem", PGUSER="postgres", clear=True):
            self.assertEqual(tls_parameters(reported), {**DEFAULTS, "sslrootcert": "ca.pem"})


class Subscription(HookCalls):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.certificate = str(cls.a.cluster.directory / "certificate.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=servers", "-addext", f"subjectAltName=IP:{cls.a.host},IP:{cls.b.host}",
                        "-keyout", cls.a.data / "server.key", "-out", cls.certificate], check=True, capture_output=True)
        os.chmod(cls.certificate, 0o644)
        for machine in cls.a, cls.b:
            key = machine.data / "server.key"
            key.write_bytes((cls.a.data / "server.key").read_bytes())
            key.chmod(0o600)
            os.chown(key, machine.data.stat().st_uid, -1)
            for setting in "ssl = on", f"ssl_cert_file = '{cls.certificate}'", "logical_decoding_work_mem = 64":
                machine.sql(f"ALTER SYSTEM SET {setting}")
            machine.shut_down()
            machine.run_server()

    def assert_subscribes_with(self, expected, **variables):
        with self.held_pause(2, variables=variables) as copy:
            [(parameters,)] = self.b.sql("SELECT subconninfo FROM pg_subscription")
        self.assertEqual(self.finish(copy), "")
        passed = dict(word.split("=", 1) for word in shlex.split(parameters) if word.startswith("ssl"))
        self.assertEqual(passed, DEFAULTS | expected)
        self.assert_equal_copies()

    def test_passes_only_what_every_server_knows_when_the_user_sets_nothing(self):
        self.assert_subscribes_with({})

    def test_passes_the_tls_variables(self):
        self.assert_subscribes_with(
            {"sslmode": "verify-full", "sslrootcert": self.certificate, "sslsni": "0",
             "ssl_min_protocol_version": "TLSv1.3"},
            PGSSLMODE="verify-full", PGSSLROOTCERT=self.certificate, PGSSLSNI="0", PGSSLMINPROTOCOLVERSION="TLSv1.3")

    def test_passes_the_tls_parameters_of_a_service_file(self):
        parameters = {"sslmode": "verify-ca", "sslrootcert": self.certificate, "sslpassword": "a secret",
                      "ssl_max_protocol_version": "TLSv1.2"}
        if major_version(self.b) >= 17 and "TEST_HOOK_PYTHON" in os.environ:
            parameters |= {"sslnegotiation": "direct", "sslcertmode": "disable"}
        file = self.b.directory / "services"
        file.write_text("[hook]\n" + "".join(f"{name}={value}\n" for name, value in parameters.items()))
        self.assert_subscribes_with(parameters, PGSERVICE="hook", PGSERVICEFILE=str(file))

    def workers(self, name):
        """Returns for each worker whether it has heard from the source, in the order of the view."""
        return [row[0] for row in self.b.sql(f"""
            SELECT received_lsn IS NOT NULL FROM pg_stat_subscription WHERE subname = '{name}' AND pid IS NOT NULL""")]

    @contextlib.contextmanager
    def subscribed(self, name, database):
        self.a.sql(f"CREATE PUBLICATION {name}", database)
        self.b.sql(f"CREATE SUBSCRIPTION {name} CONNECTION 'host={self.a.host} dbname={database} user=postgres "
                   f"password={self.a.cluster.password}' PUBLICATION {name}", database)
        try:
            wait_for("the worker runs", lambda: self.workers(name) == [True])
            yield
        finally:
            self.b.sql(f"DROP SUBSCRIPTION {name}", database)
            self.a.sql(f"DROP PUBLICATION {name}", database)

    def test_judges_a_subscription_by_its_main_worker(self):
        self.create(self.b)
        with contextlib.ExitStack() as earlier, Session(f"host={self.b.host} user=postgres dbname={self.name}") as new:
            earlier.enter_context(self.subscribed("earlier", "postgres"))
            with self.subscribed("own", self.name), self.a.connect() as source:
                earlier.close()  # The next worker takes its place, before the main worker.
                self.a.sql("ALTER PUBLICATION own ADD TABLE items", self.name)
                source.cursor().execute("BEGIN; SELECT pg_current_xact_id()")  # The table's worker waits for this.
                new.run("ALTER SUBSCRIPTION own REFRESH PUBLICATION")
                wait_for("the table's worker runs", lambda: sorted(self.workers("own")) == [False, True])
                self.assertEqual(subscription_state(new), (True, True))
                source.cursor().execute("ROLLBACK")

                new.run("ALTER SUBSCRIPTION own DISABLE")
                wait_for("the workers have ended", lambda: not self.workers("own"))
                self.assertEqual(subscription_state(new), (False, False))
                self.a.sql(f'ALTER DATABASE "{self.name}" ALLOW_CONNECTIONS false')
                try:
                    new.run("ALTER SUBSCRIPTION own ENABLE")
                    self.assertEqual(subscription_state(new), (True, False))
                finally:
                    self.a.sql(f'ALTER DATABASE "{self.name}" ALLOW_CONNECTIONS true')

    @contextlib.contextmanager
    def copy_with_parallel_worker(self):
        """Yields a copy whose parallel apply worker is listed first, and a cursor whose lock holds that worker."""
        if min(major_version(self.a), major_version(self.b)) < 18:
            self.skipTest("parallel apply is the default only from version 18")
        with contextlib.ExitStack() as earlier, contextlib.ExitStack() as stack:
            earlier.enter_context(self.subscribed("earlier", "postgres"))
            with self.held_copy(2) as copy:
                [scratch] = [name for name in self.b.databases() if name.startswith(f"{self.name}.")]
                target = stack.enter_context(self.b.connect(scratch)).cursor()
                target.execute("BEGIN; LOCK items IN SHARE MODE")
                source = stack.enter_context(self.a.connect(self.name)).cursor()
                source.execute("BEGIN; LOCK clusterkit_move.markers IN SHARE MODE")
            self.wait_while_running(copy, "the main worker runs", lambda: self.workers("clusterkit_move") == [True])
            earlier.close()
            source.execute(f"{LARGE}; COMMIT")
            self.wait_while_running(copy, "both workers run", lambda: self.workers("clusterkit_move") == [False, True])
            yield copy, target

    def test_moves_online_when_a_parallel_worker_takes_long(self):
        with self.copy_with_parallel_worker() as (copy, _), self.undisturbed_client() as client:
            deadline = time.monotonic() + WORKER_TIMEOUT + 5
            self.wait_while_running(copy, "the hook has outlasted its timeout",
                                    lambda: client.execute("SELECT") or time.monotonic() > deadline)
        self.assertEqual(self.finish(copy), "")
        self.assert_equal_copies()

    def test_dumps_when_a_parallel_worker_fails(self):
        with self.copy_with_parallel_worker() as (copy, target):
            target.execute("INSERT INTO items VALUES (5000); COMMIT")
        self.assertIn("by dump: the subscription has failed", self.finish(copy))
        self.assert_equal_copies()


if __name__ == "__main__":
    unittest.main(verbosity=2)  # This prints the reasons of skipped tests.
