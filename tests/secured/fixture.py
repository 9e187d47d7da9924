"""Nodes that are configured by environment variables, as in a container, and are killed after their test."""

import functools
import http.client
import os
import pathlib
import ssl
import subprocess
import tempfile
import unittest

from authority import Authority
from client import Answer
from nodes import TIMEOUT, Program, eventually, free_port

# Programs inherit the environment, which has the sanitizers' options, but no setting of ClusterKit.
ENVIRONMENT = {key: value for key, value in os.environ.items() if not key.startswith("CLUSTERKIT")}


def run(*command, environment=None):
    return subprocess.run([str(word) for word in command], env=ENVIRONMENT | (environment or {}), text=True,
                          capture_output=True, timeout=2 * TIMEOUT)


@functools.cache
def port_of(number):
    """Returns the node's HTTP port. Its transport listens at the default port, which is 1000 higher."""
    return free_port(also_above=1000)


class Node(Program):
    def __init__(self, directory, number):
        super().__init__(directory.with_suffix(f".{number}.log"), [])  # where run_secured looks after a failure
        self.port = port_of(number)
        self.address = f"127.0.0.1:{self.port}"
        self.data = directory / f"data-{number}"
        self.variables = {"CLUSTERKIT_NODE_ID": f"n{number}", "CLUSTERKIT_NODE_DATA_DIR": str(self.data),
                          "CLUSTERKIT_HTTP_LISTEN": self.address}

    def spawn(self, *command):
        self.command, self.options["env"] = command or ["clusterkitd"], ENVIRONMENT | self.variables
        self.start()

    def connect(self, tls=None):
        if tls:
            return http.client.HTTPSConnection(self.address, timeout=TIMEOUT, context=tls)
        return http.client.HTTPConnection(self.address, timeout=TIMEOUT)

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
        eventually(lambda: self.passes("/readyz"), what="the node is ready")


class NodeTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.authority = Authority(self.folder)
        self.admin = []  # options of the command

    def node(self, number=1, **settings):
        node = Node(self.folder, number)
        node.variables |= {f"CLUSTERKIT_{key.upper()}": str(value) for key, value in settings.items()}
        self.addCleanup(node.kill)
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
