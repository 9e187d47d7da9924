"""One instance of a sharded service, whose callbacks run on threads."""

from __future__ import annotations

import threading
from collections.abc import Callable, Mapping
from types import TracebackType
from typing import Protocol

from clusterkit.calls import Calls
from clusterkit.errors import Closed
from clusterkit.followed_map import FollowedMap
from clusterkit.forks import Daemon
from clusterkit.moves.call_table import Launch, ListedCall, current_call
from clusterkit.moves.callbacks import require_blocking, require_finished
from clusterkit.moves.reports import Reports
from clusterkit.moves.route import Route
from clusterkit.nodes import Nodes

__all__ = ["Shard", "ShardView"]


class _Closable(Protocol):
    @property
    def closed(self) -> bool: ...


class ShardView:
    """The part of a shard that sends no request, which both clients share."""

    _calls: _Closable

    def __init__(self, service: str, nodes: Nodes, followed: FollowedMap, launch: Launch) -> None:
        """Initializes the view of a shard that has not started yet."""
        self._reports = Reports(service, nodes, followed, launch)
        self._has_begun = False

    def route(self, key: str) -> Route:
        """Returns whether this instance serves a key, or else where the request goes. It sends no request.

        It raises NoRoute if nobody can serve the key now, if this instance is the primary but may not act as
        such, if the map is older than `max_age`, or if a needed node has no address for the service. Let your
        client retry then. It raises Closed once the client is closed, and Forked in the child of a fork.
        """
        if self._calls.closed:  # The map is no longer followed.
            raise Closed()
        return self._reports.router.route(key)

    def _begin(self) -> None:
        # Also if it has not started yet: all children would be one run, and each would have its own data.
        self._reports.process.require("this Shard")
        if self._has_begun:
            raise RuntimeError("a Shard starts once: make another one")
        if self._reports.router.is_closed:
            raise Closed()
        self._has_begun = True


class Shard(ShardView):
    """This program's instance of a sharded service, which a client's `shard` returns.

    Use it in a `with` statement, or call `start` and `close`. In between, a background thread reports to the
    node at the client's first address, and each call of a callback has a thread of its own. A shard can start
    only once. It is thread-safe.

    After a fork, the shard stays with the parent. In the child, `close` does nothing, and the other methods
    raise Forked.
    """

    _calls: Calls

    def __init__(
        self,
        calls: Calls,
        nodes: Nodes,
        followed: FollowedMap,
        service: str,
        callbacks: Mapping[str, Callable[..., object]],
        on_start: Callable[[Shard], None],
    ) -> None:
        """Initializes a shard that has not started yet. Programs call a client's `shard` instead."""
        require_blocking(callbacks)
        super().__init__(service, nodes, followed, self._launch)
        self._calls, self._callbacks, self._on_start = calls, callbacks, on_start
        self._ended: threading.Event | None = None  # It exists once the reports have begun.

    def start(self) -> None:
        """Announces this instance, and returns once the cluster has admitted it.

        Your server must already be listening, because other instances may copy from it at once. Without a
        quorum, the call returns after 4 seconds anyway, and no route is local until the admission. If the
        call fails or is interrupted, the shard is closed.

        Raises:
            Unreachable: The node at the first address did not respond within the client's timeout.
            Closed: The client or the shard is closed.
            ClusterKitError: The node has refused the program, for example because the token lacks a
                permission or the cluster has `handoff = safe`.
            RuntimeError: This shard has already tried to start.
        """
        self._begin()
        try:
            self._on_start(self)
            node_id = self._calls.run(self._reports.read_node_id())
            self._calls.follow(self._reports.followed)
            self._reports.router.node_id = node_id
            Daemon(self._live, "clusterkit-shard").start()
            self._calls.run(self._reports.await_admission())
        except BaseException:
            self.close()
            raise

    def close(self) -> None:
        """Lets the other owners take over, and waits until all callbacks have returned.

        No route is local any more, and the running calls are canceled. Keep your server running until the
        call returns. It raises no ClusterKitError: a failed sign-off goes to the logger `clusterkit`.

        If the caller is one of the shard's callbacks, or is interrupted, the closing continues in the
        background.
        """
        if not self._reports.process.is_current:
            return
        self._reports.close()
        if self._ended is not None and not self._reports.table.is_caller_a_callback:
            self._ended.wait()

    @property
    def _has_ended(self) -> bool:
        return self._reports.router.is_closed and (self._ended is None or self._ended.is_set())

    def _live(self) -> None:
        # This precedes the first look at is_closed, so close() either waits or prevents all reports.
        ended = self._ended = threading.Event()
        calls = Calls(self._calls.access)  # The sign-off needs a connection while the client is closing.
        try:
            calls.run(self._reports.duty.guard(self._reports.live()))
        finally:
            calls.close()
            ended.set()

    def _launch(self, call: ListedCall) -> Callable[[], object]:
        canceled = threading.Event()
        name = f"clusterkit-{call.callback}"
        Daemon(lambda: self._run(call, canceled), name).start()
        return canceled.set

    def _run(self, call: ListedCall, canceled: threading.Event) -> None:
        current_call.set(call)
        failure: BaseException | None = None
        try:
            require_finished(self._callbacks[call.callback](*call.arguments, canceled))
        except BaseException as error:  # Even after sys.exit(), the copy is not complete.
            failure = error
        if self._reports.process.is_current:  # The callback may have forked.
            self._reports.table.end(call, failure)

    def __enter__(self) -> Shard:
        """Starts the shard and returns it. It raises ClusterKitError if the start fails."""
        self.start()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        """Closes the shard, and waits until all callbacks have returned."""
        self.close()
