"""Calls `gained` and then `lost` for each grant, and tells of errors."""

from __future__ import annotations

import logging
import traceback
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Generic, Literal

from clusterkit.clock import lease_clock
from clusterkit.errors import ClusterKitError
from clusterkit.groups.grant import G, Grant
from clusterkit.plans import Call, Plan

Callback = Callable[[Grant], object]
ErrorCallback = Callable[[BaseException], object]
Post = Callable[[Callable[[], None]], None]  # has the worker's own thread do something

PAUSE_AFTER_FAILURE = 1.0  # seconds until a `gained` that has raised is called again

_log = logging.getLogger("clusterkit")


@dataclass(frozen=True)
class UserFunctions(Generic[G]):
    gained: Callable[[G], object] | None
    lost: Callable[[G], object] | None
    on_error: ErrorCallback | None


@dataclass
class _Work(Generic[G]):
    grant: G
    phase: Literal["gained", "running", "lost", "ended"] = "gained"  # gained, lost: that callback runs
    ordered: bool = False  # to stop


class Callbacks(Generic[G]):
    """For the worker's own thread, but for grants() and report(). No call waits for a user's function."""

    def __init__(
        self,
        name: str,
        functions: UserFunctions[G],
        post: Post,
        start: Callable[[Plan[None]], None],
        start_failed: Callable[[G, str], None],
    ) -> None:
        """`start` runs a plan beside all others. `start_failed` gets the exceptions of `gained`."""
        self._start_failed: Callable[[G, str], None] = start_failed
        self._name, self._post, self._start = name, post, start
        self._functions: UserFunctions[G] = functions
        self._work: dict[str, _Work[G]] = {}
        self._ended: dict[str, float] = {}  # from when on take_ended() names a partition

    def grants(self) -> list[G]:
        """Those whose work has begun, and is not taken as ended."""
        return [work.grant for work in self._work.copy().values()]

    def grant(self, partition: str) -> G | None:
        work = self._work.get(partition)
        return None if work is None else work.grant

    def start(self, grant: G) -> None:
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
        self._start(self._deliver_error(error, self._name))

    def _gained_returned(self, work: _Work[G], failed: bool) -> None:
        work.phase = "running"
        if failed or work.ordered:
            work.grant.stopping.set()
            self._call_lost(work)

    def _call_lost(self, work: _Work[G]) -> None:
        work.phase = "lost"
        self._call(self._functions.lost, work, self._lost_returned)

    def _lost_returned(self, work: _Work[G], failed: bool) -> None:
        work.phase = "ended"
        self._ended[work.grant.partition] = 0.0 if work.ordered else lease_clock() + PAUSE_AFTER_FAILURE

    def _call(
        self,
        function: Callable[[G], object] | None,
        work: _Work[G],
        returned: Callable[[_Work[G], bool], None],
    ) -> None:
        if function is None:
            return returned(work, False)
        call = Call(partial(function, work.grant))
        place = f"{self._name}: {work.phase}({work.grant.partition})"

        def job() -> Plan[None]:
            try:
                yield call
            except GeneratorExit:  # its task was cancelled
                self._post(lambda: returned(work, True))
                raise
            except BaseException as error:  # also SystemExit, which would end only this thread
                if work.phase == "gained":
                    reason = traceback.format_exception_only(type(error), error)[-1].strip()
                    self._post(partial(self._start_failed, work.grant, reason))
                self._post(lambda: returned(work, True))
                yield from self._deliver_error(error, place)
            else:
                self._post(lambda: returned(work, False))

        self._start(job())

    def _deliver_error(self, error: BaseException, place: str) -> Plan[None]:
        if self._functions.on_error is None:
            _log.error("%s: %s", place, error, exc_info=None if isinstance(error, ClusterKitError) else error)
            return
        try:
            yield Call(partial(self._functions.on_error, error))
        except GeneratorExit:
            raise
        except BaseException:
            _log.exception("%s: on_error(%r)", place, error)
