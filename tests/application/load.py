"""Clients that keep a sharded Redis (examples/redis) busy, directly and through HAProxy, and check what they get."""
import http.client
import http.server
import random
import shutil
import socketserver
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from pathlib import Path

import redis

import confirming_client

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"
sys.path[:0] = [str(EXAMPLES / name) for name in ("common", "redis", "rsync")]
from client import value_of  # noqa: E402
from file_servers import FileServers  # noqa: E402, F401
from local_cluster import DIRECT, kill, wait_for  # noqa: E402
from machines import Cluster  # noqa: E402, F401

MAX_SECONDS = 3600


@cache
def server(address):
    return redis.from_url(f"redis://{address}", socket_timeout=30)


class Load:
    """Inside a `with` statement, each of `steps` runs again and again on a thread of its own."""

    def __init__(self, steps):
        self.steps, self.requests, self.failures = steps, 0, []

    def __enter__(self):
        def repeat(step):
            deadline = time.monotonic() + MAX_SECONDS
            while not self.done.wait(0.02) and time.monotonic() < deadline:
                self.requests += 1
                try:
                    step()
                except (OSError, http.client.HTTPException) as error:
                    self.failures.append(str(error))
        self.done, self.pool = threading.Event(), ThreadPoolExecutor(len(self.steps))
        self.running = [self.pool.submit(repeat, step) for step in self.steps]
        return self

    def __exit__(self, *_):
        self.done.set()
        self.pool.shutdown()
        for one in self.running:
            one.result()


class Writers(Load):
    """Each writer creates, overwrites, deletes and reads keys of its own. With a `timeout` of 0, a request is repeated
    only at a new epoch.

    A writer reads through other clients than it writes, so that reads use outdated maps. The third writer writes with
    the confirming client, which raises no fences."""

    def __init__(self, cluster, count, timeout):
        self.cluster, self.acknowledged, self.reads, self.lost, self.stale = cluster, 0, 0, set(), set()
        self.allowed = {}  # For each key, this has the last acknowledged value and the later attempts.
        self.partitions = {}
        # A client has separate routes for each thread.
        fenced, *self.readers = (cluster.client(timeout) for _ in range(3))
        clients = [fenced, fenced, confirming_client.Client(cluster.seeds, timeout)]
        super().__init__([self.writer(number, clients[number % 3]) for number in range(count)])

    def read(self, reader, key):
        if reader.get(key) not in self.allowed[key]:
            self.stale.add(key)
        self.reads += 1

    def writer(self, number, client):
        choices, keys = random.Random(number), []

        def step():
            if len(keys) < 10 or choices.random() < 0.2:
                keys.append(f"{number}-{len(keys)}")
            key = choices.choice(keys)
            allowed = self.allowed.setdefault(key, [None])
            self.read(self.readers[0], key)
            allowed.append(None if choices.random() < 0.2 else choices.randbytes(20))
            client.set(key, allowed[-1])
            del allowed[:-1]
            self.acknowledged += 1
            self.read(self.readers[1], key)
        return step

    def wrong_keys(self):
        """Compares every key at all its in-sync owners. The writers must not be running."""
        client, by_partition = confirming_client.Client(self.cluster.seeds), {}
        for key in self.allowed:
            if key not in self.partitions:
                self.partitions[key] = client.lookup(key, "local")["partition"]
            by_partition.setdefault(self.partitions[key], []).append(key)
        for keys in by_partition.values():
            def read(partition, *_):
                owners = client.lookup(keys[0], "linearizable")["owners"]
                return [server(owner["address"]).hgetall(partition) for owner in owners if owner["in_sync"]]
            for copy in client.confirmed(keys[0], read):
                self.lost |= {key for key in keys if value_of(copy.get(key.encode())) not in self.allowed[key]}
        return self.lost | self.stale


class ThroughHaproxy(Load):
    """Reads keys through the manual's HAProxy, and an HTTP server on each of four machines that asks only its own
    Redis. The nodes need SETTING."""
    SETTING = "dns.listen={host}:8600"

    def __init__(self, cluster):
        client, proxy = cluster.client(), cluster.machines[0]
        partitions = {f"page-{n}": client.cluster.owners(f"page-{n}").partition for n in range(100)}
        for key in partitions:
            client.set(key, b"text")

        class Front(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                key, own = self.path.split("/")[2], server(f"{self.server.server_address[0]}:6379")
                try:
                    self.send_response_only(200 if value_of(own.hget(partitions[key], key)) else 404)
                except redis.RedisError:
                    self.send_response_only(502)
                self.end_headers()

        def read():
            DIRECT.open(f"http://{proxy.host}:8000/keys/{random.choice(list(partitions))}", timeout=10).close()
            return True

        self.fronts = [socketserver.ThreadingTCPServer((f"{cluster.network}.{n}", 7000), Front) for n in (1, 2, 3, 4)]
        for front in self.fronts:
            threading.Thread(target=front.serve_forever, daemon=True).start()
        proxy.spawn(shutil.which("haproxy") or "/usr/sbin/haproxy", "-f", EXAMPLES / "redis/haproxy.cfg")
        wait_for("HAProxy routes", read)
        super().__init__([read, read])

    def __exit__(self, *failure):
        super().__exit__(*failure)
        for front in self.fronts:
            front.shutdown()
            front.server_close()


def grow_drain_and_deploy(cluster):
    cluster.add()
    cluster.machines[0].cli("drain", "node-2", "--wait")
    cluster.machines[0].cli("undrain", "node-2")
    cluster.settle()
    for machine in cluster.machines:
        machine.cli("service", "maintenance", "kv", "--wait")
        time.sleep(1)  # This is a step of the manual's procedure: a proxy caches the old primary for a moment.
        kill(machine.server)
        machine.start_server()
        machine.cli("service", "resume", "kv", "--wait")


def changes_by_restarting_daemons(cluster):
    since = cluster.machines[0].get("/v1/events")["last_seq"]
    for machine in cluster.machines:
        machine.node.terminate()
        machine.node.wait()
        machine.start_node()
        cluster.settle()
    return cluster.machines[0].get(f"/v1/events?since={since}&types=partition_change&limit=1000&wait=0s")["events"]
