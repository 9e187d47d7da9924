"""A group as routers and operators see it."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping

from clusterkit.calls import Calls
from clusterkit.errors import Closed, ClusterKitError
from clusterkit.groups.followed_group import FollowedGroup
from clusterkit.groups.group_map import GroupMap, Owner
from clusterkit.messages import JSON, duration_text
from clusterkit.plans import Plan

__all__ = ["Group", "GroupPlans"]


def set_group(
    group: FollowedGroup,
    numbers: Mapping[str, int | None],
    lists: Mapping[str, Iterable[str] | None],
    times: Mapping[str, float | None],
) -> Plan[bool]:
    body: dict[str, object] = {name: number for name, number in numbers.items() if number is not None}
    for name, names in lists.items():
        if names is not None:
            body[name] = [names] if isinstance(names, str) else list(names)
    body |= {name: duration_text(name, time) for name, time in times.items() if time is not None}
    response = yield from group.nodes.change("PUT", group.path, json.dumps(body).encode(), JSON)
    return bool(response.json()["created"])


def delete_group(group: FollowedGroup, force: bool) -> Plan[bool]:
    return group.nodes.remove(group.path + ("?force=true" if force else ""))


class GroupPlans:
    """The part of a Group that does no I/O."""

    def __init__(self, followed: FollowedGroup) -> None:
        """Initializes the group without sending a request."""
        self.name = followed.name
        self._followed = followed

    @property
    def problem(self) -> ClusterKitError | None:
        """The reason why the cached map may be out of date, or None if the last poll succeeded."""
        return self._followed.problem

    def _set(
        self,
        partitions: int | None,
        tasks: Iterable[str] | None,
        add_tasks: Iterable[str] | None,
        remove_tasks: Iterable[str] | None,
        grace: float | None,
        delay: float | None,
        max_ttl: float | None,
        release_timeout: float | None,
        tolerance: int | None,
    ) -> Plan[bool]:
        numbers = {"partitions": partitions, "tolerance": tolerance}
        lists = {"tasks": tasks, "add_tasks": add_tasks, "remove_tasks": remove_tasks}
        times = {"grace": grace, "delay": delay, "max_ttl": max_ttl, "release_timeout": release_timeout}
        return set_group(self._followed, numbers, lists, times)


class Group(GroupPlans):
    """A worker group as routers and operators see it, which a client's `group` returns.

    The first call of `owner` or `owners` reads the group's map. A background thread then keeps the map
    current until the client is closed. A group is thread-safe.

    Attributes:
        name: The group's name.
    """

    def __init__(self, calls: Calls, followed: FollowedGroup) -> None:
        """Initializes the group without sending a request. Programs call a client's `group` instead."""
        super().__init__(followed)
        self._calls = calls

    def owner(self, key: str) -> Owner:
        """Returns the partition of `key`, with the worker that holds it.

        In a group of tasks, `key` is the task's name. Only the first call sends a request. While no node
        responds, later calls use the last map, and `problem` has the reason.

        Raises:
            Closed: The client is closed.
            ClusterKitError: The code is `not_found` if the group or the task does not exist. Any other code
                means that the first read of the map has failed.
        """
        return self._map().owner(key)

    def owners(self) -> dict[str, Owner]:
        """Returns all partitions of the group with their workers, by partition name.

        Only the first call sends a request. While no node responds, later calls use the last map, and
        `problem` has the reason.

        Raises:
            Closed: The client is closed.
            ClusterKitError: The code is `not_found` if the group does not exist. Any other code means that
                the first read of the map has failed.
        """
        return dict(self._map().owners)

    def set(
        self,
        *,
        partitions: int | None = None,
        tasks: Iterable[str] | None = None,
        add_tasks: Iterable[str] | None = None,
        remove_tasks: Iterable[str] | None = None,
        grace: float | None = None,
        delay: float | None = None,
        max_ttl: float | None = None,
        release_timeout: float | None = None,
        tolerance: int | None = None,
    ) -> bool:
        """Creates the group or changes its settings, and returns True if the group was created.

        Settings that you omit keep their values. A group has either numbered partitions or named tasks.

        Args:
            partitions: The number of partitions. To raise it while workers run, choose a multiple.
            tasks: The names of all tasks, which replace the current ones.
            add_tasks: The names of tasks to add.
            remove_tasks: The names of tasks to remove.
            grace: The seconds for which partitions stay reserved for an absent worker's ID.
            delay: Workers that join less than this many seconds apart are handled in one plan.
            max_ttl: The longest lease that a worker may have, in seconds.
            release_timeout: The seconds after which a worker that does not release a partition is evicted.
            tolerance: The imbalance of load that is tolerated, in percent.

        Raises:
            ClusterKitError: The cluster has refused the change, or has not responded within the client's
                timeout. `outcome` tells whether the change may have been applied.
            TypeError: A duration is not a number.
            ValueError: A duration is negative or not finite.
        """
        plan = self._set(
            partitions, tasks, add_tasks, remove_tasks, grace, delay, max_ttl, release_timeout, tolerance
        )
        return self._calls.run(plan)

    def delete(self, *, force: bool = False) -> bool:
        """Deletes the group and returns True, or returns False if the group does not exist.

        With `force`, the group's workers are evicted, and the group disappears when their leases have
        expired. A worker that specifies `partitions` then creates the group again.

        Raises:
            ClusterKitError: The code is `group_in_use` if the group has workers and `force` is not set. For
                other failures, `outcome` tells whether the group may have been deleted.
        """
        return self._calls.run(delete_group(self._followed, force))

    def _map(self) -> GroupMap:
        if self._calls.closed:
            raise Closed()
        self._calls.follow(self._followed)
        return self._followed.get()
