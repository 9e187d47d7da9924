"""Several changes of values that happen together or not at all. Pure."""

from __future__ import annotations

import base64
import contextlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Protocol, Self

from clusterkit.messages import duration_text


class Fence(Protocol):
    """A Lock or a Grant."""

    def fence(self) -> dict[str, str]:
        """The parameters of a fenced write."""


@dataclass(frozen=True)
class Result:
    """Of one operation."""

    key: str  # or the prefix
    version: int = 0  # of put and get; 0: get has found no value
    deleted: int = 0  # how many values delete or delete_prefix has deleted
    data: bytes | None = None  # of get


@dataclass(frozen=True)
class Committed:
    index: int  # the version of all values that were put
    results: tuple[Result, ...]  # one for each operation


class Transaction:
    """For Client.transact(), any number of times. At most 128 conditions and 128 operations.

    All conditions must hold before the first operation. Operations run in order, and each sees the ones
    before it.
    """

    def __init__(self) -> None:
        self._conditions: list[Mapping[str, object]] = []
        self._operations: list[Mapping[str, object]] = []

    def if_version(self, key: str, version: int) -> Self:
        """0: there is no value."""
        return self._if({"key": key, "version": version})

    def if_exists(self, key: str) -> Self:
        return self._if({"key": key, "exists": True})

    def if_absent(self, key: str) -> Self:
        return self.if_version(key, 0)

    def if_held(self, fence: Fence) -> Self:
        """While the cluster counts this lock or grant as held."""
        told = fence.fence()
        numbers = {name: int(told[name]) for name in ("lock_index", "epoch") if name in told}
        return self._if({**told, **numbers})

    def put(self, key: str, data: bytes | str, *, ttl: float | None = None) -> Self:
        life = {} if ttl is None else {"ttl": duration_text("ttl", ttl)}
        return self._then({"put": key} | _fields_of(data) | life)

    def delete(self, key: str) -> Self:
        return self._then({"delete": key})

    def delete_prefix(self, prefix: str) -> Self:
        return self._then({"delete_prefix": prefix})

    def get(self, key: str) -> Self:
        return self._then({"get": key})

    def body(self) -> bytes:
        """Of POST /v1/kv."""
        return json.dumps({"if": self._conditions, "then": self._operations}, ensure_ascii=False).encode()

    def _if(self, condition: Mapping[str, object]) -> Self:
        self._conditions.append(condition)
        return self

    def _then(self, operation: Mapping[str, object]) -> Self:
        self._operations.append(operation)
        return self


def data_in(told: Mapping[str, Any]) -> bytes | None:
    """The bytes of a value in JSON of the API. None: it has none."""
    if "value_base64" in told:
        return base64.b64decode(told["value_base64"], validate=True)
    text: str | None = told.get("value")
    return None if text is None else text.encode()


def committed_in(told: Mapping[str, Any]) -> Committed:
    results = (
        Result(one.get("key", one.get("prefix")), one.get("version", 0), one.get("deleted", 0), data_in(one))
        for one in told["results"]
    )
    return Committed(told["index"], tuple(results))


def _fields_of(data: bytes | str) -> dict[str, str]:
    """Text with many escapes is also sent in Base64, so that it fits into the limit for the body."""
    raw = data.encode() if isinstance(data, str) else data
    with contextlib.suppress(UnicodeDecodeError):
        text = str(raw, "utf-8")
        if len(json.dumps(text, ensure_ascii=False)) - len(text) <= len(raw) // 3 + 64:
            return {"value": text}
    return {"value_base64": base64.b64encode(raw).decode()}
