"""Keys that exist only while this program runs, for `async with`."""

from __future__ import annotations

from clusterkit.aio.calls import Calls
from clusterkit.ephemeral import EphemeralBase


class EphemeralSession(EphemeralBase[Calls]):
    """clusterkit.EphemeralSession describes the calls. A task renews the session."""

    async def set(self, key: str, data: bytes | str) -> int:
        return await self._calls.run(self._plans.set(key, data))

    async def close(self) -> None:
        await self._calls.run(self._plans.close())

    async def __aenter__(self) -> EphemeralSession:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
