"""What the tests with fake nodes share."""

from __future__ import annotations

import socket
import ssl
import threading
import time
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

import clusterkit
from fake_node import Answers, FakeNode

TIMEOUT = 10.0  # seconds, for what should take none


class Story(unittest.TestCase):
    def run(self, result: Any = None) -> Any:
        with mock.patch("clusterkit.aio.job.schedulers"):  # Its late log lines would reach a later test.
            return super().run(result)

    def node(self, responses: Answers, tls: ssl.SSLContext | None = None) -> FakeNode:
        node = FakeNode(responses, tls)
        self.addCleanup(node.stop)
        return node

    def client(self, *addresses: str, timeout: float = TIMEOUT, **access: Any) -> clusterkit.Client:
        client = clusterkit.Client(addresses, timeout, **access)
        self.addCleanup(client.close)
        return client

    def nobody(self) -> str:
        """An address at which nobody listens while the test runs."""
        taken = socket.socket()
        self.addCleanup(taken.close)
        taken.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{taken.getsockname()[1]}"

    def eventually(self, is_so: Callable[[], object]) -> None:
        deadline = time.monotonic() + TIMEOUT
        while not is_so():
            self.assertLess(time.monotonic(), deadline, "it has not come true")
            time.sleep(0.005)

    def allow_suspends(self) -> None:
        """From now on, adding seconds to `skipped` acts like a suspend."""
        self.skipped = 0.0
        clock = mock.Mock(clock_gettime=lambda which: time.clock_gettime(which) + self.skipped)
        self.enterContext(mock.patch("clusterkit.clock.time", clock))
        self.enterContext(mock.patch("clusterkit.clock.MAX_SLEEP", 0.01))

    def refused(self, call: Callable[[], object]) -> clusterkit.ClusterKitError:
        with self.assertRaises(clusterkit.ClusterKitError) as raised:
            call()
        return raised.exception


class Gate:
    """What one side waits for until the other opens it."""

    def __init__(self) -> None:
        self._open = threading.Event()

    @property
    def is_open(self) -> bool:
        return self._open.is_set()

    def open(self) -> None:
        self._open.set()

    def wait(self) -> None:
        assert self._open.wait(TIMEOUT), "nobody has opened the gate"
