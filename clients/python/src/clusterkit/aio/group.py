"""A group as routers and operators see it."""

from __future__ import annotations

from collections.abc import Iterable

from clusterkit.aio.calls import Calls
from clusterkit.errors import Closed, ClusterKitError
from clusterkit.groups.followed_group import FollowedGroup
from clusterkit.groups.group import GroupPlans, delete_group
from clusterkit.groups.group_map import GroupMap, Owner


class Group(GroupPlans):
    """A worker group as routers and operators see it, which a client's `group` returns.

    The first call of `owner` or `owners` reads the group's map. A background task then keeps the map current
    until the client is closed. Any number of tasks on the client's event loop may share a group.

    Attributes:
        name: The group's name.
    """

    def __init__(self, calls: Calls, followed: FollowedGroup) -> None:
        """Initializes the group without sending a request. Programs call a client's `group` instead."""
        super().__init__(followed)
        self._calls = calls

    @property
    def problem(self) -> ClusterKitError | None:
        """The reason why the cached map may be out of date, or None if the last poll succeeded."""
        self._calls.carry_on()
        return super().problem

    async def owner(self, key: str) -> Owner:
        """Returns the partition of `key`, with the worker that holds it.

        In a group of tasks, `key` is the task's name. Only the first call sends a request. While no node
        responds, later calls use the last map, and `problem` has the reason.

        Raises:
            Closed: The client is closed.
            ClusterKitError: The code is `not_found` if the group or the task does not exist. Any other code
                means that the first read of the map has failed.
        """
        return (await self._map()).owner(key)

    async def owners(self) -> dict[str, Owner]:
        """Returns all partitions of the group with their workers, by partition name.

        Only the first call sends a request. While no node responds, later calls use the last map, and
        `problem` has the reason.

        Raises:
            Closed: The client is closed.
            ClusterKitError: The code is `not_found` if the group does not exist. Any other code means that
                the first read of the map has failed.
        """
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
        return await self._calls.run(plan)

    async def delete(self, *, force: bool = False) -> bool:
        """Deletes the group and returns True, or returns False if the group does not exist.

        With `force`, the group's workers are evicted, and the group disappears when their leases have
        expired. A worker that specifies `partitions` then creates the group again.

        Raises:
            ClusterKitError: The code is `group_in_use` if the group has workers and `force` is not set. For
                other failures, `outcome` tells whether the group may have been deleted.
        """
        return await self._calls.run(delete_group(self._followed, force))

    async def _map(self) -> GroupMap:
        if self._calls.closed:
            raise Closed()
        await self._calls.follow(self._followed)
        return self._followed.get()
