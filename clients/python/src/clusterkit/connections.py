"""One HTTP request to one node, over connections that are kept for the next one. Thread-safe."""

from __future__ import annotations

import concurrent.futures
import http.client
import threading
import time
from collections import defaultdict
from dataclasses import replace
from http.client import HTTPConnection

from clusterkit.access import Access
from clusterkit.addresses import Address
from clusterkit.forks import PerProcess, close_inherited, disown_at_fork
from clusterkit.helper_threads import Places, Resolver
from clusterkit.messages import Answer, NoAnswer, Request, authorization, decoded
from clusterkit.timed_socket import TimedSocket

CONNECT_TIMEOUT = 2.0  # Seconds. It applies to the name lookup, to each IP address, and to the TLS handshake.
LOOKUP_TIMED_OUT = "the name lookup timed out"

_CLOSE_DELAY = 0.05  # A thread that waits for a name lookup notices close() within this many seconds.


class _Pool:
    """The connections of one process."""

    def __init__(self) -> None:
        self.lock = threading.Lock()  # guards the next two
        self.idle: defaultdict[Address, list[TimedSocket]] = defaultdict(list)
        self.busy: set[TimedSocket] = set()
        self.closing = threading.Event()
        disown_at_fork(self)

    def disown(self) -> None:
        for connections in (self.busy, *self.idle.values()):
            for connection in connections:
                close_inherited(connection.raw)


class Connections:
    def __init__(self, access: Access) -> None:
        self.closed = False
        self._access, self._resolver = access, Resolver()
        self._pool = PerProcess(_Pool)

    def pause(self, seconds: float) -> None:
        """Returns early when the connections are closed."""
        if not self.closed:
            self._pool.get().closing.wait(seconds)

    def ask(self, address: Address, request: Request, timeout: float, body_timeout: float = 0.0) -> Answer:
        """Raises NoAnswer. The timeout covers everything from the name lookup to the last byte.

        It grows by `body_timeout` when the head of the response has arrived.
        """
        pool, deadline = self._pool.get(), time.monotonic() + timeout
        connection = self._take(pool, address)
        connection.deadline = deadline
        sent = is_reusable = False
        try:
            token = self._access.token()
            headers = {**authorization(token), **request.headers}
            if connection.raw is None:
                self._connect(connection, address)
            self._require_open()  # close() cannot end a connection that was being made.
            sent = True
            response, is_reusable = _exchange(connection, address, request, headers, body_timeout)
            return replace(response, token=token, token_file=self._access.token_file)
        except (OSError, http.client.HTTPException) as error:
            raise NoAnswer(address, sent, error) from error
        except ValueError as error:
            if sent:
                raise
            raise NoAnswer(address, False, error) from error  # A file is being replaced.
        finally:
            self._release(pool, address, connection, is_reusable)

    def close(self) -> None:
        """Ends the requests that are under way, too."""
        self.closed = True
        pool = self._pool.get()
        pool.closing.set()
        with pool.lock:
            for connection in pool.busy:
                connection.shut_down()
            for connections in pool.idle.values():
                for connection in connections:
                    connection.discard()
            pool.idle.clear()

    def _require_open(self) -> None:
        if self.closed:
            raise ConnectionAbortedError("the client is closed")

    def _connect(self, connection: TimedSocket, address: Address) -> None:
        context = self._access.context_for(address)
        *first, last = self._look_up(address, min(connection.deadline, time.monotonic() + CONNECT_TIMEOUT))
        for family, place in first:
            try:
                connection.connect(family, place, CONNECT_TIMEOUT)
                break
            except OSError:  # The error of the last address is raised.
                self._require_open()
        else:
            connection.connect(*last, CONNECT_TIMEOUT)
        if context is not None:
            connection.secure(context, address.host, CONNECT_TIMEOUT)

    def _look_up(self, address: Address, deadline: float) -> Places:
        lookup = self._resolver.look_up(address)
        while not lookup.future.done():
            self._require_open()
            if (left := deadline - time.monotonic()) <= 0:
                raise TimeoutError(LOOKUP_TIMED_OUT)
            concurrent.futures.wait([lookup.future], min(left, _CLOSE_DELAY))
        return lookup.take()

    def _take(self, pool: _Pool, address: Address) -> TimedSocket:
        with pool.lock:
            idle = pool.idle[address]
            while idle:
                connection = idle.pop()
                if connection.is_reusable():
                    break
                connection.discard()
            else:
                connection = TimedSocket()
            pool.busy.add(connection)
            return connection

    def _release(self, pool: _Pool, address: Address, connection: TimedSocket, reusable: bool) -> None:
        if pool is not self._pool.get():  # a signal handler has forked
            return
        with pool.lock:
            pool.busy.discard(connection)
            if reusable and not self.closed:
                pool.idle[address].append(connection)
            else:
                connection.discard()


def _exchange(
    connection: TimedSocket, address: Address, request: Request, headers: dict[str, str], body_timeout: float
) -> tuple[Answer, bool]:
    """Returns the response, and whether another request may follow."""
    client, is_sent = HTTPConnection(address.host, address.port), True
    client.sock = connection
    client.default_port = 443 if connection.is_secured else 80  # `Host` omits this port.
    try:
        client.putrequest(request.method, address.path + request.target, skip_accept_encoding=True)
        for name, value in (request.length_header() | headers).items():
            client.putheader(name, value)
        client.endheaders(request.body)
    except (BrokenPipeError, ConnectionResetError):
        is_sent = False  # A node may respond before it has read a body that is too large.
    with client.getresponse() as response:
        connection.deadline += body_timeout
        received = {name.lower(): value for name, value in response.getheaders()}
        body = decoded(response.read(), received)
        return Answer(response.status, received, body), is_sent and not response.will_close
