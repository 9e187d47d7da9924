"""A client for Redis servers that ClusterKit shards. It caches the owners, and the servers refuse an outdated map."""
import os
import sys
import threading
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any, TypeVar

from servers import CHECK, READ, SAMPLE_EPOCH, WRITE, Connection, Stale, exchange, script_call

sys.path.append(str(Path(__file__).resolve().parent / "../../clients/python/src"))  # It need not be installed.
import clusterkit  # noqa: E402

T = TypeVar("T")
SERVICE = "kv"
LOOKUP_TIMEOUT = 6.0  # Seconds. Each of three nodes gets a third.
ADOPTED_EPOCH = 10**12  # Only `clusterkit adopt` raises epochs to the Unix time in milliseconds.


class NotAdopted(OSError):
    """A server has data that this cluster does not know of."""

    def __init__(self, reason: object) -> None:
        super().__init__(f"{reason}; run clusterkit adopt")


def value_of(record: bytes | None) -> bytes | None:
    """A record is a version of 40 digits, then "=" and the value. A deletion is a version alone."""
    return record[41:] if record and len(record) > 40 else None


class Route:
    """Has the owners of a partition in one map. A request succeeds only if all of them accept that map."""

    def __init__(self, found: clusterkit.KeyOwners, owners: list[Connection]) -> None:
        self.owners = owners
        self.head = found.partition.encode(), b"%d" % found.map_epoch, b"%020d" % found.epoch

    def write(self, key: bytes, value: bytes | None) -> None:
        arguments, others = (*self.head, key, b"" if value is None else b"=" + value), self.owners[1:]
        [version] = exchange(self.owners[:1], [script_call(WRITE, *arguments)])
        exchange(others, [script_call(WRITE, *arguments, version)] * len(others))

    def read(self, key: bytes) -> bytes | None:
        # The first owner may have been replaced without noticing. One of the others then has a later fence.
        checks = [script_call(CHECK, *self.head, key)] * (len(self.owners) - 1)
        return value_of(exchange(self.owners, [script_call(READ, *self.head, key), *checks])[0])


class ThreadState(threading.local):
    def __init__(self) -> None:
        self.pid = os.getpid()
        self.connections: dict[str, Connection] = {}  # The key is the server's address.
        self.routes: dict[str, Route] = {}  # The key is the partition's name.


class Client:
    """A call raises TimeoutError after `timeout` seconds of failures. Its write may then still take effect.

    `options` are those of clusterkit.Client, such as `token_file` and `authorities`. The client is thread-safe."""

    def __init__(self, nodes: list[str], timeout: float = 30, **options: Any) -> None:
        options.setdefault("cluster_id", "any")  # The servers know which cluster they belong to.
        self.cluster = clusterkit.Client(nodes, LOOKUP_TIMEOUT, **options)
        self.timeout, self.state = timeout, ThreadState()

    def set(self, key: str, value: bytes | None) -> None:
        """Deletes the key if `value` is None."""
        self._run(key, lambda route: route.write(key.encode(), value))

    def get(self, key: str) -> bytes | None:
        return self._run(key, lambda route: route.read(key.encode()))

    def close(self) -> None:
        self.cluster.close()
        self.state = ThreadState()

    def _run(self, key: str, operation: Callable[[Route], T]) -> T:
        deadline = time.monotonic() + self.timeout
        if self.state.pid != os.getpid():  # The connections belong to the parent of a fork.
            self.state = ThreadState()
        while True:
            try:
                partition = self.cluster.owners(key).partition  # This sends no request.
                if route := self.state.routes.get(partition):
                    try:
                        return operation(route)
                    except OSError:
                        del self.state.routes[partition]
                return self._run_on_new_route(key, operation, deadline)
            except clusterkit.ClusterKitError as error:
                if not error.is_outage:
                    raise
                if time.monotonic() >= deadline:
                    raise TimeoutError(f"{key}: {error}") from error

    def _run_on_new_route(self, key: str, operation: Callable[[Route], T], deadline: float) -> T:
        found = self.cluster.lookup(key)
        while True:
            try:
                # A lookup counts only for connections that are older. Otherwise a server could restart in between,
                # and be taken for in sync although it is empty.
                while self._connect(found):
                    found = self.cluster.lookup(key)
                route = Route(found, [self.state.connections[owner.address] for owner in found.owners])
                self._claim(route.owners, found)
                result = operation(route)
                self.state.routes[found.partition] = route
                return result
            except OSError as error:
                failure = error
            is_late = time.monotonic() >= deadline
            if not isinstance(failure, Stale):
                time.sleep(0.02)
            failed, found = found, self.cluster.lookup(key)
            if isinstance(failure, Stale):
                if found.map_epoch == failed.map_epoch:  # The server is ahead of the cluster itself.
                    raise NotAdopted(failure)
            elif isinstance(failure, NotAdopted):
                if is_late or found.map_epoch < ADOPTED_EPOCH:  # Otherwise a hook is about to adopt the server.
                    raise failure
            elif is_late and found.epoch == failed.epoch:
                raise TimeoutError(f"{key}: {failure}")

    def _connect(self, found: clusterkit.KeyOwners) -> bool:
        """Connects to all owners, and returns whether any connection is new."""
        if not found.owners or not found.cluster_id:
            raise ConnectionError("the partition is offline; clusterkit check says why")
        is_new = False
        for owner in found.owners:
            if not owner.address:
                raise ConnectionError(f"{owner.node} does not have the followed service")
            former = self.state.connections.get(owner.address)
            if not former or not former.responds():
                self.state.connections[owner.address], is_new = Connection(owner.address, former), True
        return is_new

    def _claim(self, owners: list[Connection], found: clusterkit.KeyOwners) -> None:
        """Marks the servers as this cluster's, so that a later cluster cannot take them for empty."""
        for server in owners:
            if not is_claimed(server, found):
                if server is owners[0]:
                    self._check_all_servers(found)
                server.call("HSETNX", "cluster", "id", found.cluster_id[:8])

    def _check_all_servers(self, found: clusterkit.KeyOwners) -> None:
        """A new cluster may have given the partition to an unused server, while its keys are on another one."""
        for address in {node.services[SERVICE] for node in self.cluster.nodes() if SERVICE in node.services}:
            try:
                with closing(Connection(address)) as server:
                    if not is_claimed(server, found) and server.call("EVAL", SAMPLE_EPOCH, 0) > found.map_epoch:
                        raise Stale(f"{address} has data from a later epoch")
            except ConnectionError:
                continue  # One dead server must not stop all partitions. It is checked when it becomes an owner.


def is_claimed(server: Connection, found: clusterkit.KeyOwners) -> bool:
    """Raises NotAdopted for a server of another cluster. A restore keeps the first eight digits of the ID."""
    cluster = server.call("HGET", "cluster", "id")
    if cluster and cluster.decode() != found.cluster_id[:8]:
        raise NotAdopted(f"{server.address} was written under another cluster")
    return bool(cluster)
