"""worker.py ID NODE-ADDRESS...: keeps a counter for each partition that it holds. SIGTERM is a leave.

POST /PARTITION?number=N&amount=A adds A, once for each N, and answers with the sum. 409: not at this worker.
"""

from __future__ import annotations

import json
import os
import signal
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

import clusterkit

GROUP, PARTITIONS, TTL = "counters", 80, 3.0


class Counter:
    """The work of one grant. Its checkpoint is a value of the cluster."""

    def __init__(self, cluster: clusterkit.Client, grant: clusterkit.Grant) -> None:
        self.grant = grant
        self.busy = threading.Lock()
        self.recent = 0  # counted since the last look at the load
        self._cluster, self._key = cluster, f"{GROUP}/{grant.partition}"
        saved = cluster.get(self._key)  # what the last holder has left
        self._sum, self._number = json.loads(saved.data) if saved else (0, 0)

    def add(self, number: int, amount: int, freeze: bool) -> tuple[int, str]:
        with self.busy:
            if not self.grant.held:
                return 409, "not held"
            if freeze:  # the worst moment for a long pause: the check is passed, the write is not sent
                signal.raise_signal(signal.SIGSTOP)
            if number > self._number:
                self._cluster.set(self._key, json.dumps([self._sum + amount, number]), fence=self.grant)
                self._sum, self._number, self.recent = self._sum + amount, number, self.recent + amount
            return 200, str(self._sum)


counters: dict[str, Counter] = {}


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        target = urlsplit(self.path)
        query = dict(parse_qsl(target.query))
        try:
            status, text = 409, "not held"
            if counter := counters.get(target.path[1:]):
                status, text = counter.add(int(query["number"]), int(query["amount"]), "freeze" in query)
        except (KeyError, ValueError):
            status, text = 400, "number and amount must be whole numbers"
        except clusterkit.ClusterKitError as error:
            status, text = 409 if isinstance(error, clusterkit.Fenced) else 503, f"{error.code}: {error}"
        try:
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(text.encode())
        except ConnectionError:
            pass  # the router did not wait, and repeats its request


def note(what: str, grant: clusterkit.Grant) -> None:
    """For judge.py. All processes of a machine share the clock."""
    os.write(sys.stdout.fileno(), f"{what} {grant.partition} {grant.epoch} {time.monotonic()}\n".encode())


def main() -> None:
    name, *nodes = sys.argv[1:]
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    address = f"127.0.0.1:{server.server_port}"

    def gained(grant: clusterkit.Grant) -> None:
        note("gained", grant)
        counters[grant.partition] = Counter(cluster, grant)

    def lost(grant: clusterkit.Grant) -> None:
        if counter := counters.pop(grant.partition, None):
            with counter.busy:  # a write that is under way ends first
                pass
        note("lost", grant)

    with (
        clusterkit.Client(nodes) as cluster,
        cluster.worker(
            GROUP, partitions=PARTITIONS, gained=gained, lost=lost, id=name, ttl=TTL, address=address
        ) as worker,
    ):
        while not worker.wait(1):
            for counter in counters.copy().values():
                counter.grant.load, counter.recent = 1 + counter.recent, 0  # an idle one costs something, too


if __name__ == "__main__":
    main()
