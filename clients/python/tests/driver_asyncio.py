"""driver.py around clusterkit.aio. The event loop runs all the time, on a thread of its own."""

from __future__ import annotations

import asyncio
import inspect
import threading
from typing import Any

import clusterkit.aio
import driver
from driver_script import AsyncScript

LOOP = asyncio.new_event_loop()


async def finished(result: Any) -> Any:
    if inspect.isasyncgen(result):
        return [item async for item in result]
    return await result if inspect.isawaitable(result) else result


class Awaited:
    """Stands for an object of clusterkit.aio: each call returns what it has come to."""

    def __init__(self, target: Any) -> None:
        self._target = target

    def __getattr__(self, name: str) -> Any:
        found = getattr(self._target, name)

        def call(*words: Any, **named: Any) -> Any:
            result = asyncio.run_coroutine_threadsafe(finished(found(*words, **named)), LOOP).result()
            return Awaited(result) if type(result).__module__.startswith("clusterkit.aio") else result

        return call if callable(found) else found


if __name__ == "__main__":
    threading.Thread(target=LOOP.run_forever, daemon=True).start()
    driver.main(Awaited(clusterkit.aio), AsyncScript)
