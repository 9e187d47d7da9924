"""One request and its response in HTTP/1.1, on asyncio's streams."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Mapping

from clusterkit.addresses import Address
from clusterkit.messages import Answer, Request, decoded

LARGEST_BODY = 64 * 1024 * 1024  # more than any response of the API
LARGE_REQUEST = 1024 * 1024
CONTINUE_TIMEOUT = 1.0  # seconds; a proxy need not answer "Expect"

# What a connection that breaks, or a server that speaks no HTTP, makes exchange() raise.
FAILURES = (OSError, EOFError, ValueError, asyncio.LimitOverrunError)

_STATUS = re.compile(r"HTTP/1\.([01]) ([0-9]{3})(?: .*)?")


def head_of(address: Address, is_over_tls: bool, request: Request, headers: Mapping[str, str]) -> str:
    """Without the empty line."""
    host = address.server.removesuffix(":443" if is_over_tls else ":80")
    fields = {"Host": host, **request.length_header(), **headers, **request.headers}
    first = f"{request.method} {address.path}{request.target} HTTP/1.1\r\n"
    return first + "".join(f"{name}: {value}\r\n" for name, value in fields.items())


async def exchange(
    reader: asyncio.StreamReader, writer: asyncio.StreamWriter, head: str, body: bytes
) -> tuple[Answer, bool]:
    """Also says whether another request may follow."""
    if len(body) <= LARGE_REQUEST:
        writer.write(f"{head}\r\n".encode("latin-1") + body)
    else:
        # A node refuses a body that is too large and closes. After a failed write asyncio reads nothing more.
        writer.write(f"{head}Expect: 100-continue\r\n\r\n".encode("latin-1"))
        try:
            async with asyncio.timeout(CONTINUE_TIMEOUT):
                status, headers, _ = await _read_head(reader)
        except TimeoutError:
            status = 100
        if status >= 200:
            return Answer(status, headers, await _read_body(reader, status, headers)), False
        writer.write(body)
    status = 100
    while status < 200:
        status, headers, keeps_alive = await _read_head(reader)
    response = Answer(status, headers, decoded(await _read_body(reader, status, headers), headers))
    return response, keeps_alive and not reader.at_eof() and writer.transport.get_write_buffer_size() == 0


async def _read_head(reader: asyncio.StreamReader) -> tuple[int, dict[str, str], bool]:
    try:
        first, *lines = (await reader.readuntil(b"\r\n\r\n"))[:-4].decode("latin-1").split("\r\n")
    except asyncio.IncompleteReadError:
        raise ConnectionResetError("the connection ended without a response") from None
    status = _STATUS.fullmatch(first)
    if status is None:
        raise ValueError("the response is no HTTP")
    headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
    return int(status[2]), headers, status[1] == "1" and "close" not in headers.get("connection", "").lower()


async def _read_body(reader: asyncio.StreamReader, status: int, headers: Mapping[str, str]) -> bytes:
    if status in (204, 304):
        return b""
    body = bytearray()
    if "chunked" in headers.get("transfer-encoding", "").lower():
        while size := int((await reader.readuntil(b"\r\n")).partition(b";")[0], 16):
            _check_size(len(body) + size)
            body += await reader.readexactly(size)
            await reader.readexactly(2)
        while await reader.readuntil(b"\r\n") != b"\r\n":
            pass  # a trailer
    elif "content-length" in headers:
        return await reader.readexactly(_check_size(int(headers["content-length"])))
    else:
        while piece := await reader.read(65536):
            body += piece
            _check_size(len(body))
    return bytes(body)


def _check_size(size: int) -> int:
    if size > LARGEST_BODY:
        raise ValueError("the response is too large")
    return size
