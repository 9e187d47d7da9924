"""Reads the cluster's events in order, from whichever node responds."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlencode

from clusterkit.calls import Calls
from clusterkit.errors import ClusterKitError, HistoryCut
from clusterkit.feed import Feed, Reader
from clusterkit.messages import Answer
from clusterkit.nodes import Nodes

__all__ = ["Event", "Events"]


@dataclass(frozen=True)
class Event:
    """Something that has happened in the cluster, such as the join of a node.

    Attributes:
        seq: The event's sequence number. Pass it as `since` to resume after this event.
        type: The event's type, such as `node_join`. The type `gap` stands for events up to `seq` that are no
            longer retained.
        data: The whole event as parsed JSON, with the fields of its type. A gap has `from_seq` and `to_seq`.
    """

    seq: int
    type: str
    data: Mapping[str, Any]


class EventFeed(Feed[Event]):
    def __init__(self, nodes: Nodes, since: int | None = None, types: str | Sequence[str] = ()) -> None:
        super().__init__(nodes)
        self.index = 0  # of the log, which the node that answered last had applied up to here
        self._types = {"types": types if isinstance(types, str) else ",".join(types)} if types else {}
        self._last_seq = since  # It is None until a node has reported its last event.

    def _target(self, wait: float) -> str:
        start = {"since": str(self._last_seq), "wait": f"{int(wait * 1000)}ms"}
        return "/v1/events?" + urlencode(({} if self._last_seq is None else start) | self._types)

    def _take(self, response: Answer) -> None:
        page, known = response.json(), self._last_seq or 0
        self._pending.extend(Event(event["seq"], event["type"], event) for event in page["events"])
        self.index, self._last_seq = response.index, max(page["last_seq"], known)

    def _recover_from(self, refusal: ClusterKitError) -> bool:
        if not isinstance(refusal, HistoryCut):
            return False
        lost = {"from_seq": (self._last_seq or 0) + 1, "to_seq": refusal.oldest_seq - 1}
        self._last_seq, self.index = lost["to_seq"], refusal.index
        self._pending.append(Event(lost["to_seq"], "gap", lost))
        return True


class Events(Reader[Event]):
    """A reader of the cluster's events, which a client's `events` returns.

    Iterate over it, or call `next` to wait with a timeout. When a node fails, the reader continues on another
    one without loss or duplicates. An event of the type `gap` stands for events up to its `seq` that are no
    longer retained. After a gap, read again whatever you have derived from events.

    Only one thread at a time may use a reader.
    """

    def __init__(self, calls: Calls, feed: EventFeed) -> None:
        """Sends the first request, or raises ClusterKitError. Programs call a client's `events` instead."""
        self._events = feed
        super().__init__(calls, feed)

    @property
    def index(self) -> int:
        """The log index that the node had applied when it sent the most recent response."""
        return self._events.index
