"""Services that programs find by name: this program registers itself, and finds others."""

from __future__ import annotations

import json
import ssl
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from types import TracebackType
from typing import Any, Literal
from urllib.parse import quote, urlencode

from clusterkit.access import Access, File
from clusterkit.calls import Calls
from clusterkit.connections import checked_address
from clusterkit.errors import ClusterKitError

Status = Literal["passing", "warning", "critical"]
_REPORTS = {"passing": "pass", "warning": "warn", "critical": "fail"}


@dataclass(frozen=True)
class Service:
    name: str
    id: str
    node: str
    address: str  # host
    port: int
    tags: tuple[str, ...]
    meta: Mapping[str, str]
    status: Status


class Services:
    """Thread-safe. Every call raises ClusterKitError, after `timeout` seconds at the latest.

    `addresses` are HOST:PORT of nodes, first the one beside this program: services belong to it, and it
    checks them. The others are asked only for services of the cluster, when it does not answer. The other
    options are those of `Client`.
    """

    def __init__(
        self,
        addresses: str | Sequence[str],
        timeout: float = 10.0,
        *,
        token: str | None = None,
        token_file: File | None = None,
        authorities: File | None = None,
        certificate: File | None = None,
        key: File | None = None,
        context: ssl.SSLContext | None = None,
    ) -> None:
        listed = _listed(addresses)
        if not listed:
            raise ValueError("a client needs the address of a node")
        checked = [checked_address(address) for address in listed]
        access = Access(
            token=token,
            token_file=token_file,
            authorities=authorities,
            certificate=certificate,
            key=key,
            context=context,
        )
        self._home = Calls(checked[:1], timeout, access)
        self._all = Calls(checked, timeout, access)

    def add(
        self,
        name: str,
        *,
        id: str | None = None,
        address: str = "",
        port: int = 0,
        tags: str | Sequence[str] = (),
        meta: Mapping[str, str] | None = None,
        checks: Mapping[str, object] | Sequence[Mapping[str, object]] = (),
    ) -> None:
        """Registers a service, or replaces the one with this id, which is the name if not given.

        `checks` are those of the HTTP API: `{"http": "http://127.0.0.1:9000/health", "interval": "5s"}`,
        `{"tcp": "127.0.0.1:9000"}`, `{"grpc": "127.0.0.1:9000/orders", "failures_before_critical": 3}`, or
        `{"ttl": "30s"}` for a service that calls `report` at least so often.
        """
        body = {
            "address": address,
            "port": port,
            "tags": _listed(tags),
            "meta": dict(meta or {}),
            "checks": [dict(check) for check in ([checks] if isinstance(checks, Mapping) else checks)],
        }
        self._home.change("PUT", _target(name, id), json.dumps(body).encode())

    def remove(self, name: str, *, id: str | None = None) -> bool:
        """False: it was not there."""
        try:
            self._home.change("DELETE", _target(name, id))
        except ClusterKitError as error:
            if error.code == "not_found":
                return False
            raise
        return True

    def report(self, name: str, status: Status = "passing", note: str = "", *, id: str | None = None) -> None:
        """How a service is whose only check with a time to live is meant."""
        if status not in _REPORTS:
            raise ValueError(f"status {status!r}: allowed are 'passing', 'warning' and 'critical'")
        self._home.change("POST", f"{_target(name, id)}/{_REPORTS[status]}?{urlencode({'note': note})}")

    def find(self, name: str, *, tags: str | Sequence[str] = (), passing: bool = True) -> list[Service]:
        """By node, then by id. With `passing=False` also those that are not well."""
        query = [("passing", "true" if passing else "false"), *(("tag", tag) for tag in _listed(tags))]
        answer = self._all.read(f"/v1/services/{quote(name, safe='')}?{urlencode(query)}").json()
        return [_service(instance) for instance in answer["instances"]]

    def close(self) -> None:
        """Ends calls that are under way in other threads, too."""
        self._home.connections.close()
        self._all.connections.close()

    def __enter__(self) -> Services:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()


def _listed(texts: str | Sequence[str]) -> list[str]:
    return [texts] if isinstance(texts, str) else list(texts)


def _target(name: str, id: str | None) -> str:
    return f"/v1/services/{quote(name, safe='')}/{quote(id or name, safe='')}"


def _service(instance: Mapping[str, Any]) -> Service:
    return Service(
        instance["service"],
        instance["id"],
        instance["node"],
        instance["address"],
        instance["port"],
        tuple(instance["tags"]),
        instance["meta"],
        instance["status"],
    )
