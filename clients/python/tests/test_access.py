import asyncio
import os
import shutil
import socket
import ssl
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path
from unittest import mock

import clusterkit
import clusterkit.aio
from clusterkit import Outcome
from clusterkit.access import Access
from clusterkit.addresses import checked_address
from clusterkit.connections import Connections
from clusterkit.messages import Request
from fake_node import HANG_UP, Asked, Reply, one_by_one, refusal
from story import TIMEOUT, Gate, Story

STORED = Reply(headers={"X-ClusterKit-Version": "5"})


class TokenTest(Story):
    def tokens(self, asked: list[Asked]) -> list[str | None]:
        return [one.headers.get("Authorization") for one in asked]

    def test_is_shown_with_each_request(self) -> None:
        node = self.node(one_by_one(STORED))
        client = self.client(node.address, token="ck.ann.secret")
        client.set("k", b"1")
        client.get("k")
        self.client(node.address).get("k")
        self.assertEqual(self.tokens(node.asked), ["Bearer ck.ann.secret"] * 2 + [None])

    def test_is_read_again_when_its_file_changes(self) -> None:
        node = self.node(one_by_one(STORED))
        with tempfile.NamedTemporaryFile("w") as file:
            for token in ("old", "new"):
                Path(file.name).write_text(f"{token}\n")
                if token == "old":
                    client = self.client(node.address, token_file=file.name)
                client.set("k", b"1")
        self.assertEqual(self.tokens(node.asked), ["Bearer old", "Bearer new"])

    def test_is_read_from_a_pipe_once(self) -> None:
        node = self.node(one_by_one(STORED))
        read, write = os.pipe()
        os.write(write, b"t\n")
        os.close(write)
        client = self.client(node.address, token_file=f"/dev/fd/{read}")
        os.close(read)
        client.set("k", b"1")
        self.assertEqual(self.tokens(node.asked), ["Bearer t"])

    def test_may_be_pasted_with_any_white_space(self) -> None:
        self.assertEqual(Access(token="\u00a0t\u00a0\n").token(), "t")

    def test_is_not_for_other_stores(self) -> None:
        self.assertEqual(Access(token="ck.ann.secret").without_token().token(), "")

    def test_never_appears_in_an_error(self) -> None:
        for wrong in ("ann secret", "ann\nsecret", "sécret"):
            with self.assertRaises(ValueError) as raised:
                clusterkit.Client("127.0.0.1:1", token=wrong)
            self.assertNotIn("ann", str(raised.exception))


class RefusalTest(Story):
    def test_of_a_token_is_that_of_every_node(self) -> None:
        for status, code in ((401, "unauthorized"), (403, "forbidden")):
            other = self.node(one_by_one(STORED))
            client = self.client(self.node(one_by_one(refusal(status, code))).address, other.address)
            error = self.refused(lambda: client.set("k", b"1"))
            self.assertEqual((error.code, error.outcome, other.asked), (code, Outcome.NOT_APPLIED, []))

    def test_of_too_many_requests_is_waited_for(self) -> None:
        limit = refusal(429, "too_many_requests")
        limited = Reply(limit.body, 429, headers={"Retry-After": "1"})
        node = self.node(one_by_one(limited, STORED, limited))
        client = self.client(node.address)
        began = time.monotonic()
        self.assertEqual(client.set("k", b"1"), 5)
        self.assertGreaterEqual(time.monotonic() - began, 1)
        short_timeout = self.client(node.address, timeout=0.5)
        self.assertEqual(self.refused(lambda: short_timeout.set("k", b"1")).code, "too_many_requests")


