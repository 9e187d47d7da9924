#!/usr/bin/env python3
"""The time from the return of the quorum to a new leader, if the former leader has resigned during the outage.

python3 bench/election.py [--build build/dev] [--rounds 4] [--outage 11] [--only CLIENT]

Each measurement has a new cluster with default settings, one leader and one waiting candidate. Two nodes are killed in
even rounds, and all three in odd rounds. After the outage the leader resigns, and two seconds later the nodes start
again. The clock starts at the first write that succeeds. The clients are the drivers of tests/clients, so build the
targets client_driver and go_driver first. etcd's client is etcdctl elect.
"""

import argparse
import contextlib
import json
import os
import select
import signal
import statistics
import subprocess
import time
import urllib.request
from collections.abc import Iterator

from gray.systems import ETCD, ClusterKit, Etcd, System

PYTHON = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../clients/python")
CLIENTS = ("cpp", "go", "python", "asyncio", "etcd")
PATIENCE = 120  # seconds


class Candidate:
    """A process that campaigns as soon as it has started."""

    def __init__(self, client: str, build: str, system: System, value: str) -> None:
        addresses = [f"127.0.0.1:{port}" for port in system.ports]
        command = {
            "cpp": [f"{build}/tests/client_driver"],
            "go": [f"{build}/tests/client_driver_go"],
            "python": ["python3", "-B", f"{PYTHON}/tests/driver.py"],
            "asyncio": ["python3", "-B", f"{PYTHON}/tests/driver_asyncio.py"],
            "etcd": [ETCD, "etcdctl", "--endpoints", ",".join(addresses), "elect", "bench", value],
        }[client]
        self._is_driver = client != "etcd"
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0,
                                        stderr=subprocess.DEVNULL, env=os.environ | {"PYTHONPATH": f"{PYTHON}/src"})
        if self._is_driver:
            self._send(do="connect", addresses=addresses)
            self._read()
            self._send(do="campaign", key="bench", value=value, ttl_ms=15_000, wait_ms=3_600_000)

    def await_victory(self) -> None:
        line = self._read()
        if not line or self._is_driver and not json.loads(line).get("lock"):
            raise SystemExit(f"the campaign has failed: {line!r}")

    def resign(self) -> None:
        if self._is_driver:
            self._send(do="resign")
        else:
            self.process.send_signal(signal.SIGINT)

    def _send(self, **request: object) -> None:
        assert self.process.stdin is not None
        self.process.stdin.write(json.dumps(request).encode() + b"\n")

    def _read(self) -> bytes:
        assert self.process.stdout is not None
        if not select.select([self.process.stdout], [], [], PATIENCE)[0]:
            raise SystemExit(f"no response within {PATIENCE} s")
        return self.process.stdout.readline()


@contextlib.contextmanager
def cluster(client: str, build: str) -> Iterator[System]:
    system = Etcd() if client == "etcd" else ClusterKit(build)
    try:
        system.settled_leader()
        yield system
    finally:
        system.stop(keep=False)


def await_quorum(system: System) -> None:
    method, target, body = system.put("probe", b"x")
    deadline = time.monotonic() + PATIENCE
    while time.monotonic() < deadline:
        request = urllib.request.Request(f"http://127.0.0.1:{system.ports[0]}{target}", body, method=method)
        with contextlib.suppress(OSError), urllib.request.urlopen(request, timeout=0.2):
            return
        time.sleep(0.01)
    raise SystemExit(f"no quorum within {PATIENCE} s")


def measure(client: str, build: str, victims: range, outage: float) -> float:
    with cluster(client, build) as system:
        former = Candidate(client, build, system, "former")
        system.holders.append(former.process)
        former.await_victory()
        waiter = Candidate(client, build, system, "next")
        system.holders.append(waiter.process)
        time.sleep(1)
        for node in victims:
            system.processes[node].kill()
        time.sleep(outage)
        former.resign()
        time.sleep(2)
        for node in victims:
            system.restart(node)
        await_quorum(system)
        began = time.monotonic()
        waiter.await_victory()
        return time.monotonic() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/dev")
    parser.add_argument("--rounds", type=int, default=4)
    parser.add_argument("--outage", type=float, default=11, help="seconds until the leader resigns")
    parser.add_argument("--only", choices=CLIENTS, action="append")
    options = parser.parse_args()
    if options.rounds < 1 or options.outage < 0:
        parser.error("--rounds must be at least 1, and --outage at least 0")
    build = os.path.abspath(options.build)
    for client in options.only or CLIENTS:
        times = [measure(client, build, range(1 - turn % 2, 3), options.outage) for turn in range(options.rounds)]
        print(f"{client}: median {statistics.median(times):.2f} s, {min(times):.2f} to {max(times):.2f} s", flush=True)


if __name__ == "__main__":
    main()
