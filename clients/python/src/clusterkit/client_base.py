"""The state that the blocking client and the asyncio client have in common. It does no I/O."""

from __future__ import annotations

from typing import Any, Generic, TypeVar

from clusterkit.access import Access
from clusterkit.followed_map import FollowedMap
from clusterkit.forks import PerProcess
from clusterkit.groups.followed_group import FollowedGroup
from clusterkit.groups.worker import WorkerView
from clusterkit.options import WithOptions
from clusterkit.values import Values

W = TypeVar("W", bound=WorkerView[Any])


class ClientBase(WithOptions, Generic[W]):
    """Holds the plans, maps and workers of a client. A subclass adds the calls that run the plans."""

    def _prepare(self, access: Access) -> None:
        self._values, self._map = Values(self._nodes), FollowedMap(self._nodes, self._map_age)
        self._groups: dict[str, FollowedGroup] = {}
        self._workers: PerProcess[list[W]] = PerProcess(list)  # These have joined.

    def _followed_group(self, name: str) -> FollowedGroup:
        """Returns the same object for each call with this name. Thread-safe."""
        return self._groups.setdefault(name, FollowedGroup(self._nodes, name))

    def _adopt(self, worker: W) -> None:
        """Keeps a joining worker for close(), and drops those that have left. Not thread-safe."""
        workers = self._workers.get()
        workers[:] = [one for one in workers if not one.has_left] + [worker]
