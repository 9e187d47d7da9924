"""A task and an event that stay usable when their event loop has been closed."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Coroutine
from functools import partial
from typing import Any, Literal, TypeVar

from clusterkit.aio.timer import resolve
from clusterkit.plans import Signal

T = TypeVar("T")


class Task(asyncio.Task[T]):
    """Begins only after its creation. create_task() would begin at once with asyncio.eager_task_factory."""

    def cancel(self, msg: Any = None) -> bool:
        """Does nothing once the loop is closed."""
        return not self.get_loop().is_closed() and super().cancel(msg)

    def __del__(self) -> None:
        """Keeps asyncio from logging a task that was pending at the exit. The client reports other ends."""


def entered(coroutine: Coroutine[Any, Any, T], name: str) -> Task[T]:
    """Returns a task for a coroutine that begins with `await asyncio.sleep(0)`, and runs it that far.

    Its handlers therefore see even the earliest cancellation, and Python never calls it "never awaited".
    """
    coroutine.send(None)
    return Task(coroutine, name=name)


class Event(asyncio.Event):
    """An event that belongs to no loop."""

    def __init__(self) -> None:
        super().__init__()
        self._changed = Signal()

    def set(self) -> None:
        """Sets the event, and wakes the tasks that wait for it."""
        super().set()
        self._changed.notify()

    async def wait(self) -> Literal[True]:
        """Waits until the event is set."""
        await wait_for(self, None)
        return True


async def wait_until(signal: Signal, is_met: Callable[[], bool], seconds: float | None) -> None:
    """Runs an Until step. Unlike asyncio.timeout() of Python 3.11.2, it works after a cancellation."""
    if not is_met():
        loop = asyncio.get_running_loop()
        woken = loop.create_future()
        limit = None if seconds is None else loop.call_later(seconds, resolve, woken)
        try:
            with signal.listening(partial(resolve, woken)):
                await woken
        finally:
            if limit is not None:
                limit.cancel()


async def wait_for(event: Event, timeout: float | None) -> bool:
    """Waits for an event, and returns False after the timeout."""
    await wait_until(event._changed, event.is_set, timeout)
    return event.is_set()
