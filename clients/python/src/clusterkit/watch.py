"""Reads the values of a key or a prefix, and then each change, from whichever node responds."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Literal
from urllib.parse import urlencode

from clusterkit.feed import Feed, Reader
from clusterkit.messages import Answer
from clusterkit.nodes import Nodes
from clusterkit.transaction import parse_data

__all__ = ["Change", "Watch"]


@dataclass(frozen=True)
class Change:
    """One item of a watch.

    A new watch first gives `reset`, then `present` for each existing key, and then `synced`. After that, it
    gives `set` or `deleted` for each change. It starts again with `reset` whenever the cluster cannot report
    every change. At a `reset`, forget all keys that you have seen.

    Attributes:
        kind: One of `reset`, `present`, `synced`, `set` and `deleted`.
        key: The affected key. It is empty for `reset` and `synced`.
        data: The key's value for `present` and `set`, and otherwise None.
        version: The key's version for `present` and `set`, and the log index of the deletion for `deleted`.
        expired: True if the key was deleted because its TTL expired.
        cursor: A position from which a new watch can resume. It is set on `synced` and on the last change of
            each transaction, where the items so far add up to a state that the cluster has had. Otherwise it
            is empty.
    """

    kind: Literal["reset", "present", "synced", "set", "deleted"]
    key: str = ""
    data: bytes | None = None
    version: int = 0
    expired: bool = False
    cursor: str = field(default="", compare=False, repr=False)


def _parse_change(entry: Mapping[str, Any]) -> Change:
    key, version, expired = entry.get("key", ""), entry.get("version", 0), entry.get("expired", False)
    return Change(entry["change"], key, parse_data(entry), version, expired, entry.get("cursor", ""))


class WatchFeed(Feed[Change]):
    _headers = {"X-ClusterKit-Cursors": "true"}

    def __init__(self, nodes: Nodes, key: str | None, prefix: str | None, cursor: str | None) -> None:
        super().__init__(nodes)
        self._query = {name: text for name, text in (("key", key), ("prefix", prefix)) if text is not None}
        if len(self._query) != 1:
            raise TypeError("a watch needs either a key or a prefix")
        self._query |= {"cursor": cursor} if cursor else {}

    def _target(self, wait: float) -> str:
        return "/v1/watch?" + urlencode(self._query | {"wait": f"{int(wait * 1000)}ms"})

    def _take(self, response: Answer) -> None:
        page = response.json()
        changes = [_parse_change(one) for one in page["changes"]]
        self._query["cursor"] = page["cursor"]
        self._pending.extend(changes)


class Watch(Reader[Change]):
    """A reader of the changes to a key or a prefix, which a client's `watch` returns.

    Iterate over it, or call `next` to wait with a timeout. Unless it resumes from a cursor, it first gives
    `reset`, each existing key as `present`, and `synced`. Then it gives `set` and `deleted`. When a node
    fails, the watch continues on another one without loss or duplicates. If the cluster no longer has the
    changes, the watch starts again with `reset`.

    Only one thread at a time may use a watch.
    """
