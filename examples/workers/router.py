"""Sends each count to the worker that holds its key."""

from __future__ import annotations

import http.client
import time
from collections import Counter

import clusterkit

TIMEOUT = 60.0  # seconds


class Router:
    def __init__(self, group: clusterkit.Group) -> None:
        self.acknowledged: Counter[str] = Counter()  # by partition
        self._group = group
        self._number = 0  # a worker counts a repeated request once

    def count(self, key: str, amount: int = 1) -> None:
        """Asks until a worker has acknowledged it. The map can be a moment old, and a worker can be dead."""
        self._number += 1
        deadline = time.monotonic() + TIMEOUT
        while time.monotonic() < deadline:
            owner = self._group.owner(key)  # costs no request
            if owner.worker is not None and self.is_counted(owner.worker.address, owner.partition, amount):
                self.acknowledged[owner.partition] += amount
                return
            time.sleep(0.05)
        raise TimeoutError(f"no worker has counted {key}")

    def is_counted(self, address: str, partition: str, amount: int) -> bool:
        connection = http.client.HTTPConnection(address, timeout=1)
        try:
            connection.request("POST", f"/{partition}?number={self._number}&amount={amount}")
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()
