"""The client that measures writes, and the load of large writes."""

import asyncio
import contextlib
import dataclasses
import multiprocessing
import os
import statistics
import time
from collections.abc import Iterator

from groups import Connection

from .systems import Request

INTERVAL = 0.01
TIMEOUT = 8.0
NORMAL_LATENCY, NORMAL_FOR = 0.1, 2.0
now = time.monotonic


async def acknowledged(connection: Connection, request: Request) -> bool:
    try:
        async with asyncio.timeout(TIMEOUT):
            if (await connection.exchange(*request))[0] == 200:
                return True
    except (OSError, EOFError, ValueError):  # etcd sends its errors in chunks, which Connection cannot parse
        pass
    connection.close()
    return False


@dataclasses.dataclass
class Write:
    began: float
    acknowledged: float | None = None


class Writer:
    """Starts a small write every 10 ms, and does not wait for earlier ones.

    So a write that was forwarded to a dead leader does not hide the moment at which the next one could succeed. The
    interval grows by 1 ms for each write that is in flight.
    """

    def __init__(self, port: int, request: Request) -> None:
        self.writes: list[Write] = []
        self._port, self._request = port, request
        self._idle: list[Connection] = []
        self._in_flight: set[asyncio.Task[None]] = set()
        self._task = asyncio.create_task(self._run())

    async def _run(self) -> None:
        while True:
            task = asyncio.create_task(self._write())
            self._in_flight.add(task)
            task.add_done_callback(self._in_flight.discard)
            await asyncio.sleep(INTERVAL * (1 + (len(self._in_flight) - 1) / 10))

    async def _write(self) -> None:
        connection = self._idle.pop() if self._idle else Connection([self._port], 0)
        write = Write(now())
        self.writes.append(write)
        try:
            if await acknowledged(connection, self._request):
                write.acknowledged = now()
        finally:
            self._idle.append(connection)

    async def stop(self) -> None:
        tasks = [self._task, *self._in_flight]
        for task in tasks:
            task.cancel()
        await asyncio.wait(tasks)
        for connection in self._idle:
            connection.close()

    def acknowledgements(self, since: float) -> list[float]:
        """The times at which writes that began after `since` were acknowledged, in order."""
        return sorted(write.acknowledged for write in self.writes if write.began >= since and write.acknowledged)

    def longest_pause(self, since: float, end: float) -> float:
        moments = [since, *self.acknowledgements(since), end]
        return max(later - earlier for earlier, later in zip(moments, moments[1:]))

    def median_latency(self, since: float) -> float | None:
        latencies = [w.acknowledged - w.began for w in self.writes if w.began >= since and w.acknowledged]
        return statistics.median(latencies) if latencies else None

    def normal_after(self, since: float) -> float | None:
        """Seconds from `since` to the start of the first 2 s in which every write took less than 100 ms."""
        start = None
        for write in (write for write in self.writes if write.began >= since):
            if write.acknowledged is None or write.acknowledged - write.began >= NORMAL_LATENCY:
                start = None
            elif start is None:
                start = write.began
            elif write.began - start >= NORMAL_FOR:
                return start - since
        return None


def write_large_values(port: int, requests: list[Request], writers: int, deadline: float) -> None:
    async def write(request: Request) -> None:
        connection = Connection([port], 0)
        while now() < deadline:
            if not await acknowledged(connection, request):
                await asyncio.sleep(0.2)

    async def write_all() -> None:
        await asyncio.gather(*(write(requests[number % len(requests)]) for number in range(writers)))

    asyncio.run(write_all())


def spin(deadline: float) -> None:
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
    while now() < deadline:
        pass


@contextlib.contextmanager
def overload(port: int, requests: list[Request], writers: int, seconds: float) -> Iterator[None]:
    """Runs the writers in one process, and keeps one core busy with another. Both end by themselves after `seconds`."""
    context, deadline = multiprocessing.get_context("spawn"), now() + seconds
    processes = [
        context.Process(target=write_large_values, args=(port, requests, writers, deadline), daemon=True),
        context.Process(target=spin, args=(deadline,), daemon=True),
    ]
    for process in processes:
        process.start()
    try:
        yield
        if any(process.exitcode for process in processes):
            raise SystemExit("the load generator failed")
    finally:
        for process in processes:
            process.kill()
            process.join()
