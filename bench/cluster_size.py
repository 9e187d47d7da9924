#!/usr/bin/env python3
"""What a cluster costs by its number of nodes: all start at once on this machine, then do nothing.

python3 bench/cluster_size.py [--build build/release] [--idle SECONDS] [--keep] [--keys] [--tls] [--etcd] N...
python3 bench/cluster_size.py --deaths COUNT N...

With --deaths it measures something else: while all of 1,024 partitions move, a node gets SIGKILL.
How long until it is down?
"""

import argparse
import concurrent.futures
import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
import urllib.request
from collections.abc import Iterator
from typing import Any

TICKS = os.sysconf("SC_CLK_TCK")
PARTITIONS = 1024  # with --deaths


def free_ports(count: int) -> list[int]:
    """Nobody else on this machine gets them by chance: they are below the range of outgoing connections."""
    found: list[int] = []
    for port in range(20000, 32000):
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
            except OSError:
                continue
        found.append(port)
        if len(found) == count:
            return found
    raise SystemExit(f"no {count} free ports from 20000 to 32000")


def ask(port: int, path: str) -> Any:
    with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=5) as response:
        return json.load(response)


def set_copies(port: int, copies: int) -> None:
    body = json.dumps({"replication_factor": copies}).encode()
    url, headers = f"http://127.0.0.1:{port}/v1/cluster/settings", {"Content-Type": "application/json"}
    with urllib.request.urlopen(urllib.request.Request(url, body, headers, method="PATCH"), timeout=15):
        pass


def ticks_of(process: subprocess.Popen[bytes]) -> int:
    with open(f"/proc/{process.pid}/stat", encoding="utf-8") as file:
        fields = file.read().rsplit(")", 1)[1].split()
    return int(fields[11]) + int(fields[12])


class Etcd:
    """One member with its defaults."""

    COLUMNS = "etcd, of a core", "its requests a second", "its writes a second", "its memory"

    def __init__(self, directory: str, port: int) -> None:
        self.address = f"127.0.0.1:{port}"
        script = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../scripts/etcd")
        with open(f"{directory}/etcd.log", "wb") as log:
            self.process = subprocess.Popen([script, "local", f"{directory}/etcd", str(port)], stdout=log, stderr=log)

    def counters(self) -> list[float]:
        """Processor seconds, requests, writes, and resident bytes."""
        with urllib.request.urlopen(f"http://{self.address}/metrics", timeout=30) as response:
            lines = response.read().decode().splitlines()
        names = "grpc_server_started_total", "etcd_server_proposals_committed_total", "process_resident_memory_bytes"
        sums = [sum(float(line.split()[-1]) for line in lines if line.startswith(name)) for name in names]
        return [ticks_of(self.process) / TICKS, *sums]

    def cost(self, before: list[float], seconds: float) -> list[str]:
        after = self.counters()
        busy, requests, writes, _ = ((b - a) / seconds for a, b in zip(before, after))
        return [f"{100 * busy:.1f} %", f"{requests:.0f}", f"{writes:.1f}", f"{after[3] / 2**20:.0f} MiB"]


