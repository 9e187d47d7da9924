"""The lease that lets the local node be named as a primary, and the timing of its renewals. It does no I/O.

The cluster marks a silent node as suspect, and replaces its primaries one lease later. A response that shows
the node as suspect does not renew its lease, so that lease expires before a successor begins.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass, field

from clusterkit.clock import lease_clock
from clusterkit.cluster_map import ClusterMap
from clusterkit.messages import Answer

MIN_WAIT = 0.05  # A poll waits for at least this many seconds.
_MIN_GOOD_LEASE = 0.4  # A node that grants fewer seconds lags behind the cluster.
_MIN_FIRST_LEASE = 1.0  # An idle node may grant fewer seconds, which would not outlast an election.
_HEADER = "x-clusterkit-lease-ms"


@dataclass(frozen=True)
class LeaseEnds:
    """The times of lease_clock() at which the nodes' leases expire. Infinity means that they need none."""

    healthy: float = math.inf
    failing: Mapping[str, float] = field(default_factory=dict)  # These nodes are suspect or down.

    def of(self, node_id: str) -> float:
        """Returns when the lease of a node expires."""
        return self.failing.get(node_id, self.healthy)


class PrimaryLease:
    """The leases that the responses have granted. One plan at a time renews them.

    It has all nodes' leases, because the client may learn late which node is the local one. Any thread may
    read `ends`, and must do so before it reads the map: a renewal says nothing about an earlier map.
    """

    def __init__(self) -> None:
        self.ends = LeaseEnds()
        self.node_lags = False  # The last response has granted so little that another node should be tried.

    @property
    def applies(self) -> bool:
        """Whether primaries need a lease."""
        return self.ends.healthy != math.inf

    @property
    def is_short(self) -> bool:
        """Whether so little of the lease is left that a first read should be repeated."""
        return self._left() < _MIN_FIRST_LEASE

    def renew(self, sent_at: float, response: Answer, known: ClusterMap) -> None:
        """Records a response after it has been applied to `known`.

        The lease counts from the start of the request, because the response may have been delayed.
        """
        granted = response.number(_HEADER) / 1000
        # A node that is behind may not know yet that leases are needed, or that a node is suspect.
        is_current = response.index >= known.index
        if is_current and _HEADER in response.headers:
            before = self.ends if self.applies else LeaseEnds(-math.inf)
            failing = {node_id: before.of(node_id) for node_id in known.failing_nodes}
            self.ends = LeaseEnds(max(before.healthy, sent_at + granted), failing)
        elif is_current:
            self.ends = LeaseEnds()
        self.node_lags = self.applies and granted < _MIN_GOOD_LEASE

    def wait(self, usual: float) -> float:
        """Returns how long a poll waits for changes. Polls become more frequent as the lease runs out."""
        return min(usual, max(self._left() / 3, MIN_WAIT))

    def grace(self, usual: float) -> float:
        """Returns how much longer the response may take.

        A silent node is abandoned in time to try another one. Once the lease has expired, a slow response is
        better than none.
        """
        left = self._left()
        return min(usual, max(left / 3, _MIN_GOOD_LEASE)) if left > 0 else usual

    def _left(self) -> float:
        return self.ends.healthy - lease_clock()
