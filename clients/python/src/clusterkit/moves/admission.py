"""With which maps, and for how long, a program may act as a primary. It does no I/O."""

from __future__ import annotations

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from clusterkit.cluster_map import ClusterMap


@dataclass(frozen=True)
class Admission:
    """What the last response that admitted the program has granted. Maps are compared by their log index."""

    cluster: int  # The indexes belong to the log of this cluster. It is 0 if the node has not named it.
    # This entry has recorded the start. An older map may name the node as an owner of data that is lost.
    start_index: int
    # The cluster replaces the primaries of a silent program, and records its return in this entry.
    lead_index: int
    lease_end: float  # This is a time of lease_clock().

    def lets_serve(self, known: ClusterMap) -> bool:
        """Returns whether a map reflects the start of the program."""
        return known.index >= self.start_index and self.cluster in (0, known.cluster)

    def lets_lead(self, known: ClusterMap) -> bool:
        """Returns whether a map also reflects the program's latest return."""
        return known.index >= self.lead_index and self.cluster in (0, known.cluster)


def admission_after(
    before: Admission | None, response: Mapping[str, Any], cluster: int, sent_at: float
) -> Admission | None:
    """Applies the response to a report. The lease counts from `sent_at`, because a response may be late."""
    if not response["admitted"]:
        return before  # Its lease expires by itself.
    index, lease_ms = int(response.get("index", 0)), int(response.get("lease_ms", 0))
    # A restore or a new cluster sets the log back, and no map would reach the earlier index.
    start_index = min(before.start_index, index) if before else index
    return Admission(cluster, start_index, index, sent_at + lease_ms / 1000 if lease_ms > 0 else math.inf)
