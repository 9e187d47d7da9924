"""The cluster's part of clients/cpp/sharding/protocol.md: who is whole, who fills, who is the primary."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from clusterkit.sharding.ownership import OwnershipMap, PartitionOwnership, StoreStatus
from clusterkit.sharding.reports import Copied, CopiedBatch, OwnerSync, Report, Start
from clusterkit.shared_array import SharedArray


@dataclass
class Partition:
    owners: list[str]  # the primary first
    whole: list[str]
    filling: dict[str, int] = field(default_factory=dict)  # with the order to copy
    earlier: list[str] = field(default_factory=list)  # owners that were whole, the latest last
    target: list[str] | None = None  # of a move that is under way
    epoch: int = 1

    def away(self, node: str) -> None:
        self.filling.pop(node, None)

    def fall_behind(self, node: str) -> None:
        self.away(node)
        if node in self.whole:
            self.whole.remove(node)
            self.earlier.append(node)

    def returned(self, node: str, complete: bool, order: int) -> None:
        if not complete:
            _remove([self.earlier, self.whole], node)
            self._replace_last_whole()
        if node not in self.whole:
            self.filling[node] = order

    def report(self, node: str, order: int) -> bool:
        if self.filling.get(node) != order:
            return False
        del self.filling[node]
        _remove([self.earlier], node)
        self.whole.append(node)
        return True

    def move(self, target: list[str], order: int) -> None:
        self.target = target
        for node in target:
            if node not in self.owners:
                self.owners.append(node)
                self.filling[node] = order

    def settle(self, up: Callable[[str], bool], preferred: str | None = None) -> None:
        """An owner that is down is not whole, unless nobody else is. The primary is a whole one."""
        if any(map(up, self.whole)):
            self.earlier += [node for node in self.whole if not up(node)]
            self.whole = list(filter(up, self.whole))
        if self.target and all(node in self.whole and up(node) for node in self.target):
            preferred = self.target[0]
            for node in set(self.owners) - set(self.target):
                _remove([self.owners, self.whole, self.earlier], node)
                self.away(node)
            self.target = None
        primary = next(node for node in [preferred, *self.owners] if node in self.whole)
        self.owners.remove(primary)
        self.owners.insert(0, primary)
        self.epoch += 1

    def _replace_last_whole(self) -> None:
        """An owner that was whole latest misses least; next to that, one that has begun to copy."""
        if self.whole:
            return
        successor = self.earlier[-1] if self.earlier else next(iter(self.filling), self.owners[0])
        self.whole = [successor]
        _remove([self.earlier], successor)
        self.away(successor)


def _remove(lists: Iterable[list[str]], node: str) -> None:
    for nodes in lists:
        if node in nodes:
            nodes.remove(node)


class SimulatedCluster:
    def __init__(self, nodes: list[str], partitions: int, copies: int) -> None:
        self.copies = copies
        self.down: set[str] = set()
        self.index = 1  # of the log
        self.stores: dict[str, StoreStatus] = {}
        self.partitions = [Partition(nodes[:copies], nodes[:copies]) for _ in range(partitions)]

    def is_up(self, node: str) -> bool:
        return node not in self.down

    def change(self, partitions: Iterable[Partition], preferred: str | None = None) -> None:
        for partition in partitions:
            partition.settle(self.is_up, preferred)

    def owned_by(self, node: str) -> list[Partition]:
        return [partition for partition in self.partitions if node in partition.owners]

    def lose(self, node: str) -> None:
        self.index += 1
        self.down.add(node)
        for partition in self.owned_by(node):
            partition.away(node)
        self.change(self.owned_by(node))

    def regain(self, node: str, complete: bool = True) -> None:
        """Also when its store starts."""
        self.index += 1
        self.down.discard(node)
        for partition in self.owned_by(node):
            partition.returned(node, complete, self.index)
        self.change(self.owned_by(node))

    def take(self, node: str, report: Report) -> bool:
        match report:
            case Start() if self.is_up(node) and report.after == self.stores.get(node, StoreStatus()).start:
                self.regain(node, report.complete)
                self.stores[node] = StoreStatus("running", report.run, self.index)
                return True
            case Copied():
                return self.report(report.partition, node, report.order)
            case CopiedBatch() if self.index % 4:  # Some batches fail, so copies are also reported singly.
                for copied in report.copies:
                    self.take(node, copied)
                return True
            case OwnerSync():
                self.sync(node, report)
                return True
        return False

    def sync(self, primary: str, report: OwnerSync) -> None:
        self.index += 1
        for partition in self.owned_by(report.owner):
            if partition.owners[0] != primary:
                continue
            if not report.in_sync:
                partition.fall_behind(report.owner)
            elif report.owner not in partition.filling and self.is_up(report.owner):
                partition.returned(report.owner, True, self.index)
            self.change([partition])

    def report(self, number: int, node: str, order: int) -> bool:
        self.index += 1
        accepted = self.partitions[number].report(node, order)
        if accepted:
            self.change([self.partitions[number]])
        return accepted

    def move(self, number: int, target: list[str]) -> None:
        self.index += 1
        if self.partitions[number].target is None:
            self.partitions[number].move(target, self.index)
            self.change([self.partitions[number]])

    def promote(self, number: int, node: str) -> None:
        self.index += 1
        self.change([self.partitions[number]], preferred=node)

    def is_settled(self) -> bool:
        return all(len(p.whole) == len(p.owners) == self.copies for p in self.partitions)

    def ownership(self) -> OwnershipMap:
        partitions = SharedArray([self._ownership(partition) for partition in self.partitions])
        return OwnershipMap(self.index, partitions, 1 << 32, self.index, dict(self.stores))

    def _ownership(self, partition: Partition) -> PartitionOwnership:
        first = partition.owners[0]
        return PartitionOwnership(
            partition.epoch,
            first if first in partition.whole and self.is_up(first) else None,
            tuple(partition.owners),
            tuple(partition.whole),
            dict(partition.filling),
            tuple(filter(self.is_up, sorted({*partition.owners} - {*partition.whole, *partition.filling}))),
        )
