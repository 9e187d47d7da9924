"""program.py blocking|asyncio: the Python programs of bench/callbacks.py, which describes their input and output."""

import asyncio
import itertools
import os
import signal
import sys
import time
from collections.abc import Callable, Iterator

import clusterkit
import clusterkit.aio

KEY_COUNT, ROUNDS, PASSES = 1024, 15, 4
MERGE_SECONDS = int(os.environ["MERGE_MS"]) / 1000

Router = Callable[[str], clusterkit.Route]


def say(line: str) -> None:
    os.write(1, f"{line}\n".encode())  # One write keeps the lines of several threads apart.


def batches(route: Router) -> Iterator[tuple[str, list[str]]]:
    """Yields the local keys and the remote ones, once for each round."""
    def keys(is_local: bool) -> list[str]:
        candidates = (f"user:{number:011}" for number in itertools.count())
        return list(itertools.islice((key for key in candidates if route(key).is_local == is_local), KEY_COUNT))

    yield from [("local", keys(True) * PASSES), ("remote", keys(False) * PASSES)] * ROUNDS


def report(kind: str, name: str, start_ns: int) -> None:
    say(f"time {kind} {name} {(time.perf_counter_ns() - start_ns) / (PASSES * KEY_COUNT)}")


def time_function(kind: str, name: str, function: Callable[[str], object], keys: list[str]) -> None:
    start = time.perf_counter_ns()
    for key in keys:
        function(key)
    report(kind, name, start)


def run_blocking() -> None:
    def merge(*_: object) -> None:
        if MERGE_SECONDS:
            time.sleep(MERGE_SECONDS)
        say(f"merge {time.time_ns()}")

    def drop(*_: object) -> None:
        say(f"drop {time.time_ns()}")

    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    with clusterkit.Client.from_env() as cluster, cluster.shard("store", merge=merge, drop=drop) as shard:
        while signal.sigwait([signal.SIGUSR1]):
            for kind, keys in batches(shard.route):
                time_function(kind, "route", shard.route, keys)
                time_function(kind, "owners", cluster.owners, keys)
            say("timed")


async def run_asyncio() -> None:
    async def merge(*_: object) -> None:
        if MERGE_SECONDS:
            await asyncio.sleep(MERGE_SECONDS)
        say(f"merge {time.time_ns()}")

    async def drop(*_: object) -> None:
        say(f"drop {time.time_ns()}")

    requests = asyncio.Semaphore(0)
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR1, requests.release)
    async with clusterkit.aio.Client.from_env() as cluster, cluster.shard("store", merge=merge, drop=drop) as shard:
        while await requests.acquire():
            for kind, keys in batches(shard.route):
                await asyncio.sleep(0.02)  # The shard needs the loop to renew its leases.
                time_function(kind, "route", shard.route, keys)
                start = time.perf_counter_ns()
                for key in keys:
                    await cluster.owners(key)
                report(kind, "owners", start)
            say("timed")


if __name__ == "__main__":
    if sys.argv[1] == "blocking":
        run_blocking()
    else:
        asyncio.run(run_asyncio())
