"""Clients that use all interfaces of a cluster at the same time, and count what has succeeded."""
from __future__ import annotations

import http.client
import itertools
import json
import socket
import struct
import threading
import time
import traceback
from collections import Counter
from collections.abc import Callable
from contextlib import closing
from typing import Any

from tsan_cluster import NAMES, NO_RESPONSE, TIMEOUT, ReloadableNode, SanitizedCluster, eventually, name

# A client pauses after each round, and longer after a slow one, so that a busy machine has CPU time left for the steps.
MIN_PAUSE, MAX_PAUSE, PAUSE_FACTOR = 0.25, 5, 3
EVENT_STREAM = "text/event-stream"
STREAMS = ["/v1/events", "/v1/watch?prefix=load/"]


class Refused(Exception):
    """A node has responded with an error. This is normal while nodes start, stop or elect a leader."""


class Client:
    """Each method in ACTIVITIES does one round at a node, and raises an exception unless the round succeeds."""

    def __init__(self, cluster: SanitizedCluster, node: ReloadableNode, turn: int) -> None:
        self.cluster, self.node, self.turn = cluster, node, turn
        self.native, self.consul = cluster.connect(node.port), cluster.connect(node.consul_port)

    def close(self) -> None:
        self.native.close()
        self.consul.close()

    def send(self, connection: http.client.HTTPConnection, method: str, path: str, body: Any = None,
             **headers: str) -> http.client.HTTPResponse:
        headers = {"Authorization": f"Bearer {self.cluster.token}", **headers}
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        response = connection.getresponse()
        if response.status != 200:
            raise Refused(f"{method} {path}: {response.status} {response.read()!r}")
        return response

    def call(self, method: str, path: str, body: Any = None, **headers: str) -> Any:
        return json.load(self.send(self.native, method, path, body, **headers))

    def keys(self) -> None:
        self.call("PUT", f"/v1/kv/load/{self.turn % 10}", self.turn)
        self.call("POST", "/v1/kv", {"then": [{"put": f"hook/{self.turn % 3}", "value": "v"}]})
        self.call("GET", "/v1/kv?prefix=load/")

    def locks(self) -> None:
        session = self.call("POST", "/v1/sessions", {"ttl": "30s", "lock_delay": "0s"})["id"]
        self.call("PUT", f"/v1/kv/lock/{self.turn}?acquire={session}", "held")
        self.call("POST", f"/v1/sessions/{session}/renew")
        self.call("DELETE", f"/v1/sessions/{session}")

    def workers(self) -> None:
        path = f"/v1/groups/mail/workers/w{self.turn}"
        self.call("POST", f"{path}?wait=200ms", {"run": "only", "partitions": 4})
        self.call("DELETE", f"{path}?run=only")

    def ttl_checks(self) -> None:
        path = f"/v1/services/ttl/i{self.turn % 3}"
        self.call("PUT", path, {"port": 80, "checks": [{"ttl": "1s"}]})
        self.call("POST", f"{path}/pass")

    def tokens(self) -> None:
        token = self.call("PUT", "/v1/tokens/passing?replace", {"rules": ["nodes=read"]})["token"]
        self.call("GET", "/v1/lookup?key=k", Authorization=f"Bearer {token}")
        self.call("DELETE", "/v1/tokens/passing")

    def watch_polls(self) -> None:
        page = self.call("GET", "/v1/watch?prefix=load/")
        if not self.call("GET", f"/v1/watch?prefix=load/&cursor={page['cursor']}&wait=10s")["changes"]:
            raise Refused("no change has arrived")

    def streams(self) -> None:
        for path in STREAMS:
            with closing(self.send(self.native, "GET", path, Accept=EVENT_STREAM)) as stream:
                if not any(b'"load/' in line for line in itertools.islice(stream, 1000)):
                    raise Refused(f"{path} has ended without a key")
            self.native.close()

    def consul_writes(self) -> None:
        self.send(self.consul, "PUT", "/v1/kv/consul", self.turn).read()
        self.send(self.consul, "GET", "/v1/health/service/http").read()

    def consul_index(self, path: str) -> int:
        response = self.send(self.consul, "GET", path)
        response.read()
        return int(response.headers["X-Consul-Index"])

    def blocking_queries(self) -> None:
        for path in "/v1/kv/consul", "/v1/health/service/ttl":
            index = self.consul_index(path)
            if self.consul_index(f"{path}?index={index}&wait=10s") <= index:
                raise Refused(f"{path} has not changed")

    def dns(self) -> None:
        query = struct.pack("!6H", 1, 0, 1, 0, 0, 0) + b"\3tcp\7service\6consul\0" + struct.pack("!2H", 33, 1)  # SRV
        for kind, prefix in (socket.SOCK_DGRAM, b""), (socket.SOCK_STREAM, struct.pack("!H", len(query))):
            with socket.socket(type=kind) as server:
                server.settimeout(10)
                server.connect(("127.0.0.1", self.node.dns_port))
                server.sendall(prefix + query)
                if not any(server.recv(4096)[len(prefix):][6:8]):  # the number of records in the response
                    raise Refused("no SRV record")

    def monitoring(self) -> None:
        assert b"clusterkit_" in self.send(self.native, "GET", "/metrics").read()
        for path in "/v1/status", "/v1/check", "/v1/sinks", "/v1/plugins", "/v1/map", "/v1/services", "/v1/load":
            self.call("GET", path)

    def backups(self) -> None:
        assert self.send(self.native, "GET", "/v1/snapshot").read()


