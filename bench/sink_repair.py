#!/usr/bin/env python3
"""Compares how long two builds take to replace a dead node's copies behind a webhook that only listens.

python3 bench/sink_repair.py BASELINE BUILD [--rounds 3]

Four nodes with default settings have a webhook that takes 0.2 s per event. After 600 writes, when it is two minutes
behind, a follower gets SIGKILL. The builds take turns, and each goes first in every other round.
"""

import argparse
import http.server
import threading
import time

from rebalance import Cluster
from sink_pacing import compare
from turns.cluster import send


class Receiver(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    delay = 0.0

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        time.sleep(Receiver.delay)
        self.send_response_only(204)
        self.end_headers()


class Server(http.server.ThreadingHTTPServer):
    def handle_error(self, request: object, client_address: object) -> None:
        """Nodes are killed during their requests."""


def seconds_until_repaired(build: str, port: int) -> float:
    cluster = Cluster(argparse.Namespace(build=build, timeout=600, python=False), 64)
    cluster.nodes.settings |= {"sink.audit.plugin": "webhook", "sink.audit.url": f"http://127.0.0.1:{port}/"}
    try:
        Receiver.delay = 0
        for size in (1, 4):
            cluster.grow(size)
        cluster.wait("the sinks catch up", lambda: all(
            b'"lag":0,' in send(node, "GET", "/v1/sinks/audit") for node in cluster.nodes.http))
        Receiver.delay = 0.2
        for key in range(600):
            send(cluster.nodes.http[0], "PUT", f"/v1/kv/key-{key}", {})
        victim = cluster.nodes.processes.pop()
        start = time.monotonic()
        victim.kill()
        victim.wait()

        def lacking() -> int:
            return int(cluster.get("/health/detailed")["cluster"]["partitions_under_replicated"])

        cluster.wait("the failure is detected", lacking)
        cluster.wait("the copies are replaced", lambda: lacking() == 0)
        seconds = time.monotonic() - start
        # A sink that fails delays nothing, and would make the result meaningless.
        if cluster.get("/v1/sinks/audit")["retries_total"]:
            raise SystemExit("the webhook has failed")
        return seconds
    finally:
        cluster.stop(False)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    server = Server(("127.0.0.1", 0), Receiver)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    compare(parser, 3, lambda build, _: seconds_until_repaired(build, server.server_port))


if __name__ == "__main__":
    main()
