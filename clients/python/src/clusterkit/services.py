"""Services that programs find by name: this program registers itself, and finds others."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from types import TracebackType
from typing import Any, Literal
from urllib.parse import quote, urlencode

from clusterkit.access import Access
from clusterkit.calls import Calls
from clusterkit.nodes import Nodes
from clusterkit.options import WithOptions, listed
from clusterkit.plans import Plan

Status = Literal["passing", "warning", "critical"]
Checks = Mapping[str, object] | Sequence[Mapping[str, object]]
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


class ServicePlans:
    """Services describes the calls."""

    def __init__(self, nodes: Nodes) -> None:
        self._home, self._all = Nodes(nodes.addresses[:1], nodes.timeout, identity=nodes.identity), nodes

    def add(
        self,
        name: str,
        id: str | None,
        address: str,
        port: int,
        tags: str | Sequence[str],
        meta: Mapping[str, str] | None,
        checks: Checks,
        cluster_wide: bool = False,
    ) -> Plan[object]:
        body = {
            "address": address,
            "port": port,
            "tags": listed(tags),
            "meta": dict(meta or {}),
            "checks": [dict(check) for check in ([checks] if isinstance(checks, Mapping) else checks)],
        }
        if cluster_wide:  # Older nodes refuse the field.
            body["cluster_wide"] = True
        return self._home.change("PUT", _target(name, id), json.dumps(body).encode())

    def remove(self, name: str, id: str | None) -> Plan[bool]:
        return self._home.remove(_target(name, id))

    def report(self, name: str, status: Status, note: str, id: str | None) -> Plan[object]:
        if status not in _REPORTS:
            raise ValueError(f"status {status!r}: expected 'passing', 'warning' or 'critical'")
        query = urlencode({"note": note})
        return self._home.change("POST", f"{_target(name, id)}/{_REPORTS[status]}?{query}")

    def find(self, name: str, tags: str | Sequence[str], passing: bool) -> Plan[list[Service]]:
        query = [("passing", "true" if passing else "false"), *(("tag", tag) for tag in listed(tags))]
        response = yield from self._all.read(f"/v1/services/{quote(name, safe='')}?{urlencode(query)}")
        return [_service(instance) for instance in response.json()["instances"]]


class Services(WithOptions):
    """Thread-safe. Every call raises ClusterKitError, after `timeout` seconds at the latest.

    The first of `addresses` is the node beside this program: services belong to it, and it checks them. The
    others are asked only for services of the cluster, when it does not answer.
    """

    def _prepare(self, access: Access) -> None:
        self._calls, self._plans = Calls(access), ServicePlans(self._nodes)

    def add(
        self,
        name: str,
        *,
        id: str | None = None,
        address: str = "",
        port: int = 0,
        tags: str | Sequence[str] = (),
        meta: Mapping[str, str] | None = None,
        checks: Checks = (),
        cluster_wide: bool = False,
    ) -> None:
        """Registers a service, or replaces the one with this id, which is the name if not given.

        `checks` are those of the HTTP API: `{"http": "http://127.0.0.1:9000/health", "interval": "5s"}`,
        `{"tcp": "127.0.0.1:9000"}`, `{"grpc": "127.0.0.1:9000/orders", "failures_before_critical": 3}`, or
        `{"ttl": "30s"}` for a service that calls `report` at least so often.

        With `cluster_wide`, the id is unique in the cluster, so the first of `addresses` may be a load
        balancer. The service then needs an `address`.
        """
        self._calls.run(self._plans.add(name, id, address, port, tags, meta, checks, cluster_wide))

    def remove(self, name: str, *, id: str | None = None) -> bool:
        """False: it was not there."""
        return self._calls.run(self._plans.remove(name, id))

    def report(self, name: str, status: Status = "passing", note: str = "", *, id: str | None = None) -> None:
        """How a service is whose only check with a time to live is meant."""
        self._calls.run(self._plans.report(name, status, note, id))

    def find(self, name: str, *, tags: str | Sequence[str] = (), passing: bool = True) -> list[Service]:
        """By node, then by id. With `passing=False` also those that are not well."""
        return self._calls.run(self._plans.find(name, tags, passing))

    def close(self) -> None:
        """Ends calls that are under way in other threads, too."""
        self._calls.close()

    def __enter__(self) -> Services:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()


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
