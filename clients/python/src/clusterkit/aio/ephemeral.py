"""Keys that exist only while this program runs, for `async with`."""

from __future__ import annotations

from clusterkit.aio.calls import Calls
from clusterkit.ephemeral import EphemeralBase


class EphemeralSession(EphemeralBase[Calls]):
    """A session whose keys exist only while this program runs. Client.ephemeral_session() creates it.

    A task renews the session until it is closed. After a fork, the session stays with the parent.
    """

    async def set(self, key: str, data: bytes | str) -> int:
        """Writes a key, binds it to the session, and returns its version.

        Empty data keeps an existing value. It raises ClusterKitError, with the code `locked` if another
        session has the key, and `no_session` if this one has ended.
        """
        return await self._calls.run(self._plans.set(key, data))

    async def close(self) -> None:
        """Ends the session, which deletes its keys. A second call does nothing.

        It raises no ClusterKitError: if no node responds within a second, the keys expire after the TTL.
        """
        await self._calls.run(self._plans.close())

    async def __aenter__(self) -> EphemeralSession:
        """Returns the session, which is active already."""
        return self

    async def __aexit__(self, *_: object) -> None:
        """Ends the session, which deletes its keys."""
        await self.close()
