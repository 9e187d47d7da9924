"""The scripts that a client runs in Redis, and its connections. README.md describes the keys on a server."""
import hashlib
import os
import socket
import weakref
from collections.abc import Sequence
from typing import Any

TIMEOUT = 1.0  # Seconds.

# Clients that confirm the epoch instead raise no fence, so the version of the record is compared too.
CHECK = """
  local partition, map_epoch, epoch, key = KEYS[1], ARGV[1], ARGV[2], ARGV[3]
  local fence = tonumber(redis.call('HGET', 'fence', partition) or 0)
  local record = redis.call('HGET', partition, key) or ''
  if fence > tonumber(map_epoch) or string.sub(record, 1, 20) > epoch then
    return redis.error_reply('STALE the server has data from a later epoch')
  end
"""
READ = CHECK + "return record"
# An epoch has one first owner, whose counter orders the writes in that epoch. The other owners get its version.
WRITE = CHECK + """
  local version = ARGV[5] or epoch .. string.format('%020d', redis.call('INCR', 'counter'))
  if fence < tonumber(map_epoch) then redis.call('HSET', 'fence', partition, map_epoch) end
  if string.sub(record, 1, 40) < version then redis.call('HSET', partition, key, version .. ARGV[4]) end
  return version
"""
DIGESTS = {script: hashlib.sha1(script.encode()).hexdigest().encode() for script in (CHECK, READ, WRITE)}

# This returns the latest epoch in a sample of the records.
SAMPLE_EPOCH = """
  local latest = 0
  for _, partition in ipairs(redis.call('SCAN', 0, 'MATCH', 'partition-*', 'COUNT', 100)[2]) do
    local fields = redis.call('HSCAN', partition, 0)[2]
    for i = 2, #fields, 2 do latest = math.max(latest, tonumber(string.sub(fields[i], 1, 20)) or 0) end
  end
  return latest
"""


class Stale(OSError):
    """A server has seen a later epoch than the request's."""


def encode(*words: bytes) -> bytes:
    return b"*%d\r\n" % len(words) + b"".join([b"$%d\r\n%b\r\n" % (len(word), word) for word in words])


def script_call(script: str, *arguments: bytes) -> bytes:
    return encode(b"EVALSHA", DIGESTS[script], b"1", *arguments)


class Connection:
    """Talks to one Redis process, for one thread. Failures raise ConnectionError.

    Unlike the usual libraries, it never reconnects: a restarted server may have lost its data and its fences."""

    def __init__(self, address: str, former: "Connection | None" = None) -> None:
        host, _, port = address.rpartition(":")
        try:
            self.socket = socket.create_connection((host.strip("[]"), int(port)), TIMEOUT)
        except OSError as error:
            raise ConnectionError(f"{address}: {error}") from error
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.address, self.replies = address, self.socket.makefile("rb")
        self.close_socket = weakref.finalize(self, self.socket.close)  # This also runs when its thread has ended.
        if password := os.environ.get("REDISCLI_AUTH"):
            self.call("AUTH", password)
        self.process: bytes = self.call("INFO", "server").partition(b"run_id:")[2][:40]
        self.id: int = self.call("CLIENT", "ID")
        # A write that has timed out may still be on its way. It would get a higher version than later writes.
        if former and former.process == self.process:
            self.call("CLIENT", "KILL", "ID", former.id)
        for script in DIGESTS:
            self.call("SCRIPT", "LOAD", script)

    def responds(self) -> bool:
        try:
            return bool(self.call("PING"))
        except ConnectionError:
            return False

    def call(self, *words: str | int) -> Any:
        return exchange([self], [encode(*[str(word).encode() for word in words])])[0]

    def read_reply(self) -> bytes | int | Stale | None:
        """Reads any reply but an array."""
        line = self.replies.readline()
        kind, text = line[:1], line[1:-2]
        if not line.endswith(b"\r\n"):
            raise ConnectionError("the server has closed the connection")
        if line == b"$-1\r\n":
            return None
        if kind == b"$":
            data = self.replies.read(int(text) + 2)
            if len(data) < int(text) + 2:
                raise ConnectionError("the reply is incomplete")
            return data[:-2]
        if kind in b":+":
            return int(text) if kind == b":" else text
        if text.startswith(b"STALE"):
            return Stale(f"{self.address} has data from a later epoch")
        raise ConnectionError(text.decode(errors="replace"))

    def close(self) -> None:
        self.replies.close()
        self.close_socket()


def exchange(connections: Sequence[Connection], requests: Sequence[bytes]) -> list[Any]:
    """Sends each connection its request, and only then reads the replies, so that the servers work at the same time."""
    for connection in connections:
        if connection.replies.closed:
            raise ConnectionError(f"{connection.address}: the connection is closed")
    replies = []
    try:
        for connection, request in zip(connections, requests):
            connection.socket.sendall(request)
        for connection in connections:
            replies.append(connection.read_reply())
    except OSError as error:
        raise ConnectionError(f"{connection.address}: {error}") from error
    finally:
        for unread in connections[len(replies):]:  # Its reply would be taken for that of the next request.
            unread.close()
    for reply in replies:
        if isinstance(reply, Stale):
            raise reply
    return replies
