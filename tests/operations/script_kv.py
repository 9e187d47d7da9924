"""The key-value store of the Go library's README as a hook in the mode `stream`, for store_cluster.py.

Like the original, it copies from the first source only, ignores a failed copy, and clears its data when its node
rejoins. If the file `manual` exists, it has the handler of docs/develop/from-go.md instead. It keeps no values,
because the tests only ask who has which key. The argument is its port.

PUT /KEY stores a key, and GET / lists all keys. GET /PARTITION lists those of a partition as of the request's start.
That transfer takes as many milliseconds as the file `copy-ms` says, and does not end while the file `blocked` exists.
GET /PARTITION?more has no delay, so that a copy takes equally long with any number of sources.
"""
import json
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.request import urlopen

NODE = os.environ["CLUSTERKIT_NODE"]
MANUAL = os.path.exists("manual")
partition_of = {}


class Handler(BaseHTTPRequestHandler):
    def do_PUT(self):
        key = self.path[1:]
        with urlopen(f"http://{os.environ['CLUSTERKIT_ADDRESS']}/v1/lookup?key={key}") as reply:
            partition_of[key] = json.load(reply)["keys"][0]["partition"]
        self.respond([])

    def do_GET(self):
        wanted, _, more = self.path[1:].partition("?")
        keys = [key for key, partition in partition_of.copy().items() if wanted in ("", partition)]
        if wanted and not more and os.path.exists("copy-ms"):
            time.sleep(int(Path("copy-ms").read_text() or 0) / 1000)
            while os.path.exists("blocked"):
                time.sleep(0.05)
        self.respond(keys)

    def respond(self, keys):
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write("\n".join(keys).encode())


def fetch(source, partition, query=""):
    try:
        with urlopen(f"http://{source['services']['kv']}/{partition}{query}") as response:
            partition_of.update(dict.fromkeys(response.read().decode().split(), partition))
    except OSError as error:
        print(f"{partition} was not copied from {source['id']}: {error}", flush=True)
        return False
    return True


def merge_all(sources, partition):
    copied = False
    for attempt in range(1, 31):
        has_first = fetch(sources[0], partition, "?more" if copied else "")
        copied |= has_first
        for source in sources[1:]:
            copied |= fetch(source, partition, "?more" if copied else "")
        if has_first or copied and attempt >= 3:
            return
        time.sleep(1)


server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
for event in map(json.loads, sys.stdin):
    if event["type"] == "partition_change" and event["copy_to_node"] == NODE and event["copy_from_nodes"]:
        if MANUAL:
            merge_all(event["copy_from"], event["partition_id"])
        else:
            fetch(event["copy_from"][0], event["partition_id"])
    elif event["type"] == "node_rejoin" and event["node"]["id"] == NODE and not MANUAL:
        partition_of.clear()
    os.write(3, b"%d\n" % event["seq"])
