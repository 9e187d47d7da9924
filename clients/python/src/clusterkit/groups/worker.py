"""A process that holds partitions of a group."""

from __future__ import annotations

from collections.abc import Callable
from types import TracebackType

from clusterkit.calls import Calls
from clusterkit.errors import Closed, ClusterKitError, Unreachable
from clusterkit.groups.callbacks import UserFunctions
from clusterkit.groups.grant import Grant
from clusterkit.groups.renewals import Renewals
from clusterkit.groups.requests import Run, duration_text


class Worker:
    """One run of a worker, from join() to leave(). Thread-safe. Client.worker() makes one."""

    def __init__(
        self,
        calls: Calls,
        run: Run,
        stop_time: float | None,
        functions: UserFunctions,
        on_join: Callable[[Worker], None],
    ) -> None:
        stop_time = run.ttl / 5 if stop_time is None else stop_time
        duration_text("stop_time", stop_time)
        if stop_time > run.ttl / 3:
            raise ValueError(f"stop_time {stop_time!r}: allowed is 0 to a third of ttl, {run.ttl / 3:g}")
        self.group, self.id = run.group, run.id
        self._calls, self._on_join = calls, on_join
        self._renewals = Renewals(calls.apart(), run, stop_time, functions)
        self._has_begun = False

    @property
    def problem(self) -> ClusterKitError | None:
        """Why the last request has failed. None after a success."""
        return self._renewals.problem

    @property
    def has_left(self) -> bool:
        return self._renewals.left.is_set()

    def grants(self) -> dict[str, Grant]:
        """Those that are held now, by partition."""
        return {grant.partition: grant for grant in self._renewals.callbacks.grants() if grant.held}

    def holds(self, partition: str) -> bool:
        grant = self._renewals.callbacks.grant(partition)
        return grant is not None and grant.held

    def join(self) -> None:
        """Raises what waiting cannot mend, and Unreachable when no node answers within the client's timeout.

        After any other refusal it returns at that timeout, and the worker goes on asking: see `problem`.
        """
        if self._has_begun:
            raise RuntimeError("a Worker joins once: make another one")
        if self._calls.connections.closed:
            raise Closed()
        self._has_begun = True
        self._renewals.start()
        try:
            self._on_join(self)
            self._await_decision()
        except BaseException:
            self.leave()
            raise

    def wait(self, timeout: float | None = None) -> bool:
        """Until the worker has left. False: it still works after `timeout` seconds."""
        has_left = self._renewals.left.wait(timeout)
        if has_left and self._renewals.failure is not None:
            raise self._renewals.failure
        return has_left

    def leave(self, timeout: float | None = None) -> bool:
        """Stops all work, hands each partition over when its `lost` has returned, and leaves the group.

        False: the leave goes on, because `timeout` seconds are over or because a callback is the caller.
        """
        if not self._has_begun:
            return True
        self._renewals.leave()
        return self._renewals.left.wait(0 if self._renewals.callbacks.threads.is_current else timeout)

    def __enter__(self) -> Worker:
        self.join()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.leave()
        if error is None:
            self.wait(0)

    def _await_decision(self) -> None:
        renewals = self._renewals
        is_decided = renewals.decided.wait(self._calls.timeout)
        if not is_decided and not renewals.was_answered:
            raise self.problem or Unreachable("no address answered")
        renewals.reports = True
        if renewals.failure is not None:
            raise renewals.failure
        if self._calls.connections.closed:
            raise Closed()
        if not is_decided and (problem := self.problem) is not None:
            message = f"it has not joined yet, and goes on asking: {problem}"
            renewals.callbacks.report(ClusterKitError(problem.code, message))
