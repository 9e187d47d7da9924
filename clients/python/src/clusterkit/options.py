"""The options that all clients take."""

from __future__ import annotations

import os
import ssl
from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from typing import Any, Self, TypeVar

from clusterkit.access import Access, File
from clusterkit.addresses import checked_address, with_shared_tls
from clusterkit.environment import options_from
from clusterkit.identity import Identity
from clusterkit.map_age import MapAge
from clusterkit.nodes import Nodes

__all__ = ["WithOptions"]


def listed(texts: str | Sequence[str]) -> list[str]:
    return [texts] if isinstance(texts, str) else list(texts)


class WithOptions(ABC):
    """The constructor and the properties that all clients share."""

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
        allow_stale_primary: bool = False,
        max_age: float | None = None,
        on_stale: Callable[[bool], object] | None = None,
    ) -> None:
        """Creates a client without sending a request.

        Args:
            addresses: One or more nodes, each as HOST:PORT or http(s)://HOST[:PORT][/PATH]. The client uses
                the first one until it fails, and then the next.
            timeout: The time limit of a call in seconds, including its retries.
            token: The token that authenticates the client.
            token_file: A file with the token, in place of `token`. It is read for each request, so you can
                rotate the token.
            authorities: A PEM file with the CAs that may sign the nodes' certificates. The default is the
                system's CAs.
            certificate: A PEM file with the client's own certificate, for mutual TLS.
            key: A PEM file with the private key of `certificate`.
            context: A TLS context, in place of `authorities`, `certificate` and `key`.
            cluster_id: The only cluster that the client may use. Nodes of other clusters refuse it with
                `wrong_cluster`. The default is the first cluster that responds, and "any" accepts whichever
                cluster is at the addresses.
            follow_members: Whether the client also uses the addresses that the members advertise. It then
                keeps working when all nodes of `addresses` have been replaced.
            allow_stale_primary: Whether `owners` keeps naming the node at the first address as a primary
                while that node or this client is cut off, and while the cluster has no quorum, although
                another node may have taken over. That suits a cache, which prefers a stale response to none.
            max_age: The maximum age of the cached partition map, from 1 to 86400 seconds. While the map may
                be older, `owners` raises `stale_map` for all keys. That happens when the client or all its
                nodes are cut off, and when the cluster has no quorum.
            on_stale: A function that gets True when the map becomes too old, and False when it is current
                again. It needs `max_age`, and runs on another thread or task after the first call of
                `owners`.

        Raises:
            ValueError: An address or an option is invalid, or two options contradict each other.
            OSError: A file cannot be read, or a PEM file is invalid.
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
        self._map_age = MapAge(max_age, on_stale, allows_stale_primary=allow_stale_primary)
        self._prepare(access)

    @classmethod
    def from_env(cls, **overrides: Any) -> Self:
        """Creates a client from the environment variables of the CLI, without sending a request.

        CLUSTERKIT_ADDRESS has the addresses, separated by commas or spaces, and defaults to 127.0.0.1:8080.
        The other variables are CLUSTERKIT_TOKEN or else CLUSTERKIT_TOKEN_FILE, CLUSTERKIT_AUTHORITIES,
        CLUSTERKIT_CERTIFICATE, CLUSTERKIT_KEY and CLUSTERKIT_CLUSTER_ID. An empty variable counts as unset.

        Args:
            **overrides: Arguments of the constructor, which take precedence over their variables. `token` or
                `token_file` replaces both token variables, and `context` replaces the three PEM files.

        Raises:
            ValueError: A variable is invalid, or its file cannot be used. The message names the variable.
        """
        return cls(**options_from(os.environ, overrides))

    @property
    def cluster_id(self) -> str | None:
        """The ID of the client's cluster, or "any" if the client accepts every cluster.

        Unless an ID was given to the constructor, it is None before the first response.
        """
        return self._nodes.identity.id

    @abstractmethod
    def _prepare(self, access: Access) -> None:
        """Creates the state of a subclass, without sending a request."""


C = TypeVar("C", bound=WithOptions)


def sharing_options(kind: type[C], source: WithOptions, access: Access) -> C:
    """Returns a client with its own connections, and the nodes and the cluster identity of `source`."""
    client = kind.__new__(kind)
    client._nodes, client._map_age = source._nodes, source._map_age
    client._prepare(access)
    return client
