"""An immutable dictionary whose versions share their unchanged entries."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TypeVar

T = TypeVar("T")


class SharedDict(Mapping[str, T]):
    """It keeps recent changes apart, and merges them when they exceed the square root of its size.

    It is thread-safe. A value cannot be None.
    """

    def __init__(self) -> None:
        self._base: dict[str, T] = {}
        self._recent: dict[str, T | None] = {}

    def __getitem__(self, key: str) -> T:
        value = self._recent.get(key, self._base.get(key))
        if value is None:
            raise KeyError(key)
        return value

    def __iter__(self) -> Iterator[str]:
        return iter(self._merged())

    def __len__(self) -> int:
        growth = sum((new is not None) - (key in self._base) for key, new in self._recent.items())
        return len(self._base) + growth

    def replaced(self, changes: Mapping[str, T | None]) -> SharedDict[T]:
        """Returns a version with these entries. None removes an entry."""
        result: SharedDict[T] = SharedDict()
        result._base, result._recent = self._base, {**self._recent, **changes}
        if len(result._recent) ** 2 > len(self._base):
            result._base, result._recent = result._merged(), {}
        return result

    def _merged(self) -> dict[str, T]:
        merged = self._base.copy()
        for key, value in self._recent.items():
            if value is not None:
                merged[key] = value
            elif key in merged:
                del merged[key]
        return merged
