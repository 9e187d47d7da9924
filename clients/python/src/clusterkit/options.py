"""The options that all clients take."""

from __future__ import annotations

import ssl
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence

from clusterkit.access import Access, File
from clusterkit.addresses import checked_address, with_shared_tls
from clusterkit.identity import Identity
from clusterkit.map_age import MapAge
from clusterkit.nodes import Nodes


def listed(texts: str | Sequence[str]) -> list[str]:
    return [texts] if isinstance(texts, str) else list(texts)


class WithOptions(ABC):
    def __init__(
        self,
        addresses: str | Sequence[str],
        timeout: float = 10.0,
        *,
        token: str | None = None,
        token_file: File | None = None,
        authorities: File | None = None,
        certificate: File | None = None,
        key: File | None = None,
        context: ssl.SSLContext | None = None,
        cluster_id: str | None = None,
        follow_members: bool = False,
        max_age: float | None = None,
        on_stale: Callable[[bool], object] | None = None,
    ) -> None:
        """`addresses` are HOST:PORT or http(s)://HOST[:PORT][/PATH] of one or more nodes.

        The first one is asked until it fails, then the next. `token`, or the one in `token_file`, says who
        asks. The other files are PEM: `authorities` may sign the nodes' certificates (else the system's may),
        `certificate` and `key` are the client's own. A `context` stands in place of these three.

        The client keeps to the cluster `cluster_id`, by default the first one that responds; nodes of others
        refuse it with `wrong_cluster`. With "any" it uses whichever cluster is at its addresses. With
        `follow_members` it also uses the addresses that the members advertise, and so outlives its nodes.

        `max_age` limits the age of a Client's partition map; 2 seconds are recommended. While the map may lag
        behind the cluster by more, owners() raises `stale_map`. That happens when the client or all its nodes
        are cut off, and when the cluster has no quorum. From the first owners() on, another thread or task
        calls `on_stale(True)` when that begins, and `on_stale(False)` when it ends.
        """
        checked = [checked_address(address) for address in listed(addresses)]
        if not checked:
            raise ValueError("a client needs the address of a node")
        access = Access(
            token=token,
            token_file=token_file,
            authorities=authorities,
            certificate=certificate,
            key=key,
            context=context,
        )
        checked = checked if access.uses_tls else with_shared_tls(checked)
        self._nodes = Nodes(checked, timeout, identity=Identity(cluster_id), follow_members=follow_members)
        self._map_age = MapAge(max_age, on_stale)
        self._prepare(access)

    @property
    def cluster_id(self) -> str | None:
        """The id of the client's cluster. Unless it was given, it is None before the first response."""
        return self._nodes.identity.id

    @abstractmethod
    def _prepare(self, access: Access) -> None:
        """Asks nobody."""
