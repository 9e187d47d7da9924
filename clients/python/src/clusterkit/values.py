"""The values of the key-value store, and the plans that read and write them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote, urlencode

from clusterkit.errors import ClusterKitError, Outcome
from clusterkit.messages import JSON, duration_text
from clusterkit.nodes import Nodes
from clusterkit.plans import Plan
from clusterkit.transaction import Committed, Fence, Transaction, parse_committed, parse_data

__all__ = ["Value"]


@dataclass(frozen=True)
class Value:
    """The data that is stored under a key, with its version.

    Attributes:
        data: The stored bytes. Text was encoded as UTF-8.
        version: The log index of the last write to the key. Pass it as `cas` to write only if the key has not
            changed since.
    """

    data: bytes
    version: int


class Values:
    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes

    def get(self, key: str, local: bool) -> Plan[Value | None]:
        try:
            response = yield from self._nodes.read(_target(key, _consistency(local), Outcome.NONE_ASKED))
        except ClusterKitError as error:
            if error.code == "not_found":
                return None
            raise
        return Value(response.body, response.number("x-clusterkit-version"))

    def set(
        self, key: str, data: bytes | str, cas: int | None, fence: Fence | None, ttl: float | None
    ) -> Plan[int]:
        body = data.encode("utf-8") if isinstance(data, str) else data
        query = _condition(cas, fence) | ({} if ttl is None else {"ttl": duration_text("ttl", ttl)})
        response = yield from self._nodes.change("PUT", _target(key, query), body)
        return response.number("x-clusterkit-version")

    def acquire(self, key: str, data: bytes | str, session: str) -> Plan[int]:
        body = data.encode("utf-8") if isinstance(data, str) else data
        response = yield from self._nodes.change("PUT", _target(key, {"acquire": session}), body)
        return response.number("x-clusterkit-version")

    def delete(self, key: str, cas: int | None, fence: Fence | None) -> Plan[bool]:
        return self._nodes.remove(_target(key, _condition(cas, fence)))

    def delete_prefix(self, prefix: str) -> Plan[int]:
        if not isinstance(prefix, str):
            raise TypeError(f"prefix {prefix!r}: expected a text")
        response = yield from self._nodes.change("DELETE", "/v1/kv?" + urlencode({"prefix": prefix}))
        return int(response.json()["deleted"])

    def transact(self, transaction: Transaction) -> Plan[Committed]:
        response = yield from self._nodes.change("POST", "/v1/kv", transaction.body(), JSON)
        return parse_committed(response.json())


class Pages:
    """A list of values, read page by page."""

    def __init__(self, nodes: Nodes, prefix: str, local: bool, with_data: bool) -> None:
        self.has_more = True
        self._nodes = nodes
        self._query = {"prefix": prefix, "limit": "1000"} | _consistency(local)
        self._query |= {"values": "true"} if with_data else {}

    def next(self) -> Plan[list[Mapping[str, Any]]]:
        page = (yield from self._nodes.read("/v1/kv?" + urlencode(self._query))).json()
        self.has_more = page["has_more"]
        if self.has_more:
            self._query["after"] = page["next_after"]
        return list(page["keys"])


def parse_item(entry: Mapping[str, Any]) -> tuple[str, Value]:
    data = parse_data(entry)
    if data is None:
        raise ClusterKitError("unexpected_answer", "the node lists no values")
    return entry["key"], Value(data, entry["version"])


def _target(key: str, query: dict[str, str], refused: Outcome = Outcome.NOT_APPLIED) -> str:
    if not key:  # there would be no such path
        raise ClusterKitError("invalid", "a key must have 1 to 512 bytes, this one has 0", refused)
    return f"/v1/kv/{quote(key, safe='')}" + ("?" + urlencode(query) if query else "")


def _consistency(local: bool) -> dict[str, str]:
    return {"consistency": "local"} if local else {}


def _condition(cas: int | None, fence: Fence | None) -> dict[str, str]:
    return ({} if cas is None else {"cas": str(cas)}) | ({} if fence is None else fence.fence())
