"""A request to a node, and what comes of it. Pure."""

from __future__ import annotations

import json
import math
import zlib
from collections.abc import Mapping
from dataclasses import dataclass, field
from types import MappingProxyType
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from clusterkit.token_file import TokenFile

NO_HEADERS: Mapping[str, str] = MappingProxyType({})
JSON: Mapping[str, str] = MappingProxyType({"Content-Type": "application/json"})
GZIP: Mapping[str, str] = MappingProxyType({"Accept-Encoding": "gzip"})

_MAX_INFLATED = 1024**3  # Bytes. The quotas keep the largest list far below this.


def duration_text(name: str, seconds: float) -> str:
    if not isinstance(seconds, int | float):
        raise TypeError(f"{name} {seconds!r}: expected a number of seconds")
    if not 0 <= seconds < math.inf:
        raise ValueError(f"{name} {seconds!r}: expected a number of seconds, 0 or more")
    return f"{round(seconds * 1000)}ms"


def authorization(token: str) -> dict[str, str]:
    """Returns the headers that carry the token, or none for an empty one."""
    return {"Authorization": f"Bearer {token}"} if token else {}


def cut_to_bytes(text: str, size: int) -> str:
    """Returns the whole characters that fit into `size` bytes of UTF-8."""
    return text.encode(errors="replace")[:size].decode(errors="ignore")


def decoded(body: bytes, headers: Mapping[str, str]) -> bytes:
    """Returns the body of a response without its compression. Raises OSError if that is damaged."""
    if not body or headers.get("content-encoding", "").lower() != "gzip":
        return body
    inflater = zlib.decompressobj(16 + zlib.MAX_WBITS)
    try:
        body = inflater.decompress(body, _MAX_INFLATED)
    except zlib.error as error:
        raise OSError(f"the compressed response is damaged: {error}") from error
    if not inflater.eof:
        raise OSError("the compressed response is incomplete or too large")
    return body


@dataclass(frozen=True)
class Request:
    method: str
    target: str  # percent-encoded
    body: bytes | None = None
    headers: Mapping[str, str] = field(default_factory=dict)

    @property
    def changes(self) -> bool:
        return self.method != "GET"

    def length_header(self) -> dict[str, str]:
        """Returns the header Content-Length if the request needs one."""
        if self.body is None and self.method in ("GET", "DELETE"):
            return {}
        return {"Content-Length": str(memoryview(self.body or b"").nbytes)}


@dataclass(frozen=True)
class Answer:
    status: int
    headers: Mapping[str, str]  # names in lower case
    body: bytes
    # The request carried this token from this file.
    token: str = field(default="", repr=False)
    token_file: TokenFile | None = None

    def json(self) -> Any:
        return json.loads(self.body)

    def number(self, header: str) -> int:
        """0 if it is not there."""
        text = self.headers.get(header, "")
        return int(text) if text.isdecimal() else 0

    @property
    def index(self) -> int:
        """Up to here the node had applied the log."""
        return self.number("x-clusterkit-index")


class NoAnswer(Exception):
    """`reached`: the node may have got the request."""

    def __init__(self, address: object, reached: bool, why: object) -> None:
        super().__init__(f"{address}: {str(why) or type(why).__name__}")
        self.reached = reached
