"""One HTTP request to one node, over connections that are kept for the next one. For one event loop."""

from __future__ import annotations

import asyncio
import socket
import ssl
from collections import defaultdict
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, TypeVar

from clusterkit.access import Access
from clusterkit.addresses import Address
from clusterkit.aio.exchange import FAILURES, exchange, head_of
from clusterkit.aio.tasks import entered
from clusterkit.connections import CONNECT_TIMEOUT, LOOKUP_TIMED_OUT
from clusterkit.forks import Process, close_inherited, disown_at_fork
from clusterkit.helper_threads import HelperCall, HelperThreads, Resolver
from clusterkit.messages import Answer, NoAnswer, Request, authorization
from clusterkit.timed_socket import is_open

T = TypeVar("T")

MAX_IDLE = 64  # for each address; a burst of tasks leaves no more connections behind

# The child of a fork keeps them, because their finalizers would use the parent's loop.
_inherited: list[Connections] = []


@dataclass
class _Connection:
    raw: socket.socket
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter


@dataclass
class _Progress:
    sent: bool = False
    if_late: str = "timed out"  # This is the reason if the timeout ends the current step.


class Connections:
    def __init__(self, access: Access) -> None:
        self._access, self._process, self._loop = access, Process(), asyncio.get_running_loop()
        self._idle: defaultdict[Address, list[_Connection]] = defaultdict(list)
        self._busy: set[asyncio.Task[Answer | NoAnswer]] = set()
        self._sockets: set[socket.socket] = set()
        # A lookup or a disk that hangs must block neither the loop nor the program's executor.
        self._resolver = Resolver()
        self._files: HelperThreads[Any] = HelperThreads("clusterkit-files")
        disown_at_fork(self)

    async def ask(self, address: Address, request: Request, timeout: float) -> Answer:
        """Raises NoAnswer. A cancellation closes the connection, so no later request gets this response."""
        progress = _Progress()
        task = entered(self._ask(address, request, progress), "clusterkit-request")
        self._busy.add(task)
        task.add_done_callback(self._busy.discard)
        try:
            await asyncio.wait([task], timeout=timeout)
        finally:
            is_late = task.cancel()
        if is_late or task.cancelled():
            raise NoAnswer(address, progress.sent, progress.if_late if is_late else "the client is closed")
        result = task.result()
        if isinstance(result, NoAnswer):
            raise result
        return result

    async def read_token(self, timeout: float) -> str:
        """Raises OSError, which includes a timeout, and ValueError."""
        return await self._token(_Progress(), timeout)

    async def close(self) -> None:
        """Ends the requests that are under way, too."""
        for task in self._busy:
            task.cancel()
        if self._busy:
            await asyncio.wait(self._busy)
        await self.close_idle()

    async def close_idle(self) -> None:
        """Closes the connections that were kept for the next request."""
        for connections in self._idle.values():
            while connections:
                self._drop(connections.pop())
        await asyncio.sleep(0)  # transports close their sockets

    def disown(self) -> None:
        """In the child of a fork, or after the end of the loop."""
        for raw in self._sockets:
            close_inherited(raw)
        if not self._process.is_current:
            _inherited.append(self)

    async def _ask(self, address: Address, request: Request, progress: _Progress) -> Answer | NoAnswer:
        await asyncio.sleep(0)
        connection, is_reusable = None, False
        try:
            token = await self._token(progress)
            head = head_of(address, self._access.is_over_tls(address), request, authorization(token))
            connection = self._take_idle(address) or await self._connect(address, progress)
            progress.sent = True
            body = bytes(request.body or b"")
            response, is_reusable = await exchange(connection.reader, connection.writer, head, body)
            return replace(response, token=token, token_file=self._access.token_file)
        except FAILURES as error:
            return NoAnswer(address, progress.sent, error)
        finally:
            if connection is not None and is_reusable and len(self._idle[address]) < MAX_IDLE:
                self._idle[address].append(connection)
            elif connection is not None:
                self._drop(connection)

    def _take_idle(self, address: Address) -> _Connection | None:
        idle = self._idle[address]
        while idle:
            connection = idle.pop()
            if not connection.writer.is_closing() and is_open(connection.raw):
                return connection
            self._drop(connection)
        return None

    async def _token(self, progress: _Progress, limit: float | None = None) -> str:
        if self._access.token_file is None:
            return self._access.token()
        read = self._files.start("token", self._access.token)
        return str(await _result_of(read, progress, "reading the token's file timed out", limit))

    async def _connect(self, address: Address, progress: _Progress) -> _Connection:
        context: ssl.SSLContext | None = None
        if self._access.is_over_tls(address):
            read = self._files.start("context", partial(self._access.context_for, address))
            context = await _result_of(read, progress, "reading the files for TLS timed out")
        lookup = self._resolver.look_up(address)
        *first, last = await _result_of(lookup, progress, LOOKUP_TIMED_OUT, CONNECT_TIMEOUT)
        for family, place in first:
            try:
                return await self._connect_to(family, place, address.host, context)
            except OSError:
                pass  # The error of the last address is raised.
        return await self._connect_to(*last, address.host, context)

    async def _connect_to(
        self, family: int, place: Any, host: str, context: ssl.SSLContext | None
    ) -> _Connection:
        raw = socket.socket(family, socket.SOCK_STREAM, socket.IPPROTO_TCP)
        self._sockets.add(raw)
        try:
            raw.setblocking(False)
            async with asyncio.timeout(CONNECT_TIMEOUT):
                await asyncio.get_running_loop().sock_connect(raw, place)
                name = host if context else None
                reader, writer = await asyncio.open_connection(sock=raw, ssl=context, server_hostname=name)
        except BaseException:
            self._sockets.discard(raw)
            raw.close()
            raise
        return _Connection(raw, reader, writer)

    def _drop(self, connection: _Connection) -> None:
        self._sockets.discard(connection.raw)
        if self._process.is_current and not self._loop.is_closed() and not connection.writer.is_closing():
            connection.writer.transport.abort()


async def _result_of(call: HelperCall[T], progress: _Progress, if_late: str, limit: float | None = None) -> T:
    if not call.future.done():
        usual, progress.if_late = progress.if_late, if_late
        waiting = asyncio.wrap_future(call.future)
        try:
            await asyncio.wait([waiting], timeout=limit)
        finally:
            if not waiting.get_loop().is_closed() and not waiting.cancel():
                waiting.exception()  # Otherwise asyncio logs the error that take() raises.
        if not call.future.done():
            raise TimeoutError(if_late)
        progress.if_late = usual
    return call.take()
