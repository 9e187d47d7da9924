"""A group as routers and operators see it."""

from __future__ import annotations

from collections.abc import Iterable

from clusterkit.aio.calls import Calls
from clusterkit.errors import Closed
from clusterkit.groups.followed_group import FollowedGroup
from clusterkit.groups.group import GroupPlans, delete_group
from clusterkit.groups.group_map import GroupMap, Owner


class Group(GroupPlans):
    """clusterkit.Group describes the calls. After the first owner() or owners() a task follows the map."""

    def __init__(self, calls: Calls, followed: FollowedGroup) -> None:
        super().__init__(followed)
        self._calls = calls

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
        plan = self._set(
            partitions, tasks, add_tasks, remove_tasks, grace, delay, max_ttl, release_timeout, tolerance
        )
        return await self._calls.run(plan)

    async def delete(self, *, force: bool = False) -> bool:
        return await self._calls.run(delete_group(self._followed, force))

    async def _map(self) -> GroupMap:
        if self._calls.closed:
            raise Closed()
        await self._calls.follow(self._followed)
        return self._followed.get()
