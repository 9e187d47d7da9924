"""The node that a store stands beside, reached by HTTP. Every call blocks. Thread-safe."""

from __future__ import annotations

import json
import threading
import uuid
from collections.abc import Callable, Mapping

from clusterkit.access import Access
from clusterkit.addresses import checked_address
from clusterkit.calls import Calls
from clusterkit.cluster_map import Node, node_of
from clusterkit.errors import ClusterKitError, Outcome
from clusterkit.followed_map import keep_up
from clusterkit.messages import JSON, NO_HEADERS, Answer, NoAnswer, Request
from clusterkit.nodes import Nodes
from clusterkit.plans import Call, Plan
from clusterkit.retrying import Refused
from clusterkit.sharding.ownership import OwnershipMap, ownership_of
from clusterkit.sharding.reports import Report, Start, store_path

_HEARTBEAT_TIMEOUT = 1.0  # seconds


class Home:
    """All calls raise ClusterKitError."""

    def __init__(self, address: str, timeout: float, access: Access) -> None:
        self._calls, self._node = Calls(access), Nodes([checked_address(address)], timeout)
        self.node: str = self._read("/v1/status").json()["node"]["id"]
        self.nodes: Mapping[str, Node] = {}  # replaced, never changed
        self._follow: Callable[[OwnershipMap], object]
        self._watcher: threading.Thread | None = None
        self._refreshing = threading.Lock()  # maps are told in their order
        self._etag = ""
        self._start = str(uuid.uuid4())  # names a start below feature level 2
        self._cluster = 0

    def follow(self, follow: Callable[[OwnershipMap], object]) -> None:
        """Once, before the calls below. `follow` gets every map that is newer than the last one."""
        self._follow = follow
        self._refresh(0)
        plan = keep_up(self._node, self._refresh_in_plan)
        self._watcher = threading.Thread(
            target=self._calls.run, args=(plan,), name="clusterkit-store-events", daemon=True
        )
        self._watcher.start()

    # When one of these returns, `follow` has had a map with everything that it was about.

    def report(self, report: Report) -> None:
        target, body = report.post(self.node)
        if isinstance(report, Start) and body is None:
            return self._start_untracked(target)
        compact = json.dumps(body, separators=(",", ":")).encode()
        self._refresh(self._post(target, compact, JSON).index)

    def refresh(self) -> None:
        self._refresh(0)

    def heartbeat(self, run: int) -> bytes | None:
        """Its answer is another one when the map has changed. None: the node is away, or too old for it."""
        body = json.dumps({"run": f"{run:x}"}).encode()
        request = Request("POST", f"{store_path(self.node)}/heartbeat", body, JSON)
        try:
            return self._calls.run(self._node.ask(0, request, _HEARTBEAT_TIMEOUT)).body
        except (NoAnswer, Refused, ClusterKitError):
            return None

    def catch_up(self) -> None:
        self._refresh(self._read("/v1/kv?limit=1").index)  # linearizable

    def close(self) -> None:
        self._calls.close()
        if self._watcher:
            self._watcher.join()

    def _read(self, target: str, at_least: int = 0, headers: Mapping[str, str] = NO_HEADERS) -> Answer:
        return self._calls.run(self._node.read(target, at_least, headers))

    def _post(self, target: str, body: bytes | None, headers: Mapping[str, str]) -> Answer:
        return self._calls.run(self._node.change("POST", target, body, headers))

    def _refresh_in_plan(self, at_least: int) -> Plan[bool]:
        return bool((yield Call(lambda: self._refresh(at_least))))

    def _start_untracked(self, target: str) -> None:
        """A start that is told a second time, maybe late, would make all copies begin anew."""
        try:
            self._refresh(self._post(target, None, {"Idempotency-Key": self._start}).index)
        except ClusterKitError as error:
            if error.outcome == Outcome.NOT_APPLIED:
                self._start = str(uuid.uuid4())  # the refusal would be repeated with the key
            raise
        self._start = str(uuid.uuid4())

    def _refresh(self, at_least: int) -> bool:
        with self._refreshing:
            known = {"If-None-Match": self._etag} if self._etag else {}
            answer = self._read("/cluster", at_least, known)
            if answer.status == 304:
                return True
            told = answer.json()
            ownership = ownership_of(told, answer.number("x-clusterkit-epoch"), answer.index)
            self.nodes = {record["id"]: node_of(record) for record in told["cluster"]["nodes"]}
            self._etag = answer.headers.get("etag", "")
            self._follow(ownership)
            before, self._cluster = self._cluster, ownership.cluster
            return before in (0, ownership.cluster)
