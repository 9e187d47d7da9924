"""The option `history_file`: it exists while the data beside it has every write that the store has taken.

Its second line has its own identity, so that a copy, which comes back with older data, does not pass for it.
A file without that line counts as the original. The C++ library has the same format.
"""

from __future__ import annotations

import enum
import fcntl
import os
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from clusterkit.access import File
from clusterkit.errors import ClusterKitError, Outcome

_TEXT = (
    b"ClusterKit: the store beside this file has every write that it took. Leave this file out of backups.\n"
)
_MAX_BYTES = 512
_LONG = struct.calcsize("l")
_FS_IOC_GETVERSION = 0x80007601 | _LONG << 16


class Found(enum.Enum):
    MISSING = enum.auto()
    ORIGINAL = enum.auto()
    COPY = enum.auto()


class HistoryFile:
    """All functions block, and raise ClusterKitError with the path and the system's reason."""

    def __init__(self, path: File) -> None:
        self._path = Path(path).absolute()

    def find(self) -> Found:
        """Also raises when the file is something else, or could not be written later."""
        identities = self._read()
        if identities is None:
            return Found.MISSING
        written, actual = identities
        return Found.COPY if written and actual and written != actual else Found.ORIGINAL

    def create(self) -> None:
        identities = self._read()
        if identities is not None and identities[0] == identities[1]:
            return
        draft = self._path.with_name(self._path.name + ".new")
        with self._doing("written"):
            with draft.open("wb") as file:
                identity = _identity(file.fileno())
                file.write(_TEXT + (identity + b"\n" if identity else b""))
            _sync(draft)
            draft.rename(self._path)
            _sync(self._path.parent)

    def remove(self) -> None:
        with self._doing("removed"):
            self._path.unlink()
            _sync(self._path.parent)

    def _read(self) -> tuple[bytes, bytes] | None:
        """Returns the identity that is written in the file and its actual one, or None if it is missing."""
        if not os.access(self._path.parent, os.W_OK | os.X_OK):
            raise self._refusal("its directory does not exist, or cannot be written")
        with self._doing("read"):
            if not self._path.exists():
                return None
            with self._path.open("rb") as file:
                text, actual = file.read(_MAX_BYTES), _identity(file.fileno())
        if not text.startswith(b"ClusterKit:"):
            raise self._refusal("is not a file of the library's own: name one that does not exist yet")
        return text.partition(b"\n")[2].strip(), actual

    def _refusal(self, problem: str) -> ClusterKitError:
        return ClusterKitError("invalid", f"history_file {self._path}: {problem}", Outcome.NOT_APPLIED)

    @contextmanager
    def _doing(self, what: str) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            raise self._refusal(f"cannot be {what}: {error.strerror}") from error


def _identity(descriptor: int) -> bytes:
    """Returns what tells the file from its copies, and survives a reboot and a mount elsewhere.

    It is empty if the file system stores no generation with its inodes, as NFS, FAT, overlayfs and tmpfs do
    not. Their inode numbers can change with a mount, or be used again for a copy.
    """
    try:
        (generation,) = struct.unpack_from("I", fcntl.ioctl(descriptor, _FS_IOC_GETVERSION, bytes(_LONG)))
    except OSError:
        return b""
    return f"inode {os.fstat(descriptor).st_ino} generation {generation}".encode()


def _sync(path: Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
