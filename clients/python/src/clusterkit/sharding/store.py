"""A store of your own, spread over the nodes of the cluster, that loses nothing it has acknowledged.

You give four functions and keep the data; this follows clients/cpp/sharding/protocol.md: who writes where,
who copies what from whom, and when a copy may be dropped. The cluster needs `rebalance.handoff = safe`.
"""

from __future__ import annotations

import asyncio
import contextlib
import logging
import random
import selectors
import ssl
import threading
import time
from collections.abc import Callable, Coroutine
from concurrent.futures import CancelledError, Future
from typing import Any, TypeVar

from clusterkit.access import Access, File
from clusterkit.cluster_map import Node
from clusterkit.errors import Closed, ClusterKitError, Forked, Outcome
from clusterkit.forks import Process
from clusterkit.sharding.guarded_function import GuardedFunction
from clusterkit.sharding.history_file import HistoryFile
from clusterkit.sharding.home import Home
from clusterkit.sharding.messages import Code, StoreReply, StoreRequest
from clusterkit.sharding.ownership import OwnershipMap
from clusterkit.sharding.ports import Application, HttpPorts
from clusterkit.sharding.registration import Claim
from clusterkit.sharding.rules import StoreRules
from clusterkit.sharding.shards import End, Result

_IN_SYNC_POLL = 0.05  # seconds
_MIN_WAIT = 1.0  # A caller without time still gets the present state, if that takes fewer seconds than this.

T = TypeVar("T")


class NotPrimary(ClusterKitError):
    """This node does not serve the key: ask `primary`, or a moment later when there is none."""

    def __init__(self, primary: Node | None, reason: str = "") -> None:
        where = (
            f"the key is served by node {primary.id}" if primary else "nobody serves the key at this moment"
        )
        super().__init__("not_primary", f"{where}: {reason}" if reason else where, Outcome.NOT_APPLIED)
        self.primary = primary


