"""A primary's eye on the other owners, as a Kafka leader has on its in-sync replicas.

An owner that holds writes up is reported, and so is one that answers again. It counts ticks, not time: a
store that stood still itself has yet to read the replies.
"""

from __future__ import annotations

import asyncio
import logging
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field

from clusterkit.sharding.backoff import Backoff
from clusterkit.sharding.marks import mark_key
from clusterkit.sharding.messages import Code, Kind, StoreRequest
from clusterkit.sharding.reports import OwnerSync
from clusterkit.sharding.shards import TIMEOUT_TICKS, Shards, StorePorts

_log = logging.getLogger("clusterkit")


@dataclass
class _Owner:
    silent_ticks: int = 0  # in which writes waited for it, since its last answer
    idle_ticks: int = 0  # since a write has waited for it
    work: asyncio.Task[None] | None = None  # a report or a probe
    backoff: Backoff = field(default_factory=Backoff)

    @property
    def is_busy(self) -> bool:
        return self.work is not None and not self.work.done()


class InSyncWatch:
    def __init__(self, shards: Shards, ports: StorePorts) -> None:
        self._shards = shards
        self._ports = ports
        self._owners: defaultdict[str, _Owner] = defaultdict(_Owner)

    def answered(self, node: str) -> None:
        self._owners[node].silent_ticks = 0

    def needs(self, node: str) -> None:
        """Records that a write needs the owner. If its store was closed, it is reported without a wait."""
        known = self._shards.map
        # A primary that is failing itself must not become the only in-sync owner.
        if known.store_of(node).state == "failing" and known.store_of(self._shards.node).state == "running":
            if not self._owners[node].is_busy:
                self._owners[node].work = asyncio.create_task(self._report_closed(node))

    def tick(self, waits: Mapping[str, int]) -> None:
        """`waits`: for each owner that holds a write up, the longest that one has waited for it."""
        for node, owner in self._owners.items():
            owner.idle_ticks = 0 if node in waits else owner.idle_ticks + 1
            if owner.idle_ticks >= TIMEOUT_TICKS:
                owner.silent_ticks = 0
        late = []
        for node, ticks in waits.items():
            self.needs(node)
            owner = self._owners[node]
            owner.silent_ticks += 1
            if max(owner.silent_ticks, ticks) >= TIMEOUT_TICKS:
                late.append(node)
        # Owners that are catching up go first. At the report of the last in-sync replica, the cluster then
        # knows that this primary reaches nobody.
        for node in [*filter(self._is_catching_up, late)] or late:
            if not self._owners[node].is_busy:
                self._owners[node].work = asyncio.create_task(self._report_lag(node))
        for partition in sorted(self._shards.out_of_sync):
            ownership = self._shards.ownership(partition)
            for node in ownership.out_of_sync if ownership.primary == self._shards.node else ():
                owner = self._owners[node]
                if not owner.is_busy and owner.backoff.is_over():
                    request = self._shards.request(Kind.READ, partition, mark_key(partition))
                    owner.work = asyncio.create_task(self._probe(node, request))

    def _is_catching_up(self, node: str) -> bool:
        shards = self._shards
        return any(now.primary == shards.node and node in now.filling for now in shards.map.partitions)

    async def _report_closed(self, node: str) -> None:
        if await self._ports.report(OwnerSync(node, in_sync=False)):
            self.answered(node)

    async def _report_lag(self, node: str) -> None:
        if await self._ports.report(OwnerSync(node, in_sync=False)):
            self.answered(node)
            self._owners[node].backoff.failed()
            effect = "writes continue without it, or with another primary"
            _log.warning("the store of node %s is out of sync: %s", node, effect)

    async def _probe(self, node: str, request: StoreRequest) -> None:
        reply = await self._ports.send(node, request)
        if reply is not None and reply.code == Code.DONE:
            await self._ports.report(OwnerSync(node, in_sync=True))
