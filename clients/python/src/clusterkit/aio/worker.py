"""A worker of a group whose renewals and callbacks are tasks."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable

from clusterkit.access import Access
from clusterkit.aio.calls import Calls, wait_for
from clusterkit.groups.callbacks import UserFunctions
from clusterkit.groups.grant import GrantWith
from clusterkit.groups.renewals import Lane, Renewals
from clusterkit.groups.requests import Run
from clusterkit.groups.worker import WorkerView
from clusterkit.nodes import Nodes
from clusterkit.plans import Plan


class Grant(GrantWith[asyncio.Event]):
    """As clusterkit.Grant. `await grant.stopping.wait()` ends when the work has to end."""

    def _new_flag(self) -> asyncio.Event:
        return asyncio.Event()


class RenewalTasks(Renewals[Grant]):
    decided: asyncio.Event
    left: asyncio.Event

    def __init__(
        self, access: Access, nodes: Nodes, run: Run, stop_time: float | None, functions: UserFunctions[Grant]
    ) -> None:
        super().__init__(nodes, run, stop_time, functions, Grant)
        self.decided, self.left = asyncio.Event(), asyncio.Event()
        self.calls = Calls(access)  # closed by the worker itself, after its leave
        self._inbox: deque[Callable[[], None]] = deque()
        self._has_mail = asyncio.Event()

    def start(self) -> None:
        self.calls.start(self._live(), "clusterkit-worker").add_done_callback(lambda _: self._mark_left())

    async def _live(self) -> None:
        try:
            await self.calls.run(self.live())
        finally:
            await self.calls.close(self.run.patience)  # the last errors are told

    def _post(self, job: Callable[[], None]) -> None:
        self._inbox.append(job)
        self._has_mail.set()

    async def _do_posted(self, timeout: float) -> None:
        await asyncio.sleep(0)  # the requests and callbacks get their turn also when mail is there
        await wait_for(self._has_mail, timeout)
        self._has_mail.clear()
        for _ in range(len(self._inbox)):
            self._inbox.popleft()()

    def _start_request(self, lane: Lane, plan: Plan[None]) -> None:
        self.calls.start(self.calls.run(plan), "clusterkit-renewal")

    def _start_callback(self, plan: Plan[None]) -> None:
        self.calls.start(self.calls.run(plan), "clusterkit-callback")


class Worker(WorkerView[Grant]):
    """clusterkit.Worker describes the calls. A leave goes on when its caller is cancelled."""

    def __init__(self, calls: Calls, renewals: RenewalTasks, on_join: Callable[[Worker], None]) -> None:
        super().__init__(renewals)
        self._calls, self._renewals, self._on_join = calls, renewals, on_join

    async def join(self) -> None:
        self._begin(self._calls.closed)
        self._on_join(self)
        self._renewals.start()
        try:
            await wait_for(self._renewals.decided, self._renewals.timeout)
            self._renewals.conclude_join(self._calls.closed)
        except (Exception, asyncio.CancelledError):
            await self.leave()
            raise

    async def wait(self, timeout: float | None = None) -> bool:
        self._process.require("this Worker")
        return self._conclude_wait(await wait_for(self._renewals.left, timeout))

    async def leave(self, timeout: float | None = None) -> bool:
        if not self._has_begun_here or self.has_left:
            return True
        self._renewals.leave()
        return await wait_for(self._renewals.left, 0 if self._renewals.calls.is_in_task else timeout)

    async def __aenter__(self) -> Worker:
        await self.join()
        return self

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        await self.leave()
        if kind is None and self._process.is_current:
            await self.wait(0)
