"""Starts, stops and closes a store."""

from __future__ import annotations

import asyncio
import contextlib
import logging
import time

from clusterkit.errors import Closed, ClusterKitError, Outcome
from clusterkit.sharding.history_file import Found, HistoryFile
from clusterkit.sharding.home import Home
from clusterkit.sharding.ports import HttpPorts
from clusterkit.sharding.registration import Claim
from clusterkit.sharding.rules import StoreRules
from clusterkit.sharding.store_loop import StoreLoop

_IN_SYNC_POLL = 0.05  # seconds
_CLOSE_TIMEOUT = 1.0  # seconds


class Lifecycle:
    """Implements the methods of ShardedStore that have the same names, and is thread-safe like them.

    It never calls the ShardedStore, whose subclass may use these names for other purposes.
    """

    def __init__(
        self, loop: StoreLoop, home: Home, ports: HttpPorts, rules: StoreRules, history: HistoryFile | None
    ) -> None:
        self._loop = loop
        self._home = home
        self._ports = ports
        self._rules = rules
        self._history = history
        self._hands_over_at_close = False

    def start(self, complete: bool | None, timeout: float) -> None:
        self._loop.require_process()
        claim = self._claim(complete)
        # A store that is known to be on disk hands over only in stop(), so that it restarts without a copy.
        self._hands_over_at_close = claim == Claim.INCOMPLETE and self._history is None
        started = self._loop.begin(lambda: self._start(claim))
        try:
            self._loop.wait(started, timeout)
        except TimeoutError:
            started.cancel()
            message = f"the cluster has not accepted the store's start: {self._ports.problem}"
            raise ClusterKitError("not_started", message, Outcome.UNKNOWN) from None

    def wait_in_sync(self, timeout: float) -> bool:
        deadline = time.monotonic() + timeout
        while not self._loop.holds(self._is_in_sync, deadline - time.monotonic()):
            if time.monotonic() >= deadline:
                return False
            time.sleep(_IN_SYNC_POLL)
        return True

    def stop(self, timeout: float) -> bool:
        self._hands_over_at_close = False
        return self._loop.holds(self._rules.stop, timeout)

    def close(self) -> None:
        if not self._loop.process.is_current:
            return
        hands_over, self._hands_over_at_close = self._hands_over_at_close, False
        if hands_over:
            with contextlib.suppress(Closed):  # Another thread was faster.
                self._loop.holds(self._rules.close, _CLOSE_TIMEOUT)
        if self._loop.end():
            self._home.close()
            self._loop.join()
            self._ports.close()

    def _claim(self, complete: bool | None) -> Claim:
        if complete is None and self._history is None:
            raise TypeError("start() needs `complete`, or the store needs a `history_file`")
        found = self._history.find() if self._history else Found.MISSING
        if complete:
            return Claim.COMPLETE
        if self._history is None or found == Found.MISSING:
            return Claim.INCOMPLETE
        if found == Found.COPY:
            logging.getLogger("clusterkit").warning("the history file is a copy, so the start is incomplete")
        elif complete is None:
            return Claim.COMPLETE_UNLESS_WIPED
        self._history.remove()
        return Claim.INCOMPLETE

    async def _start(self, claim: Claim) -> None:
        outcome: asyncio.Future[None] = asyncio.get_running_loop().create_future()

        def started(refusal: str | None) -> None:
            try:
                if refusal:
                    raise ClusterKitError("foreign_data", refusal, Outcome.NOT_APPLIED)
                if self._history:
                    self._history.create()
                if not outcome.done():
                    outcome.set_result(None)
            except ClusterKitError as error:
                if not outcome.done():
                    outcome.set_exception(error)
                elif not refusal:
                    logging.getLogger("clusterkit").error("the next start will copy: %s", error)

        self._rules.start(claim, started)
        try:
            await outcome
        except BaseException:
            self._rules.cancel_start()
            raise

    async def _is_in_sync(self) -> bool:
        return self._rules.is_in_sync() and await self._ports.confirm_in_sync()
