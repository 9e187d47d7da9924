"""Builds and drives the programs that use each client library.

A program gets a node's address as its argument. It reads one command per line, and responds with "ok" and any result.
Unless the table says otherwise, each command creates a client of its own, as a separate program would.

watch SERVICE         Watches a service, and records the length of the first list and of each later one.
watch-shared SERVICE  Does the same with the program's one shared client.
watch-key KEY         Watches a key.
lock KEY ID           Starts a contender, which holds the lock until a handover, and then queues again.
campaign KEY ID       Does the same in an election, with ID as its value.
observe KEY           Observes an election, and records the value of each leader.
handover KEY          Makes the holder release. Returns the seconds until the next holder's call returned, and its ID.
await TEXT COUNT      Consumes records until COUNT of them were TEXT.
lock-once KEY         Acquires and releases a lock with the shared client.
register SERVICE ID   Keeps an instance registered with the shared client.
hook                  Starts a Go program with a partition hook.
wake-ups              Returns the voluntary context switches so far. Unlike /proc, it includes threads that have ended.
"""

import contextlib
import os
import pathlib
import select
import subprocess
import sys
import tempfile
from collections.abc import Iterator

SOURCE = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = SOURCE / "bench/waiters/programs"
DEBIAN_GO = "/usr/share/gocode"
OURS = "go", "python", "asyncio", "cpp"
TIMEOUT = 120  # seconds for one command


class Unavailable(Exception):
    """A client cannot run on this machine or with this build. The message says what is missing."""


def require_program(path: str) -> str:
    if not os.access(path, os.X_OK):
        raise Unavailable(f"there is no {path}")
    return path


def build_go(build: str, name: str) -> str:
    program = f"{build}/bin/waiting_go_{name}"
    words = ["build", "-o", program, f"{PROGRAMS}/commands.go", f"{PROGRAMS}/{name}.go"]
    if name != "etcd":
        subprocess.run([f"{SOURCE}/tests/clients/go/go", build, *words], cwd=SOURCE / "clients/go", check=True)
    elif os.path.isdir(f"{DEBIAN_GO}/src/go.etcd.io/etcd/clientv3"):
        variables = {"GO111MODULE": "off", "GOPATH": DEBIAN_GO, "GOCACHE": f"{build}/go/cache"}
        subprocess.run(["go", *words], env=os.environ | variables, check=True)
    else:
        raise Unavailable("golang-etcd-server-dev is not installed")
    return program


def prepare(client: str, build: str) -> list[str]:
    """Returns the command of a client's program, in which "{address}" stands for the node. Raises Unavailable."""
    python = [sys.executable, "-B"]
    match client:
        case "go" | "etcd" | "consul":
            return [build_go(build, "clusterkit" if client == "go" else client), "{address}"]
        case "go-copies":
            return [*prepare("go", build), "copies"]
        case "python":
            return [*python, f"{PROGRAMS}/with_threads.py", "{address}"]
        case "etcd-gateway":
            return [*python, f"{PROGRAMS}/with_threads.py", "{address}", "gateway"]
        case "asyncio":
            return [*python, f"{PROGRAMS}/with_asyncio.py", "{address}"]
        case "cpp":
            return [require_program(f"{build}/bin/waiting_client"), "{address}"]
        case _:
            return [require_program(f"{build}/bin/clusterkit"), "--address", "{address}"]


class Program:
    def __init__(self, process: subprocess.Popen[bytes], log: pathlib.Path) -> None:
        self._process, self._log, self.pid = process, log, process.pid

    def __call__(self, *words: object) -> list[str]:
        """Runs a command, and returns the words of its result."""
        assert self._process.stdin and self._process.stdout
        command = " ".join(map(str, words))
        with contextlib.suppress(BrokenPipeError):  # The missing response reports it, with the program's last words.
            self._process.stdin.write(command.encode() + b"\n")
        if not select.select([self._process.stdout], [], [], TIMEOUT)[0]:
            raise SystemExit(f"{command}: no response within {TIMEOUT} s")
        response = self._process.stdout.readline().decode().split()
        if response[:1] != ["ok"]:
            raise SystemExit(f"{command}: the program has ended: {self._log.read_text('utf-8')[-1500:]}")
        return response[1:]


@contextlib.contextmanager
def running(command: list[str]) -> Iterator[Program]:
    variables = os.environ | {"PYTHONPATH": str(SOURCE / "clients/python/src")}
    with (tempfile.NamedTemporaryFile() as log,
          subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, bufsize=0,
                           env=variables) as process):
        try:
            yield Program(process, pathlib.Path(log.name))
        finally:
            process.kill()
