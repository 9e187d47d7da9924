"""Whom a certificate names, and for how long."""

import socket
import ssl

from fixture import NodeTest, run
from nodes import TIMEOUT, eventually

AMBIGUOUS = ["/DC=example/CN=Users/CN=alice", "/CN=bob/CN=Users/DC=example", "/CN=Users+CN=carol"]


class Identity(NodeTest):
    def asks_as(self, node, subject, headers=None, **options):
        files = self.authority.issue("client", subject, **options)
        return node.ask("/v1/access/self", self.tls(files), headers=headers)

    def test_is_the_one_common_name_as_it_is_written(self):
        node = self.start(**self.tls_settings())
        names = {"/O=a/CN=alice": "alice", "/CN=Alice": "Alice", "/CN=alice ": "alice ", "/CN=ann/CN=ann": "ann",
                 "/CN=" + "x" * 63 + "y": "x" * 63 + "y", "/CN=\u0430lice": "\u0430lice"}
        for subject, name in names.items():
            self.assertEqual(self.asks_as(node, subject).json()["by"], f"certificate {name}")
        for strings in ("utf8only", "MASK:0x4", "MASK:0x800"):  # also as T61String and as BMPString
            self.assertEqual(self.asks_as(node, "/CN=zo\u00eb", strings=strings).json()["by"], "certificate zo\u00eb")
        self.assertEqual(self.asks_as(node, "/O=a", hosts="email:d@example.org").json()["by"],
                         "certificate d@example.org")

    def test_needs_the_tls_version_that_the_machine_requires(self):
        node, policy = self.node(**self.tls_settings()), self.folder / "openssl.cnf"
        policy.write_text("openssl_conf = a\n[a]\nssl_conf = b\n[b]\nsystem_default = c\n[c]\nMinProtocol = TLSv1.3\n")
        node.spawn("env", f"OPENSSL_CONF={policy}", "clusterkitd")
        node.await_ready()
        self.assertEqual(node.ask("/health", self.tls()).status, 200)
        older = self.tls()
        older.maximum_version = ssl.TLSVersion.TLSv1_2
        with self.assertRaises(OSError):
            node.ask("/health", older)

    def test_is_none_with_a_nul_in_the_name(self):
        node = self.start(**self.tls_settings())
        with self.assertRaises(OSError):
            self.asks_as(node, "/O=a", hosts="DER:30:05:82:03:61:00:62")

    def test_is_none_of_several_common_names_but_a_token_counts(self):
        node = self.start(**self.tls_settings())
        self.command(node, "token", "new", "Users", "values=write", "--certificate")
        for subject in AMBIGUOUS:
            refused = self.asks_as(node, subject)
            self.assertEqual(refused.status, 401, subject)
            self.assertIn("several common names", refused.text())
        token = self.close_access(node)
        self.assertEqual(self.asks_as(node, AMBIGUOUS[0]).status, 401)
        self.assertEqual(self.asks_as(node, AMBIGUOUS[0], token).json()["by"], "token root")

    def test_of_a_node_is_refused_with_several_common_names(self):
        node = self.node(plugins_transport="tls", **self.tls_settings(self.authority.issue("n1", AMBIGUOUS[0])))
        refused = run("clusterkitd", "--check-config", environment=node.variables)
        self.assertEqual(refused.returncode, 2)
        self.assertIn("several common names ('Users', 'alice')", refused.stderr)

    def test_ends_with_the_certificate_in_tickets_connections_and_streams(self):
        node = self.start(**self.tls_settings(clients="required"))

        def connect(tls, path, session=None):
            connection = tls.wrap_socket(socket.create_connection(("127.0.0.1", node.port), TIMEOUT),
                                         server_hostname="127.0.0.1", session=session)
            self.addCleanup(connection.close)
            connection.sendall(f"GET {path} HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\n\r\n".encode())
            return connection, connection.recv(65536)

        def begin(seconds):
            """None if this machine was too slow for so short a life."""
            files, held = self.authority.issue("brief", ends=seconds), []
            try:
                for version in (ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3):
                    tls = self.tls(files)
                    tls.maximum_version = version
                    again, response = connect(tls, "/nodes", connect(tls, "/nodes")[0].session)
                    held.append((tls, again.session, again.session_reused, response))
                stream, response = connect(tls, "/v1/events")
            except OSError:
                return None
            return (held, stream) if response.startswith(b"HTTP/1.1 200") else None

        def is_refused(tls, session):
            try:
                connect(tls, "/health", session)
            except OSError:
                return True
            return False

        held, stream = begin(3) or begin(30)
        for _, _, resumed, response in held:
            self.assertTrue(resumed)
            self.assertIn(b"Connection: close", response)
        eventually(lambda: is_refused(held[0][0], None), what="the certificate has ended")
        for tls, session, _, _ in held:
            self.assertTrue(is_refused(tls, session))
        node.ask("/v1/kv/too-late", self.tls(self.authority.issue("alice")), "PUT", b"1")
        self.assertNotIn(b"too-late", b"".join(iter(lambda: stream.recv(65536), b"")))
