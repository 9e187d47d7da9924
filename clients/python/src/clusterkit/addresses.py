"""Where a client finds the API of a node. The twin of core/http/client/node_url.cpp. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from urllib.parse import urlsplit

_PORTS = {"http": 80, "https": 443}
_BARE_IPV6 = re.compile(r"^([^/]*//)((?:[^]:/[]*:){2,}[^]:/[]*)(?=:[0-9]+(?:/|$))")  # as in ::1:8080


@dataclass(frozen=True)
class Address:
    scheme: str  # "http", "https", or empty
    host: str  # IPv6 without brackets
    port: int
    path: str  # goes before each route: empty, or "/a/b" without a "/" at its end

    @property
    def server(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"

    def __str__(self) -> str:
        return (f"{self.scheme}://" if self.scheme else "") + self.server + self.path


def checked_address(text: str) -> Address:
    """Of HOST:PORT or http(s)://HOST[:PORT][/PATH]. Raises ValueError, which shows no password."""
    address = _parse(text)
    if "@" in text and address is None:
        raise _refusal("..." + re.split("[?#]", text[text.rindex("@"):])[0], ": it has a user")
    if mark := re.search("[?#]", text):
        raise _refusal(text[: mark.end()] + "...", f": it has a {'query' if mark[0] == '?' else 'fragment'}")
    if not text.isprintable() or " " in text or (address and not address.path.isascii()):
        raise _refusal(text, ": it has a space, or a character that is not printable ASCII")
    if "://" in text and text.partition("://")[0].lower() not in _PORTS:
        raise _refusal(text, ": its scheme is neither http nor https")
    if address is None:
        raise _refusal(text, "")
    if address.path and not address.scheme:
        raise _refusal(text, ": a path needs http:// or https:// before the host")
    return address


def with_shared_tls(addresses: Iterable[Address]) -> list[Address]:
    """If one address has https, those without a scheme get it, too."""
    listed = list(addresses)
    if all(one.scheme != "https" for one in listed):
        return listed
    return [one if one.scheme else replace(one, scheme="https") for one in listed]


def _parse(text: str) -> Address | None:
    """Returns None if the text has a user, or names no server."""
    try:
        url = urlsplit(_BARE_IPV6.sub(r"\1[\2]", text if "://" in text else "//" + text))
        host = (url.hostname or "127.0.0.1").encode("idna").decode()
        port = _PORTS.get(url.scheme, 0) if url.port is None else url.port
    except ValueError:
        return None
    is_server = url.netloc and port and not re.search(r"[@,]|.\[|\][^:]", url.netloc)
    return Address(url.scheme, host, port, url.path.rstrip("/")) if is_server else None


def _refusal(text: str, why: str) -> ValueError:
    return ValueError(f"{text!r} is not an address{why}: expected HOST:PORT or https://HOST/PATH")
