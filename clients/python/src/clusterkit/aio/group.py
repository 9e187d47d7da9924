"""A group as routers and operators see it."""

from __future__ import annotations

from collections.abc import Iterable

from clusterkit.aio.calls import Calls
from clusterkit.errors import Closed, ClusterKitError
from clusterkit.groups.followed_group import FollowedGroup
from clusterkit.groups.group import delete_group, set_group
from clusterkit.groups.group_map import GroupMap, Owner


class Group:
    """clusterkit.Group describes the calls. After the first owner() or owners() a task follows the map."""

    def __init__(self, calls: Calls, followed: FollowedGroup) -> None:
        self.name = followed.name
        self._calls, self._followed = calls, followed

    @property
    def problem(self) -> ClusterKitError | None:
        return self._followed.problem

    async def owner(self, key: str) -> Owner:
        return (await self._map()).owner(key)

    async def owners(self) -> dict[str, Owner]:
        return dict((await self._map()).owners)

    async def set(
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
        numbers = {"partitions": partitions, "tolerance": tolerance}
        lists = {"tasks": tasks, "add_tasks": add_tasks, "remove_tasks": remove_tasks}
        times = {"grace": grace, "delay": delay, "max_ttl": max_ttl, "release_timeout": release_timeout}
        return await self._calls.run(set_group(self._followed, numbers, lists, times))

    async def delete(self, *, force: bool = False) -> bool:
        return await self._calls.run(delete_group(self._followed, force))

    async def _map(self) -> GroupMap:
        if self._calls.closed:
            raise Closed()
        await self._calls.follow(self._followed)
        return self._followed.get()
