"""A node that answers as a test says."""

from __future__ import annotations

import json
import ssl
import threading
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, urlsplit


@dataclass(frozen=True)
class Asked:
    method: str
    path: str
    query: Mapping[str, str]
    headers: Mapping[str, str]
    body: bytes


@dataclass(frozen=True)
class Reply:
    body: Any = b""  # bytes, or what becomes JSON
    status: int = 200
    index: int | None = 1
    headers: Mapping[str, str] = field(default_factory=dict)


HANG_UP = None  # the request has arrived, and no answer comes

Answers = Callable[[Asked], Reply | None]


def refusal(status: int, code: str, outcome: str = "not_applied", **more: int) -> Reply:
    return Reply({"error": {"code": code, "message": code, "outcome": outcome} | more}, status)


def one_by_one(*replies: Reply | None) -> Answers:
    """The last one again and again."""
    left = list(replies)
    return lambda asked: left.pop(0) if len(left) > 1 else left[0]


class FakeNode:
    def __init__(self, answers: Answers, tls: ssl.SSLContext | None = None) -> None:
        self.asked: list[Asked] = []
        self.health: Reply | None = Reply()  # This is the response to the read before a first write.
        node = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def answer(self) -> None:
                target = urlsplit(self.path)
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                asked = Asked(
                    self.command, target.path, dict(parse_qsl(target.query)), dict(self.headers), body
                )
                reply = node.health
                if not asked.path.endswith("/v1/access/self"):
                    node.asked.append(asked)
                    reply = answers(asked)
                if reply is HANG_UP:
                    self.close_connection = True
                    return
                content = reply.body if isinstance(reply.body, bytes) else json.dumps(reply.body).encode()
                index = {} if reply.index is None else {"X-ClusterKit-Index": str(reply.index)}
                self.send_response(reply.status)
                for name, value in (
                    index | {"Content-Length": str(len(content))} | dict(reply.headers)
                ).items():
                    self.send_header(name, value)
                try:
                    self.end_headers()
                    self.wfile.write(content)
                except ConnectionError:  # the client did not wait
                    self.close_connection = True

            do_GET = do_PUT = do_POST = do_DELETE = answer

            def log_message(self, format: str, *args: Any) -> None:
                pass

        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self._server.daemon_threads = True
        self._server.handle_error = lambda *_: None  # type: ignore[method-assign]  # a client may give up
        if tls is not None:
            self._server.socket = tls.wrap_socket(self._server.socket, server_side=True)
        self._thread = threading.Thread(target=self._server.serve_forever, kwargs={"poll_interval": 0.01})
        self._thread.start()
        self.address = f"{'https://' if tls else ''}127.0.0.1:{self._server.server_port}"

    def paths(self) -> Iterable[str]:
        return [asked.path for asked in self.asked]

    def stop(self) -> None:
        self._server.shutdown()
        self._server.server_close()
        self._thread.join()
