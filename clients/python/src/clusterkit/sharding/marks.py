"""The marks of a store: one deleted key in each partition, written by the application's own `keep`.

So they are on the disk that has the data, and are gone when it is wiped. docs/ownership.md has the format.
"""

from __future__ import annotations

from dataclasses import replace
from urllib.parse import quote, unquote

from clusterkit.sharding.messages import VersionedValue, WriteVersion
from clusterkit.sharding.reports import Holding, Mark
from clusterkit.sharding.shards import Shards
from clusterkit.sharding.watched_data import WatchedData


def mark_key(partition: int) -> str:
    return f"clusterkit.mark.{partition}"


def mark_text(mark: Mark) -> bytes:
    nodes = (quote(node, safe="") for node in (mark.author, *mark.whole))
    facts = f"{mark.cluster:016x}/{mark.partition_count}/{mark.epoch}/{mark.holding}"
    return "/".join((facts, *nodes)).encode()


def parse_mark(partition: int, text: bytes) -> Mark | None:
    """None for a text that is no mark."""
    try:
        cluster, count, epoch, holding, author, *whole = map(unquote, text.decode().split("/"))
        return Mark(partition, int(cluster, 16), int(count), int(epoch), Holding(holding), author, (*whole,))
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

    def read_all(self) -> None:
        known = {}
        for partition in range(len(self._shards.map.partitions)):
            try:
                value = self._data.unwatched.read(partition, mark_key(partition))
            except Exception as error:
                self._data.log_raised("read", partition, error)
                if self._accepted or partition > 0:
                    raise
                break
            if mark := value and parse_mark(partition, value.version.writer):
                self._accepted = True
                is_own = mark.author == self._shards.node
                known[partition] = mark if is_own else replace(mark, holding=Holding.PARTIAL)
        self.known = known

    def has_own(self) -> bool:
        return any(mark.author == self._shards.node for mark in self.known.values())

    def is_current(self, partition: int) -> bool:
        """It names the cluster and the whole owners as they are now."""
        mark, now = self.known.get(partition), self._present(partition, Holding.COMPLETE)
        return mark is not None and (mark.cluster, mark.holding, {*mark.whole}) == (
            now.cluster,
            now.holding,
            {*now.whole},
        )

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
        """The store lacks writes that it has taken."""
        for mark in list(self.known.values()):
            if mark.holding == Holding.COMPLETE:
                self._write(replace(mark, holding=Holding.PARTIAL))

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
        count = len(known.partitions)
        return Mark(partition, known.cluster, count, now.epoch, holding, self._shards.node, now.whole)

    def _write(self, mark: Mark) -> None:
        """The version only makes `keep` take it."""
        key = mark_key(mark.partition)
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
