"""Services that programs find by name: this program registers itself, and finds others."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from types import TracebackType

from clusterkit.access import Access
from clusterkit.calls import Calls
from clusterkit.discovery.health import Health
from clusterkit.discovery.owned import Owned
from clusterkit.discovery.registration import Registration, RegistrationPlans
from clusterkit.discovery.requests import Checks, Definition, Service, ServicePlans, Status
from clusterkit.discovery.service_watch import ServiceWatch, ServiceWatchPlans
from clusterkit.options import WithOptions

__all__ = ["Checks", "Health", "Service", "ServicePlans", "Services", "Status"]


class Services(WithOptions):
    """Registers instances of services, and finds those of other programs.

    The first of `addresses` is the node next to this program. It owns the instances and runs their checks.
    The other addresses are used to find services, and for cluster-wide instances.

    It is thread-safe. A request that fails raises ClusterKitError, after `timeout` seconds at the latest.
    """

    def _prepare(self, access: Access) -> None:
        self._calls, self._plans = Calls(access), ServicePlans(self._nodes)
        # The name is mangled, because programs have subclasses with private names.
        self._owned = Owned(self._nodes.timeout)

    def register(
        self,
        name: str,
        *,
        id: str | None = None,
        address: str = "",
        port: int = 0,
        tags: str | Sequence[str] = (),
        meta: Mapping[str, str] | None = None,
        checks: Checks = (),
        cluster_wide: bool = False,
        ttl: float = 15.0,
        deregister_after: float | None = None,
        health: Callable[[], Health] | None = None,
    ) -> Registration:
        """Registers an instance, and returns a Registration that keeps it alive until it is closed.

        `id` defaults to the name, and `address` to the node's host. With `cluster_wide`, the instance needs
        an `address`, has the default ID `NAME@ADDRESS:PORT`, uses all of the client's addresses, and outlives
        its node. But if it has a check other than a TTL check, only the first address registers it, because
        that node runs the check.

        Besides any `checks`, the instance gets the TTL check `heartbeat:ID@ADDRESS:PORT`. It turns critical
        after `ttl` seconds without a report, and is removed once it has been critical for `deregister_after`
        seconds.

        `health` is called before each report, first on the caller's thread and then on another one.
        It returns True, False, "passing", "warning" or "critical", alone or in a tuple with a note, of which
        2 KiB are sent. Any other result or an exception is reported as critical, and is logged to the logger
        `clusterkit` once per change. Without `health`, the instance is passing.

        It raises ClusterKitError if the first registration fails, and ValueError or TypeError for an invalid
        `id`, `ttl`, `deregister_after` or `health`.
        """
        definition = Definition(name, id, address, port, tags, meta, checks, cluster_wide)
        plans = RegistrationPlans(self._plans, definition, ttl, deregister_after, health)
        self._owned.adopt(plans)
        self._calls.run(plans.open(self._calls.spawn))
        return Registration(self._calls, plans)

    def watch(self, name: str, *, tags: str | Sequence[str] = ()) -> ServiceWatch:
        """Returns a list of a service's passing instances that stays up to date until it is closed.

        The list has only instances with all of the `tags`. It raises ClusterKitError if the first read fails.
        """
        plans = ServiceWatchPlans(self._nodes, name, tags, self._calls.spawn)
        self._calls.run(plans.open())
        self._owned.adopt(plans)
        return ServiceWatch(self._calls, plans)

    def add(
        self,
        name: str,
        *,
        id: str | None = None,
        address: str = "",
        port: int = 0,
        tags: str | Sequence[str] = (),
        meta: Mapping[str, str] | None = None,
        checks: Checks = (),
        cluster_wide: bool = False,
    ) -> None:
        """Registers an instance once, or replaces the one with this `id`, which defaults to the name.

        `checks` are those of the HTTP API: `{"http": "http://127.0.0.1:9000/health", "interval": "5s"}`,
        `{"tcp": "127.0.0.1:9000"}`, `{"grpc": "127.0.0.1:9000/orders", "failures_before_critical": 3}`, or
        `{"ttl": "30s"}` for an instance that calls report() at least this often.

        With `cluster_wide`, the ID is unique in the cluster, and the instance needs an `address`. This call,
        and later reports and removals of that ID, then use all of the client's addresses. But an instance
        with a check other than a TTL check is registered only at the first one, whose node runs the check.
        The default ID is then `NAME@ADDRESS:PORT`, and later calls without an `id` mean this instance.

        It raises ClusterKitError, for example with the code `conflict` if another service has the ID.
        """
        definition = Definition(name, id, address, port, tags, meta, checks, cluster_wide)
        self._calls.run(self._plans.add(definition))

    def remove(self, name: str, *, id: str | None = None) -> bool:
        """Deregisters an instance, and returns False if it did not exist.

        It raises ClusterKitError if the request fails. An open Registration registers its instance again.
        """
        return self._calls.run(self._plans.remove(name, id))

    def report(self, name: str, status: Status = "passing", note: str = "", *, id: str | None = None) -> None:
        """Reports a status to the only TTL check of an instance, with `note` as the check's output.

        At most 2 KiB of the note are sent. It raises ValueError for an unknown status, and ClusterKitError if
        the request fails. The code `not_found` means that the instance must be registered again.
        """
        self._calls.run(self._plans.report(name, status, note, id))

    def find(self, name: str, *, tags: str | Sequence[str] = (), passing: bool = True) -> list[Service]:
        """Returns the passing instances of a service that have all of the `tags`, ordered by node and ID.

        With `passing=False`, it also returns unhealthy ones. It raises ClusterKitError if the request fails.
        """
        return self._calls.run(self._plans.find(name, tags, passing))

    def close(self) -> None:
        """Closes the client with its registrations and watches. Calls that are in progress then fail.

        It raises no ClusterKitError. A deregistration that fails is logged to the logger `clusterkit`.
        """
        try:
            self._calls.run(self._owned.close())
        finally:
            self._calls.close()

    def __enter__(self) -> Services:
        """Returns the client."""
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        """Closes the client with its registrations and watches."""
        self.close()