class Nodes:
    def __init__(self, count: int, build: str, keys: bool, tls: bool, etcd: bool, more: dict[str, str]) -> None:
        self.folder = tempfile.mkdtemp(prefix="clusterkit-size-")
        self.daemon, self.tls = f"{build}/bin/clusterkitd", tls
        ports = free_ports(2 * count + 1)
        self.etcd = Etcd(self.folder, ports.pop()) if etcd else None
        self.http: list[int] = []
        self.peers: list[int] = []
        self.processes: list[subprocess.Popen[bytes]] = []
        self.settings = {"cluster.seeds": ",".join(f"127.0.0.1:{port}" for port in ports[: min(count, 3)]), **more}
        if keys:
            with open(f"{self.folder}/secret", "w", encoding="utf-8") as file:
                file.write("correct horse battery staple 4242\n")
            os.chmod(f"{self.folder}/secret", 0o600)
            self.settings["cluster.secret_file"] = f"{self.folder}/secret"
        if self.etcd:
            self.settings |= {"plugins.consensus": "etcd", "consensus.endpoints": self.etcd.address}
        if tls:
            names = [f"node-{number}" for number in range(1, count + 1)]
            command = [f"{build}/bin/clusterkit", "new", "certificates", f"{self.folder}/tls", *names]
            subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        for http, peers in zip(ports[:count], ports[count:]):
            self.start(http, peers)

    def start(self, http: int, peers: int) -> None:
        """Starts one more node at these ports. Its ID replaces "{node}" in the settings."""
        node = f"node-{len(self.http) + 1}"
        settings = {
            "node.id": node,
            "node.data_dir": f"{self.folder}/{node}",
            "http.listen": f"127.0.0.1:{http}",
            "transport.listen": f"127.0.0.1:{peers}",
            **{key: value.replace("{node}", node) for key, value in self.settings.items()},
        }
        if self.tls:
            settings["plugins.transport"] = "tls"
            settings["transport.certificate"] = f"{self.folder}/tls/{node}.pem"
            settings["transport.key"] = f"{self.folder}/tls/{node}.key"
            settings["transport.authorities"] = f"{self.folder}/tls/authority.pem"
        options = [word for key, value in settings.items() for word in ("--set", f"{key}={value}")]
        with open(f"{self.folder}/{node}.log", "wb") as log:
            self.processes.append(subprocess.Popen([self.daemon, *options], stdout=log, stderr=log))
        self.http.append(http)
        self.peers.append(peers)

    def stop(self, keep: bool) -> None:
        processes = self.processes + ([self.etcd.process] if self.etcd else [])
        for process in processes:
            process.send_signal(signal.SIGKILL)
        for process in processes:
            process.wait()
        if keep:
            print("logs:", self.folder)
        else:
            shutil.rmtree(self.folder)

    def require_running(self) -> None:
        for number, process in enumerate(self.processes, 1):
            if process.poll() is not None:
                with open(f"{self.folder}/node-{number}.log", encoding="utf-8") as log:
                    raise SystemExit(f"node-{number} ended with {process.returncode}: {''.join(log.readlines()[-3:])}")

    def ticks(self) -> list[int]:
        return [ticks_of(process) for process in self.processes]

    def descriptors(self) -> list[int]:
        return [len(os.listdir(f"/proc/{process.pid}/fd")) for process in self.processes]

    def mebibytes(self) -> list[float]:
        def of(process: subprocess.Popen[bytes]) -> float:
            with open(f"/proc/{process.pid}/statm", encoding="utf-8") as file:
                return int(file.read().split()[1]) * os.sysconf("SC_PAGE_SIZE") / 2**20

        return [of(process) for process in self.processes]


def together(nodes: Nodes, started: float, patience: float) -> float | None:
    """Seconds until the first node knows all as active, and all are ready."""
    while time.monotonic() < started + patience:
        nodes.require_running()
        try:
            known = ask(nodes.http[0], "/nodes?limit=1000")["nodes"]
            if sum(node["status"] == "active" for node in known) == len(nodes.http):
                for port in nodes.http:
                    ask(port, "/ready")
                return time.monotonic() - started
        except (OSError, ValueError):
            pass
        time.sleep(0.5)
    return None


