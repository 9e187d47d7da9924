"""The program for the blocking Python client, or with "gateway" after the address for etcd's JSON gateway.

bench/waiters/clients.py describes the commands.
"""

import base64
import collections
import dataclasses
import http.client
import json
import os
import queue
import resource
import sys
import threading
import time
import traceback
from collections.abc import Callable
from typing import Any

import clusterkit

ADDRESS = sys.argv[1]


@dataclasses.dataclass
class Holding:
    id: str
    acquired_at: float
    released_at: float = 0
    release: threading.Event = dataclasses.field(default_factory=threading.Event)
    queue_again: threading.Event = dataclasses.field(default_factory=threading.Event)


class GatewayLock:
    """Takes a lease for each acquisition, as ClusterKit's clients do. It never renews the lease."""

    def __init__(self, key: str) -> None:
        self._connection = http.client.HTTPConnection(ADDRESS)
        self._name = base64.b64encode(key.encode()).decode()

    def acquire(self) -> None:
        self._lease = self._post("lease/grant", TTL=3600)["ID"]
        self._key = self._post("lock/lock", name=self._name, lease=self._lease)["key"]

    def release(self) -> None:
        self._post("lock/unlock", key=self._key)
        self._post("lease/revoke", ID=self._lease)

    def _post(self, path: str, **fields: object) -> Any:
        self._connection.request("POST", "/v3/" + path, json.dumps(fields).encode())
        response = self._connection.getresponse()
        if response.status != 200:
            raise OSError(f"{path}: {response.status} {response.read()!r}")
        return json.load(response)


def new_lock(key: str) -> clusterkit.Lock | GatewayLock:
    return GatewayLock(key) if sys.argv[2:] == ["gateway"] else clusterkit.Client(ADDRESS).lock(key)


def spawn(work: Callable[[], object]) -> None:
    def run() -> None:
        try:
            work()
        except Exception:
            traceback.print_exc()
            os._exit(1)

    threading.Thread(target=run, daemon=True).start()


class Program:
    def __init__(self) -> None:
        self._services = clusterkit.Services(ADDRESS)
        self._seen: queue.SimpleQueue[str] = queue.SimpleQueue()
        self._granted: dict[str, queue.SimpleQueue[Holding]] = collections.defaultdict(queue.SimpleQueue)
        self._holders: dict[str, Holding] = {}
        self._locks: dict[str, clusterkit.Lock | GatewayLock] = {}
        self._registrations: list[clusterkit.Registration] = []

    def do_watch(self, name: str) -> None:
        self._watch(clusterkit.Services(ADDRESS), name)

    def do_watch_shared(self, name: str) -> None:
        self._watch(self._services, name)

    def do_watch_key(self, key: str) -> None:
        watch = clusterkit.Client(ADDRESS).watch(key)
        spawn(lambda: collections.deque(watch, maxlen=0))

    def do_lock(self, key: str, id: str) -> None:
        lock = new_lock(key)
        self._contend(key, id, lock.acquire, lock.release)

    def do_lock_once(self, key: str) -> None:
        if key not in self._locks:
            self._locks[key] = new_lock(key)
        self._locks[key].acquire()
        self._locks[key].release()

    def do_campaign(self, key: str, id: str) -> None:
        election = clusterkit.Client(ADDRESS).election(key)
        self._contend(key, id, lambda: election.campaign(id), election.resign)

    def do_observe(self, key: str) -> None:
        observer = clusterkit.Client(ADDRESS).election(key).observe()

        def follow() -> None:
            for leader in observer:
                self._seen.put(leader.value.decode() if leader else "")

        spawn(follow)

    def do_register(self, name: str, id: str) -> None:
        self._registrations.append(self._services.register(name, id=id, port=8000))

    def do_await(self, text: str, count: str) -> None:
        for _ in range(int(count)):
            while self._seen.get() != text:
                pass

    def do_wake_ups(self) -> str:
        return str(resource.getrusage(resource.RUSAGE_SELF).ru_nvcsw)

    def do_handover(self, key: str) -> str:
        old = self._holders.get(key) or self._granted[key].get()
        old.release.set()
        new = self._holders[key] = self._granted[key].get()
        old.queue_again.set()
        return f"{new.acquired_at - old.released_at} {new.id}"

    def _watch(self, services: clusterkit.Services, name: str) -> None:
        watch = services.watch(name)

        def follow() -> None:
            known = watch.instances
            while True:
                self._seen.put(str(len(known)))
                known = watch.wait(known)

        spawn(follow)

    def _contend(self, key: str, id: str, acquire: Callable[[], object], release: Callable[[], None]) -> None:
        granted = self._granted[key]

        def contend() -> None:
            while True:
                acquire()
                own = Holding(id, time.monotonic())
                granted.put(own)
                own.release.wait()
                own.released_at = time.monotonic()
                release()
                own.queue_again.wait()

        spawn(contend)


def main() -> None:
    program = Program()
    for line in sys.stdin:
        command, *words = line.split()
        print("ok", getattr(program, "do_" + command.replace("-", "_"))(*words) or "", flush=True)


if __name__ == "__main__":
    main()
