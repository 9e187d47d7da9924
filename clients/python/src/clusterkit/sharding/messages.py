"""The messages that stores exchange, as clients/cpp/sharding/proto/store.proto defines them."""

from __future__ import annotations

from dataclasses import dataclass
from enum import IntEnum

from clusterkit.sharding.protobuf import Fields, parse_bytes, fields_of, number, parse_number, record, text

__all__ = ["VersionedValue", "WriteVersion"]


@dataclass(frozen=True, order=True)
class WriteVersion:
    """The version that orders the writes of one key in a sharded store.

    Versions compare by their fields in the order below, and the higher one is the later write. Store all
    three fields unchanged.

    Attributes:
        epoch: The partition's epoch at the time of the write.
        number: A number that is used only once within that epoch.
        writer: Bytes that only the library interprets. They are often empty.
    """

    epoch: int = 0
    number: int = 0
    writer: bytes = b""


@dataclass(frozen=True)
class VersionedValue:
    """A value of a sharded store, with the version of the write that produced it.

    Attributes:
        version: The version that decides which of two values is the later one.
        data: The value's bytes, or None if the key was deleted. Keep and copy a deletion like any other
            value, so that an older write cannot bring the key back.
    """

    version: WriteVersion
    data: bytes | None


class Kind(IntEnum):
    KEEP = 1  # this value, if its version is higher
    READ = 2
    BEGIN_COPY = 3  # may I copy from you?
    END_COPY = 4  # have you been whole all the time?
    FINISH = 5  # to the primary: this write had begun when you took over, see to it that it is done
    SETTLE = 6  # to the primary: store your value of this key at all owners, and name its version


class Code(IntEnum):
    DONE = 1
    OLD_EPOCH = 2
    NOT_READY = 3  # ask again
    NOT_WHOLE = 4  # nobody can copy from this store
    REPLACED = 5  # there is a later write already


@dataclass(frozen=True)
class StoreRequest:
    kind: Kind
    partition: int
    epoch: int  # of the partition, as the sender knows it
    key: str = ""
    value: VersionedValue = VersionedValue(WriteVersion(), None)
    cluster: int = 0  # the sender's, for epochs of two clusters may be equal; 0: it does not say

    def encode(self) -> bytes:
        numbers = number(1, self.kind) + number(2, self.partition) + number(3, self.epoch)
        return numbers + text(4, self.key.encode("utf-8")) + _value(5, self.value) + number(6, self.cluster)

    @staticmethod
    def decode(data: bytes) -> StoreRequest:
        """Raises ValueError for what is no request."""
        fields = fields_of(data)
        key = parse_bytes(fields, 4).decode("utf-8")
        kind, partition, epoch, cluster = (parse_number(fields, field) for field in (1, 2, 3, 6))
        return StoreRequest(Kind(kind), partition, epoch, key, _parse_value(fields, 5), cluster)


@dataclass(frozen=True)
class StoreReply:
    code: Code
    epoch: int = 0  # as this store knows it
    run: int = 0  # another one after each start of the store, and each break in being whole
    value: VersionedValue | None = None

    def encode(self) -> bytes:
        numbers = number(1, self.code) + number(2, self.epoch) + number(3, self.run)
        return numbers + (b"" if self.value is None else _value(4, self.value))

    @staticmethod
    def decode(data: bytes) -> StoreReply:
        """Raises ValueError for what is no reply."""
        fields = fields_of(data)
        return StoreReply(
            Code(parse_number(fields, 1)),
            parse_number(fields, 2),
            parse_number(fields, 3),
            _parse_value(fields, 4) if 4 in fields else None,
        )


def _value(field: int, value: VersionedValue) -> bytes:
    version = value.version
    order = number(1, version.epoch) + number(2, version.number) + text(3, version.writer)
    return record(field, record(1, order) + (b"" if value.data is None else record(2, value.data)))


def _parse_value(fields: Fields, field: int) -> VersionedValue:
    value = fields_of(parse_bytes(fields, field))
    version = fields_of(parse_bytes(value, 1))
    order = WriteVersion(parse_number(version, 1), parse_number(version, 2), parse_bytes(version, 3))
    return VersionedValue(order, parse_bytes(value, 2) if 2 in value else None)
