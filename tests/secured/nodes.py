"""Nodes that end with their test."""

import http.client
import os
import pathlib
import ssl
import subprocess
import tempfile
import unittest

from authority import Authority
from client import PATIENCE, Answer, eventually

FIRST_PORT = int(os.environ["FIRST_PORT"])
# Beside a test's own variables; sanitizers have some, too.
ENVIRONMENT = {key: value for key, value in os.environ.items() if not key.startswith("CLUSTERKIT")}


def run(*command, environment=None):
    return subprocess.run([str(word) for word in command], env=ENVIRONMENT | (environment or {}), text=True,
                          capture_output=True, timeout=2 * PATIENCE)


class Node:
    def __init__(self, folder, number):
        self.port = FIRST_PORT + number
        self.address = f"127.0.0.1:{self.port}"
        self.data = folder / f"data-{number}"
        self.log = folder.with_suffix(f".{number}.log")  # where run_secured looks after a failure
        self.variables = {"CLUSTERKIT_NODE_ID": f"n{number}", "CLUSTERKIT_NODE_DATA_DIR": str(self.data),
                          "CLUSTERKIT_HTTP_LISTEN": self.address}
        self.process = None

    def spawn(self, *command):
        with open(self.log, "a", encoding="utf-8") as log:
            self.process = subprocess.Popen(command or ["clusterkitd"], env=ENVIRONMENT | self.variables, stderr=log)

    def end(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def connect(self, tls=None):
        if tls:
            return http.client.HTTPSConnection(self.address, timeout=PATIENCE, context=tls)
        return http.client.HTTPConnection(self.address, timeout=PATIENCE)

    def ask(self, path, tls=None, method="GET", body=None, headers=None):
        connection = self.connect(tls)
        try:
            connection.request(method, path, body, headers or {})
            return Answer(connection.getresponse())
        finally:
            connection.close()

    def passes(self, path):
        """A probe without TLS."""
        if self.process.poll() is not None:
            raise AssertionError(f"the node has ended: {self.log.read_text()}")
        try:
            return self.ask(path).status == 200
        except OSError:
            return False

    def await_ready(self):
        eventually("the node is ready", lambda: self.passes("/readyz"))


class NodeTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.authority = Authority(self.folder)
        self.admin = []  # options of the command

    def node(self, number=1, **settings):
        node = Node(self.folder, number)
        node.variables |= {f"CLUSTERKIT_{key.upper()}": str(value) for key, value in settings.items()}
        self.addCleanup(node.end)
        return node

    def start(self, **settings):
        node = self.node(cluster_replication_factor=1, **settings)
        node.spawn()
        node.await_ready()
        return node

    def tls_settings(self, files=None, clients="optional"):
        certificate, key = files or self.authority.issue("n1")
        return {"http_tls_certificate": certificate, "http_tls_key": key,
                "http_tls_authorities": self.authority.file, "http_tls_clients": clients}

    def tls(self, files=None):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(self.authority.file)
        if files:
            context.load_cert_chain(*files)
        return context

    def command(self, node, *words, status=0):
        options = ["--address", f"https://{node.address}", "--authorities", self.authority.file, *self.admin]
        done = run("clusterkit", *options, *words)
        if status is not None:
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def close_access(self, node, *options):
        """Returns the header with an administrator's token."""
        token = self.command(node, "token", "new", "root", "admin=write", "nodes=write", "groups=read", *options)
        (self.folder / "root.token").write_text(token)
        self.admin += ["--token-file", self.folder / "root.token"]
        self.command(node, "access", "close")
        return {"Authorization": f"Bearer {token.strip()}"}
