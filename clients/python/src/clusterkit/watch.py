"""The values of a key or a prefix, and then each change, from whichever node answers."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Literal
from urllib.parse import urlencode

from clusterkit.feed import Feed, Reader
from clusterkit.messages import Answer
from clusterkit.nodes import Nodes
from clusterkit.transaction import data_in


@dataclass(frozen=True)
class Change:
    """reset: forget all values. present: a value that is there. synced: you have all. Then set and deleted.

    A reset comes first, and again whenever the cluster cannot tell each change.

    `cursor` is set on synced and on the last change of each transaction. When it is set, the changes so far
    add up to a state that the cluster has had, and a new watch can resume from there.
    """

    kind: Literal["reset", "present", "synced", "set", "deleted"]
    key: str = ""
    data: bytes | None = None  # of present and set
    version: int = 0
    expired: bool = False  # deleted because its ttl was over
    cursor: str = field(default="", compare=False, repr=False)


def _change_in(told: Mapping[str, Any]) -> Change:
    key, version, expired = told.get("key", ""), told.get("version", 0), told.get("expired", False)
    return Change(told["change"], key, data_in(told), version, expired, told.get("cursor", ""))


class WatchFeed(Feed[Change]):
    _headers = {"X-ClusterKit-Cursors": "true"}

    def __init__(self, nodes: Nodes, key: str | None, prefix: str | None, cursor: str | None) -> None:
        super().__init__(nodes)
        self._query = {name: text for name, text in (("key", key), ("prefix", prefix)) if text is not None}
        if len(self._query) != 1:
            raise TypeError("a watch needs either a key or a prefix")
        self._query |= {"cursor": cursor} if cursor else {}
        self._is_synced = bool(cursor)

    def _target(self, wait: float) -> str:
        return "/v1/watch?" + urlencode(self._query | {"wait": f"{int(wait * 1000)}ms"})

    def _take(self, response: Answer) -> bool:
        told = response.json()
        changes = [_change_in(one) for one in told["changes"]]
        self._query["cursor"] = told["cursor"]
        for change in changes:
            self._is_synced = change.kind == "synced" or (self._is_synced and change.kind != "reset")
        if changes and self._is_synced:  # An older node marks no change, but never splits a transaction.
            changes[-1] = replace(changes[-1], cursor=told["cursor"])
        self._told.extend(changes)
        return bool(changes)


class Watch(Reader[Change]):
    """When a node fails, it goes on at another one: no change is missing or comes twice."""
