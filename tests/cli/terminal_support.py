"""Real nodes, the command at a pseudo-terminal or in a pipe, and a stand-in between them. The first argument is BIN."""
from __future__ import annotations

import fcntl
import http.client
import http.server
import json
import os
import pty
import re
import select
import shlex
import struct
import subprocess
import sys
import tempfile
import termios
import threading
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
import nodes  # noqa: E402
from nodes import TIMEOUT, eventually, free_port  # noqa: E402, F401 (the tests import them from here)

BIN = Path(sys.argv.pop(1)).resolve()
COLOR = re.compile(r"\x1b\[(?:0|1|2|31|32|33)m")
Response = tuple[int, bytes]


def ask(address: str, method: str, target: str, body: Any = None) -> Response:
    connection = http.client.HTTPConnection(address, timeout=TIMEOUT)
    try:
        data = json.dumps(body).encode() if isinstance(body, dict) else body
        connection.request(method, target, data or b"", {"Content-Type": "application/json"})
        response = connection.getresponse()
        return response.status, response.read()
    finally:
        connection.close()


class Result(NamedTuple):
    code: int
    out: bytes  # at a terminal also standard error
    error: bytes = b""

    @property
    def text(self) -> str:
        return COLOR.sub("", self.out.decode()).replace("\r\n", "\n")


class AtTerminal:
    """A process whose standard output and standard error are a terminal of 100 columns and 24 rows."""

    def __init__(self, words: list[str], typed: bytes, **options: Any) -> None:
        self.master, slave = pty.openpty()
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 100, 0, 0))
        with tempfile.TemporaryFile() as source:
            source.write(typed)
            source.seek(0)
            self.process = subprocess.Popen(words, stdin=source, stdout=slave, stderr=slave, **options)
        os.close(slave)
        self.seen = b""

    def _read(self, end: float) -> bool:
        assert select.select([self.master], [], [], max(end - time.monotonic(), 0))[0], self.seen
        try:
            self.seen += os.read(self.master, 1 << 16)
        except OSError:  # its last writer has ended
            return False
        return True

    def until(self, pattern: str) -> None:
        end = time.monotonic() + TIMEOUT
        while not re.search(pattern, COLOR.sub("", self.seen.decode(errors="replace"))):
            assert self._read(end), f"no {pattern} in {self.seen!r}"

    def finish(self) -> Result:
        end = time.monotonic() + TIMEOUT
        while self._read(end):
            pass
        return Result(self.process.wait(), self.seen)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        os.close(self.master)


class StandIn(http.server.ThreadingHTTPServer):
    """Responds with what `respond` makes of method, target and body. None: it hangs up."""

    def __init__(self, respond: Callable[[str, str, bytes], Response | None]) -> None:
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                response = respond(self.command, self.path, self.rfile.read(int(self.headers["Content-Length"] or 0)))
                if response is not None:
                    head = f"HTTP/1.1 {response[0]} -\r\nContent-Length: {len(response[1])}\r\n"
                    self.wfile.write(head.encode() + b"Connection: close\r\n\r\n" + response[1])

            do_PUT = do_POST = do_DELETE = do_PATCH = do_GET

        super().__init__(("127.0.0.1", 0), Handler)
        self.address = f"127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exc_info()[1], ConnectionError):  # a command that was ended
            super().handle_error(request, client_address)


class Node(nodes.Node):
    def __init__(self, directory: Path, name: str, settings: dict[str, str]) -> None:
        super().__init__(BIN / "clusterkitd", name, directory / name, {"cluster.partition_count": "8", **settings},
                         env={"PATH": os.environ["PATH"]})
        self.start()

    def json(self, target: str) -> Any:
        return json.loads(ask(self.address, "GET", target)[1])


class Story(unittest.TestCase):
    """`line` is what follows `clusterkit` in a shell. The first node is the one that is asked."""

    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.variables = {"PATH": os.environ["PATH"], "HOME": str(self.folder), "TERM": "xterm"}
        self.nodes: list[Node] = []

    def add_node(self, settings: dict[str, str] | None = None) -> Node:
        seeds = {"cluster.seeds": self.nodes[0].address} if self.nodes else {}
        node = Node(self.folder, f"n{len(self.nodes) + 1}", {**seeds, **(settings or {})})
        self.addCleanup(node.kill)
        self.nodes.append(node)
        self.variables.setdefault("CLUSTERKIT_ADDRESS", node.address)
        self.done(f"--address {node.address} wait {TIMEOUT}s")
        return node

    def stand_in(self, respond: Callable[[str, str, bytes], Response | None]) -> str:
        server = self.enterContext(StandIn(respond))
        self.addCleanup(server.shutdown)
        return server.address

    def begin(self, line: str, typed: bytes = b"", **variables: str) -> AtTerminal:
        running = AtTerminal([str(BIN / "clusterkit"), *shlex.split(line)], typed, cwd=self.folder,
                             env={**self.variables, **variables})
        self.addCleanup(running.close)
        return running

    def at_terminal(self, line: str, typed: bytes = b"", **variables: str) -> Result:
        return self.begin(line, typed, **variables).finish()

    def piped(self, line: str, typed: bytes = b"", **variables: str) -> Result:
        ran = subprocess.run([str(BIN / "clusterkit"), *shlex.split(line)], input=typed, capture_output=True,
                             cwd=self.folder, env={**self.variables, **variables}, timeout=2 * TIMEOUT)
        return Result(ran.returncode, ran.stdout, ran.stderr)

    def done(self, line: str, typed: bytes = b"") -> str:
        result = self.piped(line, typed)
        self.assertEqual(result.code, 0, (line, result))
        return result.text
