"""Runs the clients of all languages and the CLI with narrow tokens, and renews those tokens under load.

DRIVERS names the directory with the compiled drivers, and PATH leads to the daemon and the CLI.
"""

import json
import os
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import urllib.error
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from subprocess import PIPE
from typing import Any

from clusterkit.testing import Cluster

PYTHON_DRIVERS = Path(__file__).resolve().parents[2] / "clients/python/tests"
LANGUAGES = {
    "cpp": [os.environ["DRIVERS"] + "/client_driver"],
    "go": [os.environ["DRIVERS"] + "/client_driver_go"],
    "python": [sys.executable, "-B", str(PYTHON_DRIVERS / "driver.py")],
    "asyncio": [sys.executable, "-B", str(PYTHON_DRIVERS / "driver_asyncio.py")],
}
SERVICE = ["values:app/=write", "groups:app-=write", "services:web-=write", "nodes=read"]
TIMEOUT = 30.0
# A waiter tries again after 5 s by itself, so only a faster one was woken by its node.
MAX_WAKE_TIME = 3.5


class Program:
    """A process whose standard error goes to a file."""

    def __init__(self, command: list[str], errors: Path) -> None:
        self._errors = errors
        with errors.open("w") as file:
            self.process = subprocess.Popen(command, stdin=PIPE, stdout=PIPE, stderr=file, text=True)

    def errors(self) -> str:
        return self._errors.read_text()

    def line(self) -> str:
        assert self.process.stdout
        return str(self.process.stdout.readline())

    def attempt(self, do: str, **fields: object) -> dict[str, Any]:
        print(json.dumps({"do": do, **fields}), file=self.process.stdin, flush=True)
        return dict(json.loads(self.line()))

    def ask(self, do: str, **fields: object) -> dict[str, Any]:
        response = self.attempt(do, **fields)
        assert "error" not in response, f"{self._errors.stem}: {do}: {response}"
        return response

    def close(self) -> None:
        self.process.kill()
        self.process.communicate()


class Service:
    """A driver with a registration, watches, a lock, a leadership and a worker."""

    def __init__(self, name: str, driver: Program) -> None:
        self.name, self.driver, self.rounds = name, driver, 0
        driver.ask("register", service=f"web-{name}", id=f"web-{name}", port=80, ttl_ms=6000)
        driver.ask("track", service=f"web-{name}")
        driver.ask("watch", key=f"app/{name}/data")
        assert driver.ask("lock", key=f"app/{name}/lock", wait_ms=10000, ttl_ms=9000)["lock"]
        assert driver.ask("campaign", key=f"app/{name}/leader", value=name, wait_ms=10000, ttl_ms=9000)["lock"]
        driver.ask("observe", key=f"app/{name}/leader")
        driver.ask("work", group=f"app-{name}", id=name)
        eventually(lambda: driver.ask("grants")["grants"] and driver.ask("tracked")["found"])
        self._grants = driver.ask("grants")

    def work(self, stop: threading.Event) -> None:
        """Writes, sees each write in the watch, and checks that nothing was lost."""
        ask, deadline = self.driver.ask, time.monotonic() + 4 * TIMEOUT
        while not stop.wait(0.02) and time.monotonic() < deadline:
            version = ask("fenced", key=f"app/{self.name}/data", value="v")["version"]
            while (change := ask("change", wait_ms=10000)).get("version") != version:
                assert change["change"], f"{self.name}: the watch has missed a write"
            assert ask("held")["held"] and ask("leads")["leads"], f"{self.name} has lost a lock"
            assert ask("grants") == self._grants, f"{self.name} has lost its partition"
            assert ask("tracked")["found"], f"{self.name} is not registered"
            assert ask("observed", wait_ms=1).get("value", self.name) == self.name
            ask("owners", key="k")
            self.rounds += 1


