"""A Redis client that raises no fences, and instead confirms the epoch of each request with a lookup."""
import http.client
import json
import time
import urllib.parse
import urllib.request
from collections.abc import Callable
from functools import cache
from typing import Any, TypeVar

import redis  # type: ignore

T = TypeVar("T")
KEEP = "if (redis.call('HGET', KEYS[1], ARGV[1]) or '') < ARGV[2] then redis.call('HSET', KEYS[1], unpack(ARGV)) end"
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@cache
def server(address: str) -> Any:
    if not address:
        raise ConnectionError("the owner has no followed service")
    return redis.from_url(f"redis://{address}", socket_timeout=1)


def value_of(record: bytes | None) -> bytes | None:
    """A record is a version of 40 digits, then "=" and the value. A deletion is a version alone."""
    return record[41:] if record and len(record) > 40 else None


class Client:
    """A call raises TimeoutError after `timeout` seconds of failures. Its write may then still take effect."""

    def __init__(self, nodes: list[str], timeout: float = 30) -> None:
        self.nodes, self.timeout = nodes, timeout

    def set(self, key: str, value: bytes | None) -> None:
        """Deletes the key if `value` is None."""
        def write(partition: str, epoch: int, owners: list[str]) -> None:
            # An epoch has one primary, whose counter orders the writes in that epoch.
            version = b"%020d%020d" % (epoch, server(owners[0]).incr("counter"))
            for owner in owners:
                server(owner).eval(KEEP, 1, partition, key, version if value is None else version + b"=" + value)
        self.confirmed(key, write)

    def get(self, key: str) -> bytes | None:
        return self.confirmed(key, lambda partition, _, owners: value_of(server(owners[0]).hget(partition, key)))

    def confirmed(self, key: str, operation: Callable[[str, int, list[str]], T]) -> T:
        """Repeats the operation until it succeeds within one epoch of the key's partition."""
        deadline, after = time.monotonic() + self.timeout, self.lookup(key, "local")
        while True:
            before, failure = after, None
            try:
                if not before["owners"]:
                    raise ConnectionError("the partition is offline")
                result = operation(before["partition"], before["epoch"], [o["address"] for o in before["owners"]])
            except (OSError, redis.RedisError) as error:
                failure = error
            after = self.lookup(key, "linearizable")
            if after["epoch"] != before["epoch"]:
                continue
            if failure is None:
                return result
            if time.monotonic() >= deadline:
                raise TimeoutError(f"{key}: {failure}")
            time.sleep(0.02)

    def lookup(self, key: str, consistency: str) -> Any:
        query = urllib.parse.urlencode({"key": key, "consistency": consistency})
        deadline = time.monotonic() + self.timeout
        while True:
            for node in self.nodes:
                try:
                    with DIRECT.open(f"http://{node}/v1/lookup?{query}", timeout=2) as response:
                        return json.load(response)["keys"][0]
                except (OSError, http.client.HTTPException) as error:
                    failure, self.nodes = error, self.nodes[1:] + self.nodes[:1]
            if time.monotonic() >= deadline:
                raise TimeoutError(f"no node responds: {failure}")
            time.sleep(0.1)
