"""The key-value store of the Go library's README as a hook in the mode `stream`, for growth_test.py.

Like the original, it copies from the first source only, ignores a failed copy, and clears its data when its node
rejoins. It keeps no values, because the test only asks who has which key. The argument is its port.

PUT /KEY stores a key, and GET / lists all keys. GET /PARTITION lists those of a partition as of the request's start.
If there are any, the transfer takes 50 ms, and does not end while the file `blocked` exists.
"""
import json
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.request import urlopen

NODE = os.environ["CLUSTERKIT_NODE"]
partition_of = {}


class Handler(BaseHTTPRequestHandler):
    def do_PUT(self):
        key = self.path[1:]
        with urlopen(f"http://{os.environ['CLUSTERKIT_ADDRESS']}/v1/lookup?key={key}") as reply:
            partition_of[key] = json.load(reply)["keys"][0]["partition"]
        self.respond([])

    def do_GET(self):
        wanted = self.path[1:]
        keys = [key for key, partition in partition_of.copy().items() if wanted in ("", partition)]
        waits = wanted and keys
        while waits:
            time.sleep(0.05)
            waits = os.path.exists("blocked")
        self.respond(keys)

    def respond(self, keys):
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write("\n".join(keys).encode())


def fetch(source, partition):
    try:
        with urlopen(f"http://{source['services']['kv']}/{partition}") as response:
            partition_of.update(dict.fromkeys(response.read().decode().split(), partition))
    except OSError as error:
        print(f"{partition} was not copied from {source['id']}: {error}", flush=True)


server = ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
for event in map(json.loads, sys.stdin):
    if event["type"] == "partition_change" and event["copy_to_node"] == NODE and event["copy_from_nodes"]:
        fetch(event["copy_from"][0], event["partition_id"])
    elif event["type"] == "node_rejoin" and event["node"]["id"] == NODE:
        partition_of.clear()
    os.write(3, b"%d\n" % event["seq"])
