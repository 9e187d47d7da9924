"""The drivers' callbacks, which record their calls in the journal, and follow the story's rules."""

from __future__ import annotations

import asyncio
import json
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

POLL_SECONDS = 0.01


class Script:
    def __init__(self, node: str, journal: str, rules: str) -> None:
        self.node, self.journal, self.rules = node, journal, Path(rules)

    def record(self, *words: str) -> None:
        with open(self.journal, "ab", buffering=0) as file:
            file.write(" ".join([self.node, *words]).encode() + b"\n")

    def pauses(self, callback: str, partition: str, source: str, canceled: threading.Event) -> Iterator[None]:
        """Makes one call, and yields whenever that has to wait."""
        self.record("began", callback, partition, source)
        is_canceled = False
        while True:
            if not is_canceled and canceled.is_set():
                is_canceled = True
                self.record("canceled", callback, partition, source)
            rules = json.loads(self.rules.read_text())
            rule = rules.get(f"{callback} {partition}", rules.get(callback))
            if rule != "hold" and (rule != "block" or is_canceled):
                break
            yield
        self.record("failed" if rule == "fail" else "succeeded", callback, partition, source)
        if rule == "fail":
            raise OSError("the disk is full")

    def callbacks(self) -> dict[str, Callable[..., object]]:
        def call(callback: str, partition: str, source: str, canceled: threading.Event) -> None:
            for _ in self.pauses(callback, partition, source, canceled):
                time.sleep(POLL_SECONDS)

        return {
            "merge": lambda partition, source, canceled: call("merge", partition, source, canceled),
            "drop": lambda partition, canceled: call("drop", partition, "", canceled),
        }


class AsyncScript(Script):
    def callbacks(self) -> dict[str, Callable[..., object]]:
        async def call(callback: str, partition: str, source: str) -> None:
            canceled = threading.Event()
            for _ in self.pauses(callback, partition, source, canceled):
                try:
                    await asyncio.sleep(POLL_SECONDS)
                except asyncio.CancelledError:  # The rule decides when and how a canceled call ends.
                    canceled.set()

        async def merge(partition: str, source: str) -> None:
            await call("merge", partition, source)

        async def drop(partition: str) -> None:
            await call("drop", partition, "")

        return {"merge": merge, "drop": drop}
