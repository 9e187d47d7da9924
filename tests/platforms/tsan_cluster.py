"""Nodes under ThreadSanitizer with TLS, tokens, every standard sink, and HTTP, TCP, script and TTL checks."""
from __future__ import annotations

import http.client
import http.server
import json
import os
import shutil
import signal
import ssl
import sys
import threading
from pathlib import Path
from typing import Any
from unittest import mock

TESTS = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(TESTS / "operations"))
from operated_cluster import BUILD, OperatedCluster, name  # noqa: E402
from nodes import Node, Program, eventually, free_port  # noqa: E402
from swap_cluster import NO_RESPONSE, Settings  # noqa: E402

TIMEOUT = 180  # seconds; unoptimized code under the sanitizer is slow, and other tests may run beside it
# Clang looks only for the llvm-symbolizer of its own version. Without one, no suppression matches a function's name.
SYMBOLIZER = shutil.which("llvm-symbolizer-22") or "/usr/bin/addr2line"
NAMES = ["n1", "n2", "n3", "n4"]
SCRIPTS = {
    "hook": "#!/bin/sh\ncat >/dev/null\necho delivered\n",
    "stream": "#!/bin/sh\nwhile read -r line; do line=${line#*'\"seq\":'}; echo \"ok ${line%%,*}\" >&3; done\n",
    "check": "#!/bin/sh\ncd \"${0%/*}\"\necho checked\n[ ! -e failing ] || exit 2\n"
             "[ ! -e hanging ] || { touch \"hangs-at-$1\"; exec sleep 300; }\n",
    "hook.lua": "function on_event(event) if event.seq % 50 == 0 then print(event.type) end end\n",
}
# The sinks that start a process or a connection for each event get few events, so that they keep up.
FEW_EVENTS = {"events": "value_change", "subjects": "key:hook/"}
SINKS = {
    "file": {"plugin": "file", "path": "NODE.events"},
    "isolated": {"plugin": "file", "path": "NODE.isolated", "isolation": "process"},
    "script": {"plugin": "script", "command": "hook", "concurrency": "3", **FEW_EVENTS},
    "stream": {"plugin": "script", "mode": "stream", "command": "stream", "batch": "100"},
    "lua": {"plugin": "script", "mode": "lua", "script": "hook.lua", "batch": "100"},
    "webhook": {"plugin": "webhook", "url": "https://RECEIVER/events", "ca_file": "certs/authority.pem",
                "secret": "first", "concurrency": "3", "backoff": "50ms", **FEW_EVENTS},
    "leader": {"plugin": "file", "path": "NODE.leader", "scope": "leader", "batch": "100"},
}
CHECKS = {
    "http": {"check": "https://RECEIVER/health"},
    "tcp": {"check": "tcp"},
    "script": {"check": "script", "check_command": "FOLDER/check NODE", "timeout": "5m"},
}
COMMON = {
    "http.threads": "3", "http.tls_certificate": "certs/NODE.pem", "http.tls_key": "certs/NODE.key",
    "transport.tls.certificate": "certs/NODE.pem", "transport.tls.key": "certs/NODE.key",
    "transport.tls.authorities": "certs/authority.pem", "consul.tls": "true",
    "cluster.partition_count": "8", "cluster.max_voters": "3", "node.leave_timeout": "2m",
    "consensus.heartbeat": "200ms", "consensus.election_timeout": "3s",
    "consensus.snapshot_entries": "100", "consensus.trailing_entries": "50",
    "health.interval": "1s", "health.timeout": "5s", "http.answer_timeout": "3m",
    "checks.scripts": "true", "checks.authorities": "certs/authority.pem",
    **{f"sink.{sink}.{key}": value for sink, keys in SINKS.items() for key, value in keys.items()},
    **{f"service.{service}.{key}": value for service, keys in CHECKS.items()
       for key, value in {"address": "RECEIVER", "interval": "2s", **keys}.items()},
}


class Receiver(http.server.ThreadingHTTPServer):
    """Serves webhooks and health checks over TLS. It refuses every fifth event, so that the sinks retry."""

    request_queue_size = 128

    class Handler(http.server.BaseHTTPRequestHandler):
        server: Receiver
        protocol_version = "HTTP/1.1"

        def do_GET(self) -> None:
            self.respond(500 if (self.server.folder / "failing").exists() else 200)

        def do_POST(self) -> None:
            event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            self.server.events.append(event)
            self.respond(503 if len(self.server.events) % 5 == 0 else 200)

        def respond(self, status: int) -> None:
            self.send_response_only(status)
            self.send_header("Content-Length", "0")
            self.end_headers()

    def __init__(self, folder: Path) -> None:
        super().__init__(("127.0.0.1", free_port()), self.Handler)
        self.folder, self.address = folder, f"127.0.0.1:{self.server_port}"
        self.events: list[Any] = []
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(folder / "certs/receiver.pem", folder / "certs/receiver.key")
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exc_info()[1], OSError):  # TCP checks and stopping nodes just disconnect.
            super().handle_error(request, client_address)


