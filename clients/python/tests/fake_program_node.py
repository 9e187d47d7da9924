"""The node beside a sharded service, whose map and list of calls a test sets."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable
from typing import Any

from fake_node import Asked, Reply
from story import TIMEOUT

CLUSTER = "00000000c1000001"


def merge(id: str, partition: str = "partition-0", source: str = "b:7000") -> dict[str, str]:
    return {"id": id, "callback": "merge", "partition": partition, "source": source}


def drop(id: str, partition: str = "partition-0") -> dict[str, str]:
    return {"id": id, "callback": "drop", "partition": partition}


def member(id: str, status: str = "active", **more: object) -> dict[str, object]:
    return {"id": id, "ip": f"{id}:8080", "status": status, "services": {"kv": f"{id}:7000"}} | more


def map_body(nodes: list[dict[str, object]], cluster: str = CLUSTER, **changes: object) -> dict[str, Any]:
    """Returns a map with one partition, whose primary is `a` unless `changes` say otherwise."""
    partition = {"id": "partition-0", "primary_node": "a", "replica_nodes": ["b", "c"], "epoch": 7}
    partitions = {"partition-0": partition | {"state": "active"} | changes}
    body = {"id": cluster, "nodes": nodes, "partition_map": {"partitions": partitions}}
    return {"cluster": body, "cursor": "1", "full": True}


class ProgramNode:
    """It is node `a`. Like a real node, it stops listing a call whose result it has received."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._map, self._cursor, self._has_ended = map_body([member(id) for id in "abc"]), 1, False
        self.index = 10
        self.admission: dict[str, object] = {"admitted": True, "index": 10, "lease_ms": 60_000}
        self.calls: list[dict[str, str]] = []
        self.reports: list[dict[str, Any]] = []
        self.results: dict[str, str | None] = {}  # The values are the errors.
        self.sign_offs: list[Asked] = []
        self.intercept: Callable[[Asked, Reply], Reply | None] = lambda _, usual: usual

    def move(self, index: int, **changes: object) -> None:
        with self._changed:
            self._map = map_body([member(id) for id in "abc"], CLUSTER, **changes)
            self.index, self._cursor = index, self._cursor + 1
            self._changed.notify_all()

    def end(self) -> None:
        with self._changed:
            self._has_ended = True
            self._changed.notify_all()

    def answer(self, asked: Asked) -> Reply | None:
        if asked.path == "/health/detailed":
            return Reply({"node_id": "a"})
        if asked.path == "/v1/map":
            return self._poll(asked)
        if asked.method == "DELETE":
            self.sign_offs.append(asked)
            return self.intercept(asked, Reply({}))
        report = json.loads(asked.body)["calls"]
        received = {one["id"]: one.get("error") for one in report["finished"]}
        calls = [call for call in self.calls if call["id"] not in self.results | received]
        reply = self.intercept(asked, usual := Reply(self.admission | {"calls": calls}))
        if reply is usual:
            self.results |= received
        self.reports.append(report)
        return reply

    def _poll(self, asked: Asked) -> Reply:
        with self._changed:
            if "wait" in asked.query:
                since = asked.query["since"]
                self._changed.wait_for(lambda: self._has_ended or since != str(self._cursor), 3 * TIMEOUT)
            return Reply(self._map | {"cursor": str(self._cursor)}, index=self.index)
