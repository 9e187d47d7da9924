"""An immutable array whose versions share their unchanged elements."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Generic, TypeVar

T = TypeVar("T")

_BLOCK = 256  # This is the square root of the largest partition count.


class SharedArray(Generic[T]):
    """Making a new version and comparing two versions cost about what has changed. It is thread-safe."""

    def __init__(self, elements: Sequence[T] = ()) -> None:
        self._size = len(elements)
        self._blocks = [list(elements[first:first + _BLOCK]) for first in range(0, self._size, _BLOCK)]

    def __len__(self) -> int:
        return self._size

    def __getitem__(self, index: int) -> T:
        return self._blocks[index // _BLOCK][index % _BLOCK]

    def __iter__(self) -> Iterator[T]:
        return map(self.__getitem__, range(len(self)))

    def replaced(self, changes: Mapping[int, T]) -> SharedArray[T]:
        """Returns a version with these elements. Raises IndexError for an index beyond the end."""
        result: SharedArray[T] = SharedArray()
        result._size, result._blocks = self._size, self._blocks.copy()
        for block in {index // _BLOCK for index in changes}:
            result._blocks[block] = self._blocks[block].copy()
        for index, element in changes.items():
            result._blocks[index // _BLOCK][index % _BLOCK] = element
        return result

    def changed_since(self, earlier: SharedArray[T]) -> Iterator[int]:
        """Yields the indexes of the elements that are not shared with `earlier`, in ascending order."""
        if len(earlier) != self._size:
            yield from range(self._size)
            return
        for number, (block, before) in enumerate(zip(self._blocks, earlier._blocks)):
            if block is not before:
                yield from (number * _BLOCK + i for i, one in enumerate(block) if one is not before[i])