ACTIVITIES = [Client.keys, Client.locks, Client.workers, Client.ttl_checks, Client.tokens, Client.watch_polls,
              Client.streams, Client.consul_writes, Client.blocking_queries, Client.dns, Client.monitoring,
              Client.backups]


class Load:
    """A context manager that runs a thread for each activity. Each thread visits the nodes in turn, also
    those that are starting or stopping."""

    def __init__(self, cluster: SanitizedCluster) -> None:
        self.cluster, self.stopped = cluster, threading.Event()
        self.rounds: Counter[tuple[str, str]] = Counter()
        self.last_errors: dict[tuple[str, str], str] = {}
        self.crashes: list[str] = []
        self.threads = [threading.Thread(target=self.repeat, args=[each], daemon=True) for each in ACTIVITIES]

    def __enter__(self) -> Load:
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        self.stopped.set()
        if failure:  # The nodes still run, so a client may wait for an event until they are killed.
            return
        for thread in self.threads:
            thread.join(TIMEOUT)
        assert not self.crashes, "\n".join(self.crashes)

    def repeat(self, activity: Callable[[Client], None]) -> None:
        started = time.monotonic()
        for turn in itertools.count():
            if self.stopped.wait(min(MIN_PAUSE + PAUSE_FACTOR * (time.monotonic() - started), MAX_PAUSE)):
                return
            started = time.monotonic()
            running = [node for node in self.cluster.programs
                       if isinstance(node, ReloadableNode) and node.process and node.process.returncode is None]
            if not running:
                continue
            node = running[turn % len(running)]
            try:
                with closing(Client(self.cluster, node, turn)) as client:
                    activity(client)
                self.rounds[activity.__name__, name(node)] += 1
            except (Refused, *NO_RESPONSE) as error:
                self.last_errors[activity.__name__, name(node)] = repr(error)
            except Exception:
                self.crashes.append(traceback.format_exc())
                return

    def await_rounds(self, missing: Callable[[], list[Any]]) -> None:
        def complete() -> bool:
            assert self.crashes or not missing(), f"missing: {missing()}; last errors: {self.last_errors}"
            return True
        eventually(complete, TIMEOUT, "all clients succeed", AssertionError, pause=0.1)
        assert not self.crashes, "\n".join(self.crashes)

    def await_progress(self) -> None:
        """Waits until each activity has succeeded once more."""
        def total(activity: str) -> int:
            return sum(self.rounds[activity, node] for node in NAMES)
        before = {each.__name__: total(each.__name__) for each in ACTIVITIES}
        self.await_rounds(lambda: [activity for activity, count in before.items() if total(activity) == count])

    def await_all_nodes(self) -> None:
        """Waits until each activity has succeeded at each of the current nodes."""
        pairs = [(activity.__name__, name(node)) for activity in ACTIVITIES for node in self.cluster.nodes]
        self.await_rounds(lambda: [pair for pair in pairs if not self.rounds[pair]])
