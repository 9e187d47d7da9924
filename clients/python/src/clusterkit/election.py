"""Leader election, built on the lock of a key whose value names the leader."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from urllib.parse import urlencode

from clusterkit.blocks import preserving
from clusterkit.calls import Calls
from clusterkit.errors import ClusterKitError, Outcome
from clusterkit.identity import ANY
from clusterkit.lock import LockBase, new_terms
from clusterkit.nodes import Nodes
from clusterkit.observer import Leader, Observer, ObserverPlans, read_leader, read_locked_key
from clusterkit.plans import Plan
from clusterkit.releases import Release
from clusterkit.retrying import SHORT_PAUSE
from clusterkit.session import Session
from clusterkit.term import LockOptions, Term, deadline_after
from clusterkit.turns import Turns


class LeaderTerm(Term):
    """A term whose key exists only while it lasts, so that a watch sees its end."""

    _purpose = "election"

    def __init__(
        self, options: LockOptions, value: bytes | str, on_lost: Callable[[], object] | None
    ) -> None:
        super().__init__(options, on_lost)
        if not isinstance(value, bytes | str):
            raise TypeError(f"value {value!r}: expected str or bytes")
        if not value:  # The cluster would keep the key's former value.
            raise ValueError(f"value {value!r}: expected at least one byte, such as the own address")
        self._value = value.encode() if isinstance(value, str) else value

    def make_way(self) -> Plan[None]:
        """Resigns from a lost term before the next campaign."""
        return self.release()

    def _end_after_loss(self, release: Release) -> Plan[None]:
        """Skips the lock delay, because a leader resigns only when its work has stopped."""
        return release.briefly()

    def _find_token(self, session: Session, timeout: float) -> Plan[int]:
        """Returns the fencing token that the session may hold, or 0 if it holds none."""
        if session.may_wait:
            return (yield from self._end_wait(session, timeout))
        if session.lock_index and self._nodes.identity.id not in (None, ANY):
            return session.lock_index
        # An acquisition may have succeeded unnoticed. And if the requests name no cluster, they may reach one
        # that was bootstrapped again, and has given the same fencing token to another leader.
        try:
            response = yield from read_locked_key(self._options, timeout)
        except ClusterKitError as error:
            error.outcome = Outcome.NOT_APPLIED
            raise
        if response is None or response.headers.get("x-clusterkit-lock-session") != session.id:
            return 0
        return response.number("x-clusterkit-lock-index")

    def _free(self, session: Session, timeout: float) -> Plan[object]:
        deadline = deadline_after(timeout)
        if not (token := (yield from self._find_token(session, timeout))):
            return None
        fence = {"lock": self._options.key, "lock_index": token}
        target, left = f"{self._options.target}?{urlencode(fence)}", self._timeout_until(deadline)
        try:
            yield from self._nodes.change("DELETE", target, timeout=left, max_pause=SHORT_PAUSE)
        except ClusterKitError as error:
            if error.code not in ("fenced", "not_found"):  # These mean that the term is over already.
                raise
        return None


class ElectionBase(LockBase):
    """The part of an election that is the same with and without asyncio."""

    def __init__(self, nodes: Nodes, key: str, ttl: float, name: str) -> None:
        self._terms = new_terms(nodes, key, ttl, name)
        super().__init__(self._terms)
        self._options = self._terms.options

    @property
    def leads(self) -> bool:
        """Whether this candidate leads. It turns False as soon as the leadership can no longer be kept."""
        return self._terms.latest.held

    def _require_over(self) -> None:
        if self.leads:
            raise RuntimeError(f"this Election leads '{self._options.key}' already: resign before a campaign")


class Election(ElectionBase):
    """Elects one leader among the programs that campaign on a key. Client.election() creates it.

    The leader holds the key's lock, and the key has the leader's value. After `ttl` seconds without a
    renewal, the key is deleted, and another candidate can lead one `ttl` later. If the renewals fail,
    `on_lost` is called on another thread while a third of `ttl` is left. A paused leader may not notice a
    loss, so pass the election as the `fence` of your writes. Candidates lead in order of arrival.

    The object is one candidate: any thread may campaign, use its fence or resign. So threads that compete
    through campaign() need an Election each. The `leading` blocks of different threads exclude each other: a
    thread waits until the other has left its block, even if the leadership was lost meanwhile.

    After a fork, the parent keeps the leadership, and the child may campaign like any other program.
    """

    def __init__(
        self, calls: Calls, nodes: Nodes, key: str, ttl: float, name: str, on_lost: Callable[[], None] | None
    ) -> None:
        super().__init__(nodes, key, ttl, name)
        self._calls, self._on_lost, self._turns = calls, on_lost, Turns(calls)

    def campaign(self, value: bytes | str, timeout: float | None = None) -> bool:
        """Waits to become the leader with `value`, and returns False if others lead for `timeout` seconds.

        Without a timeout, it waits indefinitely. It also waits through an outage, and raises that
        ClusterKitError only when the timeout is over. Other errors, such as `forbidden`, are raised at once.
        It raises ValueError for an empty value, and RuntimeError if this Election leads already, or if the
        campaign of another thread wins meanwhile.

        After a loss it resigns first, so call it only when the former leader's work has stopped.
        """
        deadline, term = deadline_after(timeout), LeaderTerm(self._options, value, self._on_lost)
        with self._turns.acquisition(deadline) as is_admitted:
            self._require_over()
            return is_admitted and self._calls.contend(self._terms.begin(term, deadline))

    def resign(self) -> None:
        """Gives up the leadership and deletes the key, so that another candidate can lead at once.

        It is no error if this candidate does not lead, and it does not end a campaign that is still waiting.
        It raises ClusterKitError if the cluster refuses or does not respond to a leader in time. After an
        outage or a loss, the client retries in the background until it is closed. A second call waits for
        the first.
        """
        self._turns.release(self._terms.latest)

    @contextmanager
    def leading(self, value: bytes | str) -> Iterator[Election]:
        """Returns a context manager that campaigns without a timeout, and resigns at the end of its block.

        Check `leads` in the block, because a loss does not interrupt it. Entering raises ValueError for an
        empty value, and RuntimeError if this Election leads already, unless that is in the block of another
        thread, for which it waits. Both ends may raise ClusterKitError.

        If the block raises an exception, that one propagates, and a failed resignation is only logged.
        """
        self._turns.enter(lambda: self.campaign(value))
        try:
            yield self
        except BaseException as error:
            with preserving(error, f"the resignation from {self._options.key!r}"):
                self._turns.exit(self.resign)
            raise
        self._turns.exit(self.resign)

    def leader(self) -> Leader | None:
        """Returns the current leader, or None if nobody leads.

        The read is linearizable, so it raises ClusterKitError if the cluster has no quorum.
        """
        return self._calls.run(read_leader(self._options))

    def observe(self) -> Observer:
        """Returns an iterable of the current leader and each later one, with None while nobody leads.

        It raises ClusterKitError if the key cannot be watched. An observer need not be a candidate.
        """
        plans = ObserverPlans(self._options)
        self._calls.run(plans.begin())
        return Observer(self._calls, plans)
