"""Plans for the single requests of service discovery, and the choice of the nodes that receive them."""

from __future__ import annotations

import hashlib
import json
import socket
import threading
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal
from urllib.parse import quote, quote_plus, urlencode

from clusterkit.discovery.report_limit import ReportLimit
from clusterkit.errors import ClusterKitError, Outcome
from clusterkit.forks import PerProcess
from clusterkit.messages import GZIP, cut_to_bytes
from clusterkit.nodes import Nodes
from clusterkit.options import listed
from clusterkit.plans import Plan

Status = Literal["passing", "warning", "critical"]
Checks = Mapping[str, object] | Sequence[Mapping[str, object]]
REPORTS = {"passing": "pass", "warning": "warn", "critical": "fail"}
MAX_NOTE_BYTES = 2048

_FIRST_ADDRESS_ONLY = "only the first address is used, because that node owns the instance or runs its checks"
_MAX_CHECK_ADDRESS = 100  # The ID of a check has at most this many bytes of the instance's address.
_MAX_TARGET = 7680  # Bytes. nginx takes a request line of 8 KiB, which also has the path of the address.
_MAX_ID = 128  # Bytes.
_MAX_NAME_IN_SHORT_ID = 104  # Bytes. The rest is for a hash of 16 digits and the port.
_MAX_CLUSTER_WIDE = 10_000  # A client remembers this many instances, and forgets the least recently used.


@dataclass(frozen=True)
class Service:
    """One instance of the service `name`, which is registered at `node`.

    Clients reach it at the host `address` and `port`. `status` is the worst status of its checks.
    """

    name: str
    id: str
    node: str
    address: str
    port: int
    tags: tuple[str, ...]
    meta: Mapping[str, str]
    status: Status


def parse_service(instance: Mapping[str, Any]) -> Service:
    """Converts an instance of the HTTP API."""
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


def list_target(name: str, tags: str | Sequence[str], passing: bool) -> str:
    """Returns the path and query that list the instances of a service."""
    query = [("passing", "true" if passing else "false"), *(("tag", tag) for tag in listed(tags))]
    return f"/v1/services/{quote(name, safe='')}?{urlencode(query)}"


