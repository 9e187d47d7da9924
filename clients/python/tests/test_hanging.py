"""Name lookups, servers and disks that hang delay neither a call's timeout nor the report of a loss."""

import asyncio
import contextlib
import os
import socket
import tempfile
import threading
import time
from pathlib import Path
from typing import Any
from unittest import mock

import clusterkit
import clusterkit.aio
from fake_locks import Locks
from fake_node import Reply, one_by_one
from story import TIMEOUT, Gate, Story
from test_asyncio import AsyncStory

NAME = "node.example"
STORED = Reply(headers={"X-ClusterKit-Version": "5"})


class HangingStory(Story):
    """Whatever hangs here does so until the test ends, or for longer than a test waits."""

    def silence_name_service(self) -> threading.Event:
        """Returns the event for which the lookups of NAME wait. `lookups` counts them."""
        gate, system, self.lookups = threading.Event(), socket.getaddrinfo, 0

        def look_up(host: str, *arguments: Any, flags: int = 0, **options: Any) -> Any:
            if host == NAME and not flags & socket.AI_NUMERICHOST:
                self.lookups += 1
                host = "127.0.0.1"
                gate.wait(3 * TIMEOUT)
            return system(host, *arguments, flags=flags, **options)

        self.enterContext(mock.patch("socket.getaddrinfo", look_up))
        self.addCleanup(gate.set)
        return gate

    def trickling_server(self, first: bytes) -> str:
        """Returns the address of a server that sends `first`, and then a byte every 10 ms."""
        listener, stop = self.enterContext(socket.create_server(("127.0.0.1", 0))), threading.Event()

        def serve() -> None:
            with contextlib.suppress(OSError), listener.accept()[0] as connection:
                connection.sendall(first)
                while not stop.wait(0.01):
                    connection.sendall(b"x")

        threading.Thread(target=serve, daemon=True).start()
        self.addCleanup(stop.set)
        return f"127.0.0.1:{listener.getsockname()[1]}"

    def slow_addresses(self) -> list[str]:
        self.silence_name_service()
        return [
            f"{NAME}:1",
            self.trickling_server(b"HTTP/1.1 200 OK\r\nEndless: "),
            self.trickling_server(b"HTTP/1.1 200 OK\r\nContent-Length: 3000\r\n\r\n"),
            "https://" + self.trickling_server(b"\x16\x03\x03\x0b\xb8"),
        ]

    def token_file(self) -> Path:
        file = Path(self.enterContext(tempfile.TemporaryDirectory()), "token")
        file.write_text("t")
        return file

    def hang(self, file: Path) -> None:
        """Replaces the file by a pipe, whose readers wait until the test ends."""
        os.mkfifo(pipe := file.with_name("pipe"))
        self.addCleanup(os.close, os.open(pipe, os.O_RDWR))
        self.addCleanup(file.unlink)
        pipe.replace(file)


