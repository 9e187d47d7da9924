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
        self.name = followed.name
        self._followed = followed

    @property
    def problem(self) -> ClusterKitError | None:
        """Why the map may be old."""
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
    """Thread-safe. The first owner() or owners() reads the map; from then on a thread follows it."""

    def __init__(self, calls: Calls, followed: FollowedGroup) -> None:
        super().__init__(followed)
        self._calls = calls

    def owner(self, key: str) -> Owner:
        """In a group of tasks, the key is a task's name. Raises `not_found` without such a task or group."""
        return self._map().owner(key)

    def owners(self) -> dict[str, Owner]:
        """By partition."""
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
        """Makes the group, or changes what is given. Times are seconds. True: the group is new."""
        plan = self._set(
            partitions, tasks, add_tasks, remove_tasks, grace, delay, max_ttl, release_timeout, tolerance
        )
        return self._calls.run(plan)

    def delete(self, *, force: bool = False) -> bool:
        """False: there was no group. Raises `group_in_use` while it has workers; `force` evicts them."""
        return self._calls.run(delete_group(self._followed, force))

    def _map(self) -> GroupMap:
        if self._calls.closed:
            raise Closed()
        self._calls.follow(self._followed)
        return self._followed.get()
