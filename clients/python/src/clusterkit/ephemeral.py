"""Keys that exist only while this program runs, like the keys of an etcd lease."""

from __future__ import annotations

from collections.abc import Callable
from typing import Generic, TypeVar

from clusterkit.calls import Calls
from clusterkit.errors import ClusterKitError, Outcome
from clusterkit.messages import duration_text
from clusterkit.nodes import Nodes
from clusterkit.plans import Plan
from clusterkit.session import Session, refuse_zero_ttl
from clusterkit.values import Values

CallsT = TypeVar("CallsT")


class EphemeralPlans:
    """The plans that both clients share. After a fork the session stays with the parent."""

    def __init__(self, nodes: Nodes, ttl: float, on_lost: Callable[[], object] | None) -> None:
        duration_text("ttl", ttl)  # This refuses a wrong type or range.
        refuse_zero_ttl(ttl, "1 to 172800 seconds")
        self._nodes, self._session = nodes, Session(nodes, ttl, on_lost, "keys")
        self._is_closed = False

    @property
    def alive(self) -> bool:
        """Whether this process still keeps the session."""
        return not self._is_closed and self._session.process.is_current and self._session.is_alive

    def create(self, name: str) -> Plan[None]:
        """Creates the session, or raises ClusterKitError."""
        return self._session.create(name, self._nodes.timeout)

    def set(self, key: str, data: bytes | str) -> Plan[int]:
        """Writes a key under the session and returns its version, or raises ClusterKitError."""
        self._session.process.require("this session")
        if not self.alive:
            raise ClusterKitError("no_session", "the session has ended: create another", Outcome.NOT_APPLIED)
        return Values(self._nodes).acquire(key, data, self._session.id)

    def close(self) -> Plan[None]:
        """Tries briefly to delete the session, unless it is closed already."""
        if not self._is_closed and self._session.process.is_current:
            self._is_closed = True
            yield from self._session.end()


class EphemeralBase(Generic[CallsT]):
    """The part of a session that is the same with and without asyncio."""

    def __init__(self, calls: CallsT, plans: EphemeralPlans) -> None:
        self._calls, self._plans = calls, plans

    @property
    def alive(self) -> bool:
        """Whether the session exists. It turns False as soon as the session can no longer be kept."""
        return self._plans.alive


class EphemeralSession(EphemeralBase[Calls]):
    """A session whose keys exist only while this program runs. Client.ephemeral_session() creates it.

    A thread renews the session until it is closed. The object is thread-safe. After a fork, the session stays
    with the parent.
    """

    def set(self, key: str, data: bytes | str) -> int:
        """Writes a key, binds it to the session, and returns its version.

        Empty data keeps an existing value. It raises ClusterKitError, with the code `locked` if another
        session has the key, and `no_session` if this one has ended.
        """
        return self._calls.run(self._plans.set(key, data))

    def close(self) -> None:
        """Ends the session, which deletes its keys. A second call does nothing.

        It raises no ClusterKitError: if no node responds within a second, the keys expire after the TTL.
        """
        self._calls.run(self._plans.close())

    def __enter__(self) -> EphemeralSession:
        """Returns the session, which is active already."""
        return self

    def __exit__(self, *_: object) -> None:
        """Ends the session, which deletes its keys."""
        self.close()
