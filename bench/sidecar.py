#!/usr/bin/env python3
"""Measures the paths that an application uses at the node beside it, next to nginx and to another build.

python3 bench/sidecar.py [--build build/release] [--previous BUILD] [--rounds 15] [--only CASE]...

Each build runs three nodes. wrk sends the requests to a follower, in rounds that alternate between the servers.
"""

import argparse
import re
import shutil
import statistics
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from cluster_size import Nodes, ask, free_ports, together
from data_size import VALUE_BYTES, add_node, row, write_values

LOOKUP, KEY = "/v1/lookup?key=user:123", "/v1/kv/key"
# Each case has a path, a method, and a number of clients.
REQUESTS = {"read": (f"{KEY}?consistency=local", "GET", 64), "lookup": (LOOKUP, "GET", 64),
            "puts": (KEY, "PUT", 64), "put": (KEY, "PUT", 1), "token": (f"{KEY}?consistency=local", "GET", 64)}
VALUES = 50_000_000 // VALUE_BYTES


def wait_for(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 120
    failure: OSError | None = None
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except OSError as error:
            failure = error
        time.sleep(0.05)
    raise SystemExit(f"not within two minutes: {what} ({failure})")


@contextmanager
def cluster(build: str) -> Iterator[Nodes]:
    nodes = Nodes(3, build, False, False, False, {"http.max_connections_per_source": "1000"})
    try:
        if together(nodes, time.monotonic(), 120) is None:
            raise SystemExit(f"the nodes of {build} have not formed a cluster")
        wait_for("all copies", lambda: ask(nodes.http[0], "/v1/status")["cluster"]["health"] == "healthy")
        put = urllib.request.Request(f"http://127.0.0.1:{nodes.http[0]}{KEY}", b"x" * 256, method="PUT")
        urllib.request.urlopen(put, timeout=15).close()
        yield nodes
    finally:
        nodes.stop(False)


def port_of(nodes: Nodes, role: str) -> int:
    return next(port for port in nodes.http if ask(port, "/v1/status")["role"] == role)


@contextmanager
def nginx(nodes: Nodes) -> Iterator[int]:
    """Starts one worker that returns the body of a lookup, and yields its port."""
    with urllib.request.urlopen(f"http://127.0.0.1:{nodes.http[0]}{LOOKUP}", timeout=5) as response:
        body = response.read().decode()
    port, = free_ports(1)
    temporary = " ".join(f"{kind}_temp_path tmp;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    Path(nodes.folder, "nginx.conf").write_text(f"""daemon off; master_process off; pid nginx.pid; events {{}}
        http {{ access_log off; keepalive_requests 1000000000; default_type application/json; {temporary}
                server {{ listen 127.0.0.1:{port}; return 200 '{body}'; }} }}""", encoding="utf-8")
    program = shutil.which("nginx") or "/usr/sbin/nginx"
    with subprocess.Popen([program, "-p", nodes.folder, "-c", "nginx.conf", "-e", "stderr"]) as server:
        try:
            wait_for("nginx", lambda: ask(port, LOOKUP))
            yield port
        finally:
            server.kill()


def requests_per_second(port: int, case: str, nodes: Nodes) -> float:
    path, method, clients = REQUESTS[case]
    script = Path(nodes.folder, "request.lua")
    script.write_text('wrk.method = "PUT"; wrk.body = ("x"):rep(256)' if method == "PUT" else "", encoding="utf-8")
    command = ["wrk", "-t1", f"-c{clients}", "-d1s", "-s", str(script), f"http://127.0.0.1:{port}{path}"]
    if case == "token":
        token = Path(nodes.folder, f"node-{nodes.http.index(port) + 1}", "operator.token").read_text(encoding="utf-8")
        command += ["-H", f"Authorization: Bearer {token.strip()}"]
    report = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    if "Non-2xx" in report or "Socket errors" in report:
        raise SystemExit(f"requests have failed:\n{report}")
    return float(re.findall(r"Requests/sec: +([\d.]+)", report)[0])


def compare_requests(builds: dict[str, str], cases: list[str], rounds: int) -> None:
    row("case", ["clients", "server", "requests per second", "ratio of this build (range)"])
    row("---", ["---"] * 4)
    with ExitStack() as stack:
        clusters = {name: stack.enter_context(cluster(build)) for name, build in builds.items()}
        ours = clusters["this build"]
        for case in cases:
            ports = {name: port_of(nodes, "follower") for name, nodes in clusters.items()}
            if case == "lookup":
                ports["nginx"] = stack.enter_context(nginx(ours))
            rates: dict[str, list[float]] = {name: [] for name in ports}
            for number in range(rounds):
                for name in sorted(ports, reverse=number % 2 == 1):
                    rates[name].append(requests_per_second(ports[name], case, clusters.get(name, ours)))
            for name, theirs in rates.items():
                ratios = [a / b for a, b in zip(rates["this build"], theirs)]
                ratio = f"{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})"
                row(case, [str(REQUESTS[case][2]), name, f"{statistics.median(theirs):,.0f}",
                           "" if name == "this build" else ratio])


def take_peak(nodes: Nodes) -> str:
    """Returns the highest resident size of any node since the last call."""
    peak = 0
    for process in nodes.processes:
        status = Path(f"/proc/{process.pid}/status").read_text(encoding="utf-8")
        peak = max(peak, int(re.findall(r"VmHWM:\s+(\d+)", status)[0]))
        Path(f"/proc/{process.pid}/clear_refs").write_text("5", encoding="utf-8")
    return f"{peak / 1024:.0f} MiB"


def peak_memory(build: str) -> list[str]:
    with cluster(build) as nodes:
        leader, follower = port_of(nodes, "leader"), port_of(nodes, "follower")
        write_values(leader, VALUES)
        time.sleep(6)  # A node takes a snapshot once the writes have paused for a few seconds.
        peaks = [take_peak(nodes)]
        old = nodes.processes[nodes.http.index(follower)]
        old.terminate()
        old.wait()
        nodes.processes[nodes.http.index(follower)] = subprocess.Popen(old.args, stderr=subprocess.DEVNULL)
        wait_for("the restart", lambda: ask(follower, "/ready"))
        peaks.append(take_peak(nodes))
        add_node(nodes, ask(leader, "/v1/status")["applied_index"], 120)
        peaks.append(take_peak(nodes))
        for _ in range(2):
            write_values(leader, VALUES)
        return [*peaks, take_peak(nodes)]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/release")
    parser.add_argument("--previous", help="the build directory of another version")
    parser.add_argument("--rounds", type=int, default=15)
    parser.add_argument("--only", action="append", choices=[*REQUESTS, "memory"])
    options = parser.parse_args()
    builds = {"this build": options.build} | ({"previous": options.previous} if options.previous else {})
    cases = options.only or [*REQUESTS, "memory"]
    if requests := [case for case in cases if case in REQUESTS]:
        compare_requests(builds, requests, options.rounds)
    if "memory" in cases:
        print()
        row("peak memory with 50 MB of values", ["writing and a snapshot", "restart", "join", "overwriting all twice"])
        row("---", ["---"] * 4)
        for name, build in builds.items():
            row(name, peak_memory(build))


if __name__ == "__main__":
    main()
