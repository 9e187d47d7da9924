"""A group as routers and operators see it."""

from __future__ import annotations

import json
from collections.abc import Iterable

from clusterkit.calls import Calls
from clusterkit.errors import ClusterKitError
from clusterkit.groups.followed_group import FollowedGroup
from clusterkit.groups.group_map import Owner
from clusterkit.groups.requests import JSON, duration_text, group_path


class Group:
    """Thread-safe. The first owner() or owners() reads the map; from then on a thread follows it."""

    def __init__(self, calls: Calls, followed: FollowedGroup) -> None:
        self.name = followed.name
        self._calls, self._followed, self._path = calls, followed, group_path(followed.name)

    @property
    def problem(self) -> ClusterKitError | None:
        """Why the map may be old."""
        return self._followed.problem

    def owner(self, key: str) -> Owner:
        """In a group of tasks, the key is a task's name. Raises `not_found` without such a task or group."""
        return self._followed.get().owner(key)

    def owners(self) -> dict[str, Owner]:
        """By partition."""
        return dict(self._followed.get().owners)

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
        numbers = {"partitions": partitions, "tolerance": tolerance}
        lists = {"tasks": tasks, "add_tasks": add_tasks, "remove_tasks": remove_tasks}
        times = {"grace": grace, "delay": delay, "max_ttl": max_ttl, "release_timeout": release_timeout}
        body: dict[str, object] = {name: number for name, number in numbers.items() if number is not None}
        for name, names in lists.items():
            if names is not None:
                body[name] = [names] if isinstance(names, str) else list(names)
        body |= {name: duration_text(name, time) for name, time in times.items() if time is not None}
        return bool(self._calls.change("PUT", self._path, json.dumps(body).encode(), JSON).json()["created"])

    def delete(self, *, force: bool = False) -> bool:
        """False: there was no group. Raises `group_in_use` while it has workers; `force` evicts them."""
        try:
            self._calls.change("DELETE", self._path + ("?force=true" if force else ""))
        except ClusterKitError as error:
            if error.code == "not_found":
                return False
            raise
        return True