class BlockingTest(HangingStory):
    def test_a_call_ends_at_its_timeout(self) -> None:
        for address in self.slow_addresses():
            began, client = time.monotonic(), self.client(address, timeout=0.2)
            self.assertIn("timed out", str(self.refused(lambda: client.get("k"))))
            self.assertLess(time.monotonic() - began, TIMEOUT, address)

    def test_a_body_may_take_longer_than_the_share_of_one_address(self) -> None:
        head = (b"HTTP/1.1 200 OK\r\nX-ClusterKit-Index: 5\r\nX-ClusterKit-Version: 5\r\n"
                b"Content-Length: 110\r\n\r\n")
        client = self.client(self.trickling_server(head), "127.0.0.1:1", "127.0.0.1:2", timeout=3)
        self.assertIn("x" * 110, str(client.get("k")))

    def test_a_silent_name_leaves_time_for_the_next_address(self) -> None:
        self.silence_name_service()
        with mock.patch("clusterkit.connections.CONNECT_TIMEOUT", 0.2):
            self.client(f"{NAME}:1", self.node(one_by_one(STORED)).address).set("k", b"1")

    def test_a_lookup_that_was_too_late_serves_the_next_call(self) -> None:
        responds, node = self.silence_name_service(), self.node(one_by_one(STORED))
        client = self.client(node.address.replace("127.0.0.1", NAME), timeout=0.5)
        for _ in range(2):
            self.refused(lambda: client.get("k"))
        responds.set()
        self.eventually(lambda: all(one.name != "clusterkit-lookup" for one in threading.enumerate()))
        client.get("k")
        self.assertEqual(self.lookups, 1)

    def test_closing_ends_the_wait_for_a_lookup(self) -> None:
        self.silence_name_service()
        self.enterContext(mock.patch("clusterkit.connections.CONNECT_TIMEOUT", 3600))
        client = self.client(f"{NAME}:1", timeout=3600)
        caller = threading.Thread(target=self.refused, args=(lambda: client.get("k"),))
        caller.start()
        self.eventually(lambda: self.lookups)
        client.close()
        caller.join(TIMEOUT)
        self.assertFalse(caller.is_alive())

    def test_a_leader_learns_of_its_loss_while_a_renewal_hangs(self) -> None:
        file, lost = self.token_file(), Gate()
        client = self.client(self.node(Locks()).address, token_file=file)
        election = client.election("job", ttl=1, on_lost=lost.open)
        self.assertTrue(election.campaign("ann"))
        self.hang(file)
        lost.wait()
        self.assertFalse(election.leads)

    def test_a_lock_is_not_held_after_two_thirds_of_its_ttl(self) -> None:
        file, skipped, clock = self.token_file(), 0.0, clusterkit.session.lease_clock
        self.enterContext(mock.patch("clusterkit.session.lease_clock", lambda: clock() + skipped))
        lock = self.client(self.node(Locks()).address, token_file=file).lock("job", ttl=3600)
        self.assertTrue(lock.acquire())
        self.hang(file)
        for skipped, is_held in (2300, True), (2400, False), (0, False):
            self.assertEqual(lock.held, is_held)

    def test_a_worker_stops_while_its_renewals_hang(self) -> None:
        grants = {"version": 5, "lease_ms": 1000, "grants": [{"partition": "partition-0", "epoch": 5}]}
        file, gained, lost = self.token_file(), Gate(), Gate()
        client = self.client(self.node(one_by_one(Reply(grants))).address, token_file=file)
        client.worker(
            "mail", ttl=1, gained=lambda _: gained.open(), lost=lambda _: lost.open(), on_error=lambda _: None
        ).join()
        gained.wait()
        self.hang(file)
        lost.wait()


class AsyncioTest(HangingStory, AsyncStory):
    async def test_a_call_ends_at_its_timeout_without_the_executor(self) -> None:
        self.enterContext(mock.patch.object(asyncio.get_running_loop(), "run_in_executor", None))
        for address in self.slow_addresses():
            with self.assertRaisesRegex(clusterkit.Unreachable, "timed out"):
                await asyncio.wait_for(self.async_client(address, timeout=0.2).get("k"), TIMEOUT)

    async def test_a_name_is_looked_up(self) -> None:
        self.silence_name_service().set()
        await self.async_client(self.node(one_by_one(STORED)).address.replace("127.0.0.1", NAME)).get("k")

    async def test_a_leader_learns_of_its_loss_while_the_token_file_hangs(self) -> None:
        file, lost = self.token_file(), asyncio.Event()
        async with clusterkit.aio.Client(self.node(Locks()).address, token_file=file) as client:
            election = client.election("job", ttl=1, on_lost=lost.set)
            self.assertTrue(await election.campaign("ann"))
            self.hang(file)
            await asyncio.wait_for(lost.wait(), TIMEOUT)
            self.assertFalse(election.leads)
