"""Long polls for events and watches, which continue at another node when one fails."""

from __future__ import annotations

import math
import random
import time
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Iterator
from typing import Generic, TypeVar

from clusterkit.calls import Calls
from clusterkit.errors import Closed, ClusterKitError, Unreachable
from clusterkit.messages import NO_HEADERS, Answer, NoAnswer, Request
from clusterkit.nodes import GRACE, Nodes
from clusterkit.plans import Pause, Plan
from clusterkit.retrying import MAX_PAUSE, Refused, pause_before

MAX_POLL_WAIT = 10.0  # A poll waits for at most this many seconds.

T = TypeVar("T")


class Feed(ABC, Generic[T]):
    """A stream of items. Only one of its plans may run at a time, and a cancelled one loses no item."""

    _headers = NO_HEADERS  # These go with every request.
    max_pause = MAX_PAUSE  # This limits the seconds between two attempts.

    def __init__(self, nodes: Nodes) -> None:
        self.problem: ClusterKitError | None = None  # This is why the last poll failed.
        self._nodes = nodes
        self._pending: deque[T] = deque()  # next() has not returned these items yet.
        self._place = self._failures = 0
        self._was_interrupted = False

    def begin(self, timeout: float | None = None) -> Plan[None]:
        """Reads the starting position, or raises ClusterKitError."""
        read = self._nodes.read(self._target(0.0), 0, self._headers, timeout, self.max_pause)
        try:
            self._take((yield from read))
        except ClusterKitError as error:
            if not self._recover_from(error):
                raise
        self._place = self._nodes.preferred

    def next(self, timeout: float | None) -> Plan[T | None]:
        """Returns the next item, or None after the timeout. It raises only errors that no retry fixes."""
        deadline = math.inf if timeout is None else time.monotonic() + timeout
        while not self._pending:
            left = max(deadline - time.monotonic(), 0.0)
            yield from self._poll(min(left, MAX_POLL_WAIT))
            if not self._pending and time.monotonic() >= deadline:
                return None
        return self._pending.popleft()

    @abstractmethod
    def _target(self, wait: float) -> str:
        """Returns the path and query of the next poll."""

    @abstractmethod
    def _take(self, response: Answer) -> None:
        """Adds the response's items to `_pending`."""

    def _recover_from(self, refusal: ClusterKitError) -> bool:
        """Returns whether the feed continues after this refusal."""
        return False

    def _ask(self, wait: float) -> Plan[Answer]:
        """Sends one poll.

        A caller that cancels each poll never sees one time out. So the request after a cancellation does not
        wait, and the node counts as silent if that one is cancelled, too.
        """
        is_probe, self._was_interrupted = self._was_interrupted, False
        self._place, wait = self._nodes.endpoints.choose(self._place), 0.0 if is_probe else wait
        request = Request("GET", self._target(wait), headers=self._headers)
        try:
            return (yield from self._nodes.ask(self._place, request, wait + GRACE))
        except (NoAnswer, Refused):
            raise
        except BaseException:
            self._was_interrupted = True
            if is_probe:
                self._place = self._nodes.after(self._place)
            raise

    def _poll(self, wait: float) -> Plan[None]:
        try:
            response = yield from self._ask(wait)
        except NoAnswer as failure:
            yield from self._try_next_node(Unreachable(str(failure)), 0.0, wait)
        except Refused as refusal:
            if refusal.passing:
                yield from self._try_next_node(refusal.error, refusal.retry_after, wait)
            elif not self._recover_from(refusal.error):
                raise refusal.error from None
        else:
            self.problem, self._failures = None, 0
            self._take(response)

    def _try_next_node(self, problem: ClusterKitError, min_pause: float, max_pause: float) -> Plan[None]:
        self.problem = problem
        self._failures += 1
        self._place = self._nodes.after(self._place)
        pause = pause_before(self._failures, len(self._nodes.addresses), random.random(), self.max_pause)
        yield Pause(min(max(pause, min_pause), max_pause))


class Reader(Generic[T]):
    """The part that the readers of events and of changes share. It is for one thread at a time.

    In the child of a fork, it continues from the parent's position.
    """

    def __init__(self, calls: Calls, feed: Feed[T]) -> None:
        self._calls, self._feed = calls, feed
        calls.run(feed.begin())

    @property
    def problem(self) -> ClusterKitError | None:
        """The error that made the reader try another node, or None if the last request succeeded."""
        return self._feed.problem

    def next(self, timeout: float | None = None) -> T | None:
        """Waits for the next item and returns it, or returns None after `timeout` seconds.

        Without `timeout`, it waits indefinitely. An outage raises nothing: the reader keeps trying the nodes,
        and `problem` has the last error. A silent node can delay the return by 3 seconds.

        It raises Closed if the client is closed, and ClusterKitError for a refusal that a retry does not fix,
        such as `forbidden`.
        """
        return self._calls.run(self._feed.next(timeout))

    def __iter__(self) -> Iterator[T]:
        """Waits for each item and yields it, until the client is closed.

        It keeps waiting during an outage, and raises ClusterKitError for a refusal that a retry does not fix.
        """
        while True:
            try:
                item = self.next()
            except Closed:
                return
            if item is not None:
                yield item
