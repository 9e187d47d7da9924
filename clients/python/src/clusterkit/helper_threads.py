"""Runs calls that no timeout can interrupt, such as name lookups, so that their callers can stop waiting."""

from __future__ import annotations

import socket
import time
from collections.abc import Callable, Hashable
from concurrent.futures import Future
from functools import partial
from typing import Any, Generic, TypeVar

from clusterkit.addresses import Address
from clusterkit.forks import Daemon, PerProcess

T = TypeVar("T")

Places = list[tuple[int, Any]]  # Each has an address family and a socket address.

_MAX_LOOKUP_AGE = 30.0  # Seconds.


class HelperCall(Generic[T]):
    """One call on a helper thread. Wait for `future`, and then use take()."""

    def __init__(self) -> None:
        self.future: Future[T] = Future()
        self.future.set_running_or_notify_cancel()  # One waiter cannot cancel it for the others.
        self.is_taken = False
        self.ended_at = 0.0

    def take(self) -> T:
        """Returns the result of the finished call, or raises its exception."""
        self.is_taken = True
        return self.future.result()

    def run(self, function: Callable[[], T]) -> None:
        """Calls the function, and publishes its result."""
        try:
            result = function()
        except Exception as error:
            self.future.set_exception(error)
        else:
            self.ended_at = time.monotonic()
            self.future.set_result(result)


class HelperThreads(Generic[T]):
    """Runs at most one call per key at a time, so calls that hang do not pile up. It is thread-safe.

    A result that came too late for its callers is kept for `max_age` seconds. Without that, a call that
    always takes longer than their timeout would never succeed.
    """

    def __init__(self, name: str, max_age: float = 0.0) -> None:
        self._name, self._max_age = name, max_age
        self._calls: PerProcess[dict[Hashable, HelperCall[T]]] = PerProcess(dict)

    def start(self, key: Hashable, function: Callable[[], T]) -> HelperCall[T]:
        """Returns the call for `key` that is in progress or whose result is kept, or else starts one."""
        calls = self._calls.get()
        call = calls.get(key)
        if call is not None and (not call.future.done() or self._is_kept(call)):
            return call
        call = HelperCall()
        try:
            Daemon(partial(call.run, function), self._name).start()
        except RuntimeError:  # The interpreter is exiting, or the system has no thread left.
            call.run(function)
        calls[key] = call
        return call

    def _is_kept(self, call: HelperCall[T]) -> bool:
        is_unused = not call.is_taken and call.future.exception() is None
        return is_unused and time.monotonic() - call.ended_at < self._max_age


class Resolver:
    """Finds the socket addresses of servers. It is thread-safe."""

    def __init__(self) -> None:
        self._threads: HelperThreads[Places] = HelperThreads("clusterkit-lookup", _MAX_LOOKUP_AGE)

    def look_up(self, address: Address) -> HelperCall[Places]:
        """Returns the lookup, which fails with OSError. That of an IP address has finished already."""
        numeric: HelperCall[Places] = HelperCall()
        numeric.run(partial(_places_of, address, socket.AI_NUMERICHOST))
        if numeric.future.exception() is None:
            return numeric
        return self._threads.start(address.server, partial(_places_of, address, 0))


def _places_of(address: Address, flags: int) -> Places:
    # The type is positional, because eventlet has another name for that parameter.
    found = socket.getaddrinfo(address.host, address.port, socket.AF_UNSPEC, socket.SOCK_STREAM, flags=flags)
    return [(family, place) for family, _, _, _, place in found]
