"""Measures hook sinks on three nodes: throughput, batches, a receiver's outage, and latency beside etcdctl watch."""

import argparse
import contextlib
import http.client
import http.server
import json
import os
import re
import select
import shutil
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from cluster_size import free_ports
from gray.systems import ETCD, NODES, ClusterKit, Etcd, Request, System, query, until

TRANSACTION = 125  # puts
STREAM = """#!{python}
import os, sys
copy = os.open(sys.argv[1], os.O_WRONLY)
for line in sys.stdin.buffer:
    os.write(copy, line)
    os.write(3, line[7:line.index(b",")] + b"\\n")
"""


class Cluster(ClusterKit):
    """The nodes in `having` get the sink "s". In its options, {node} stands for the node's number."""

    def __init__(self, build: str, sink: dict[str, str], having: range) -> None:
        ports = free_ports(2 * len(NODES))
        System.__init__(self, tempfile.mkdtemp(prefix="clusterkit-sinks-"), ports[::2], ports[1::2])
        for node in NODES:
            settings = {"node.id": f"node-{node + 1}", "node.data_dir": f"{self.folder}/{node}",
                        "http.listen": f"127.0.0.1:{self.ports[node]}",
                        "transport.listen": f"127.0.0.1:{self.peer_ports[node]}"}
            if node > 0:
                settings["cluster.seeds"] = f"127.0.0.1:{self.ports[0]}"
            if node in having:
                settings.update({f"sink.s.{key}": value.format(node=node) for key, value in sink.items()})
            flags = [word for key, value in settings.items() for word in ("--set", f"{key}={value}")]
            self.processes.append(self.spawn([f"{build}/bin/clusterkitd", *flags], f"node-{node + 1}"))

    def sink(self, node: int) -> Any:
        return query(self.ports[node], "/v1/sinks/s")

    def memory(self, node: int) -> float:
        """Returns the peak of the resident memory, in MiB."""
        return int(Path(f"/proc/{self.processes[node].pid}/status").read_text().split("VmHWM:")[1].split()[0]) / 1024

    def cause_events(self, count: int) -> None:
        body = json.dumps({"then": [{"put": f"k{key}", "value": "v"} for key in range(TRANSACTION)]}).encode()
        with contextlib.closing(connect(self)) as connection:
            for _ in range(count // TRANSACTION):
                send(connection, ("POST", "/v1/kv", body))


@contextlib.contextmanager
def running(build: str, sink: dict[str, str], having: range) -> Iterator[Cluster]:
    cluster = Cluster(build, sink, having)
    try:
        cluster.settled_leader()
        yield cluster
    finally:
        cluster.stop(keep=False)


def connect(system: System) -> http.client.HTTPConnection:
    return http.client.HTTPConnection("127.0.0.1", system.ports[system.settled_leader()], timeout=20)


def send(connection: http.client.HTTPConnection, request: Request) -> None:
    connection.request(*request, {"Content-Type": "application/json"})
    response = connection.getresponse()
    body = response.read()
    if response.status != 200:
        raise SystemExit(f"a write failed: {body!r}")


class Receiver(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    status = 200
    interval = free_at = 0.0  # It accepts one request per interval, and responds to the others with 429.
    accepted = 0
    seqs: list[int] = []

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        status = 429 if time.monotonic() < self.free_at else self.status
        if status == 200:
            Receiver.free_at = time.monotonic() + self.interval
            Receiver.accepted += 1
            self.seqs.extend(map(int, re.findall(rb'"seq":(\d+),"type":"value_change"', body)))
        self.wfile.write(b"HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n" % status)

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # nodes are killed
            super().handle()


def puts_per_second(cluster: Cluster, seconds: int) -> float:
    script = Path(cluster.folder, "put.lua")
    script.write_text('function request() return wrk.format("PUT", "/v1/kv/k" .. math.random(1000), nil, "v") end')
    url = f"http://127.0.0.1:{cluster.ports[cluster.settled_leader()]}"
    output = subprocess.check_output(["wrk", "-t1", "-c64", f"-d{seconds}s", "-s", script, url], text=True)
    refused = sum(map(int, re.findall(r"Non-2xx or 3xx responses: (\d+)", output)))
    return (int(re.findall(r"(\d+) requests in", output)[0]) - refused) / seconds


def measure_file(build: str, directory: Path, seconds: int) -> None:
    with running(build, {}, range(0)) as cluster:
        without = puts_per_second(cluster, seconds)
    with running(build, {"plugin": "file", "path": f"{directory}/audit-{{node}}"}, NODES) as cluster:
        rate = puts_per_second(cluster, seconds)
        ended = time.monotonic()
        newest = max(cluster.sink(node)["newest"] for node in NODES)
        until("the sinks catch up", lambda: all(cluster.sink(node).get("delivered", 0) >= newest for node in NODES))
        took = time.monotonic() - ended
    missing = 0
    for node in NODES:
        lines = (directory / f"audit-{node}").read_bytes()
        seqs = set(map(int, re.findall(rb'"seq":(\d+),"type":"(?!gap)', lines)))
        missing += len(set(range(min(seqs), newest + 1)) - seqs)
    print(f"file sink on every node, 64 writers for {seconds} s: {missing} missing, caught up after {took:.2f} s")
    print(f"puts per second: {rate:.0f} with the sinks, {without:.0f} without, ratio {rate / without:.2f}")


def delivery_rate(build: str, sink: dict[str, str], events: int) -> float:
    """Returns the events per second with which a resumed sink catches up, over at most three seconds."""
    with running(build, sink, range(1)) as cluster:
        until("the sink pauses", lambda: query(cluster.ports[0], "/v1/sinks/s/pause", b""))
        cluster.cause_events(events)
        start = time.monotonic()
        query(cluster.ports[0], "/v1/sinks/s/resume", b"")
        while (status := cluster.sink(0))["lag"] and time.monotonic() < start + 3:
            time.sleep(0.01)
        return float(status["delivered_total"] / (time.monotonic() - start))


def measure_outage(build: str, webhook: dict[str, str], events: int) -> None:
    """Node 3 has the sink, and is killed while the writes continue. Node 2 is a follower without a sink."""
    Receiver.status = 503
    Receiver.seqs.clear()
    with running(build, {**webhook, "batch": "1000", "max_backoff": "1s"}, range(2, 3)) as cluster:
        idle = cluster.memory(2) - cluster.memory(1)
        with ThreadPoolExecutor(1) as pool:
            writer = pool.submit(cluster.cause_events, events)
            until("half of the events", lambda: writer.done() or cluster.sink(2).get("lag", 0) > events // 2)
            waiting = cluster.memory(2) - cluster.memory(1) - idle
            cluster.processes[2].kill()
            cluster.restart(2)
            writer.result()
        newest = query(cluster.ports[0], "/v1/events")["last_seq"]
        until("the node catches up", lambda: cluster.sink(2).get("newest", 0) >= newest)
        size = cluster.sink(2).get("backlog_bytes", 0) / 2**20
        # Catching up after a restart takes memory with or without a sink, so the peak is reset.
        Path(f"/proc/{cluster.processes[2].pid}/clear_refs").write_text("5")
        before = cluster.memory(2)
        Receiver.status = 200
        until("the sink catches up", lambda: cluster.sink(2).get("lag") == 0)
        delivering = cluster.memory(2) - before
    order = "in order" if Receiver.seqs == sorted(set(Receiver.seqs)) else "OUT OF ORDER OR REPEATED"
    print(f"outage of {events} events with a restart: {events - len(set(Receiver.seqs))} missing, {order}, "
          f"{size:.0f} MiB on disk")
    print(f"memory: {waiting:.1f} MiB more than without the sink at half of the events, {before:.0f} MiB in all "
          f"after the restart, {delivering:.1f} MiB more while the backlog is delivered")


def measure_rate_limit(build: str, webhook: dict[str, str]) -> None:
    Receiver.interval, Receiver.accepted = 1, 0
    Receiver.seqs.clear()
    with running(build, {**webhook, "batch": "1000"}, range(1)) as cluster:
        cluster.cause_events(10_000)
        until("the sink catches up", lambda: len(Receiver.seqs) >= 10_000)
    Receiver.interval = Receiver.free_at = 0
    print(f"{len(set(Receiver.seqs))} events at one request per second: {Receiver.accepted} accepted requests")


def resend_cost(build: str, webhook: dict[str, str], letters: int) -> tuple[float, int]:
    """Returns the seconds that `sink send --all` takes, and the bytes that the node writes meanwhile."""
    Receiver.status = 400
    with running(build, webhook, range(1)) as cluster:
        def written() -> int:
            return int(Path(f"/proc/{cluster.processes[0].pid}/io").read_text().split("wchar:")[1].split()[0])

        for count in range(TRANSACTION, letters + 1, TRANSACTION):
            cluster.cause_events(TRANSACTION)
            until("the letters", lambda: query(cluster.ports[0], "/v1/sinks/s/dead-letters").get("total") == count)
        Receiver.status = 200
        start, before = time.monotonic(), written()
        subprocess.run([f"{build}/bin/clusterkit", "--address", f"127.0.0.1:{cluster.ports[0]}",
                        "sink", "send", "s", "--all"], check=True, stdout=subprocess.DEVNULL)
        return time.monotonic() - start, written() - before


def measure_letters(build: str, webhook: dict[str, str]) -> None:
    few, many = (resend_cost(build, webhook, letters) for letters in (1000, 10_000))
    print(f"send --all of 1000 and 10000 letters: {few[0]:.2f} and {many[0]:.2f} s, ratio {many[0] / few[0]:.1f}; "
          f"{few[1] / 1e6:.1f} and {many[1] / 1e6:.1f} MB written, ratio {many[1] / few[1]:.1f}")


def latency(system: System, output: int) -> str:
    """A client cannot see the commit, so this measures from the request and from its response."""
    def arrival() -> float | None:
        return time.monotonic() if select.select([output], [], [], 1)[0] else None

    samples: list[tuple[float, float]] = []
    with contextlib.closing(connect(system)) as connection, ThreadPoolExecutor(1) as pool:
        deadline = time.monotonic() + 10
        while len(samples) < 200 and time.monotonic() < deadline:
            while select.select([output], [], [], 0.01)[0] and os.read(output, 65536):
                pass
            reader = pool.submit(arrival)
            start = time.monotonic()
            send(connection, system.put("k", b"v"))
            responded = time.monotonic()
            if arrived := reader.result():
                samples.append((arrived - start, arrived - responded))
    request, response = (1000 * statistics.median(column) for column in zip(*samples))
    return f"{request:.2f} ms after the request, {response:+.2f} ms after the response"


def measure_latency(build: str, directory: Path, stream: dict[str, str]) -> None:
    os.mkfifo(directory / "fifo")
    with open(directory / "fifo", "r+b", buffering=0) as fifo:
        with running(build, {**stream, "args": str(fifo.name)}, range(1)) as cluster:
            print("median to an idle stream script:", latency(cluster, fifo.fileno()))
        etcd = Etcd()
        try:
            leader = f"127.0.0.1:{etcd.ports[etcd.settled_leader()]}"
            etcd.holders.append(subprocess.Popen([ETCD, "etcdctl", "--endpoints", leader, "watch", "k"], stdout=fifo))
            print("median to etcdctl watch:        ", latency(etcd, fifo.fileno()))
        finally:
            etcd.stop(keep=False)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", default="build/release")
    parser.add_argument("--only", choices=["file", "batches", "outage", "limit", "letters", "latency"])
    parser.add_argument("--seconds", type=int, default=30, help="duration of each round of 64 writers")
    parser.add_argument("--events", type=int, default=1_000_000, help="events during the outage")
    options = parser.parse_args()
    if options.only in (None, "file") and not shutil.which("wrk"):
        raise SystemExit("wrk is missing: run scripts/install-deps --bench")
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    webhook = {"plugin": "webhook", "url": f"http://127.0.0.1:{server.server_port}/", "events": "value_change"}
    with tempfile.TemporaryDirectory(prefix="clusterkit-sinks-") as name:
        script = Path(name, "stream")
        script.write_text(STREAM.format(python=sys.executable))
        script.chmod(0o700)
        stream = {"plugin": "script", "mode": "stream", "command": str(script), "args": os.devnull,
                  "events": "value_change"}
        if options.only in (None, "file"):
            measure_file(options.build, Path(name), options.seconds)
        for sink in [stream, webhook] if options.only in (None, "batches") else []:
            single, batched = (delivery_rate(options.build, {**sink, "batch": size}, options.events // 10)
                               for size in ("1", "1000"))
            print(f"{sink['plugin']}: {single:.0f} events/s, {batched:.0f} with batches, ratio {batched / single:.1f}")
        if options.only in (None, "outage"):
            measure_outage(options.build, webhook, options.events // TRANSACTION * TRANSACTION)
        if options.only in (None, "limit"):
            measure_rate_limit(options.build, webhook)
        if options.only in (None, "letters"):
            measure_letters(options.build, webhook)
        if options.only in (None, "latency"):
            measure_latency(options.build, Path(name), stream)


if __name__ == "__main__":
    main()
