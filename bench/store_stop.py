#!/usr/bin/env python3
"""The pause of writes when one of three servers of examples/sharded-store is stopped cleanly, or killed.

python3 bench/store_stop.py [--build build/bench] [--rounds 6]

Each measurement has a new cluster with default settings. The servers take turns as the victim, so that the leader is
among them. One client for each primary writes a key through a survivor. The pause is the longest time that any of
them goes without an acknowledged write.
"""

import argparse
import contextlib
import http.client
import itertools
import os
import signal
import statistics
import subprocess
import tempfile
import time
import urllib.parse
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from cluster_size import free_ports
from gray.systems import query, until

CLIENT_OFFSET, STORE_OFFSET = 1000, 2000  # The example derives its other ports from that of its node.
SECONDS_BEFORE, SECONDS_AFTER, TIMEOUT = 0.5, 3.0, 30.0


def primary_keys(port: int) -> list[str]:
    """Returns one key for each node that is a primary."""
    lookup = query(port, "/v1/lookup?" + "&".join(f"key=key-{number}" for number in range(40)))
    return list({row["primary"]["id"]: row["key"] for row in lookup.get("keys", [])}.values())


@contextlib.contextmanager
def cluster(program: str) -> Iterator[dict[int, subprocess.Popen[bytes]]]:
    free = set(free_ports(4000))
    ports = sorted(port for port in free if {port - CLIENT_OFFSET, port - STORE_OFFSET} <= free)[:3]
    servers: dict[int, subprocess.Popen[bytes]] = {}
    with tempfile.TemporaryDirectory() as directory:
        try:
            for port in ports:
                seed = [str(ports[0])] if servers else []
                servers[port] = subprocess.Popen([program, str(port), *seed], cwd=directory, stdout=subprocess.DEVNULL)
                until("a server is in sync", lambda: query(port, "/readyz?store=true"))
            until("each server is a primary", lambda: len(primary_keys(ports[0])) == len(ports))
            until("the rebalance ends", lambda: query(ports[0], "/v1/rebalance").get("state") == "idle")
            yield servers
        finally:
            for server in servers.values():
                server.kill()
                server.wait()


def put(address: str, key: str, redirects: int = 2) -> bool:
    with contextlib.closing(http.client.HTTPConnection(address, timeout=TIMEOUT)) as connection:
        try:
            connection.request("PUT", f"/{key}", b"value")
            response = connection.getresponse()
        except (OSError, http.client.HTTPException):
            return False
    if response.status == 307 and redirects:
        return put(urllib.parse.urlsplit(response.headers["Location"]).netloc, key, redirects - 1)
    return response.status == 200


def longest_pause(address: str, key: str) -> float:
    times = [time.monotonic()]
    while times[-1] - times[0] < SECONDS_BEFORE + SECONDS_AFTER:
        if put(address, key):
            times.append(time.monotonic())
        elif time.monotonic() - times[-1] > TIMEOUT:
            raise SystemExit(f"{key} could not be written for {TIMEOUT:.0f} s")
        time.sleep(0.005)
    return max(later - earlier for earlier, later in itertools.pairwise(times))


def measure(program: str, turn: int, stop: signal.Signals) -> float:
    with cluster(program) as servers, ThreadPoolExecutor(len(servers)) as clients:
        victim, survivor = (list(servers)[(turn + step) % len(servers)] for step in (0, 1))
        address = f"127.0.0.1:{survivor - CLIENT_OFFSET}"
        pauses = [clients.submit(longest_pause, address, key) for key in primary_keys(survivor)]
        time.sleep(SECONDS_BEFORE)
        servers[victim].send_signal(stop)
        return max(pause.result() for pause in pauses)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/bench")
    parser.add_argument("--rounds", type=int, default=6)
    options = parser.parse_args()
    program = os.path.abspath(f"{options.build}/bin/example_store")
    if not os.path.exists(program):
        parser.error(f"{program} is missing: build the target example_store")
    if options.rounds < 1:
        parser.error(f"--rounds must be at least 1, it is {options.rounds}")
    medians = []
    for name, stop in (("clean stop", signal.SIGTERM), ("kill", signal.SIGKILL)):
        pauses = [1000 * measure(program, turn, stop) for turn in range(options.rounds)]
        medians.append(statistics.median(pauses))
        print(f"{name}: median {medians[-1]:.0f} ms, {min(pauses):.0f} to {max(pauses):.0f} ms", flush=True)
    print(f"a clean stop pauses writes {medians[0] / medians[1]:.2f} times as long as a kill")


if __name__ == "__main__":
    main()
