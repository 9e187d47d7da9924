"""Plans, which hold the protocol logic that the blocking client and the asyncio client share.

A plan is a generator that does no I/O itself. It yields steps, and receives the result or the exception of
each. calls.py runs the steps on threads, and aio/calls.py runs them on an event loop.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from dataclasses import dataclass
from typing import Any, Protocol, TypeAlias, TypeVar

from clusterkit.addresses import Address
from clusterkit.forks import PerProcess
from clusterkit.messages import Request

T = TypeVar("T")


@dataclass(frozen=True)
class Ask:
    """A step that sends one request, and results in its Answer.

    It raises NoAnswer if no response arrives, and Closed if the client was closed before anything was sent.
    """

    address: Address
    request: Request
    timeout: float
    # The blocking client may take this many seconds more for a body whose head has arrived in time.
    body_timeout: float = 0.0


@dataclass(frozen=True)
class ReadToken:
    """A step that results in the client's current token. It raises OSError, ValueError or Closed."""

    timeout: float  # The blocking client waits for the disk instead.


@dataclass(frozen=True)
class Pause:
    """A step that waits, and returns early when the client is closed."""

    seconds: float


@dataclass(frozen=True)
class Start:
    """A step that runs another plan in the background.

    It results in a function that ends the current and all later Sleep steps of that plan.
    """

    plan: Plan[None]
    name: str


@dataclass(frozen=True)
class Sleep:
    """A step that makes a background plan wait until it is woken. It may raise Closed."""

    seconds: float


@dataclass(frozen=True)
class Call:
    """A step that calls a function, and results in its return value, which an event loop awaits if it can."""

    function: Callable[[], object]


class Signal:
    """Wakes the plans that wait in an Until step. It is thread-safe."""

    def __init__(self) -> None:
        self.listeners: PerProcess[set[Callable[[], object]]] = PerProcess(set)

    def notify(self) -> None:
        """Wakes all waiting plans of this process."""
        for wake in self.listeners.get().copy():
            wake()


@dataclass(frozen=True)
class Until:
    """A step that waits for a signal, unless `is_met` returns True.

    The step listens before it tests the condition, so it misses no signal. None waits without a limit.
    """

    signal: Signal
    is_met: Callable[[], bool]
    seconds: float | None


Step: TypeAlias = Ask | ReadToken | Pause | Start | Sleep | Call | Until
Plan: TypeAlias = Generator[Step, Any, T]


@dataclass(frozen=True)
class Background:
    """Controls a plan that runs on a thread or task of its own.

    `wake` ends its Sleep steps. `stop` does the same, and also cancels a task. A thread cannot be cancelled,
    so the plan must check for itself whether it is still needed.
    """

    wake: Callable[[], object]
    stop: Callable[[], object]
    is_running: Callable[[], bool]


Spawn: TypeAlias = Callable[[Plan[None], str], Background]


class Followed(Protocol):
    """A map that each process reads once, and then keeps up to date."""

    def read(self) -> Plan[None]:
        """Reads the map, or raises ClusterKitError."""

    def keep_up(self) -> Plan[None]:
        """Applies the map's changes until the client is closed."""
