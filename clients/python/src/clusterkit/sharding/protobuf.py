"""The part of protobuf's encoding that the messages need: protobuf.dev/programming-guides/encoding."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

Fields = Mapping[int, int | bytes]  # by the field's number

_VARINT, _BYTES = 0, 2


def varint(number: int) -> bytes:
    out = bytearray()
    while number > 0x7F:
        out.append(number & 0x7F | 0x80)
        number >>= 7
    out.append(number)
    return bytes(out)


def number(field: int, value: int) -> bytes:
    return varint(field << 3 | _VARINT) + varint(value) if value else b""


def record(field: int, data: bytes) -> bytes:
    return varint(field << 3 | _BYTES) + varint(len(data)) + data


def text(field: int, data: bytes) -> bytes:
    return record(field, data) if data else b""


def _read_varint(data: bytes, at: int) -> tuple[int, int]:
    number = 0
    for shift in range(0, 70, 7):
        if at >= len(data):
            break
        byte = data[at]
        number |= (byte & 0x7F) << shift
        at += 1
        if byte < 0x80:
            return number & 0xFFFF_FFFF_FFFF_FFFF, at
    raise ValueError("a number has no end")


def _fields(data: bytes) -> Iterator[tuple[int, int | bytes]]:
    at = 0
    while at < len(data):
        tag, at = _read_varint(data, at)
        match tag & 7:
            case 0:  # a varint
                number, at = _read_varint(data, at)
                yield tag >> 3, number
                continue
            case 2:
                size, at = _read_varint(data, at)
            case 1:
                size = 8
            case 5:
                size = 4
            case other:
                raise ValueError(f"there is no wire type {other}")
        if size > len(data) - at:
            raise ValueError("a field is cut short")
        end = at + size
        yield tag >> 3, data[at:end]
        at = end


def fields_of(data: bytes) -> Fields:
    """Raises ValueError for what is not well-formed."""
    return dict(_fields(data))


def parse_number(fields: Fields, field: int) -> int:
    number = fields.get(field, 0)
    if not isinstance(number, int):
        raise ValueError(f"field {field} is no number")
    return number


def parse_bytes(fields: Fields, field: int) -> bytes:
    data = fields.get(field, b"")
    if not isinstance(data, bytes):
        raise ValueError(f"field {field} has no bytes")
    return data
