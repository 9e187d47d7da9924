"""The option `history_file`: it exists while the data beside it has every write that the store has taken."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from clusterkit.access import File
from clusterkit.errors import ClusterKitError, Outcome

_TEXT = (
    b"ClusterKit: the store beside this file has every write that it took. Leave this file out of backups.\n"
)


class HistoryFile:
    """All functions block, and raise ClusterKitError with the path and the system's reason."""

    def __init__(self, path: File) -> None:
        self._path = Path(path).absolute()

    def exists(self) -> bool:
        """Also raises when the file is something else, or could not be written later."""
        if not os.access(self._path.parent, os.W_OK | os.X_OK):
            raise self._refusal("its directory does not exist, or cannot be written")
        with self._doing("read"):
            if not self._path.exists():
                return False
            with self._path.open("rb") as file:
                is_own = file.read(len(_TEXT)).startswith(b"ClusterKit:")
        if not is_own:
            raise self._refusal("is not a file of the library's own: name one that does not exist yet")
        return True

    def create(self) -> None:
        if self.exists():
            return
        draft = self._path.with_name(self._path.name + ".new")
        with self._doing("written"):
            draft.write_bytes(_TEXT)
            _sync(draft)
            draft.rename(self._path)
            _sync(self._path.parent)

    def remove(self) -> None:
        with self._doing("removed"):
            self._path.unlink()
            _sync(self._path.parent)

    def _refusal(self, problem: str) -> ClusterKitError:
        return ClusterKitError("invalid", f"history_file {self._path}: {problem}", Outcome.NOT_APPLIED)

    @contextmanager
    def _doing(self, what: str) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            raise self._refusal(f"cannot be {what}: {error.strerror}") from error


def _sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
