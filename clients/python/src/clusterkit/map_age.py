"""The age of the partition map, and the timing of the polls that keep it below `max_age`. It does no I/O."""

from __future__ import annotations

import logging
import math
from collections.abc import Callable
from functools import partial

from clusterkit.background.duty import Duty
from clusterkit.clock import lease_clock
from clusterkit.errors import Closed, Forked
from clusterkit.messages import Answer
from clusterkit.plans import Call, Plan, Signal, Sleep, Start, Until

_log = logging.getLogger("clusterkit")


def reported_age(response: Answer) -> float:
    """Returns the seconds since a quorum confirmed the node's state, or infinity if that is unknown."""
    text = response.headers.get("x-clusterkit-age-ms", "")
    return float(text) / 1000 if text.isdecimal() else math.inf


class MapAge:
    """The age of a map, which one plan at a time confirms and any thread may read.

    With a limit, a map that was never confirmed is stale.
    """

    def __init__(
        self,
        limit: float | None = None,
        on_stale: Callable[[bool], object] | None = None,
        *,
        allows_stale_primary: bool = False,
    ) -> None:
        if limit is None and on_stale is not None:
            raise ValueError("on_stale needs max_age; 2 seconds are recommended")
        if limit is not None and not (isinstance(limit, int | float) and 1 <= limit <= 86400):
            raise ValueError(f"max_age is {limit!r}: expected 1s to 24h in seconds, or None for no limit")
        self.on_stale, self._limit = on_stale, limit or math.inf
        self.allows_stale_primary = allows_stale_primary  # Only the limit applies, and no primary lease.
        self._stale_at = -math.inf if limit else math.inf
        self._reported_stale = False  # The child of a fork continues from what its parent has reported.
        self._changed = Signal()
        self.node_lags = False  # The last response was so old that another node should be tried.

    @property
    def is_stale(self) -> bool:
        """Whether the map is older than the limit."""
        return lease_clock() >= self._stale_at

    def confirm(self, sent_at: float, answer: Answer) -> None:
        """Records a response after it has been applied to the map.

        The age counts from the start of the request, because the response may have been delayed.
        """
        age = reported_age(answer)
        if age < self._limit:
            self._stale_at = max(self._stale_at, sent_at - age + self._limit)
            self._changed.notify()
        self.node_lags = age > self._limit / 2

    def wait(self, usual: float) -> float:
        """Returns how long a poll waits for changes."""
        return min(usual, self._limit / 10)

    def grace(self, usual: float) -> float:
        """Returns how much longer the response may take.

        A silent node is abandoned in time to try another one. Once the map is stale, a slow response is
        better than none.
        """
        return usual if self.is_stale else min(usual, self._limit / 4)

    def report_during(self, polls: Plan[None]) -> Plan[None]:
        """Runs the polls, and calls `on_stale` in a separate plan, which no request can delay."""
        if self.on_stale is None:
            return (yield from polls)
        is_followed = True
        report = partial(self._report, self.on_stale, lambda: is_followed)
        duty = Duty("the calls of on_stale", lambda: is_followed, resume=report)
        wake = yield Start(report(), "clusterkit-stale", duty)
        try:
            yield from polls
        finally:
            is_followed = False
            wake()
            self._changed.notify()

    def _report(self, on_stale: Callable[[bool], object], is_followed: Callable[[], bool]) -> Plan[None]:
        while is_followed():
            if self.is_stale != self._reported_stale:
                self._reported_stale = not self._reported_stale
                try:
                    yield Call(partial(on_stale, self._reported_stale))
                except GeneratorExit:
                    raise
                except BaseException:  # SystemExit would end only this thread.
                    _log.exception("on_stale has failed")
            try:
                if self._reported_stale:
                    yield Until(self._changed, lambda: not (self.is_stale and is_followed()), None)
                else:
                    yield Sleep(self._stale_at)
            except (Closed, Forked):
                return