class ReloadableNode(Node):
    """Reads its settings from a file, which a reload reads again."""

    def __init__(self, label: str, folder: Path, settings: Settings) -> None:
        self.consul_port, self.dns_port = free_port(), free_port()
        ports = {"consul.listen": f"127.0.0.1:{self.consul_port}", "dns.listen": f"127.0.0.1:{self.dns_port}"}
        # Linux can divide CPU time by session. In a shared one, the many threads of a busy node starve a starting node.
        super().__init__(BUILD / "bin/clusterkitd", label, folder / label, {**settings, **ports}, cwd=folder,
                         start_new_session=True)
        self.config = folder / f"{label}.ini"
        self.command = [self.command[0], "--config", self.config]

    def write_config(self) -> None:
        sections: dict[str, str] = {}
        for setting, value in self.settings.items():
            section, key = setting.rsplit(".", 1)
            sections[section] = sections.get(section, f"[{section}]\n") + f"{key} = {value}\n"
        self.config.write_text("".join(sections.values()).replace("NODE", name(self)))

    def start(self) -> None:
        self.write_config()
        Program.start(self)

    def logged(self, event: str) -> int:
        """Returns how often the node has logged an info event, in either format and to any log file."""
        text = "".join(file.read_text() for file in self.log.parent.glob(f"{self.log.name}*"))
        return text.count(f" info {event} ") + text.count(f'"event":"{event}"')


class SanitizedCluster(OperatedCluster):
    """A context manager that fails if any process has written a report, however that process has ended."""

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        self.reports = self.folder / "reports"
        self.reports.mkdir()
        # The nodes, their isolated sinks and the CLI inherit these. Each process appends its ID to log_path.
        self.environment = mock.patch.dict(
            os.environ,
            TSAN_OPTIONS=f"suppressions='{TESTS}/support/tsan.supp' log_path='{self.reports}/report' "
                         f"log_exe_name=1 second_deadlock_stack=1 external_symbolizer_path={SYMBOLIZER}",
            # This replaces http.tls_authorities, with which a node parses the system's CAs once for each sink.
            # That takes seconds under the sanitizer.
            SSL_CERT_FILE=str(self.folder / "certs/authority.pem"))
        self.environment.start()
        self.run("new", "certificates", "certs", *(f"{label}=127.0.0.1" for label in [*NAMES, "receiver"]))
        self.tls = ssl.create_default_context(cafile=self.folder / "certs/authority.pem")
        for file, text in SCRIPTS.items():
            (self.folder / file).write_text(text)
            (self.folder / file).chmod(0o700)
        self.receiver = Receiver(self.folder)
        self.settings |= {key: value.replace("RECEIVER", self.receiver.address).replace("FOLDER", str(self.folder))
                          for key, value in COMMON.items()}

    def __enter__(self) -> SanitizedCluster:
        return self

    def __exit__(self, failure: object, *rest: object) -> None:
        for program in self.programs:
            program.kill()
        self.receiver.shutdown()
        self.receiver.server_close()
        reports = [f"--- {file.name}\n{file.read_text(errors='replace')}" for file in sorted(self.reports.iterdir())]
        super().__exit__(failure, *rest)
        self.environment.stop()
        if reports:
            raise AssertionError("\n".join(["ThreadSanitizer has written reports:", *reports]))

    def cli_words(self) -> list[str]:
        words = [str(BUILD / "bin/clusterkit")]
        if self.nodes:
            addresses = ",".join(f"https://{node.address}" for node in self.nodes)
            words += ["--address", addresses, "--authorities", "certs/authority.pem"]
        return words + (["--token-file", "token"] if self.token else [])

    def connect(self, port: int) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection("127.0.0.1", port, timeout=TIMEOUT, context=self.tls)

    def ask(self, node: Node, method: str, path: str, body: bytes | None = None) -> tuple[int, bytes, int]:
        connection = self.connect(node.port)
        try:
            connection.request(method, path, body, {"Authorization": f"Bearer {self.token}"} if self.token else {})
            response = connection.getresponse()
            return response.status, response.read(), int(response.getheader("X-ClusterKit-Version") or 0)
        except NO_RESPONSE:
            return 0, b"{}", 0
        finally:
            connection.close()

    def insist(self, node: Node, method: str, path: str, body: Any = None) -> Any:
        """Repeats a request until it succeeds, because an election can interrupt it. Returns the response."""
        def attempt() -> bytes:
            status, response, _ = self.ask(node, method, path, json.dumps(body).encode() if body else None)
            assert status == 200, f"{status} {response!r}"
            return response
        return json.loads(eventually(attempt, TIMEOUT, f"{method} {path} at {name(node)}", AssertionError, pause=0.3))

    def machine(self) -> ReloadableNode:
        seeds = {"cluster.seeds": ",".join(node.address for node in self.nodes)} if self.nodes else {}
        node = ReloadableNode(NAMES[len(self.programs)], self.folder, self.settings | seeds)
        self.programs.append(node)
        return node

    def start_together(self, *nodes: Node) -> None:
        for node in nodes:
            node.start()
        for node in nodes:
            eventually(lambda: node.process.poll() is not None or self.ask(node, "GET", "/readyz")[0] == 200,
                       TIMEOUT, f"{name(node)} is ready", pause=0.3)
            assert node.process.poll() is None, f"{name(node)} has exited with {node.process.returncode}"
            self.nodes.append(node)

    def stop_cleanly(self, *nodes: Node) -> None:
        for node in nodes:
            self.nodes.remove(node)
            node.process.send_signal(signal.SIGTERM)
        for node in nodes:
            assert node.process.wait(TIMEOUT) == 0, f"{name(node)} has exited with {node.process.returncode}"
