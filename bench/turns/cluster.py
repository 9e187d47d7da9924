"""Nodes with Consul's port, and a client that sends many requests cheaply."""

import http.client
import json
import socket
import threading
import time
from collections.abc import Iterable
from typing import Any

from cluster_size import Nodes, free_ports
from gray.systems import query, until

Request = tuple[str, str, Any]  # method, target, and a body that is sent as JSON unless it is None

# A busy machine must not cause an election or a failover. No limit is changed.
CALM = {"consensus.election_timeout": "2s", "health.timeout": "2s"}
PIPELINES = 16


def encoded(body: Any) -> bytes:
    return b"" if body is None else json.dumps(body, separators=(",", ":")).encode()


def send(port: int, method: str, target: str, body: Any = None, status: int = 200) -> bytes:
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    try:
        connection.request(method, target, encoded(body))
        response = connection.getresponse()
        text = response.read()
    finally:
        connection.close()
    if response.status != status:
        raise SystemExit(f"{method} {target}: {response.status} {text[:300]!r}")
    return text


def send_all(port: int, requests: Iterable[Request]) -> None:
    """Sends the requests over several connections. Each one must succeed."""
    pending, failures = list(requests), []

    def run(share: list[Request]) -> None:
        with socket.create_connection(("127.0.0.1", port), 60) as connection, connection.makefile("rb") as responses:
            for method, target, body in share:
                text = encoded(body)
                head = f"{method} {target} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: {len(text)}\r\n\r\n"
                connection.sendall(head.encode() + text)
                status, length = responses.readline(), 0
                while line := responses.readline().strip().lower():
                    if line.startswith(b"content-length:"):
                        length = int(line.partition(b":")[2])
                response = responses.read(length)
                if not status.startswith(b"HTTP/1.1 200"):
                    raise OSError(f"{method} {target}: {status!r} {response[:300]!r}")

    def run_and_record(share: list[Request]) -> None:
        try:
            run(share)
        except OSError as failure:
            failures.append(failure)

    threads = [threading.Thread(target=run_and_record, args=(pending[at::PIPELINES],)) for at in range(PIPELINES)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if failures:
        raise SystemExit(str(failures[0]))


class Cluster:
    """Starts without nodes. The first node leads, because the others join it one by one."""

    def __init__(self, build: str) -> None:
        self.nodes = Nodes(0, build, False, False, False, CALM)
        self.http = self.nodes.http
        self.consul: list[int] = []

    def grow(self, count: int, settings: dict[str, str] | None = None) -> None:
        """Starts nodes until there are `count`. The settings also apply to later nodes."""
        self.nodes.settings |= settings or {}
        while len(self.http) < count:
            port, peers, consul = free_ports(3)
            self.nodes.settings["cluster.seeds"] = f"127.0.0.1:{(self.http + [port])[0]}"
            self.nodes.settings["consul.listen"] = f"127.0.0.1:{consul}"
            self.nodes.start(port, peers)
            self.consul.append(consul)
            self.await_status(len(self.http), "active")
            until("the node is ready", lambda: query(port, "/readyz"))

    def await_status(self, number: int, status: str) -> None:
        def has_status() -> bool:
            return bool(query(self.http[0], f"/v1/nodes/node-{number}").get("status") == status)

        until(f"node-{number} is {status}", has_status)

    def await_voters(self, count: int) -> None:
        until(f"{count} nodes vote", lambda: len(query(self.http[0], "/v1/status").get("voters", [])) == count)

    def rebalance(self) -> None:
        send(self.http[0], "POST", "/v1/rebalance", status=202)
        until("the rebalance ends", lambda: query(self.http[0], "/v1/rebalance").get("state") == "idle")

    def kill(self, number: int) -> None:
        """Returns when the leader has marked the node down."""
        self.nodes.processes[number - 1].kill()
        self.await_status(number, "down")

    def settle(self) -> None:
        """Waits until the nodes are nearly idle, so that the work of a setup is not measured."""

        def is_idle() -> bool:
            before = sum(self.nodes.ticks())
            time.sleep(0.2)
            return sum(self.nodes.ticks()) - before <= len(self.http)

        until("the nodes are idle", is_idle)
