"""A blocking socket whose operations all end at one deadline.

A socket's own timeout begins again with each byte, so a server that sends slowly could hold a thread forever.

TLS runs in memory, so only the plain socket waits. With wrap_socket(), a context that is older than the
patches of eventlet or gevent would block all green threads.
"""

from __future__ import annotations

import io
import socket
import ssl
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any, TypeVar

T = TypeVar("T")

_CHUNK = 64 * 1024  # TLS moves at most this many bytes at a time.


def is_open(idle: socket.socket | None) -> bool:
    """Returns whether the server has kept a connection open: then there is nothing to read, not even an end.

    It peeks, because eventlet removes poll(), and select() fails for descriptors above 1023.
    """
    if idle is None:
        return False
    try:
        idle.setblocking(False)
        idle.recv(1, socket.MSG_PEEK)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False


class TimedSocket:
    """The part of a socket that http.client uses. Its operations raise TimeoutError after `deadline`.

    One thread at a time may use it, but any thread may call shut_down().
    """

    def __init__(self) -> None:
        self.raw: socket.socket | None = None
        self.deadline = 0.0  # This is a time of time.monotonic().
        self._tls: ssl.SSLObject | None = None
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()

    @property
    def is_secured(self) -> bool:
        """Whether the connection uses TLS."""
        return self._tls is not None

    def is_reusable(self) -> bool:
        """Returns whether the server has sent nothing since its last response, not even the end of TLS."""
        return not self._incoming.pending and is_open(self.raw)

    def connect(self, family: int, place: Any, timeout: float) -> None:
        """Connects within `timeout` seconds, or raises OSError. After that, it may be called again."""
        self.discard()
        self.raw = socket.socket(family, socket.SOCK_STREAM)
        self.raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._timed(timeout).connect(place)

    def secure(self, context: ssl.SSLContext, host: str, timeout: float) -> None:
        """Performs the TLS handshake within `timeout` seconds, or raises OSError."""
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=host)
        deadline, self.deadline = self.deadline, min(self.deadline, time.monotonic() + timeout)
        try:
            self._complete(self._tls.do_handshake)
        finally:
            self._flush_quietly()  # This is the client's last message, or the alert that names the failure.
            self.deadline = deadline

    def sendall(self, data: bytes) -> None:
        """Sends all bytes, or raises OSError."""
        rest = memoryview(data).cast("B")
        if self._tls is None:
            return self._send(rest)
        while rest:
            rest = rest[self._complete(partial(self._tls.write, rest[:_CHUNK])):]
            self._send(memoryview(self._outgoing.read()))

    def recv_into(self, buffer: Any) -> int:
        """Returns the number of bytes received, or raises OSError."""
        if self._tls is None:
            return self._timed().recv_into(buffer)
        try:
            data = self._complete(partial(self._tls.read, min(len(buffer), _CHUNK)))
        except ssl.SSLEOFError:  # http.client notices if the response is incomplete.
            return 0
        buffer[:len(data)] = data
        return len(data)

    def makefile(self, mode: str) -> io.BufferedReader:
        """Returns a reader for one response."""
        return io.BufferedReader(_Reader(self))

    def close(self) -> None:
        """Does nothing, because http.client calls it before it has read the body of a last response."""

    def discard(self) -> None:
        """Closes the socket."""
        if self.raw is not None:
            self.raw.close()

    def shut_down(self) -> None:
        """Ends the operation of another thread."""
        try:
            if self.raw is not None:
                self.raw.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass  # The connection has ended by itself.

    def _complete(self, operation: Callable[[], T]) -> T:
        """Repeats an operation of TLS until it has received enough bytes."""
        while True:
            try:
                return operation()
            except ssl.SSLWantReadError:
                self._flush_quietly()
            if received := self._timed().recv(_CHUNK):
                self._incoming.write(received)
            else:
                self._incoming.write_eof()

    def _flush_quietly(self) -> None:
        """Leaves a failure to the next operation, because the server's response or alert says more."""
        with suppress(OSError):
            self._send(memoryview(self._outgoing.read()))

    def _send(self, rest: memoryview) -> None:
        while rest:
            rest = rest[self._timed().send(rest):]

    def _timed(self, limit: float = float("inf")) -> socket.socket:
        assert self.raw is not None
        left = min(self.deadline - time.monotonic(), limit)
        if left <= 0:
            raise TimeoutError("timed out")
        self.raw.settimeout(left)
        return self.raw


class _Reader(io.RawIOBase):
    def __init__(self, source: TimedSocket) -> None:
        self._source = source

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        return self._source.recv_into(buffer)