class ShardedStore:
    """Thread-safe. What other stores ask comes to your server as POST `path`; give the body to answer().

    After a fork the store stays with the parent. In the child close() does nothing, and other calls raise
    Forked.
    """

    def __init__(
        self,
        node_address: str,
        application: Application,
        *,
        service: str,
        path: str = "/clusterkit/store",
        timeout: float = 10.0,
        history_file: File | None = None,
        https: bool = False,
        token: str | None = None,
        token_file: File | None = None,
        authorities: File | None = None,
        certificate: File | None = None,
        key: File | None = None,
        context: ssl.SSLContext | None = None,
        cluster_id: str | None = "any",
    ) -> None:
        """`service`: the node's service with the address where others reach this store.

        `timeout` in seconds, of a read or write: longer than it takes to notice a dead node. `https`: the
        other stores speak TLS, too. The rest is as in Client; only the node is shown the token.
        `history_file`: a file of the library's own, on the disk that has the data and not in its backups.
        With the `cluster_id` "any", a store that has data still serves only that data's cluster, but reports
        to a new one, so that it can be adopted.
        """
        self._timeout, self._process = timeout, Process()
        self._history = HistoryFile(history_file) if history_file is not None else None
        access = Access(
            token=token,
            token_file=token_file,
            authorities=authorities,
            certificate=certificate,
            key=key,
            context=context,
        )
        self._home = Home(node_address, timeout, access, cluster_id)
        # A child of a fork shares an epoll with its parent, and would change it when it collects the loop.
        self._loop = asyncio.SelectorEventLoop(selectors.PollSelector())
        self._end = asyncio.Event()
        self._ending = threading.Lock()  # held while something is given to the loop
        self._closed = self._hands_over_at_close = False
        self._ports = HttpPorts(
            self._home, application, service, path, access.without_token() if https else None
        )
        self._rules = StoreRules(self._home.node, random.getrandbits(63) + 1, application, self._ports)
        self._thread = threading.Thread(target=self._run, name="clusterkit-store", daemon=True)
        self._thread.start()
        try:
            self._home.follow(self._follow)
        except ClusterKitError:
            self.close()
            raise

    def start(self, *, complete: bool | None = None, timeout: float = 30.0) -> None:
        """Returns once the cluster has accepted this start; nothing is read or written before.

        `complete`: the store has every write that it ever took. A store in memory has not after a restart,
        and neither has one whose disk was wiped or comes from a backup. None: `history_file` tells.
        A store whose data is of another cluster raises an error with the code `foreign_data`.
        """
        self._require_process()
        claim = self._claim(complete)
        # A store on disk hands over only in stop(), because it could otherwise restart without copying.
        self._hands_over_at_close = claim == Claim.INCOMPLETE and self._history is None
        started = self._begin(lambda: self._start(claim))
        try:
            self._wait(started, timeout)
        except TimeoutError:
            started.cancel()
            message = f"the cluster has not accepted the store's start: {self._ports.problem}"
            raise ClusterKitError("not_started", message, Outcome.UNKNOWN) from None

    def wait_in_sync(self, timeout: float) -> bool:
        """Waits until this store has started and has copied all its partitions, or returns False.

        In a rolling restart, wait for this before you stop the next store.
        """
        deadline = time.monotonic() + timeout
        while not self._holds(self._is_in_sync, deadline - time.monotonic()):
            if time.monotonic() >= deadline:
                return False
            time.sleep(_IN_SYNC_POLL)
        return True

    def stop(self, timeout: float = 30.0) -> bool:
        """Hands this store's partitions over to their other owners, so that writes continue without a pause.

        Where it is the last in-sync owner, it waits for running copies. Returns False if a partition still
        depends on this store, if the cluster does not respond within 3 seconds, or at the timeout. Keep
        serving other stores until it returns. After its next start, the store copies what it has handed over.
        """
        self._hands_over_at_close = False
        return self._holds(self._rules.stop, timeout)

    def primary_of(self, key: str) -> Node | None:
        """The one to ask for the key now. None: nobody serves it, and the partition waits for an owner."""
        self._require_process()
        return self._home.nodes.get(self._rules.primary_of(key) or "")

    # Only at the primary of the key; elsewhere they raise NotPrimary.

    def get(self, key: str) -> bytes | None:
        """Linearizable."""
        value = self._result(lambda deadline: self._rules.read(key, deadline), Outcome.NONE_ASKED).value
        return value.data if value else None

    def set(self, key: str, data: bytes) -> None:
        """Returns once every owner of the key has it."""
        self._result(lambda deadline: self._rules.write(key, data, deadline))

    def delete(self, key: str) -> None:
        self._result(lambda deadline: self._rules.write(key, None, deadline))

    def update(self, key: str, function: Callable[[bytes | None], bytes | None]) -> bytes | None:
        """Atomically replaces the key's value by the result of `function`, and returns that result.

        None stands for a missing key. `function` runs at most once, on the thread of `keep`, and must not
        call this store. If it raises, the value stays, and the exception reaches the caller. Every other
        failure is a ClusterKitError: repeat the call only if its outcome is NOT_APPLIED, as for NotPrimary.
        """
        guarded = GuardedFunction(function)
        try:
            value = self._result(lambda deadline: self._rules.update(key, guarded, deadline)).value
        except (NotPrimary, Closed, Forked):
            raise
        except ClusterKitError as error:
            raise ClusterKitError(error.code, error.message, guarded.outcome) from None
        except Exception as error:  # It comes from `keep` or `read`.
            raise ClusterKitError("store_failed", str(error), guarded.outcome) from error
        if guarded.raised is not None:
            raise guarded.raised
        return value.data if value else None

    def answer(self, request: bytes) -> bytes:
        """To another store: the body of its POST becomes the body of the answer."""
        self._require_process()
        try:
            question = StoreRequest.decode(request)
        except ValueError:
            return StoreReply(Code.NOT_READY).encode()
        return self._wait(self._begin(lambda: self._rules.receive(question))).encode()

    def close(self) -> None:
        """Calls that are under way in other threads end, too. Raises nothing.

        A store that started as incomplete without a history file first hands over, for up to one second.
        """
        if not self._process.is_current:
            return
        if self._hands_over_at_close:
            with contextlib.suppress(Closed):  # Another thread was faster.
                self.stop(1.0)
        with self._ending:
            if self._closed:
                return
            self._closed = True
            self._loop.call_soon_threadsafe(self._end.set)
        self._home.close()
        self._thread.join()
        self._ports.close()

    def _require_process(self) -> None:
        if not self._process.is_current:
            raise Forked("this ShardedStore", Outcome.NOT_APPLIED)

    def _claim(self, complete: bool | None) -> Claim:
        if complete is None and self._history is None:
            raise TypeError("start() needs `complete`, or the store needs a `history_file`")
        has_file = self._history is not None and self._history.exists()
        if complete:
            return Claim.COMPLETE
        if self._history is None or not has_file:
            return Claim.INCOMPLETE
        if complete is None:
            return Claim.COMPLETE_UNLESS_WIPED
        self._history.remove()
        return Claim.INCOMPLETE

    async def _start(self, claim: Claim) -> None:
        outcome: asyncio.Future[None] = self._loop.create_future()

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

    def _holds(self, condition: Callable[[], Coroutine[Any, Any, bool]], timeout: float) -> bool:
        work = self._begin(condition)
        try:
            return self._wait(work, min(max(timeout, _MIN_WAIT), threading.TIMEOUT_MAX))
        except TimeoutError:
            work.cancel()
            return False

    def _follow(self, ownership: OwnershipMap) -> None:
        with self._ending:
            if not self._closed:
                self._loop.call_soon_threadsafe(self._rules.follow, ownership)

    def _run(self) -> None:
        with asyncio.Runner(
            loop_factory=lambda: self._loop
        ) as runner:  # cancels what is under way in the end
            runner.run(self._until_closed())

    async def _until_closed(self) -> None:
        await self._end.wait()

    def _begin(self, work: Callable[[], Coroutine[Any, Any, T]]) -> Future[T]:
        self._require_process()
        with self._ending:
            if self._closed:
                raise Closed(Outcome.NOT_APPLIED)
            return asyncio.run_coroutine_threadsafe(work(), self._loop)

    def _wait(self, work: Future[T], timeout: float | None = None) -> T:
        try:
            return work.result(timeout)
        except CancelledError:
            raise Closed(Outcome.UNKNOWN) from None

    def _result(
        self, ask: Callable[[float], Coroutine[Any, Any, Result]], unfinished: Outcome = Outcome.UNKNOWN
    ) -> Result:
        result = self._wait(self._begin(lambda: ask(self._loop.time() + self._timeout)))
        if result.end == End.NOT_PRIMARY:
            raise NotPrimary(self._home.nodes.get(result.primary or ""), result.reason)
        if result.end == End.UNKNOWN:
            message = result.reason or "an owner did not respond in time, or others own the key now"
            raise ClusterKitError("timeout", message, unfinished)
        if result.end == End.REFUSED:
            raise ClusterKitError("invalid", result.reason, Outcome.NOT_APPLIED)
        return result
