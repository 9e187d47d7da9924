"""Calls `gained` and then `lost` for each grant, and tells of errors."""

from __future__ import annotations

import logging
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Literal

from clusterkit.errors import ClusterKitError
from clusterkit.groups.grant import Grant, lease_clock
from clusterkit.groups.threads import Threads

Callback = Callable[[Grant], object]
ErrorCallback = Callable[[BaseException], object]
Post = Callable[[Callable[[], None]], None]  # has the worker's own thread do something

PAUSE_AFTER_FAILURE = 1.0  # seconds until a `gained` that has raised is called again

_log = logging.getLogger("clusterkit")


@dataclass(frozen=True)
class UserFunctions:
    gained: Callback | None
    lost: Callback | None
    on_error: ErrorCallback | None


@dataclass
class _Work:
    grant: Grant
    phase: Literal["gained", "running", "lost", "ended"] = "gained"  # gained, lost: that callback runs
    ordered: bool = False  # to stop


class Callbacks:
    """For the worker's own thread, but for grants() and report(). No call waits for a user's function."""

    def __init__(self, name: str, functions: UserFunctions, post: Post) -> None:
        self.threads = Threads()
        self._name, self._functions, self._post = name, functions, post
        self._work: dict[str, _Work] = {}
        self._ended: dict[str, float] = {}  # from when on take_ended() names a partition

    def grants(self) -> list[Grant]:
        """Those whose work has begun, and is not taken as ended."""
        return [work.grant for work in self._work.copy().values()]

    def grant(self, partition: str) -> Grant | None:
        work = self._work.get(partition)
        return None if work is None else work.grant

    def start(self, grant: Grant) -> None:
        work = self._work[grant.partition] = _Work(grant)
        self._call(self._functions.gained, work, self._gained_returned)

    def stop(self, partition: str) -> None:
        work = self._work[partition]
        work.ordered = True
        work.grant.stopping.set()
        if work.phase == "running":
            self._call_lost(work)
        elif work.phase == "ended":
            self._ended[partition] = 0.0

    def take_ended(self, now: float) -> list[str]:
        ended = [partition for partition, since in self._ended.items() if since <= now]
        for partition in ended:
            del self._ended[partition], self._work[partition]
        return ended

    def report(self, error: BaseException) -> None:
        self.threads.run(lambda: self._tell(error, self._name))

    def _gained_returned(self, work: _Work, failed: bool) -> None:
        work.phase = "running"
        if failed or work.ordered:
            work.grant.stopping.set()
            self._call_lost(work)

    def _call_lost(self, work: _Work) -> None:
        work.phase = "lost"
        self._call(self._functions.lost, work, self._lost_returned)

    def _lost_returned(self, work: _Work, failed: bool) -> None:
        work.phase = "ended"
        self._ended[work.grant.partition] = 0.0 if work.ordered else lease_clock() + PAUSE_AFTER_FAILURE

    def _call(self, function: Callback | None, work: _Work, returned: Callable[[_Work, bool], None]) -> None:
        if function is None:
            return returned(work, False)
        call = partial(function, work.grant)
        place = f"{self._name}: {work.phase}({work.grant.partition})"

        def job() -> None:
            try:
                call()
            except BaseException as error:  # also SystemExit, which would end only this thread
                self._post(lambda: returned(work, True))
                self._tell(error, place)
            else:
                self._post(lambda: returned(work, False))

        self.threads.run(job)

    def _tell(self, error: BaseException, place: str) -> None:
        if self._functions.on_error is None:
            _log.error("%s: %s", place, error, exc_info=None if isinstance(error, ClusterKitError) else error)
            return
        try:
            self._functions.on_error(error)
        except BaseException:
            _log.exception("%s: on_error(%r)", place, error)
