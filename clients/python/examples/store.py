"""store.py NODE-ADDRESS OWN-ADDRESS: a key-value server that loses nothing, beside a node. See README.md."""

from __future__ import annotations

import json
import math
import signal
import sys
import threading
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import clusterkit
from clusterkit.sharding import NotPrimary, ShardedStore, VersionedValue, WriteVersion


class Table:
    """The data, and the four functions that ShardedStore needs."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.partitions: dict[int, dict[str, VersionedValue]] = {}

    def keep(self, partition: int, key: str, value: VersionedValue) -> None:
        with self.lock:
            values = self.partitions.setdefault(partition, {})
            if key not in values or value.version > values[key].version:
                values[key] = value  # also one without data: the key is deleted

    def read(self, partition: int, key: str) -> VersionedValue | None:
        with self.lock:
            return self.partitions.get(partition, {}).get(key)

    def drop(self, partition: int) -> None:
        with self.lock:
            self.partitions.pop(partition, None)

    def copy(self, partition: int, source: clusterkit.Node) -> bool:
        address = f"http://{source.services['store']}/partitions/{partition}"
        with urllib.request.urlopen(address, timeout=10) as response:
            for key, (epoch, number, writer), data in json.load(response):
                version = WriteVersion(epoch, number, writer.encode("latin-1"))
                self.keep(
                    partition, key, VersionedValue(version, None if data is None else data.encode("latin-1"))
                )
        return True

    def items(self, partition: int) -> list[tuple[str, VersionedValue]]:
        with self.lock:
            return list(self.partitions.get(partition, {}).items())

    def save(self, partition: int) -> bytes:
        return json.dumps([self.row(key, value) for key, value in self.items(partition)]).encode()

    @staticmethod
    def row(key: str, value: VersionedValue) -> list[object]:
        version, data = value.version, value.data
        order = (version.epoch, version.number, version.writer.decode("latin-1"))
        return [key, order, None if data is None else data.decode("latin-1")]


class Handler(BaseHTTPRequestHandler):
    """GET, PUT, DELETE, and POST to append, of /keys/KEY. Clients are redirected to the key's primary."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # Otherwise each body waits 40 ms for the ACK of its headers.
    table: Table
    store: ShardedStore

    def handle_request(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        _, kind, name = self.path.split("/", 2)
        if kind == "clusterkit":
            self.respond(200, self.store.answer(body))
        elif kind == "partitions":
            self.respond(200, self.table.save(int(name)))
        else:
            self.serve_key(name, body)

    do_GET = do_PUT = do_DELETE = do_POST = handle_request

    def serve_key(self, key: str, body: bytes) -> None:
        try:
            if self.command == "PUT":
                self.store.set(key, body)
            elif self.command == "POST":
                self.store.update(key, lambda value: (value or b"") + body)
            elif self.command == "DELETE":
                self.store.delete(key)
            else:
                value = self.store.get(key)
                return self.respond(404 if value is None else 200, value or b"")
            self.respond(200, b"")
        except NotPrimary as elsewhere:
            if elsewhere.primary is None:
                return self.respond(503, str(elsewhere).encode())
            self.respond(307, b"", Location=f"http://{elsewhere.primary.services['store']}{self.path}")
        except clusterkit.ClusterKitError as error:
            # Clients retry after 503, but an append that may have been applied must not be repeated.
            is_in_doubt = self.command == "POST" and error.outcome == clusterkit.Outcome.UNKNOWN
            self.respond(409 if is_in_doubt else 503, str(error).encode())

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """Logs nothing, because every write and every copy makes several requests."""

    def respond(self, status: int, body: bytes, **headers: str) -> None:
        self.send_response(status)
        for name, value in (headers | {"Content-Length": str(len(body))}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)


class Server(ThreadingHTTPServer):
    request_queue_size = 128  # In a rebalance, all other stores connect at once.


def serve(address: str, table: Table, store: ShardedStore, complete: bool | None) -> None:
    host, port = address.rsplit(":", 1)
    Handler.table, Handler.store = table, store
    server = Server((host, int(port)), Handler)
    serving = threading.Thread(target=server.serve_forever, daemon=True)
    serving.start()  # other stores ask before this one has started
    try:
        store.start(complete=complete)
    except clusterkit.ClusterKitError as error:
        sys.exit(str(error))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    try:
        print("ready", flush=True)
        store.wait_in_sync(math.inf)
        print("in sync", flush=True)  # A rolling restart may now continue with the next server.
        serving.join()
    finally:
        if not store.stop():  # The server still responds to the other stores.
            print("some partitions still depend on this server", file=sys.stderr)
        store.close()


def main() -> None:
    node, own = sys.argv[1:]
    table = Table()
    # The data of the last run is lost; the others have it.
    serve(own, table, ShardedStore(node, table, service="store"), complete=False)


if __name__ == "__main__":
    main()
