"""Where a client finds the API of a node. The twin of core/http/client/node_url.cpp. Pure."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable
from dataclasses import dataclass, replace

_PORTS = {"http": 80, "https": 443}
_URL = re.compile(r"(?:([^:/?#]+)://)?([^/?#]*)(.*)", re.DOTALL)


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
    parts = _URL.fullmatch(text)
    assert parts is not None
    scheme, authority, path = (parts[1] or "").lower(), parts[2], parts[3].rstrip("/")
    server = _parse_server(authority, _PORTS.get(scheme, 0))
    if "@" in authority or ("@" in text and server is None):
        raise _refusal("..." + re.split("[?#]", text[text.rindex("@"):])[0], ": it has a user")
    if mark := re.search("[?#]", text):
        raise _refusal(text[: mark.end()] + "...", f": it has a {'query' if mark[0] == '?' else 'fragment'}")
    if not text.isprintable() or " " in text or not path.isascii():
        raise _refusal(text, ": it has a space, or a character that is not printable ASCII")
    if scheme and scheme not in _PORTS:
        raise _refusal(text, ": its scheme is neither http nor https")
    if server is None:
        raise _refusal(text, "")
    if path and not scheme:
        raise _refusal(text, ": a path needs http:// or https:// before the host")
    return Address(scheme, *server, path)


def with_shared_tls(addresses: Iterable[Address]) -> list[Address]:
    """If one address has https, those without a scheme get it, too."""
    listed = list(addresses)
    if all(one.scheme != "https" for one in listed):
        return listed
    return [one if one.scheme else replace(one, scheme="https") for one in listed]


def _parse_server(authority: str, usual_port: int) -> tuple[str, int] | None:
    host, colon, digits = authority.rpartition(":")
    if not colon or authority.endswith("]"):
        host, digits = authority, ""
    if host.startswith("[") and host.endswith("]"):
        host = host[1:-1]
    elif ":" in host and not (digits and _is_ipv6(host)):
        return None
    if not authority or not re.fullmatch("[0-9]{0,9}", digits) or re.search(r"[][,]", host):
        return None
    port = int(digits) if digits else usual_port
    try:
        ascii_host = host.encode("idna").decode() if host else "127.0.0.1"
    except UnicodeError:
        return None
    return (ascii_host, port) if 1 <= port <= 65535 else None


def _is_ipv6(host: str) -> bool:
    try:
        ipaddress.IPv6Address(host)
    except ValueError:
        return False
    return True


def _refusal(text: str, why: str) -> ValueError:
    return ValueError(f"{text!r} is not an address{why}: expected HOST:PORT or https://HOST/PATH")
