"""Refuses a second task where two would get wrong results."""

from __future__ import annotations

from clusterkit.forks import Process


class OneTask:
    def __init__(self, what: str) -> None:
        self._what = what
        self._user: Process | None = None  # a task of the parent does not run in the child of a fork

    def __enter__(self) -> None:
        if self._user is not None and self._user.is_current:
            raise RuntimeError(f"{self._what} is for one task at a time: make one for each task")
        self._user = Process()

    def __exit__(self, *_: object) -> None:
        self._user = None