def eventually(is_so: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT
    while not is_so():
        assert time.monotonic() < deadline, "the condition was not met in time"
        time.sleep(0.02)


class SecuredCluster(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.cluster = self.enterContext(Cluster(3))
        self.addresses = [node.address for node in self.cluster.nodes]
        self.root, self.token = self.directory / "root", self.directory / "token"
        rules = ["admin=write", "nodes=read", "values=write", "services=write", "groups=write"]
        self.root.write_text(self.cluster.cli("token", "new", "root", *rules))
        self.admin("access", "close")

    def cli(self, token: Path, *words: str) -> list[str]:
        return ["clusterkit", "--address", ",".join(self.addresses), "--token-file", str(token), *words]

    def admin(self, *words: str) -> str:
        return subprocess.run(self.cli(self.root, *words), check=True, stdout=PIPE, text=True).stdout

    def http(self, method: str, target: str, body: bytes = b"", token: str = "") -> Any:
        bearer = "Bearer " + (token or self.root.read_text()).strip()
        headers = {"Authorization": bearer, "Content-Type": "application/json"}
        request = urllib.request.Request(f"http://{self.addresses[-1]}{target}", body or None, headers, method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=TIMEOUT) as response:
            return json.load(response)

    def start(self, name: str, command: list[str]) -> Program:
        program = Program(command, self.directory / f"{name}.log")
        self.addCleanup(program.close)
        return program

    def driver(self, name: str) -> Program:
        driver = self.start(name, LANGUAGES[name])
        driver.ask("connect", addresses=self.addresses, token_file=str(self.token))
        return driver


class Renewal(SecuredCluster):
    def test_a_service_continues_through_each_kind_of_renewal_and_learns_of_a_revocation(self) -> None:
        self.token.write_text(self.admin("token", "new", "app", *SERVICE))
        for name in [*LANGUAGES, "cli"]:
            self.admin("group", "set", f"app-{name}", "--partitions", "1")
        with ThreadPoolExecutor(len(LANGUAGES)) as threads:
            self.services = list(threads.map(lambda name: Service(name, self.driver(name)), LANGUAGES))
            self.start_commands()
            stop = threading.Event()
            self.loads = [threads.submit(service.work, stop) for service in self.services]
            try:
                self.expect_progress("start")
                self.renew_with_overlap()
                self.renew_under_another_name()
                programs = [*self.commands, *(service.driver for service in self.services)]
                self.assertEqual([program.errors() for program in programs], self.first_errors + [""] * len(LANGUAGES))
                self.replace_and_write_later()
            finally:
                stop.set()
            for load in self.loads:
                load.result()
            self.revoke(threads)

    def start_commands(self) -> None:
        command = ["--", "sh", "-c", "echo runs; exec sleep 600"]
        self.commands = [
            self.start("kv-watch", self.cli(self.token, "kv", "watch", "app/cli/data")),
            self.start("lock", self.cli(self.token, "lock", "app/cli/lock", "--ttl", "9s", *command)),
            self.start("work", self.cli(self.token, "work", "app-cli", *command)),
        ]
        for program in self.commands[1:]:
            self.assertIn("runs", program.line())
        self.first_errors = [program.errors() for program in self.commands]

    def expect_progress(self, mark: str) -> None:
        """Waits until every service has worked for a while, and the CLI's watch has shown a new write."""
        wanted = [service.rounds + 5 for service in self.services]
        eventually(lambda: all(load.done() or service.rounds >= rounds
                               for load, service, rounds in zip(self.loads, self.services, wanted)))
        for load in self.loads:
            if load.done():
                load.result()
        self.admin("kv", "put", "app/cli/data", mark)
        while mark not in (line := self.commands[0].line()):
            self.assertTrue(line, self.commands[0].errors())
        for program in self.commands:
            self.assertIsNone(program.process.poll(), program.errors())

    def is_refused(self, token: str) -> bool:
        try:
            self.http("GET", "/v1/access/self", token=token)
        except urllib.error.HTTPError as error:
            error.close()
            return True
        return False

    def renew_with_overlap(self) -> None:
        old = self.token.read_text()
        with self.token.open("w") as file:  # As with a shell's redirection, the file is empty for a moment.
            command = self.cli(self.root, "token", "new", "app", *SERVICE, "--replace", "--overlap", "2s")
            subprocess.run(command, check=True, stdout=file)
        eventually(lambda: self.is_refused(old))
        self.expect_progress("overlap")

    def renew_under_another_name(self) -> None:
        self.token.write_text(self.admin("token", "new", "app2", *SERVICE))
        self.admin("token", "revoke", "app")
        self.expect_progress("renamed")

    def replace_and_write_later(self) -> None:
        new = self.admin("token", "new", "app2", *SERVICE, "--replace")
        eventually(lambda: "replaced" in self.commands[0].errors())  # The CLI has waited for the file in vain.
        self.token.write_text(new)
        self.expect_progress("replaced")

    def revoke(self, threads: ThreadPoolExecutor) -> None:
        self.admin("token", "revoke", "app2")
        for end in threads.map(lambda service: service.driver.attempt("change", wait_ms=20000), self.services):
            self.assertEqual(end.get("error"), "unauthorized", end)
            self.assertIn("revoked", end["message"])
        for service in self.services:
            eventually(lambda: not service.driver.ask("held")["held"] and not service.driver.ask("leads")["leads"])
        for program in self.commands[:2]:
            self.assertNotEqual(program.process.wait(TIMEOUT), 0)
            self.assertIn("revoked", program.errors().splitlines()[-1])
        eventually(lambda: "revoked" in self.commands[2].errors())


class OneKey(SecuredCluster):
    def setUp(self) -> None:
        super().setUp()
        self.token.write_text(self.admin("token", "new", "job", "values:job/=write"))
        self.threads = self.enterContext(ThreadPoolExecutor(len(LANGUAGES) + 1))
        self.drivers = {name: self.driver(name) for name in LANGUAGES}

    def sessions(self) -> int:
        return len(self.http("GET", "/v1/sessions")["sessions"])

    def wait_for_lock(self, name: str) -> None:
        if name == "cli":
            subprocess.run(self.cli(self.token, "lock", "job/cli", "--wait", "20s", "--", "true"), check=True)
            return
        self.assertTrue(self.drivers[name].ask("lock", key=f"job/{name}", wait_ms=20000)["lock"], name)
        self.drivers[name].ask("release")

    def contend(self, lock_delay: str, free: Callable[[str, list[str]], object]) -> float:
        """Lets all clients wait for locks that one session holds. Returns the seconds from `free` to the last."""
        names = [*LANGUAGES, "cli"]
        eventually(lambda: self.sessions() == 0)
        holder = self.http("POST", "/v1/sessions", json.dumps({"ttl": "1m", "lock_delay": lock_delay}).encode())["id"]
        for name in names:
            self.http("PUT", f"/v1/kv/job/{name}?acquire={holder}")
        waits = [self.threads.submit(self.wait_for_lock, name) for name in names]
        eventually(lambda: self.sessions() > len(names) or any(wait.done() for wait in waits))
        free(holder, names)
        began = time.monotonic()
        for wait in waits:
            wait.result()
        return time.monotonic() - began

    def test_a_waiter_wakes_at_a_release_and_at_the_end_of_a_session(self) -> None:
        def release(holder: str, names: list[str]) -> None:
            for name in names:
                self.http("PUT", f"/v1/kv/job/{name}?release={holder}")
            end(holder, names)

        def end(holder: str, _: list[str]) -> None:
            self.http("DELETE", f"/v1/sessions/{holder}")

        def fail_over_and_end(holder: str, names: list[str]) -> None:
            self.cluster.nodes[0].kill()
            write = self.cli(self.root, "kv", "put", "up", "1")
            eventually(lambda: subprocess.run(write, capture_output=True).returncode == 0)
            end(holder, names)

        self.assertLess(self.contend("0s", release), MAX_WAKE_TIME)
        self.assertLess(self.contend("0s", end), MAX_WAKE_TIME)
        self.assertLess(self.contend("1s", end), MAX_WAKE_TIME + 1)
        self.contend("0s", fail_over_and_end)

    def test_candidates_follow_each_other_and_observe_that(self) -> None:
        leader = None
        for name, driver in self.drivers.items():
            driver.ask("observe", key="job/leader")
            campaign = self.threads.submit(driver.ask, "campaign", key="job/leader", value=name, wait_ms=20000)
            if leader is not None:
                eventually(lambda: self.sessions() > 1)
                leader.ask("resign")
            self.assertTrue(campaign.result()["lock"])
            eventually(lambda: driver.ask("observed", wait_ms=1000).get("value") == name)
            leader = driver


if __name__ == "__main__":
    unittest.main()