class TlsTest(Story):
    folder: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(tempfile.mkdtemp(prefix="clusterkit-python-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        for name in ("node", "ann"):
            words = f"req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -days 2 -subj /CN={name}"
            files = ["-out", cls.file(f"{name}.pem"), "-keyout", cls.file(f"{name}.key")]
            names = ["-addext", "subjectAltName=IP:127.0.0.1"]
            subprocess.run(["openssl", *words.split(), *files, *names], check=True, capture_output=True)

    @classmethod
    def file(cls, name: str) -> str:
        return str(cls.folder / name)

    def server(self) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.file("node.pem"), self.file("node.key"))
        return context

    def test_is_spoken_with_a_node_that_the_authority_has_signed(self) -> None:
        node = self.node(one_by_one(STORED), self.server())
        for address in (node.address, node.address.removeprefix("https://")):
            client = self.client(address, authorities=self.file("node.pem"))
            self.assertEqual([client.set("k", b"1"), client.set("k", b"2")], [5, 5])

    def test_is_spoken_without_a_scheme_if_another_address_has_it(self) -> None:
        node = self.node(one_by_one(STORED), self.server())
        with mock.patch.dict(os.environ, SSL_CERT_FILE=self.file("node.pem")):
            client = self.client(node.address.removeprefix("https://"), f"https://{self.nobody()}")
            self.assertEqual(client.set("k", b"1"), 5)

    def test_does_not_fall_back_to_plain_text_for_an_address_without_a_scheme(self) -> None:
        node = self.node(one_by_one(STORED))
        addresses = [node.address, f"https://{self.nobody()}"]

        async def write() -> None:
            async with clusterkit.aio.Client(addresses, 0.3, token="t") as other:
                await other.set("k", b"1")

        client = self.client(*addresses, timeout=0.3, token="t")
        for call in (lambda: client.set("k", b"1"), lambda: asyncio.run(write())):
            self.assertEqual(self.refused(call).code, "unreachable")
        self.assertEqual(node.asked, [])

    def test_is_not_used_for_an_http_address_beside_an_https_one(self) -> None:
        client = self.client(f"http://{self.node(one_by_one(STORED)).address}", f"https://{self.nobody()}")
        self.assertEqual(client.set("k", b"1"), 5)

    def test_is_never_given_up_if_the_address_or_an_option_asks_for_it(self) -> None:
        node = self.node(one_by_one(STORED))
        beside = (node.address, f"https://{self.nobody()}")
        for client in (
            self.client(f"https://{node.address}", timeout=0.3),
            self.client(*beside, timeout=0.3, authorities=self.file("node.pem")),
        ):
            self.assertEqual(self.refused(lambda: client.get("k")).code, "unreachable")
        self.assertEqual(node.asked, [])

    def test_shows_nothing_to_a_node_that_another_one_has_signed(self) -> None:
        node = self.node(one_by_one(STORED), self.server())
        client = self.client(node.address, timeout=0.5, authorities=self.file("ann.pem"), token="t")
        error = self.refused(lambda: client.set("k", b"1"))
        self.assertEqual((error.code, error.outcome, node.asked), ("unreachable", Outcome.NOT_APPLIED, []))
        self.assertIn("certificate verify failed", error.message)

    def test_shows_the_certificate_of_the_client(self) -> None:
        wants = self.server()
        wants.verify_mode = ssl.CERT_REQUIRED
        wants.load_verify_locations(self.file("ann.pem"))
        node = self.node(one_by_one(STORED), wants)
        ann = {"certificate": self.file("ann.pem"), "key": self.file("ann.key")}
        known = self.client(node.address, authorities=self.file("node.pem"), **ann)
        self.assertEqual(known.set("k", b"1"), 5)
        nobody = self.client(node.address, timeout=0.5, authorities=self.file("node.pem"))
        self.assertEqual(self.refused(lambda: nobody.set("k", b"1")).code, "unreachable")

    def test_drops_a_connection_if_more_has_arrived_together_with_a_response(self) -> None:
        def serve() -> None:
            for _ in range(2):
                connection = context.wrap_socket(listener.accept()[0], server_side=True)
                self.addCleanup(connection.close)
                connection.recv(4096)
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)  # One packet has both records.
                for status in (b"200 OK", b"408 Request Timeout"):
                    connection.sendall(b"HTTP/1.1 " + status + b"\r\nContent-Length: 0\r\n\r\n")
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 0)

        context, listener = self.server(), self.enterContext(socket.create_server(("127.0.0.1", 0)))
        threading.Thread(target=serve, daemon=True).start()
        address = checked_address(f"https://127.0.0.1:{listener.getsockname()[1]}")
        connections = Connections(Access(authorities=self.file("node.pem")))
        self.addCleanup(connections.close)
        for _ in range(2):
            self.assertEqual(connections.ask(address, Request("GET", "/"), TIMEOUT).status, 200)

    def test_goes_by_a_context_that_the_program_has(self) -> None:
        context = ssl.create_default_context(cafile=self.file("node.pem"))
        node = self.node(one_by_one(STORED), self.server())
        self.assertEqual(self.client(node.address, context=context).set("k", b"1"), 5)

    def test_takes_a_new_authority_from_the_same_file(self) -> None:
        authorities = Path(self.file("authorities.pem"))
        shutil.copy(self.file("ann.pem"), authorities)
        node = self.node(one_by_one(STORED), self.server())
        client = self.client(node.address, authorities=authorities)
        with authorities.open("a") as file:
            file.write(Path(self.file("node.pem")).read_text())
        self.assertEqual(client.set("k", b"1"), 5)

    def test_lets_a_client_close_while_another_thread_waits(self) -> None:
        arrived, end = Gate(), Gate()

        def answers(asked: Asked) -> Reply | None:
            arrived.open()
            end.wait()
            return HANG_UP

        node = self.node(answers, self.server())
        self.addCleanup(end.open)
        client = self.client(node.address, authorities=self.file("node.pem"))
        codes: list[str] = []
        waiting = threading.Thread(target=lambda: codes.append(self.refused(lambda: client.get("k")).code))
        waiting.start()
        arrived.wait()
        client.close()
        waiting.join()
        self.assertEqual(codes, ["closed"])


class OptionsTest(unittest.TestCase):
    def test_that_contradict_each_other_are_refused(self) -> None:
        for wrong in (
            {"token": "a", "token_file": "b"},
            {"certificate": "a"},
            {"key": "a"},
            {"context": ssl.create_default_context(), "authorities": "a"},
        ):
            with self.subTest(wrong), self.assertRaises(ValueError):
                Access(**wrong)  # type: ignore[arg-type]
        with self.assertRaises(FileNotFoundError):
            Access(token_file="/nowhere/token")


if __name__ == "__main__":
    unittest.main()
