"""Plans, which hold the protocol logic that the blocking client and the asyncio client share.

A plan is a generator that does no I/O itself. It yields steps, and receives the result or the exception of
each. calls.py runs the steps on threads, and aio/calls.py runs them on an event loop.
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, TypeAlias, TypeVar

from clusterkit.addresses import Address
from clusterkit.forks import PerProcess
from clusterkit.messages import Request

if TYPE_CHECKING:
    from clusterkit.background.duty import Duty

T = TypeVar("T")
Y = TypeVar("Y")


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
    """A step that runs another plan in the background, where it goes before the reports of registrations.

    It results in a function that ends the current and all later Sleep steps of that plan.
    """

    plan: Plan[None]
    name: str
    duty: Duty


@dataclass(frozen=True)
class Sleep:
    """A step that makes a background plan wait for a time, or until it is woken. It may raise Closed."""

    until: float  # This is a time of lease_clock(), so a suspend counts.
    slack: float = 0.0  # The plan may continue this many seconds late, if that saves a thread.


@dataclass(frozen=True)
class AfterClose:
    """A step that runs a short plan over new connections, although the client is closed."""

    plan: Plan[None]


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

    @contextmanager
    def listening(self, wake: Callable[[], object]) -> Iterator[None]:
        """Calls `wake` at each notification during the block."""
        listeners = self.listeners.get()
        try:
            listeners.add(wake)
            yield
        finally:
            listeners.discard(wake)


class Flag(Signal):
    """A signal for something that happens once."""

    _is_set = False

    def is_set(self) -> bool:
        """Returns whether set() was called."""
        return self._is_set

    def set(self) -> None:
        """Sets the flag, and wakes all waiting plans of this process."""
        self._is_set = True
        self.notify()


@dataclass(frozen=True)
class Until:
    """A step that waits for a signal, unless `is_met` returns True.

    The step listens before it tests the condition, so it misses no signal. None waits without a limit.
    """

    signal: Signal
    is_met: Callable[[], bool]
    seconds: float | None


Step: TypeAlias = Ask | ReadToken | Pause | Start | Sleep | AfterClose | Call | Until
Plan: TypeAlias = Generator[Step, Any, T]


def intercept(plan: Plan[T], take: Callable[[Step], Generator[Y, Any, object]]) -> Generator[Y, Any, T]:
    """Runs a plan, and replaces each of its steps by what `take` yields and returns for that step."""
    try:
        step = next(plan)
        while True:
            try:
                result = yield from take(step)
            except GeneratorExit:
                plan.close()
                raise
            except BaseException as error:
                step = plan.throw(error)
            else:
                step = plan.send(result)
    except StopIteration as end:
        returned: T = end.value
        return returned


@dataclass(frozen=True)
class Background:
    """Controls a plan that runs in the background.

    `wake` ends its Sleep steps. `stop` does the same, and also cancels a task. A thread cannot be cancelled,
    so the plan must check for itself whether it is still needed.
    """

    wake: Callable[[], object]
    stop: Callable[[], object]
    is_running: Callable[[], bool]


Spawn: TypeAlias = Callable[[Plan[None], str, "Duty"], Background]