def measure(count: int, options: argparse.Namespace) -> list[object]:
    started = time.monotonic()
    nodes = Nodes(count, options.build, options.keys, options.tls, options.etcd, {})
    try:
        seconds = together(nodes, started, options.patience)
        if seconds is None:
            return [count, f"not within {options.patience:.0f} s"]
        time.sleep(options.settle)
        etcd_before = nodes.etcd.counters() if nodes.etcd else []
        before = nodes.ticks()
        time.sleep(options.idle)
        used = [100 * (b - a) / TICKS / options.idle for a, b in zip(before, nodes.ticks())]
        of_etcd = nodes.etcd.cost(etcd_before, options.idle) if nodes.etcd else []
        led = ask(nodes.http[0], "/consensus/leader")
        leader = int(led["leader_id"].removeprefix("node-")) - 1
        files = nodes.descriptors()
        others = [number for index, number in enumerate(files) if index != leader]
        row = [count, f"{seconds:.1f} s", led["term"], f"{used[leader]:.1f} %", f"{sum(used):.0f} %"]
        usual = sorted(others)[len(others) // 2] if others else ""
        return row + [files[leader], usual, f"{nodes.mebibytes()[leader]:.0f} MiB", *of_etcd]
    finally:
        nodes.stop(options.keep)


def keep_moving(port: int, stop: threading.Event) -> None:
    """Every partition gets a fourth copy, loses it, and so on."""
    changed_after = None
    while not stop.wait(0.05):
        now = ask(port, "/v1/rebalance")
        if now["state"] == "idle" and now["last"] and now["last"]["plan"] != changed_after:
            changed_after = now["last"]["plan"]
            set_copies(port, 7 - ask(port, "/v1/cluster/settings")["replication_factor"])


def time_a_death(nodes: Nodes, patience: float) -> list[object]:
    """Kills the last node that runs and does not lead, at a moment when a rebalance has most of its moves before it."""
    led = ask(nodes.http[0], "/consensus/leader")
    leader = int(led["leader_id"].removeprefix("node-")) - 1
    port = nodes.http[leader]
    victim = max(i for i, process in enumerate(nodes.processes) if i not in (0, leader) and process.poll() is None)
    stop, deadline = threading.Event(), time.monotonic() + patience
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        mover = pool.submit(keep_moving, port, stop)
        try:
            while (pending := (ask(port, "/v1/rebalance")["rebalance"] or {}).get("pending", 0)) < PARTITIONS // 2:
                if mover.done():
                    mover.result()
                if time.monotonic() > deadline:
                    raise SystemExit("no rebalance began")
                time.sleep(0.01)
            nodes.processes[victim].kill()
            killed = time.monotonic()
            while ask(port, f"/v1/nodes/node-{victim + 1}")["status"] != "down" and time.monotonic() < deadline:
                time.sleep(0.01)
            seconds = time.monotonic() - killed
        finally:
            stop.set()
        mover.result()
    nodes.processes[victim].wait()
    down = sum(node["status"] == "down" for node in ask(port, "/nodes?limit=1000")["nodes"])
    return [pending, f"{seconds:.2f} s", down, ask(port, "/consensus/leader")["term"] - led["term"]]


def measure_deaths(count: int, options: argparse.Namespace) -> Iterator[list[object]]:
    if count < options.deaths + 4:
        raise SystemExit(f"--deaths {options.deaths} needs {options.deaths + 4} nodes or more")
    more = {"cluster.partition_count": str(PARTITIONS), "rebalance.max_moves": "1", "rebalance.delay": "0s"}
    nodes = Nodes(count, options.build, options.keys, options.tls, options.etcd, more)
    try:
        if together(nodes, time.monotonic(), options.patience) is None:
            raise SystemExit(f"{count} nodes were not one cluster within {options.patience:.0f} s")
        for _ in range(options.deaths):
            time.sleep(options.settle)
            yield [count, *time_a_death(nodes, options.patience)]
    finally:
        nodes.stop(options.keep)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/release")
    parser.add_argument("--idle", type=float, default=20, help="seconds to count processor time for")
    parser.add_argument("--settle", type=float, default=10, help="seconds between the last join and that")
    parser.add_argument("--patience", type=float, default=120, help="seconds for the nodes to become one cluster")
    parser.add_argument("--keep", action="store_true", help="keep logs and data")
    parser.add_argument("--keys", action="store_true", help="encrypted, by cluster.secret_file")
    parser.add_argument("--tls", action="store_true", help="with the transport tls")
    parser.add_argument("--etcd", action="store_true", help="with the consensus etcd, on one member")
    parser.add_argument("--deaths", type=int, default=0, help="kill so many nodes, one by one, while partitions move")
    parser.add_argument("nodes", type=int, nargs="+")
    options = parser.parse_args()
    columns = "nodes", "one cluster after", "term", "leader, of a core", "all, of a core", "descriptors of the leader"
    head = [*columns, "of another", "memory of the leader", *(Etcd.COLUMNS if options.etcd else ())]
    if options.deaths:
        head = ["nodes", "moves to come at the kill", "down after", "nodes that are down", "elections"]
    print("|", " | ".join(head), "|")
    print("|", " | ".join(["---"] * len(head)), "|")
    for count in options.nodes:
        for row in measure_deaths(count, options) if options.deaths else [measure(count, options)]:
            print("|", " | ".join(str(value) for value in row), "|", flush=True)


if __name__ == "__main__":
    main()
