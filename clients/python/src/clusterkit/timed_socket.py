"""A blocking socket whose operations all end at one deadline.

A socket's own timeout begins again with each byte, so a server that sends slowly could hold a thread forever.
"""

from __future__ import annotations

import io
import socket
import ssl
import time
from typing import Any


class TimedSocket:
    """The part of a socket that http.client uses. Its operations raise TimeoutError after `deadline`.

    One thread at a time may use it, but any thread may call shut_down().
    """

    def __init__(self) -> None:
        self.raw: socket.socket | None = None
        self.deadline = 0.0  # This is a time of time.monotonic().

    def connect(self, family: int, place: Any, timeout: float) -> None:
        """Connects within `timeout` seconds, or raises OSError. After that, it may be called again."""
        self.discard()
        self.raw = socket.socket(family, socket.SOCK_STREAM)
        self.raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._timed(timeout).connect(place)

    def secure(self, context: ssl.SSLContext, host: str, timeout: float) -> None:
        """Performs the TLS handshake within `timeout` seconds, or raises OSError."""
        secured = context.wrap_socket(self._timed(), server_hostname=host, do_handshake_on_connect=False)
        self.raw = secured
        self._timed(timeout)
        secured.do_handshake()

    def sendall(self, data: bytes) -> None:
        """Sends all bytes, or raises OSError."""
        rest = memoryview(data).cast("B")
        while rest:
            rest = rest[self._timed().send(rest):]

    def recv_into(self, buffer: Any) -> int:
        """Returns the number of bytes received, or raises OSError."""
        return self._timed().recv_into(buffer)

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
                socket.socket.shutdown(self.raw, socket.SHUT_RDWR)  # That of TLS would continue in the clear.
        except OSError:
            pass  # The connection has ended by itself.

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
