"""Who owns which key, computed from what GET /cluster says. Pure."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Node:
    id: str
    address: str  # HOST:PORT of its HTTP API
    status: str
    services: Mapping[str, str]  # the addresses of the applications beside it, by name


@dataclass(frozen=True)
class Owners:
    """`epoch` is the fencing token: a store refuses a smaller one than it has seen."""

    partition: str
    epoch: int
    state: str
    primary: Node | None
    replicas: tuple[Node, ...]


def node_of(record: Mapping[str, Any]) -> Node:
    return Node(record["id"], record["ip"], record["status"], record.get("services", {}))


def partition_number(key: str, partitions: int) -> int:
    digest = hashlib.md5(key.encode("utf-8"), usedforsecurity=False).digest()
    return int.from_bytes(digest[:4], "big") % partitions


def may_follow(cluster: int, known: int) -> bool:
    """False: the id `cluster` is an earlier generation of `known`."""
    is_recovered = cluster >> 32 == known >> 32  # the lower half begins with the generation
    return not is_recovered or cluster >> 16 >= known >> 16


class ClusterMap:
    """The partition map as of the log's entry `index`."""

    def __init__(self, answer: Mapping[str, Any], nodes: Sequence[Node], index: int) -> None:
        self.index = index
        self.cluster = int(answer["cluster"]["id"], 16)
        self._count: int = answer["hash_config"]["modulo"]
        self._partitions: Mapping[str, Any] = answer["cluster"]["partition_map"]["partitions"]
        self._nodes = {node.id: node for node in nodes}

    def is_newer_than(self, known: ClusterMap) -> bool:
        """A node may lag behind, or be left behind by a recovery of the cluster."""
        if self.cluster == known.cluster:
            return self.index > known.index
        return may_follow(self.cluster, known.cluster)

    def owners(self, key: str) -> Owners:
        partition = self._partitions[f"partition-{partition_number(key, self._count)}"]
        return Owners(
            partition["id"],
            partition["epoch"],
            partition["state"],
            self._nodes.get(partition["primary_node"]),
            tuple(self._nodes[node] for node in partition["replica_nodes"] if node in self._nodes),
        )
