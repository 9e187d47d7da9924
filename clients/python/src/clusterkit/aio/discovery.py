"""A registration that keeps itself alive, and a watched list of instances, for asyncio."""

from __future__ import annotations

from collections.abc import Sequence

from clusterkit.aio.calls import Calls, has_running_loop
from clusterkit.discovery.registration import RegistrationBase
from clusterkit.discovery.requests import Service
from clusterkit.discovery.service_watch import ServiceWatchBase


class Registration(RegistrationBase[Calls]):
    """Keeps an instance registered until it is closed. Services.register() creates it.

    A task reports the instance's health three times per TTL, and registers the instance again if the cluster
    has lost it, was restored, or has another node at the first address. It retries after every failure, and
    logs the first one of an outage to the logger `clusterkit`. The child of a fork neither reports nor
    deregisters.

    The reports stop with their event loop, and continue on the next one that uses the client.
    """

    def _look(self) -> None:
        self._calls.carry_on()

    async def close(self) -> None:
        """Stops the reports and deregisters the instance. A second call does nothing.

        The instance stays while another process keeps it registered with the same address and port.

        It raises ClusterKitError if the deregistration fails. The instance then turns critical after its TTL.
        """
        await self._calls.run(self._plans.close())

    async def __aenter__(self) -> Registration:
        """Returns the registration, which is active already."""
        return self

    async def __aexit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        """Deregisters the instance. A failure raises ClusterKitError, or is logged if the block raised."""
        await self._calls.run(self._plans.end_block(error))


class ServiceWatch(ServiceWatchBase[Calls]):
    """The passing instances of a service, which a task keeps up to date. Services.watch() creates it.

    The list follows the cluster across node failures and restores, and never goes back to an older state.
    The task retries after every error. Any number of tasks may read and wait.
    """

    async def wait(self, known: Sequence[Service], timeout: float | None = None) -> tuple[Service, ...]:
        """Waits until the instances differ from `known`, and returns them.

        Pass the list that you read last, so that no change is missed, or `()` to wait for a first instance.
        After `timeout` seconds it returns the unchanged list. It raises Closed if the watch is closed.
        """
        return await self._calls.run(self._plans.wait(known, timeout))

    async def close(self) -> None:
        """Stops following the service, and ends the waits of other tasks. It never fails."""
        self._plans.close()

    def _follow(self) -> None:
        self._calls.carry_on()
        if has_running_loop():  # A thread without an event loop may read, but cannot start the task again.
            super()._follow()

    async def __aenter__(self) -> ServiceWatch:
        """Returns the watch, which is active already."""
        return self

    async def __aexit__(self, *_: object) -> None:
        """Stops following the service."""
        await self.close()
