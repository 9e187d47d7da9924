#!/usr/bin/env python3
"""What a cluster costs by its number of nodes: all start at once on this machine, then do nothing.

python3 bench/cluster_size.py [--build build/release] [--idle SECONDS] [--keep] [--keys] [--tls] N...
"""

import argparse
import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import urllib.request
from typing import Any

TICKS = os.sysconf("SC_CLK_TCK")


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
    with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=5) as answer:
        return json.load(answer)


class Nodes:
    def __init__(self, count: int, build: str, keys: bool, tls: bool) -> None:
        self.folder = tempfile.mkdtemp(prefix="clusterkit-size-")
        ports = free_ports(2 * count)
        self.http, transport = ports[:count], ports[count:]
        seeds = ",".join(f"127.0.0.1:{port}" for port in self.http[:3])
        self.processes: list[subprocess.Popen[bytes]] = []
        if keys:
            with open(f"{self.folder}/secret", "w", encoding="utf-8") as file:
                file.write("correct horse battery staple 4242\n")
            os.chmod(f"{self.folder}/secret", 0o600)
        if tls:
            names = [f"node-{number}" for number in range(1, count + 1)]
            command = [f"{build}/bin/clusterkit", "new", "certificates", f"{self.folder}/tls", *names]
            subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        for number, (http, peers) in enumerate(zip(self.http, transport), 1):
            settings = {
                "node.id": f"node-{number}",
                "node.data_dir": f"{self.folder}/node-{number}",
                "http.listen": f"127.0.0.1:{http}",
                "transport.listen": f"127.0.0.1:{peers}",
                "cluster.seeds": seeds,
            }
            if keys:
                settings["cluster.secret_file"] = f"{self.folder}/secret"
            if tls:
                settings["plugins.transport"] = "tls"
                settings["transport.certificate"] = f"{self.folder}/tls/node-{number}.pem"
                settings["transport.key"] = f"{self.folder}/tls/node-{number}.key"
                settings["transport.authorities"] = f"{self.folder}/tls/authority.pem"
            options = [word for key, value in settings.items() for word in ("--set", f"{key}={value}")]
            with open(f"{self.folder}/node-{number}.log", "wb") as log:
                self.processes.append(subprocess.Popen([f"{build}/bin/clusterkitd", *options], stdout=log, stderr=log))

    def stop(self, keep: bool) -> None:
        for process in self.processes:
            process.send_signal(signal.SIGKILL)
        for process in self.processes:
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
        def of(process: subprocess.Popen[bytes]) -> int:
            with open(f"/proc/{process.pid}/stat", encoding="utf-8") as file:
                fields = file.read().rsplit(")", 1)[1].split()
            return int(fields[11]) + int(fields[12])

        return [of(process) for process in self.processes]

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
    nodes = Nodes(count, options.build, options.keys, options.tls)
    try:
        seconds = together(nodes, started, options.patience)
        if seconds is None:
            return [count, f"not within {options.patience:.0f} s"]
        time.sleep(options.settle)
        before = nodes.ticks()
        time.sleep(options.idle)
        used = [100 * (b - a) / TICKS / options.idle for a, b in zip(before, nodes.ticks())]
        led = ask(nodes.http[0], "/consensus/leader")
        leader = int(led["leader_id"].removeprefix("node-")) - 1
        files = nodes.descriptors()
        others = [number for index, number in enumerate(files) if index != leader]
        row = [count, f"{seconds:.1f} s", led["term"], f"{used[leader]:.1f} %", f"{sum(used):.0f} %"]
        usual = sorted(others)[len(others) // 2] if others else ""
        return row + [files[leader], usual, f"{nodes.mebibytes()[leader]:.0f} MiB"]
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
    parser.add_argument("nodes", type=int, nargs="+")
    options = parser.parse_args()
    columns = "nodes", "one cluster after", "term", "leader, of a core", "all, of a core", "descriptors of the leader"
    print("|", " | ".join([*columns, "of another", "memory of the leader"]), "|")
    print("|", " | ".join(["---"] * 8), "|")
    for count in options.nodes:
        print("|", " | ".join(str(value) for value in measure(count, options)), "|", flush=True)


if __name__ == "__main__":
    main()
