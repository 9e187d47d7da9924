"""Transactions, which change several keys atomically. This module does no I/O."""

from __future__ import annotations

import base64
import contextlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Protocol, Self

from clusterkit.messages import duration_text

__all__ = ["Committed", "Fence", "Result", "Transaction"]


class Fence(Protocol):
    """An object that can fence a write, such as a lock or a worker's grant."""

    def fence(self) -> dict[str, str]:
        """Returns the request parameters with which the cluster checks that this object is still held."""


@dataclass(frozen=True)
class Result:
    """The result of one operation of a transaction.

    Attributes:
        key: The operation's key, or its prefix for `delete_prefix`.
        version: The version that `put` wrote or `get` read. It is 0 if `get` found no key, and for deletions.
        deleted: The number of keys that `delete` or `delete_prefix` removed.
        data: The bytes that `get` read. It is None if the key did not exist, and for other operations.
    """

    key: str
    version: int = 0
    deleted: int = 0
    data: bytes | None = None


@dataclass(frozen=True)
class Committed:
    """The result of a transaction that was applied.

    Attributes:
        index: The transaction's log index, which is the new version of every key that it wrote.
        results: One result for each operation, in the order of the operations.
    """

    index: int
    results: tuple[Result, ...]


class Transaction:
    """A list of conditions and operations that the cluster applies atomically.

    Each method adds one condition or operation and returns the transaction, so that calls can be chained.
    Nothing is sent until you pass the transaction to a client's `transact`, which you may do any number of
    times.

        cluster.transact(Transaction().if_absent("jobs/7").put("jobs/7", "taken").delete("queue/7"))

    All conditions are checked before the first operation. If one fails, nothing changes, and `transact`
    raises VersionConflict or Fenced. Operations run in order, and each sees the effects of the earlier ones.
    The cluster refuses more than 128 conditions or 128 operations.
    """

    def __init__(self) -> None:
        """Creates a transaction without conditions and operations."""
        self._conditions: list[Mapping[str, object]] = []
        self._operations: list[Mapping[str, object]] = []

    def if_version(self, key: str, version: int) -> Self:
        """Adds the condition that `key` has this version, and returns the transaction.

        Version 0 requires that the key does not exist. If the condition fails, `transact` raises
        VersionConflict.
        """
        return self._if({"key": key, "version": version})

    def if_exists(self, key: str) -> Self:
        """Adds the condition that `key` exists, and returns the transaction.

        If the condition fails, `transact` raises VersionConflict.
        """
        return self._if({"key": key, "exists": True})

    def if_absent(self, key: str) -> Self:
        """Adds the condition that `key` does not exist, and returns the transaction.

        If the condition fails, `transact` raises VersionConflict.
        """
        return self.if_version(key, 0)

    def if_held(self, fence: Fence) -> Self:
        """Adds the condition that a lock or grant is still held, and returns the transaction.

        The condition refers to the acquisition or grant at the time of this call, and not to a later one. If
        the condition fails, `transact` raises Fenced.
        """
        condition = fence.fence()
        numbers = {name: int(condition[name]) for name in ("lock_index", "epoch") if name in condition}
        return self._if({**condition, **numbers})

    def put(self, key: str, data: bytes | str, *, ttl: float | None = None) -> Self:
        """Adds an operation that writes `data` to `key`, and returns the transaction.

        Text is encoded as UTF-8. With `ttl`, the key expires after this many seconds unless it is written
        again. Raises TypeError if `ttl` is not a number, and ValueError if it is negative or not finite.
        """
        expiry = {} if ttl is None else {"ttl": duration_text("ttl", ttl)}
        return self._then({"put": key} | _fields_of(data) | expiry)

    def delete(self, key: str) -> Self:
        """Adds an operation that deletes `key`, and returns the transaction.

        A missing key is not an error. The operation's result then has 0 in `deleted`.
        """
        return self._then({"delete": key})

    def delete_prefix(self, prefix: str) -> Self:
        """Adds an operation that deletes all keys that start with `prefix`, and returns the transaction.

        The operation's result has the number of those keys in `deleted`.
        """
        return self._then({"delete_prefix": prefix})

    def get(self, key: str) -> Self:
        """Adds an operation that reads `key`, and returns the transaction.

        The operation's result has the key's `data` and `version`, or None and 0 if the key does not exist.
        """
        return self._then({"get": key})

    def body(self) -> bytes:
        """Returns the transaction as the JSON body of POST /v1/kv."""
        return json.dumps({"if": self._conditions, "then": self._operations}, ensure_ascii=False).encode()

    def _if(self, condition: Mapping[str, object]) -> Self:
        self._conditions.append(condition)
        return self

    def _then(self, operation: Mapping[str, object]) -> Self:
        self._operations.append(operation)
        return self


def parse_data(entry: Mapping[str, Any]) -> bytes | None:
    """Returns the bytes of a value in the API's JSON, or None if the record has no value."""
    if "value_base64" in entry:
        return base64.b64decode(entry["value_base64"], validate=True)
    text: str | None = entry.get("value")
    return None if text is None else text.encode()


def parse_committed(body: Mapping[str, Any]) -> Committed:
    results = (
        Result(op.get("key", op.get("prefix")), op.get("version", 0), op.get("deleted", 0), parse_data(op))
        for op in body["results"]
    )
    return Committed(body["index"], tuple(results))


def _fields_of(data: bytes | str) -> dict[str, str]:
    """Text with many escapes is also sent in Base64, so that it fits into the limit for the body."""
    raw = data.encode() if isinstance(data, str) else data
    with contextlib.suppress(UnicodeDecodeError):
        text = str(raw, "utf-8")
        if len(json.dumps(text, ensure_ascii=False)) - len(text) <= len(raw) // 3 + 64:
            return {"value": text}
    return {"value_base64": base64.b64encode(raw).decode()}
