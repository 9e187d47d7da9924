"""Services that programs find by name."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from clusterkit.access import Access
from clusterkit.aio.calls import Calls
from clusterkit.options import WithOptions
from clusterkit.services import Checks, Service, ServicePlans, Status


class Services(WithOptions):
    """clusterkit.Services describes the calls."""

    def _prepare(self, access: Access) -> None:
        self._calls, self._plans = Calls(access), ServicePlans(self._nodes)

    async def add(
        self,
        name: str,
        *,
        id: str | None = None,
        address: str = "",
        port: int = 0,
        tags: str | Sequence[str] = (),
        meta: Mapping[str, str] | None = None,
        checks: Checks = (),
        cluster_wide: bool = False,
    ) -> None:
        await self._calls.run(self._plans.add(name, id, address, port, tags, meta, checks, cluster_wide))

    async def remove(self, name: str, *, id: str | None = None) -> bool:
        return await self._calls.run(self._plans.remove(name, id))

    async def report(
        self, name: str, status: Status = "passing", note: str = "", *, id: str | None = None
    ) -> None:
        await self._calls.run(self._plans.report(name, status, note, id))

    async def find(self, name: str, *, tags: str | Sequence[str] = (), passing: bool = True) -> list[Service]:
        return await self._calls.run(self._plans.find(name, tags, passing))

    async def close(self) -> None:
        await self._calls.close(self._nodes.timeout)

    async def __aenter__(self) -> Services:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
