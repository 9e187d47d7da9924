"""The program for the asyncio client. bench/waiters/clients.py describes the commands."""

import asyncio
import collections
import dataclasses
import resource
import sys
import time
from collections.abc import Awaitable, Callable

from clusterkit import aio

ADDRESS = sys.argv[1]
Call = Callable[[], Awaitable[object]]


@dataclasses.dataclass
class Holding:
    id: str
    acquired_at: float
    released_at: float = 0
    release: asyncio.Event = dataclasses.field(default_factory=asyncio.Event)
    queue_again: asyncio.Event = dataclasses.field(default_factory=asyncio.Event)


class Program:
    def __init__(self, tasks: asyncio.TaskGroup) -> None:
        self._spawn = tasks.create_task
        self._client, self._services = aio.Client(ADDRESS), aio.Services(ADDRESS)
        self._seen: asyncio.Queue[str] = asyncio.Queue()
        self._granted: dict[str, asyncio.Queue[Holding]] = collections.defaultdict(asyncio.Queue)
        self._holders: dict[str, Holding] = {}
        self._registrations: list[aio.Registration] = []

    async def do_watch(self, name: str) -> None:
        self._spawn(self._follow_service(await aio.Services(ADDRESS).watch(name)))

    async def do_watch_shared(self, name: str) -> None:
        self._spawn(self._follow_service(await self._services.watch(name)))

    async def do_watch_key(self, key: str) -> None:
        self._spawn(self._follow_key(await aio.Client(ADDRESS).watch(key)))

    async def do_lock(self, key: str, id: str) -> None:
        lock = aio.Client(ADDRESS).lock(key)
        self._spawn(self._contend(key, id, lock.acquire, lock.release))

    async def do_lock_once(self, key: str) -> None:
        async with self._client.lock(key):
            pass

    async def do_campaign(self, key: str, id: str) -> None:
        election = aio.Client(ADDRESS).election(key)
        self._spawn(self._contend(key, id, lambda: election.campaign(id), election.resign))

    async def do_observe(self, key: str) -> None:
        self._spawn(self._follow_leader(await aio.Client(ADDRESS).election(key).observe()))

    async def do_register(self, name: str, id: str) -> None:
        self._registrations.append(await self._services.register(name, id=id, port=8000))

    async def do_await(self, text: str, count: str) -> None:
        for _ in range(int(count)):
            while await self._seen.get() != text:
                pass

    async def do_wake_ups(self) -> str:
        return str(resource.getrusage(resource.RUSAGE_SELF).ru_nvcsw)

    async def do_handover(self, key: str) -> str:
        old = self._holders.get(key) or await self._granted[key].get()
        old.release.set()
        new = self._holders[key] = await self._granted[key].get()
        old.queue_again.set()
        return f"{new.acquired_at - old.released_at} {new.id}"

    async def _follow_service(self, watch: aio.ServiceWatch) -> None:
        known = watch.instances
        while True:
            self._seen.put_nowait(str(len(known)))
            known = await watch.wait(known)

    async def _follow_key(self, watch: aio.Watch) -> None:
        async for _ in watch:
            pass

    async def _follow_leader(self, observer: aio.Observer) -> None:
        async for leader in observer:
            self._seen.put_nowait(leader.value.decode() if leader else "")

    async def _contend(self, key: str, id: str, acquire: Call, release: Call) -> None:
        while True:
            await acquire()
            own = Holding(id, time.monotonic())
            self._granted[key].put_nowait(own)
            await own.release.wait()
            own.released_at = time.monotonic()
            await release()
            await own.queue_again.wait()


async def main() -> None:
    lines = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(lines), sys.stdin)
    async with asyncio.TaskGroup() as tasks:
        program = Program(tasks)
        async for line in lines:
            command, *words = line.decode().split()
            print("ok", await getattr(program, "do_" + command.replace("-", "_"))(*words) or "", flush=True)
        sys.exit()


if __name__ == "__main__":
    asyncio.run(main())
