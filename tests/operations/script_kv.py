"""A key-value store that keeps its keys in memory, and gets its events from script_hook.sh.

script_kv.py DAEMON-ADDRESS OWN-ADDRESS NODE-ID

embedded_kv.cpp and clients/go/internal/kvstore are the same store. It has no values, because the tests only ask who
has which key. A merge by version is therefore a union.

PUT /write/KEY             The primary stores the key, and responds with its partition once all live listed replicas
                           have it too. Another node responds with 421 and the primary's address.
GET /read/KEY,KEY...       The response has a line for each key: this node's role (primary, replica or none), whether
                           it has the key (found or missing), and the primary's address or "-".
PUT /store/PARTITION/KEY   The primary sends this to its replicas.
GET /copy/PARTITION        The response has the partition's keys as of the request's start. That takes as many
                           milliseconds as the file `copy-ms` says, does not end while the file `blocked` exists, and
                           fails while the file `broken` exists. With ?more there is no delay, so that a copy takes
                           equally long with any number of sources.
GET /keys                  The response has all keys.

If the file `manual` exists, the store has the handler of docs/develop/from-go.md, which merges from all sources and
fails if a fetch does. Otherwise it has the handlers of the Go library's README, which copy from the first source only,
ignore a failure, and clear all data when the node rejoins.
"""
import http.client
import json
import os
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

DAEMON, ADDRESS, NODE = sys.argv[1:]
MANUAL = os.path.exists("manual")
REQUEST_TIMEOUT, COPY_TIMEOUT = 2, 120  # seconds
partition_of = {}


def call(address, method, path, timeout=REQUEST_TIMEOUT):
    """Returns the body of a successful response, or raises OSError."""
    connection = http.client.HTTPConnection(address, timeout=timeout)
    try:
        connection.request(method, path)
        response = connection.getresponse()
        body = response.read().decode()
    except http.client.HTTPException as error:
        raise OSError(repr(error)) from error
    finally:
        connection.close()
    if response.status != 200:
        raise OSError(body)
    return body


def look_up(keys):
    return json.loads(call(DAEMON, "GET", "/v1/lookup?key=" + "&key=".join(keys)))["keys"]


def write(key):
    owners, = look_up([key])
    if not owners["primary"]:
        return 503, "the partition has no primary"
    if owners["primary"]["id"] != NODE:
        return 421, owners["primary"]["services"]["kv"]
    partition_of[key] = owners["partition"]
    for replica in owners["replicas"]:
        if replica["status"] not in ("down", "left"):
            call(replica["services"]["kv"], "PUT", f"/store/{owners['partition']}/{key}")
    return 200, owners["partition"]


def read(keys):
    lines = []
    for owners in look_up(keys.split(",")):
        primary = owners["primary"]
        role = ("primary" if primary and primary["id"] == NODE else
                "replica" if any(replica["id"] == NODE for replica in owners["replicas"]) else "none")
        result = "found" if owners["key"] in partition_of else "missing"
        lines.append(f"{role} {result} {primary['services']['kv'] if primary else '-'}")
    return 200, "\n".join(lines)


def store(partition, key):
    partition_of[key] = partition
    return 200, ""


def copy(target):
    wanted, _, more = target.partition("?")
    keys = [key for key, partition in partition_of.copy().items() if partition == wanted]
    if not more and os.path.exists("copy-ms"):
        time.sleep(int(Path("copy-ms").read_text() or 0) / 1000)
        while os.path.exists("blocked"):
            time.sleep(0.05)
    return (500, "the disk is broken") if os.path.exists("broken") else (200, "\n".join(keys))


def fetch(source, partition, query=""):
    keys = call(source["services"]["kv"], "GET", f"/copy/{partition}{query}", COPY_TIMEOUT).split()
    partition_of.update(dict.fromkeys(keys, partition))


def handle_event(event):
    if event["type"] == "node_rejoin" and event["node"]["id"] == NODE and not MANUAL:
        partition_of.clear()
    if event["type"] != "partition_change" or event["copy_to_node"] != NODE:
        return 200, ""
    if MANUAL:
        for number, source in enumerate(source for source in event["copy_from"] if source["id"] != NODE):
            fetch(source, event["partition_id"], "?more" if number else "")
    elif event["copy_from"]:
        try:
            fetch(event["copy_from"][0], event["partition_id"])
        except OSError as error:
            print(f"{event['partition_id']} was not copied: {error}", flush=True)
    return 200, ""


class Handler(BaseHTTPRequestHandler):
    def respond(self):
        routes = {"write": write, "read": read, "store": store, "copy": copy,
                  "keys": lambda: (200, "\n".join(partition_of.copy())),
                  "event": lambda: handle_event(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))}
        route, *arguments = self.path[1:].split("/")
        try:
            status, body = routes[route](*arguments)
        except OSError as error:
            status, body = 503, str(error)
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())

    do_GET = do_PUT = do_POST = respond


class Server(ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, request, client_address):
        if not isinstance(sys.exception(), ConnectionError):  # Clients give up on a store that is frozen.
            super().handle_error(request, client_address)


host, port = ADDRESS.split(":")
Server((host, int(port)), Handler).serve_forever()
