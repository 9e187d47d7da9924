"""One HTTP request to one node, over connections that are kept for the next one. Thread-safe."""

from __future__ import annotations

import http.client
import select
import socket
import ssl
import threading
from collections import defaultdict
from http.client import HTTPConnection

from clusterkit.access import Access
from clusterkit.addresses import Address
from clusterkit.forks import PerProcess, close_inherited, disown_at_fork
from clusterkit.messages import Answer, NoAnswer, Request

CONNECT_TIMEOUT = 2.0


class _Pool:
    """The connections of one process."""

    def __init__(self) -> None:
        self.lock = threading.Lock()  # guards the next two
        self.idle: defaultdict[Address, list[HTTPConnection]] = defaultdict(list)
        self.busy: set[HTTPConnection] = set()
        self.closing = threading.Event()
        disown_at_fork(self)

    def disown(self) -> None:
        for connections in (self.busy, *self.idle.values()):
            for connection in connections:
                close_inherited(connection.sock)


class Connections:
    def __init__(self, access: Access) -> None:
        self.closed = False
        self._access = access
        self._pool = PerProcess(_Pool)

    def pause(self, seconds: float) -> None:
        """Returns early when the connections are closed."""
        if not self.closed:
            self._pool.get().closing.wait(seconds)

    def ask(self, address: Address, request: Request, timeout: float) -> Answer:
        """Raises NoAnswer."""
        pool = self._pool.get()
        try:
            headers = {**self._access.headers(), **request.headers}
            connection = self._take(pool, address)
        except (OSError, ValueError) as error:  # a file that is being replaced
            raise NoAnswer(address, False, error) from error
        sent = complete = False
        try:
            if connection.sock is None:
                connection.timeout = min(timeout, CONNECT_TIMEOUT)
                connection.connect()
            assert connection.sock is not None
            connection.sock.settimeout(timeout)
            if self.closed:  # close() cannot end a connection that was being made
                raise ConnectionAbortedError("the client is closed")
            sent = True
            is_whole = _send(connection, address.path, request, headers)
            response = connection.getresponse()
            received_headers = {name.lower(): value for name, value in response.getheaders()}
            answer = Answer(response.status, received_headers, response.read())
            complete = is_whole
            return answer
        except (OSError, http.client.HTTPException) as error:
            raise NoAnswer(address, sent, error) from error
        finally:
            self._release(pool, address, connection, complete)

    def close(self) -> None:
        """Ends the requests that are under way, too."""
        self.closed = True
        pool = self._pool.get()
        pool.closing.set()
        with pool.lock:
            for connection in pool.busy:
                _shut_down(connection)
            for connections in pool.idle.values():
                for connection in connections:
                    connection.close()
            pool.idle.clear()

    def _take(self, pool: _Pool, address: Address) -> HTTPConnection:
        with pool.lock:
            idle = pool.idle[address]
            while idle:
                connection = idle.pop()
                if is_open(connection.sock):
                    break
                connection.close()
            else:
                if context := self._access.context_for(address):
                    connection = http.client.HTTPSConnection(address.host, address.port, context=context)
                else:
                    connection = HTTPConnection(address.host, address.port)
            pool.busy.add(connection)
            return connection

    def _release(self, pool: _Pool, address: Address, connection: HTTPConnection, reusable: bool) -> None:
        if pool is not self._pool.get():  # a signal handler has forked
            return
        with pool.lock:
            pool.busy.discard(connection)
            if reusable and not self.closed:
                pool.idle[address].append(connection)
            else:
                connection.close()


def is_open(idle: socket.socket | None) -> bool:
    """Whether the node has kept it open: then there is nothing to read, not even an end."""
    if idle is None or idle.fileno() < 0:
        return False
    waiting = select.poll()
    waiting.register(idle, select.POLLIN)
    return not waiting.poll(0)


def _send(connection: HTTPConnection, path: str, request: Request, headers: dict[str, str]) -> bool:
    """False: it was cut short. A node may answer before it has read a body that is too large."""
    try:
        connection.request(request.method, path + request.target, request.body, headers)
    except (BrokenPipeError, ConnectionResetError, ssl.SSLError):
        return False
    return True


def _shut_down(connection: HTTPConnection) -> None:
    try:
        if connection.sock is not None:
            socket.socket.shutdown(connection.sock, socket.SHUT_RDWR)  # that of TLS would go on in the clear
    except OSError:
        pass  # it has ended by itself
