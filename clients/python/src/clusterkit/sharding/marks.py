"""The marks of a store: one deleted key in each partition, written by the application's own `keep`.

So they are on the disk that has the data, and are wiped with it. The format is in
clients/cpp/sharding/protocol.md.
"""

from __future__ import annotations

from dataclasses import replace
from urllib.parse import quote, unquote

from clusterkit.errors import ClusterKitError
from clusterkit.sharding.messages import VersionedValue, WriteVersion
from clusterkit.sharding.reports import Holding, Mark
from clusterkit.sharding.shards import Shards
from clusterkit.sharding.watched_data import WatchedData


def mark_key(partition: int) -> str:
    return f"clusterkit.mark.{partition}"


def _list_of(*nodes: str) -> str:
    return ",".join(quote(node, safe="") for node in nodes)


def _parse_nodes(text: str) -> tuple[str, ...]:
    return tuple(unquote(node) for node in text.split(",") if node)


def mark_text(mark: Mark) -> bytes:
    facts = f"{mark.cluster:016x}/{mark.partition_count}/{mark.epoch}/{mark.holding}"
    return "/".join((facts, _list_of(mark.author), _list_of(*mark.whole), _list_of(*mark.filling))).encode()


def parse_mark(partition: int, text: bytes) -> Mark | None:
    """None for a text that is no mark."""
    try:
        cluster, count, epoch, holding, author, whole, filling, *_ = text.decode().split("/")
        nodes = (unquote(author), _parse_nodes(whole), _parse_nodes(filling))
        return Mark(partition, int(cluster, 16), int(count), int(epoch), Holding(holding), *nodes)
    except ValueError:
        return None


class Marks:
    """An application whose functions refuse the keys of marks works without them.

    Once it has kept one, all functions here raise what it raises.
    """

    def __init__(self, data: WatchedData, shards: Shards) -> None:
        self.known: dict[int, Mark] = {}  # by partition
        self._data = data
        self._shards = shards
        self._accepted = False  # the application has been seen to keep a mark
        self._partial_is_due = False
        self.is_blind = False  # read_all() has failed: the keys are refused, or the data was out of order

    def read_all(self) -> None:
        known = {}
        self.is_blind = False
        for partition in range(len(self._shards.map.partitions)):
            try:
                value = self._data.unwatched.read(partition, mark_key(partition))
            except Exception as error:
                self._data.log_raised("read", partition, error)
                if self._accepted or partition > 0:
                    raise
                self.is_blind = True
                break
            if mark := value and parse_mark(partition, value.version.writer):
                self._accepted = True
                is_own = mark.author == self._shards.node
                known[partition] = mark if is_own else replace(mark, holding=Holding.PARTIAL)
        self.known = known
        if self._partial_is_due:
            self.mark_all_partial()

    def sees_again(self) -> bool:
        """The data was out of order: what the store has reported is wrong."""
        try:
            if self.is_blind:
                self._data.unwatched.read(0, mark_key(0))
        except Exception:  # as before, when it was logged
            return False
        return self.is_blind

    def has_own(self) -> bool:
        return any(mark.author == self._shards.node for mark in self.known.values())

    def is_current(self, partition: int) -> bool:
        """It names the cluster and the owners as they are now."""
        mark, now = self.known.get(partition), self._present(partition, Holding.COMPLETE)
        if mark is None or (mark.cluster, mark.holding) != (now.cluster, now.holding):
            return False
        return {*mark.whole} == {*now.whole} and {*mark.filling} == {*now.filling}

    def mark(self, partition: int, holding: Holding = Holding.COMPLETE) -> None:
        """Before the store acts on the partition in its present epoch."""
        mark, epoch = self.known.get(partition), self._shards.ownership(partition).epoch
        wanted = (self._shards.map.cluster, epoch, holding)
        if mark is None or (mark.cluster, mark.epoch, mark.holding) != wanted:
            self._write(self._present(partition, holding))

    def try_to_mark(self, partition: int) -> bool:
        try:
            self.mark(partition)
        except Exception:  # it is logged
            return False
        return True

    def doubt(self, partition: int) -> None:
        """A copy may have replaced the mark."""
        if mark := self.known.get(partition):
            self.known[partition] = replace(mark, holding=Holding.PARTIAL)

    def mark_all_partial(self) -> None:
        """The store lacks writes that it has taken. Marks that cannot be read now follow later."""
        for mark in list(self.known.values()):
            if mark.holding == Holding.COMPLETE:
                self._write(replace(mark, holding=Holding.PARTIAL))
        self._partial_is_due = self.is_blind

    def can_write(self) -> bool:
        """Writes one mark again."""
        try:
            if self._accepted and (mark := next(iter(self.known.values()), None)):
                self._write(mark)
        except Exception:  # it is logged
            return False
        return True

    def _present(self, partition: int, holding: Holding) -> Mark:
        known, now = self._shards.map, self._shards.ownership(partition)
        nodes = (self._shards.node, now.whole, tuple(now.filling))
        return Mark(partition, known.cluster, len(known.partitions), now.epoch, holding, *nodes)

    def _write(self, mark: Mark) -> None:
        """The version only makes `keep` take it."""
        key = mark_key(mark.partition)
        if self.sees_again():
            raise ClusterKitError("not_started", "the store could not be read at its start, and starts again")
        if self.is_blind:
            return
        try:
            value = self._data.unwatched.read(mark.partition, key)
            before = value.version if value else WriteVersion()
            version = WriteVersion(max(mark.epoch, before.epoch), before.number + 1, mark_text(mark))
            self._data.unwatched.keep(mark.partition, key, VersionedValue(version, None))
            self._accepted = True
        except Exception as error:
            if self._accepted:
                self._data.failed("keep", mark.partition, error)
                raise
            self._data.log_raised("keep", mark.partition, error)
        self.known[mark.partition] = mark
