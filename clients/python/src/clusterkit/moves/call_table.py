"""The calls that the node has listed, from their start until it knows their result. It does no I/O."""

from __future__ import annotations

import logging
import threading
from collections.abc import Callable, Mapping, Sequence
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any

from clusterkit.messages import cut_to_bytes
from clusterkit.plans import Signal

_MAX_ERROR_BYTES = 256

_log = logging.getLogger("clusterkit")


@dataclass(frozen=True)
class ListedCall:
    """One call of a callback, as the node lists it."""

    id: str
    callback: str
    arguments: tuple[str, ...]

    def __str__(self) -> str:
        return f"{self.callback}({', '.join(self.arguments)})"


# The thread or task of a call sets this, and the tasks that it creates inherit it.
current_call: ContextVar[ListedCall | None] = ContextVar("clusterkit_call", default=None)

# This begins a call on its own thread or task, which passes the result to CallTable.end(). It returns the
# function that cancels the call.
Launch = Callable[[ListedCall], Callable[[], object]]


def parse_call(record: Mapping[str, Any]) -> ListedCall:
    """Converts an element of `calls`."""
    source = (record["source"],) if record["callback"] == "merge" else ()
    return ListedCall(record["id"], record["callback"], (record["partition"], *source))


def error_text(error: BaseException) -> str:
    """Returns the first line of an exception, which is never empty."""
    try:
        lines = str(error).strip().splitlines()
    except Exception:  # The exception's own __str__ is faulty, and the call must end nevertheless.
        lines = []
    return cut_to_bytes(": ".join([type(error).__name__, *lines[:1]]), _MAX_ERROR_BYTES)


@dataclass
class _Running:
    call: ListedCall
    cancel: Callable[[], object]
    is_canceled: bool = False


class CallTable:
    """Starts and cancels calls, and keeps their results. It is thread-safe. Each end notifies `ended`."""

    def __init__(self, service: str, launch: Launch, ended: Signal) -> None:
        self._service, self._launch, self._ended = service, launch, ended
        self._mutex = threading.RLock()  # It guards all below. A signal handler may close the shard.
        self._running: dict[str, _Running] = {}
        self._finished: dict[str, dict[str, str]] = {}
        self._is_closed = False
        self.has_news = False  # A call has ended since the last report.

    @property
    def is_idle(self) -> bool:
        """Whether all callbacks have returned."""
        return not self._running

    @property
    def is_caller_a_callback(self) -> bool:
        """Whether the caller runs in one of these calls, and therefore must not wait for them."""
        call = current_call.get()
        running = self._running.get(call.id) if call else None
        return running is not None and running.call is call

    def report(self) -> dict[str, Any]:
        """Returns the fields `running` and `finished` of the next report."""
        with self._mutex:
            self.has_news = False
            return {"running": list(self._running), "finished": list(self._finished.values())}

    def follow(self, report: Mapping[str, Any], listed: Sequence[ListedCall]) -> None:
        """Applies the node's response to `report`, which lists all calls that should be running."""
        with self._mutex:
            for result in report["finished"]:
                del self._finished[result["id"]]
            for id in self._running.keys() - {call.id for call in listed}:
                self._cancel(self._running[id])
            for call in listed:
                if not self._is_closed and call.id not in self._running and call.id not in self._finished:
                    self._start(call)

    def end(self, call: ListedCall, error: BaseException | None) -> None:
        """Records that a callback has returned, or has raised `error`."""
        with self._mutex:
            running = self._running[call.id]
        if error is not None and not running.is_canceled:  # A slow log handler must not hold the lock.
            _log.error("%s of the service %s has failed", call, self._service, exc_info=error)
        result = {"id": call.id} if error is None else {"id": call.id, "error": error_text(error)}
        with self._mutex:
            del self._running[call.id]
            if not running.is_canceled:  # A canceled callback may have returned before it had all data.
                self._finished[call.id] = result
            self.has_news = True
        self._ended.notify()

    def close(self) -> None:
        """Cancels all calls, and starts no further ones."""
        with self._mutex:
            self._is_closed = True
            for running in list(self._running.values()):
                self._cancel(running)

    def _start(self, call: ListedCall) -> None:
        running = self._running[call.id] = _Running(call, lambda: None)
        try:
            running.cancel = self._launch(call)
        except RuntimeError as error:  # The system has refused a thread. The node will list another call.
            self.end(call, error)

    @staticmethod
    def _cancel(running: _Running) -> None:
        if not running.is_canceled:  # A second cancellation would interrupt the cleanup of a task.
            running.is_canceled = True
            running.cancel()
