"""Decides where the request for a key goes, from the cached map and the leases. It does no I/O."""

from __future__ import annotations

from dataclasses import InitVar, dataclass

from clusterkit.clock import lease_clock
from clusterkit.cluster_map import ClusterMap, Node
from clusterkit.errors import NoRoute
from clusterkit.followed_map import STALE_MAP, FollowedMap
from clusterkit.forks import Process
from clusterkit.moves.admission import Admission
from clusterkit.primary_lease import LeaseEnds

__all__ = ["Route"]

_GONE = ("down", "left")
_QUICK_WRITE = 0.5  # The cluster lets a write of this many seconds finish before it relies on a new owner.


@dataclass(frozen=True)
class Route:
    """Where the request for a key goes, and who must confirm a write. A shard's `route` returns it.

    Attributes:
        partition: The name of the key's partition, such as `partition-7`.
        epoch: The fencing token, which increases with every change of the partition's owners.
        is_local: Whether this instance is the primary, and may act as such now.
        primary: The address of the primary's service, where the request goes unless the route is local. In a
            local route, it may be empty.
        replicas: The addresses of the services that must all confirm a write. It is empty unless the route is
            local.
    """

    partition: str
    epoch: int
    is_local: bool
    primary: str
    replicas: tuple[str, ...]
    origin: InitVar[tuple[Router, str, float]]

    def __post_init__(self, origin: tuple[Router, str, float]) -> None:
        """Keeps the router, the key and the time of the route. They are no field, so asdict() omits them."""
        vars(self)["_origin"] = origin

    def confirm(self) -> None:
        """Checks the route after all owners have stored a write, and before you acknowledge that.

        It sends no request. It raises NoRoute unless the route is local, and is less than half a second old
        or still the same. The write must then be repeated, because a new owner may lack it.
        """
        router, key, made_at = vars(self)["_origin"]
        router.confirm(self, key, made_at)


class Router:
    """Computes the routes of one shard. Any thread may call route(), while the shard sets the attributes."""

    def __init__(self, service: str, followed: FollowedMap, process: Process) -> None:
        self._service, self._followed, self._process = service, followed, process
        self.node_id: str | None = None  # It is set once the first map has been read.
        self.admission: Admission | None = None
        self.is_closed = False

    def route(self, key: str) -> Route:
        """Returns the route of a key, or raises NoRoute or Forked."""
        self._process.require("this Shard")
        if self.node_id is None:
            raise NoRoute("the shard has not started")
        followed = self._followed
        if followed.age.is_stale:
            raise NoRoute(STALE_MAP)
        # The map is read last, because a renewal says nothing about an earlier map.
        now, admission, lease_ends = lease_clock(), self.admission, followed.lease.ends
        known = followed.known
        partition = known.partition_of(key)
        name, epoch, primary = partition["id"], partition["epoch"], known.nodes.get(partition["primary_node"])
        if primary is None or primary.status in _GONE or partition["state"] == "offline":
            raise NoRoute(f"{name} has no live primary; its state is {partition['state']}")
        if primary.id != self.node_id:
            return Route(name, epoch, False, self._address_of(primary), (), (self, key, now))
        if obstacle := self._obstacle(primary, admission, lease_ends, known):
            raise NoRoute(f"{primary.id} is the primary of {name}, but {obstacle}")
        ids = partition["replica_nodes"]
        listed = [known.nodes.get(id) for id in ids if id not in known.without_data_hook]
        replicas = tuple([self._address_of(node) for node in listed if node and node.status not in _GONE])
        own_address = primary.services.get(self._service, "")
        return Route(name, epoch, True, own_address, replicas, (self, key, now))

    def confirm(self, route: Route, key: str, made_at: float) -> None:
        """Raises NoRoute if a new owner may lack a write that has followed the route."""
        self._process.require("this Shard")
        if not route.is_local:
            raise NoRoute(f"this instance is not the primary of {route.partition}")
        if lease_clock() - made_at < _QUICK_WRITE:
            return
        now = self.route(key)
        if not now.is_local or (now.epoch, set(now.replicas)) != (route.epoch, set(route.replicas)):
            raise NoRoute(f"the owners of {route.partition} have changed during the write")

    def _obstacle(self, own: Node, admission: Admission | None, ends: LeaseEnds, known: ClusterMap) -> str:
        """Returns why this instance may not act as a primary now, or an empty text if it may."""
        if self.is_closed:
            return "the shard is closed"
        if admission is None:
            return "the cluster has not admitted this instance yet"
        needs_leases = not self._followed.age.allows_stale_primary
        if not (admission.lets_lead(known) if needs_leases else admission.lets_serve(known)):
            return "the partition map is older than the admission of this instance"
        now = lease_clock()
        if needs_leases and now >= admission.lease_end:
            return "the node has not renewed the lease of this instance"
        if needs_leases and now >= ends.of(own.id):
            return "no quorum confirms that it still is"
        return ""

    def _address_of(self, node: Node) -> str:
        service = self._service
        if address := node.services.get(service):
            return address
        raise NoRoute(
            f"{node.id} has no address for the service {service}: add [service.{service}] to its "
            f"configuration, or register the service and set rebalance.follow = {service}"
        )
