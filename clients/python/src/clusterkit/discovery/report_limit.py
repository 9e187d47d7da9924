"""Limits the connections and threads that the registrations of one client use. It does no I/O."""

from __future__ import annotations

import threading
from collections import OrderedDict

from clusterkit.addresses import Address
from clusterkit.forks import PerProcess, Process
from clusterkit.messages import NoAnswer
from clusterkit.plans import Ask, Flag, Plan, Step, Until, intercept

MAX_REQUESTS = 32  # This many may be in progress at one address.


class _Queue:
    """Admits the requests for one address in order, by setting their flags. It is thread-safe."""

    def __init__(self) -> None:
        self._mutex, self._process = threading.RLock(), Process()
        self._waiting: OrderedDict[Flag, None] = OrderedDict()
        self._admitted = 0
        self.responses = 0

    def join(self, turn: Flag) -> None:
        with self._mutex:
            self._waiting[turn] = None
            self._admit()

    def leave(self, turn: Flag) -> None:
        if self._process.is_current:
            with self._mutex:
                self._waiting.pop(turn, None)
                self._admitted -= turn.is_set()
                self._admit()

    def _admit(self) -> None:
        if self._waiting and self._admitted < MAX_REQUESTS:
            self._admitted += 1
            self._waiting.popitem(last=False)[0].set()


class ReportLimit:
    """Each address has a limit of its own, so a node that hangs delays no request to another one."""

    def __init__(self) -> None:
        self._queues: PerProcess[dict[Address, _Queue]] = PerProcess(dict)

    def apply(self, plan: Plan[None]) -> Plan[None]:
        """Returns a plan whose requests first wait for their turn.

        A request gives that up only if its address sends no response for its whole timeout, because the
        failure makes all calls of the client avoid that node.
        """
        return intercept(plan, self._take)

    def _take(self, step: Step) -> Plan[object]:
        if not isinstance(step, Ask):
            return (yield step)
        queues, turn = self._queues.get(), Flag()
        queue = queues.get(step.address) or queues.setdefault(step.address, _Queue())
        queue.join(turn)
        try:
            responses = None
            while not turn.is_set():
                if responses == queue.responses:
                    raise NoAnswer(step.address, False, "timed out behind the reports of other instances")
                responses = queue.responses
                yield Until(turn, turn.is_set, step.timeout)
            response = yield step
            queue.responses += 1
            return response
        finally:
            queue.leave(turn)
