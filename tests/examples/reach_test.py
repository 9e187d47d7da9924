"""reach_test.py NODE JAVA JAVAC: examples/nodejs and examples/java reach every kind of address.

tests/machines/isolate runs it, so the hosts file and the ports are its own. One real node listens on [::1]:6000.
The machine has IPv4 and, apart from ::1, no IPv6, as a container has.
"""
from __future__ import annotations

import http.client
import json
import os
import socket
import subprocess
import sys
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"
sys.path.append(str(EXAMPLES / "common"))
from local_cluster import kill, wait_for  # noqa: E402

NODEJS, JAVA, JAVAC = sys.argv[1:]
WORK = Path("/run/work")
NODE = "[::1]:6000"
NODE_NAMES = "localhost shop_clusterkit other_name other-name allowed.example.com refused.example.com"
HOSTS = f"""127.0.0.1 {NODE_NAMES}
::1 {NODE_NAMES}
127.0.0.2 shop_web_1 web.1 web.1.7abc twice
127.0.0.3 twice
"""
JVM = [JAVA, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", "classes"]
TRUST = ["-Djavax.net.ssl.trustStore=trusted.p12", "-Djavax.net.ssl.trustStorePassword=password"]


def run(*command: str | Path) -> None:
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


def request(address: str, method: str, path: str, body: object = None) -> str:
    connection = http.client.HTTPConnection(address, timeout=10)
    try:
        connection.request(method, path, json.dumps(body) if body else None, {"Content-Type": "application/json"})
        response = connection.getresponse()
        text = response.read().decode()
        if response.status != 200:
            raise http.client.HTTPException(text)
        return text
    finally:
        connection.close()


def setUpModule() -> None:
    WORK.mkdir()
    os.chdir(WORK)
    run("ip", "link", "set", "lo", "up")
    run("ip", "address", "add", "10.9.0.1/32", "dev", "lo")
    for name, text in ("hosts", HOSTS), ("nsswitch.conf", "hosts: files\n"):
        Path(name).write_text(text)
        run("mount", "--bind", name, f"/etc/{name}")
    os.environ["RESOLV_MULTI"] = "on"
    run(JAVAC, "-J-XX:TieredStopAtLevel=1", "-d", "classes", EXAMPLES / "java/Service.java")
    run("/run/build/bin/clusterkit", "new", "certificates", "certs", "n1=::1,localhost,shop_clusterkit")
    run(Path(JAVAC).resolve().with_name("keytool"), "-importcert", "-noprompt", "-file", "certs/authority.pem",
        "-keystore", "trusted.p12", "-storepass", "password")
    settings = ["node.id=n1", "node.data_dir=data", f"http.listen={NODE}", "http.also_plain=true",
                "http.tls_certificate=certs/n1.pem", "http.tls_key=certs/n1.key", "log.level=warn",
                "http.tls_authorities=certs/authority.pem", "http.allowed_hosts=allowed.example.com"]
    node = subprocess.Popen(["/run/build/bin/clusterkitd", *(word for one in settings for word in ("--set", one))])
    unittest.addModuleCleanup(kill, node)
    wait_for("the node is ready", lambda: request(NODE, "GET", "/readyz"), 60)


class Peer(BaseHTTPRequestHandler):
    """Responds with the address at which it was reached."""

    def do_GET(self) -> None:
        host, port = self.connection.getsockname()[:2]
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{host} {port}".encode())

    def log_message(self, *_: Any) -> None:
        pass


class Reach(unittest.TestCase):
    def serve(self, host: str, port: int) -> None:
        family, _, _, _, address = socket.getaddrinfo(host, port)[0]
        server = ThreadingHTTPServer(address, Peer, bind_and_activate=False)
        server.socket.close()
        server.socket = self.enterContext(socket.create_server(address, family=family))
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.shutdown)

    def start(self, nodes: str, trusts: bool = True) -> list[subprocess.Popen[bytes]]:
        """Starts both examples. Each writes its errors to PORT.log."""
        environment = {**os.environ, "CLUSTERKIT_ADDRESS": nodes,
                       "NODE_EXTRA_CA_CERTS": "certs/authority.pem" if trusts else ""}
        commands = {"9001": [*JVM, *(TRUST if trusts else []), "Service"],
                    "9002": [NODEJS, str(EXAMPLES / "nodejs/service.mjs")]}
        programs = []
        for port, command in commands.items():
            with open(f"{port}.log", "wb") as log:
                programs.append(subprocess.Popen([*command, "127.0.0.1", port], env=environment, stderr=log))
        self.addCleanup(kill, *programs)
        return programs

    def logs(self) -> list[str]:
        return [Path(f"{port}.log").read_text() for port in (9001, 9002)]

    def expect(self, response: str) -> None:
        def responds() -> bool:
            return all(request(f"127.0.0.1:{port}", "GET", "/?key=a") == response for port in (9001, 9002))
        try:
            # By default, the JVM would keep an address for longer than this timeout.
            wait_for(f"both examples respond with {response!r}", responds, 25)
        except TimeoutError as error:
            self.fail(f"{error}; {[log[-300:] for log in self.logs()]}")

    def register(self, address: str, port: int) -> None:
        """Replaces the instance that is listed first, to which the examples forward."""
        request(NODE, "PUT", "/v1/services/greeter/0", {"address": address, "port": port})

    def test_every_node_is_reached(self) -> None:
        self.serve("127.0.0.2", 7000)
        self.register("127.0.0.2", 7000)
        for node in (NODE, "shop_clusterkit:6000", "allowed.example.com:6000", f"https://{NODE}",
                     "https://localhost:6000", "https://shop_clusterkit:6000"):
            with self.subTest(node):
                programs = self.start(node)
                try:
                    self.expect("127.0.0.2 7000")
                finally:
                    kill(*programs)

    def test_names_and_certificates_are_checked(self) -> None:
        for node, trusts, reason in (("refused.example.com:6000", True, "allowed_hosts"),
                                     ("https://other-name:6000", True, "altnames|No subject alternative"),
                                     ("https://other_name:6000", True, "altnames|not valid for other_name"),
                                     ("https://shop_clusterkit:6000", False, "certificate|certification path"),
                                     ("ftp://localhost:6000", True, "expected HOST:PORT"),
                                     ("localhost:6001", True, "ECONNREFUSED|Connection refused")):
            with self.subTest(node):
                self.assertEqual([program.wait(30) for program in self.start(node, trusts)], [1, 1])
                for log in self.logs():
                    self.assertRegex(log, reason)

    def test_every_instance_is_reached(self) -> None:
        self.start(NODE)
        for port, (address, host) in enumerate([("shop_web_1", "127.0.0.2"), ("web.1", "127.0.0.2"),
                                                ("web.1.7abc", "127.0.0.2"), ("::1", "::1"),
                                                ("localhost", "::1"), ("localhost", "127.0.0.1")], 7001):
            with self.subTest(address=address, host=host):
                self.serve(host, port)
                self.register(address, port)
                self.expect(f"{host} {port}")

        with self.subTest("a port that fetch refuses"):
            self.serve("127.0.0.2", 10080)
            self.register("127.0.0.2", 10080)
            self.expect("127.0.0.2 10080")

        for port, silent, host in (7010, "127.0.0.2", "127.0.0.3"), (7011, "127.0.0.3", "127.0.0.2"):
            with self.subTest(silent=silent):
                # The kernel ignores further connections when the backlog is full.
                self.enterContext(socket.create_server((silent, port), backlog=0))
                self.enterContext(socket.create_connection((silent, port)))
                self.serve(host, port)
                self.register("twice", port)
                self.expect(f"{host} {port}")

        self.register("moves", 7012)
        for host in "127.0.0.4", "127.0.0.5":
            with self.subTest(moves_to=host):
                self.serve(host, 7012)
                Path("hosts").write_text(f"{HOSTS}{host} moves\n")
                self.expect(f"{host} 7012")

        with self.subTest("the node's next instance serves when the first is unreachable"):
            self.register("127.0.0.2", 7014)
            self.expect("Hello a, from 127.0.0.1:9001\n")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
