"""Starts nodes and other programs for the tests in Python, claims ports for them, and waits for conditions."""
from __future__ import annotations

import os
import signal
import socket
import subprocess
import time
import urllib.error
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, TypeVar

T = TypeVar("T")
StrPath = str | Path

TIMEOUT = 60  # seconds
STOP_TIMEOUT = 20  # seconds
# The same range as in process.cpp. Lower ports belong to scripts/nodes.bash, and higher ones to outgoing connections.
PORTS = range(15000, 32000)


def eventually(condition: Callable[[], T], timeout: float = TIMEOUT, what: str = "a condition",
               ignoring: type[Exception] | tuple[type[Exception], ...] = (), pause: float = 0.02) -> T:
    """Calls `condition` every `pause` seconds, and returns its first true result.

    Raises AssertionError after `timeout` seconds. An exception of a type in `ignoring` counts as a false result.
    """
    deadline = time.monotonic() + timeout
    while True:
        reason = ""
        try:
            if result := condition():
                return result
        except ignoring as error:
            reason = f" ({error})"
            if isinstance(error, urllib.error.HTTPError):
                error.close()  # it holds the connection
        if time.monotonic() >= deadline:
            raise AssertionError(f"not within {timeout} s: {what}{reason}")
        time.sleep(pause)


def _claim(port: int) -> bool:
    """Returns whether this process has newly claimed the port, and nothing listens there with TCP or UDP."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as claim, socket.socket(type=socket.SOCK_DGRAM) as udp:
        try:
            claim.bind(f"\0clusterkit-test-port-{port}")
            socket.create_server(("127.0.0.1", port)).close()
            udp.bind(("127.0.0.1", port))
        except OSError:
            return False
        claim.detach()  # the descriptor stays open until the process exits
        return True


def free_port(also_above: int = 0) -> int:
    """Returns a port that no other test takes until this process exits, even while nothing listens there.

    The claim is the name of an abstract socket (unix(7)), which freePort() of process.cpp respects too.
    If `also_above` is set, the port that is this much higher is claimed as well.
    """
    candidates = PORTS[:len(PORTS) - also_above]
    for step in range(len(candidates)):
        port = candidates[(os.getpid() * 61 + step) % len(candidates)]
        if _claim(port) and (not also_above or _claim(port + also_above)):
            return port
    raise RuntimeError("no free port found")


def free_ports(count: int) -> list[int]:
    return [free_port() for _ in range(count)]


class Program:
    """A child process whose output is appended to `log`. It can be started again after it has exited.

    `options` are those of subprocess.Popen. With `start_new_session=True`, signals also reach the program's children.
    """

    def __init__(self, log: StrPath, command: Sequence[StrPath], **options: Any) -> None:
        self.log, self.command, self.options = Path(log), command, options
        self.process: Any = None  # the subprocess.Popen of the last start

    def start(self) -> None:
        with open(self.log, "ab") as output:
            self.process = subprocess.Popen(self.command, stdout=output, stderr=output, **self.options)

    def stop(self) -> None:
        """Sends SIGTERM and waits for the exit. Kills the program after STOP_TIMEOUT."""
        try:
            self._signal_and_wait(signal.SIGTERM, STOP_TIMEOUT)
        except subprocess.TimeoutExpired:
            self.kill()

    def kill(self) -> None:
        """Sends SIGKILL and waits for the exit. Does nothing if the program is not running."""
        self._signal_and_wait(signal.SIGKILL, None)

    def _signal_and_wait(self, number: int, timeout: float | None) -> None:
        if self.process and self.process.poll() is None:
            (os.killpg if self.options.get("start_new_session") else os.kill)(self.process.pid, number)
            self.process.wait(timeout)


class Node(Program):
    """A node with claimed ports for HTTP and the transport. Its log lies beside its data directory.

    `daemon` is the path of clusterkitd. Each start passes the current `settings` with --set.
    """

    def __init__(self, daemon: StrPath, name: str, data: Path, settings: Mapping[str, str], host: str = "127.0.0.1",
                 **options: Any) -> None:
        super().__init__(f"{data}.log", [daemon], **options)
        self.data, self.port = data, free_port()
        self.address = f"{host}:{self.port}"
        self.settings = {"node.id": name, "node.data_dir": str(data), "http.listen": self.address,
                         "transport.listen": f"{host}:{free_port()}", **settings}

    def start(self) -> None:
        flags = [word for key, value in self.settings.items() for word in ("--set", f"{key}={value}")]
        self.command = [self.command[0], *flags]
        super().start()