def report_target(instance: str, status: str, note: str, query: Mapping[str, str]) -> str:
    """Returns the path and query of a report. The note is cut so that a proxy accepts the request."""
    target = f"{instance}/{REPORTS[status]}?{urlencode({**query, 'note': ''})}"
    note = cut_to_bytes(note, MAX_NOTE_BYTES)
    if len(quote_plus(note)) > (space := max(_MAX_TARGET - len(target), 0)):
        note = cut_to_bytes(note, space // 3)  # The encoding makes at most three bytes of one.
    return target + quote_plus(note)


def require_text(what: str, value: object) -> None:
    """Raises TypeError unless `value` is a str."""
    if not isinstance(value, str):
        raise TypeError(f"{what} {value!r}: expected a str")


def _instance_target(name: str, id: str | None) -> str:
    for what, value in (("name", name), ("id", id)):
        if value and not isinstance(value, bytes):
            require_text(what, value)
    return f"/v1/services/{quote(name, safe='')}/{quote(id or name, safe='')}"


def _derived_id(name: str, address: str, port: int) -> str:
    """Returns the default ID of a cluster-wide instance. All clients and the CLI derive the same one."""
    host = socket.gethostname() if address in ("0.0.0.0", "::", "[::]") else address
    whole = f"{name}@{host}:{port}".encode(errors="replace")
    if len(whole) <= _MAX_ID:
        return whole.decode()
    digest = hashlib.md5(whole, usedforsecurity=False).hexdigest()
    return f"{cut_to_bytes(name, _MAX_NAME_IN_SHORT_ID)}@{digest[:16]}:{port}"


class Definition:
    """What a program registers. It keeps copies of the caller's lists and mappings."""

    def __init__(
        self,
        name: str,
        id: str | None,
        address: str,
        port: int,
        tags: str | Sequence[str],
        meta: Mapping[str, str] | None,
        checks: Checks,
        cluster_wide: bool,
    ) -> None:
        self.given_target, self.cluster_wide = _instance_target(name, id), cluster_wide
        self._has_derived_id = cluster_wide and id in (None, "")
        self.id = name if id is None or id == "" else id
        if self._has_derived_id:
            self.id = _derived_id(name, address, port or 0)
        self.target = _instance_target(name, self.id)
        self._fields = {"address": address, "port": port, "tags": listed(tags), "meta": dict(meta or {})}
        self._checks = [dict(check) for check in ([checks] if isinstance(checks, Mapping) else checks)]
        if cluster_wide:
            self._fields["cluster_wide"] = True

    @property
    def has_only_ttl_checks(self) -> bool:
        """Whether the instance has no check that a node must run."""
        return all(check.get("ttl") for check in self._checks)

    @property
    def heartbeat_id(self) -> str:
        """The ID of a registration's TTL check.

        It names the endpoint, so that reports cannot keep another program's instance with the same ID alive.
        """
        if self._has_derived_id:
            return f"heartbeat:{self.id}"
        address = cut_to_bytes(str(self._fields["address"] or ""), _MAX_CHECK_ADDRESS)
        return f"heartbeat:{self.id}@{address}:{self._fields['port'] or 0}"

    def body(self, *more_checks: Mapping[str, object]) -> bytes:
        """Returns the body of the registration."""
        return json.dumps(self._fields | {"checks": [*self._checks, *more_checks]}).encode()


class ServicePlans:
    """The plans behind the calls of Services. It is thread-safe.

    Requests for an instance go to the first address, unless this client has registered it as cluster-wide.
    """

    def __init__(self, nodes: Nodes) -> None:
        hint = _FIRST_ADDRESS_ONLY if len(nodes.addresses) > 1 else ""
        self._home = Nodes(nodes.addresses[:1], nodes.timeout, identity=nodes.identity, silence_hint=hint)
        self._all, self.reports = nodes, ReportLimit()
        # It maps what a call names to the instance's target, in the order of the last use.
        self._cluster_wide: dict[str, str] = {}
        self._mutex = PerProcess(threading.RLock)

    def nodes_for(self, definition: Definition) -> Nodes:
        """Returns the nodes that may receive the reports and the deregistration of an instance."""
        return self._all if definition.cluster_wide else self._home

    def registrars_for(self, definition: Definition) -> Nodes:
        """Returns the nodes that may register an instance.

        The registering node runs the checks, and only the first one may be able to reach a loopback address
        or to run a script.
        """
        return self.nodes_for(definition) if definition.has_only_ttl_checks else self._home

    def remember(self, definition: Definition) -> None:
        """Records whether later reports and deregistrations of an instance may use all addresses."""
        with self._mutex.get():
            for named in (definition.target, definition.given_target):
                self._cluster_wide.pop(named, None)
                if definition.cluster_wide:
                    self._cluster_wide[named] = definition.target
            while len(self._cluster_wide) > _MAX_CLUSTER_WIDE:
                del self._cluster_wide[next(iter(self._cluster_wide))]

    def add(self, definition: Definition) -> Plan[None]:
        """Registers an instance, or raises ClusterKitError."""
        try:
            yield from self.registrars_for(definition).change("PUT", definition.target, definition.body())
        except ClusterKitError as error:
            if definition.cluster_wide and error.outcome == Outcome.UNKNOWN:
                self.remember(definition)
            raise
        self.remember(definition)

    def remove(self, name: str, id: str | None) -> Plan[bool]:
        """Deregisters an instance, and returns whether it existed."""
        nodes, target = self._locate(name, id)
        return nodes.remove(target)

    def report(self, name: str, status: Status, note: str, id: str | None) -> Plan[object]:
        """Reports to the only TTL check of an instance. Raises ValueError for an unknown status."""
        if status not in REPORTS:
            raise ValueError(f"status {status!r}: expected 'passing', 'warning' or 'critical'")
        nodes, target = self._locate(name, id)
        return nodes.change("POST", report_target(target, status, str(note), {}))

    def find(self, name: str, tags: str | Sequence[str], passing: bool) -> Plan[list[Service]]:
        """Returns the instances of a service that have all of the tags."""
        response = yield from self._all.read(list_target(name, tags, passing), headers=GZIP)
        return [parse_service(instance) for instance in response.json()["instances"]]

    def _locate(self, name: str, id: str | None) -> tuple[Nodes, str]:
        """Returns the nodes that take the requests of an instance, and its target."""
        named = _instance_target(name, id)
        with self._mutex.get():
            if (target := self._cluster_wide.pop(named, None)) is None:
                return self._home, named
            self._cluster_wide[named] = target
            return self._all, target
