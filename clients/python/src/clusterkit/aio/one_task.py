"""Refuses a second task where two would get wrong results."""

from __future__ import annotations

import asyncio

from clusterkit.forks import Process


class OneTask:
    def __init__(self, what: str) -> None:
        self._what = what
        # A task no longer runs in the child of a fork, or once its loop is closed.
        self._user: tuple[Process, asyncio.AbstractEventLoop] | None = None

    def __enter__(self) -> None:
        if self._user is not None and self._user[0].is_current and not self._user[1].is_closed():
            raise RuntimeError(f"{self._what} is for one task at a time: make one for each task")
        self._user = Process(), asyncio.get_running_loop()

    def __exit__(self, *_: object) -> None:
        self._user = None
