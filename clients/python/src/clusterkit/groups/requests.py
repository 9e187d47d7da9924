"""The requests of one run of a worker: what they say, and how long they may take."""

from __future__ import annotations

import json
import re
import secrets
import socket
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import quote

from clusterkit.groups.worker_state import Failure, Granted, Report, Response
from clusterkit.messages import JSON, Answer, Request, duration_text
from clusterkit.retrying import not_from_a_node

MAX_WAIT = 30.0  # seconds; proxies end requests that are silent for long


def group_path(group: str) -> str:
    if not group:  # there would be no such path
        raise ValueError("a group needs a name")
    return f"/v1/groups/{quote(group, safe='')}"


def new_id() -> str:
    return f"{re.sub(r'[^A-Za-z0-9._-]', '-', socket.gethostname())[:100]}-{secrets.token_hex(4)}"


def new_run_name() -> str:
    return secrets.token_hex(16)


def _failure_fields(failure: Failure) -> dict[str, object]:
    """The cluster keeps 200 bytes of a reason. A lone surrogate would get the whole renewal refused."""
    reason = failure.reason[:200].encode(errors="replace").decode()
    return {"partition": failure.partition, "epoch": failure.epoch, "reason": reason}


@dataclass(frozen=True)
class Run:
    group: str
    id: str
    partitions: int | None
    ttl: float
    weight: int
    address: str
    zone: str
    max_partitions: int | None = None
    progress_timeout: float | None = None
    name: str = field(default_factory=new_run_name)

    def __post_init__(self) -> None:
        group_path(self.group)
        duration_text("ttl", self.ttl)
        if not 1 <= self.ttl <= 24 * 3600:
            raise ValueError(f"ttl {self.ttl!r}: expected 1 to 86400 seconds")
        if not self.id:
            raise ValueError("the id of a worker cannot be empty")
        if self.max_partitions is not None and self.max_partitions < 1:
            raise ValueError(f"max_partitions {self.max_partitions!r}: expected 1 or more, or None")
        if self.progress_timeout is not None and not self.progress_timeout > 0:
            raise ValueError(f"progress_timeout {self.progress_timeout!r}: expected seconds above 0, or None")

    def checked_stop_time(self, stop_time: float | None) -> float:
        stop_time = self.ttl / 5 if stop_time is None else stop_time
        duration_text("stop_time", stop_time)
        if stop_time > self.ttl / 3:
            raise ValueError(f"stop_time {stop_time!r}: expected 0 to a third of ttl, {self.ttl / 3:g}")
        return stop_time

    @property
    def path(self) -> str:
        return f"{group_path(self.group)}/workers/{quote(self.id, safe='')}"

    @property
    def response_timeout(self) -> float:
        """Seconds that a node gets beyond the wait. A leader may try for 0.5 s to write a release."""
        return min(max(self.ttl / 10, min(self.ttl / 4, 0.6)), 10.0)

    def request(self, report: Report, wait: float, makes_group: bool, loads: Mapping[str, float]) -> Request:
        """Each request says who the worker is: the cluster may have forgotten the run meanwhile."""
        body = {
            "run": self.name,
            "version": report.version,
            "ttl": duration_text("ttl", self.ttl),
            "weight": self.weight,
        }
        optional = {
            "address": self.address,
            "zone": self.zone,
            "released": [{"partition": one.partition, "epoch": one.epoch} for one in report.released],
            "load": loads,
            "leaving": report.leaving,
            "partitions": report.confirmed_count,
            "max_partitions": self.max_partitions,
            "failed": [_failure_fields(one) for one in report.failed],
        }
        body |= {name: value for name, value in optional.items() if value}
        if report.confirmed_count:
            body["create"] = False
        if makes_group and self.partitions is not None:
            body["partitions"] = self.partitions
        return Request("POST", f"{self.path}?wait={int(wait * 1000)}ms", json.dumps(body).encode(), JSON)


def parse_response(answer: Answer) -> Response:
    """Raises Refused."""
    try:
        body = answer.json()
        grants = [
            Granted(one["partition"], one["epoch"], one.get("release", False)) for one in body["grants"]
        ]
        return Response(int(body["version"]), body["lease_ms"] / 1000, grants, body.get("partition_count", 0))
    except (ValueError, KeyError, TypeError):
        raise not_from_a_node(answer, True) from None
