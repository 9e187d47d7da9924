"""Which cluster a client belongs to, and how far it has seen that cluster's log. It does no I/O."""

from __future__ import annotations

import re
import threading

from clusterkit.forks import PerProcess

ANY = "any"


def parse_cluster_id(text: str) -> int:
    """Returns a cluster ID as a number, or 0 if it is malformed.

    The upper 32 bits name the cluster, and the next 16 its generation.
    """
    return int(text, 16) if re.fullmatch("[0-9a-fA-F]{16}", text) else 0


class Identity:
    """Keeps a client to one cluster, and to that cluster's restores and recoveries. It is thread-safe."""

    def __init__(self, cluster_id: str | None) -> None:
        """None stands for the first cluster that responds, and ANY for a client that names no cluster."""
        self.given, self._accepts_any = cluster_id, cluster_id == ANY
        # The ID and the highest index are replaced together.
        self._known = parse_cluster_id(cluster_id or ""), 0
        self._mutex = PerProcess(threading.RLock)  # A signal handler may use the client.
        if cluster_id and not self._accepts_any and not self._known[0]:
            expected = "the 16 hex digits that clusterkit status shows, or 'any'"
            raise ValueError(f"cluster id {cluster_id!r}: expected {expected}")

    @property
    def id(self) -> str | None:
        """The cluster's ID, ANY, or None before the first response."""
        return ANY if self._accepts_any else self.headers().get("X-ClusterKit-Cluster")

    def headers(self) -> dict[str, str]:
        """Returns the request headers that name the cluster and the highest index seen."""
        cluster, index = self._known
        if not cluster:
            return {}
        return {"X-ClusterKit-Cluster": f"{cluster:016x}", "X-ClusterKit-Seen-Index": str(index)}

    def adopt(self, cluster_id: str, index: int) -> bool:
        """Records a response. Returns False if it is from another cluster or an earlier generation."""
        if self._accepts_any:
            return True
        cluster = parse_cluster_id(cluster_id)
        with self._mutex.get():
            known, highest = self._known
            is_foreign = known != 0 and cluster >> 32 != known >> 32
            is_earlier = cluster != known and cluster >> 16 <= known >> 16 and index < highest
            if not cluster or is_foreign or is_earlier:
                return False
            self._known = cluster, max(highest, index) if cluster == known else index
            return True
