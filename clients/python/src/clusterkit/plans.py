"""What the blocking client and the asyncio client share: plans.

A plan is a generator that does no input or output itself. It yields steps, and is sent the result of each, or
has its exception raised. calls.py takes the steps on threads, and aio/calls.py on an event loop.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from dataclasses import dataclass
from typing import Any, Protocol, TypeAlias, TypeVar

from clusterkit.addresses import Address
from clusterkit.messages import Request

T = TypeVar("T")


@dataclass(frozen=True)
class Ask:
    """One request. Gives the Answer. Raises NoAnswer, and Closed if nothing was sent for that reason."""

    address: Address
    request: Request
    timeout: float


@dataclass(frozen=True)
class Pause:
    """Ends early when the client is closed."""

    seconds: float


@dataclass(frozen=True)
class Start:
    """Runs another plan beside this one. Gives a function that ends each Sleep of that plan from then on."""

    plan: Plan[None]
    name: str


@dataclass(frozen=True)
class Sleep:
    """For a plan that was started. May raise Closed."""

    seconds: float


@dataclass(frozen=True)
class Call:
    """Gives what a function returns. On an event loop the result is awaited if it can be."""

    function: Callable[[], object]


Step: TypeAlias = Ask | Pause | Start | Sleep | Call
Plan: TypeAlias = Generator[Step, Any, T]


class Followed(Protocol):
    """A map that is read once in each process, and then kept fresh."""

    def read(self) -> Plan[None]:
        """Raises ClusterKitError."""

    def keep_up(self) -> Plan[None]:
        """Until the client is closed."""
