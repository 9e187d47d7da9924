"""Runs several machines on loopback addresses. Each has a directory, a node and a server."""
from __future__ import annotations

import http.client
import json
import os
import secrets
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Self

DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def wait_for(what: str, condition: Callable[[], object], timeout: float = 120) -> None:
    deadline, failure = time.monotonic() + timeout, ""
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except (OSError, http.client.HTTPException) as error:
            failure = f": {error}"
        time.sleep(0.05)
    raise TimeoutError(f"waited in vain until {what}{failure}")


def kill(*processes: subprocess.Popen[bytes]) -> None:
    for process in processes:
        process.kill()
        process.wait()


class Machine:
    def __init__(self, cluster: Cluster, number: int) -> None:
        self.cluster, self.name, self.host = cluster, f"node-{number}", f"{cluster.network}.{number}"
        self.address, self.directory = f"{self.host}:8080", cluster.directory / self.name
        self.directory.mkdir()
        self.launcher: list[str] = []  # These words precede each command that runs on the machine.
        for file in cluster.files:
            shutil.copyfile(file, self.directory / file.name).chmod(0o755 if os.access(file, os.X_OK) else 0o644)

    def spawn(self, *command: str | Path) -> subprocess.Popen[bytes]:
        environment = {**os.environ, "NODE": self.name, "HOST": self.host, "SEEDS": ",".join(self.cluster.seeds),
                       "PWD": str(self.directory)}
        with open(self.directory / f"{Path(command[0]).name}.log", "ab") as log:
            process = subprocess.Popen([*self.launcher, *command], cwd=self.directory, env=environment,
                                       stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.cluster.processes.append(process)
        return process

    def start_node(self) -> None:
        settings = [f"node.data_dir={self.directory}/data", *self.cluster.settings]
        self.node = self.spawn(self.cluster.programs / "clusterkitd", "--config", "node.ini",
                               *[word for setting in settings for word in ("--set", setting.format(host=self.host))])

    def start_server(self, *flags: str) -> None:
        self.cli("service", "starting", self.cluster.service, *flags)  # Under systemd, this is an ExecStartPre=.
        self.server = self.spawn(*self.cluster.server_command(self))

    def kill(self) -> None:
        kill(self.node)
        self.kill_server()

    def kill_server(self) -> None:
        kill(self.server)

    def signal_server(self, number: int) -> None:
        self.server.send_signal(number)

    def cli(self, *words: str, check: bool = True) -> str:
        return subprocess.run([self.cluster.programs / "clusterkit", "--address", self.address, *words],
                              stdout=subprocess.PIPE, text=True, check=check, timeout=600).stdout

    def get(self, path: str) -> Any:
        with DIRECT.open(f"http://{self.address}{path}", timeout=10) as response:
            return json.load(response)


class Cluster:
    """A subclass supplies the server. Use it in a `with` statement, which ends all processes and removes the files."""
    service: str  # The nodes follow this service.
    files: Sequence[Path]  # Each machine gets a copy of these files, one of which is node.ini.

    def __init__(self, build: str | Path, *settings: str) -> None:
        self.programs, self.settings = Path(build).resolve() / "bin", settings
        self.directory = Path(tempfile.mkdtemp(prefix="clusterkit-example-"))
        self.network = self.choose_network()
        self.seeds = [f"{self.network}.{number}:8080" for number in (1, 2, 3)]
        self.machines: list[Machine] = []
        self.processes: list[subprocess.Popen[bytes]] = []
        self.clients = ExitStack()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        self.clients.close()
        kill(*self.processes)
        for log in sorted(self.directory.glob("*/clusterkitd.log")) if failure else []:
            print(f"-- {log.parent.name}", *log.read_text().splitlines()[-15:], sep="\n", file=sys.stderr)
        shutil.rmtree(self.directory, ignore_errors=True)  # A hook may still be writing there.

    def choose_network(self) -> str:
        return f"127.{100 + secrets.randbelow(100)}.{secrets.randbelow(256)}"

    def new_machine(self, number: int) -> Machine:
        return Machine(self, number)

    def server_command(self, machine: Machine) -> list[str]:
        raise NotImplementedError

    def add(self, count: int = 1, timeout: float = 120) -> None:
        new = [self.new_machine(len(self.machines) + number + 1) for number in range(count)]
        self.machines += new
        for machine in new:
            machine.start_node()
        for machine in new:
            machine.start_server()
        self.settle(timeout)

    def settle(self, timeout: float = 120) -> None:
        """Waits until every machine has partitions, and all copies are in sync."""
        def is_settled(machine: Machine) -> bool:
            if machine.get("/v1/rebalance")["state"] != "idle" or not machine.get("/health/detailed")["healthy"]:
                return False
            node = machine.get(f"/v1/nodes/{machine.name}")
            return node["status"] == "active" and any(node["partitions"].values()) and bool(machine.get("/readyz"))
        wait_for("all copies are in sync", lambda: all(map(is_settled, self.machines)), timeout)
