"""The blocking Python client under eventlet and gevent; run_green starts the node."""

import http.client
import os
import signal
import socket
import subprocess
import sys
import unittest
from contextlib import suppress
from pathlib import Path

from nodes import TIMEOUT

# gevent warns because gunicorn has imported ssl.
QUIET = {"PYTHONWARNINGS": "ignore:Monkey-patching ssl"}


class EventletTest(unittest.TestCase):
    library = "eventlet"

    def start(self, words, patches, **options):
        environment = os.environ | QUIET | {"GREEN": self.library if patches else ""}
        options |= {"env": environment, "stderr": subprocess.PIPE, "text": True, "process_group": 0}
        program = self.enterContext(subprocess.Popen(words, **options))
        self.addCleanup(self.kill, program)
        return program

    def kill(self, program):
        """A process whose green threads are blocked ignores SIGTERM."""
        if program.returncode is None:
            with suppress(ProcessLookupError):
                os.killpg(program.pid, signal.SIGKILL)

    def assert_quiet_exit(self, program):
        errors = program.communicate(timeout=TIMEOUT)[1]
        self.assertEqual((program.returncode, errors), (0, ""), errors)

    def serve(self, *flags, patches=False):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        words = ["gunicorn", *flags, "--worker-class", self.library, "--log-level", "error", "--graceful-timeout", "5"]
        words += ["--bind", f"fd://{listener.fileno()}", "green_app:app"]
        server = self.start(words, patches, pass_fds=[listener.fileno()])
        connection = http.client.HTTPConnection(*listener.getsockname(), timeout=TIMEOUT)
        try:
            connection.request("GET", "/")
            status = connection.getresponse().status
        finally:
            connection.close()
            server.terminate()
            self.assert_quiet_exit(server)
        self.assertEqual(status, 200)

    def test_a_program_uses_every_class_and_exits_quietly(self):
        self.assert_quiet_exit(self.start([sys.executable, Path(__file__).with_name("green_app.py")], patches=True))

    def test_gunicorn_patches_before_the_import(self):
        self.serve()

    def test_gunicorn_patches_after_the_master_has_used_the_client(self):
        self.serve("--preload")


class GeventTest(EventletTest):
    library = "gevent"

    def test_gunicorn_forks_a_master_that_has_green_threads(self):
        # A master that eventlet has patched hangs at SIGTERM, even without the client.
        self.serve("--preload", patches=True)


if __name__ == "__main__":
    unittest.main()
