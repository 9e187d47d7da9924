#!/usr/bin/env python3
"""What groups cost on three nodes: hand-overs, failures, and many workers. One process plays all workers.

python3 bench/groups.py [--build build/release] [--workers 1000] [--partitions 10000] [--etcd] [--only PART]
"""

import argparse
import asyncio
import gc
import json
import resource
import time
import uuid
from typing import Any

from cluster_size import TICKS, Nodes, ask, together

TTL = 10.0
ONE_ADDRESS = {"http.max_connections": "12000", "http.max_connections_per_source": "12000"}  # of all workers
now = time.monotonic


class Connection:
    """HTTP/1.1 with one node after the other: the next one is asked when a request fails."""

    def __init__(self, ports: list[int], first: int) -> None:
        self.ports, self.next = ports, first
        self.streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None

    def close(self) -> None:
        if self.streams:
            self.streams[1].close()
        self.streams = None

    async def exchange(self, method: str, target: str, body: bytes) -> tuple[int, Any]:
        if not self.streams:
            self.streams = await asyncio.open_connection("127.0.0.1", self.ports[self.next % len(self.ports)])
        reader, writer = self.streams
        request = f"{method} {target} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: {len(body)}\r\n\r\n"
        writer.write(request.encode() + body)
        head = (await reader.readuntil(b"\r\n\r\n")).lower()
        length = int(head.partition(b"content-length:")[2].partition(b"\r\n")[0])
        return int(head.split()[1]), json.loads(await reader.readexactly(length))

    async def ask(self, method: str, target: str, body: Any = None, patience: float = 5) -> Any:
        """None: it has failed."""
        try:
            text = b"" if body is None else json.dumps(body).encode()
            async with asyncio.timeout(patience):  # wait_for() can swallow a cancellation
                status, response = await self.exchange(method, target, text)
            if status == 200:
                return response
            if status < 500 and status != 410:
                raise SystemExit(f"{method} {target}: {response}")
        except (OSError, EOFError):
            pass
        self.close()
        self.next += 1
        return None


class Group:
    """Who works on what, and how long each partition was without a worker."""

    def __init__(self, nodes: Nodes, name: str, partitions: int) -> None:
        self.ports, self.name, self.partitions = nodes.http, name, partitions
        self.workers: list[Worker] = []
        self.holders: dict[str, Worker] = {}
        self.dropped: dict[str, float] = {}
        self.gaps: list[float] = []
        self.receivers: list[Worker] = []
        self.joined = 0

    def join(self) -> "Worker":
        self.joined += 1
        self.workers.append(Worker(self, self.joined))
        return self.workers[-1]

    def is_even(self) -> bool:
        share = self.partitions // len(self.workers)
        return len(self.holders) == self.partitions and all(0 <= len(one.grants) - share <= 1 for one in self.workers)

    async def settle(self) -> None:
        limit = now() + 60
        while not self.is_even():
            if now() > limit:
                raise SystemExit(f"group {self.name} is not even within a minute")
            await asyncio.sleep(0.02)

    async def begin(self, workers: int) -> None:
        for _ in range(workers):
            self.join()
        await self.settle()

    def forget(self) -> None:
        self.gaps, self.receivers = [], []

    async def end(self) -> None:
        await asyncio.gather(*(worker.leave() for worker in list(self.workers)))


class Worker:
    """Its work ends at once. It waits as the clients do: for a quarter of the ttl."""

    def __init__(self, group: Group, number: int) -> None:
        self.group, self.path, self.run = group, f"/v1/groups/{group.name}/workers/w{number}", uuid.uuid4().hex
        self.connection = Connection(group.ports, number)
        self.grants: dict[str, int] = {}
        self.until = 0.0
        self.task = asyncio.create_task(self.work())

    def hold(self, grants: dict[str, int]) -> None:
        group = self.group
        for partition in [name for name, epoch in self.grants.items() if grants.get(name) != epoch]:
            del self.grants[partition], group.holders[partition]
            group.dropped[partition] = now()
        for partition in grants.keys() - self.grants.keys():
            if other := group.holders.get(partition):
                if now() < other.until:
                    raise SystemExit(f"two workers hold {partition}")
                other.hold({})  # its lease is over, and its request has not ended yet
            group.holders[partition] = self
            if partition in group.dropped:
                group.gaps.append(now() - group.dropped.pop(partition))
                group.receivers.append(self)
        self.grants = grants

    async def work(self) -> None:
        request = {"run": self.run, "partitions": self.group.partitions, "ttl": f"{TTL:.0f}s", "released": []}
        while True:
            sent = now()
            wait = min(max(0.0, self.until - sent - TTL / 2), TTL / 4)
            response = await self.connection.ask("POST", f"{self.path}?wait={wait:.3f}s", request, wait + TTL / 4)
            if response is None:
                if now() >= self.until:
                    self.hold({})
                await asyncio.sleep(0.05)
                continue
            self.until = sent + TTL
            self.hold({one["partition"]: one["epoch"] for one in response["grants"] if "release" not in one})
            request["version"] = response["version"]
            request["released"] = [one for one in response["grants"] if "release" in one]

    def die(self) -> None:
        self.task.cancel()
        self.connection.close()
        self.hold({})
        self.group.workers.remove(self)

    async def leave(self) -> None:
        self.die()
        await self.connection.ask("DELETE", f"{self.path}?run={self.run}")
        self.connection.close()


def row(what: str, figure: str) -> None:
    print(f"| {what} | {figure} |", flush=True)


def spread(seconds: list[float]) -> str:
    ordered = [1000 * one for one in sorted(seconds)]
    middle, high = ordered[len(ordered) // 2], ordered[len(ordered) * 99 // 100]
    return f"median {middle:.1f} ms, 99 % {high:.1f} ms, worst {ordered[-1]:.1f} ms ({len(ordered)} times)"


def leader_of(nodes: Nodes) -> int:
    return int(ask(nodes.http[0], "/consensus/leader")["leader_id"].removeprefix("node-")) - 1


async def hand_overs(nodes: Nodes, _: argparse.Namespace) -> None:
    group, connection = Group(nodes, "small", 64), Connection(nodes.http, 0)
    await group.begin(4)
    puts: list[float] = []
    joins: list[float] = []
    leaves: list[float] = []
    strays = 0
    for _round in range(60):
        began = now()
        await connection.ask("PUT", "/v1/kv/bench", 1)
        puts.append(now() - began)
        group.forget()
        new = group.join()
        await group.settle()
        joins += group.gaps
        strays += len(group.receivers) - len(new.grants)
        group.forget()
        await group.workers[0].leave()
        await group.settle()
        leaves += group.gaps
    row("a put, to compare", spread(puts))
    row("a partition is without a worker: a fifth worker joins", spread(joins))
    row("partitions that moved then, beside the new worker's share", str(strays))
    row("a partition is without a worker: a graceful leave", spread(leaves))
    await group.end()


async def failures(nodes: Nodes, _: argparse.Namespace) -> None:
    group = Group(nodes, "failing", 64)
    await group.begin(8)
    for worker in group.workers[:4]:  # each has just renewed its lease: the worst case
        await Connection(nodes.http, 0).ask("POST", worker.path, {"run": worker.run})
        worker.die()
    await group.settle()
    row(f"a partition is without a worker: its worker dies, ttl {TTL:.0f} s", spread(group.gaps))
    group.forget()
    nodes.processes[leader_of(nodes)].kill()
    await asyncio.sleep(2 * TTL + 5)
    row("partitions that were lost or moved after kill -9 of the leader", str(len(group.gaps) + len(group.dropped)))


async def many(nodes: Nodes, options: argparse.Namespace) -> None:
    leader = leader_of(nodes)
    memory = nodes.mebibytes()[leader]
    group, began = Group(nodes, "large", options.partitions), now()
    await group.begin(options.workers)
    what = f"{options.workers} workers with {options.partitions} partitions"
    row(f"{what} start at once: all are held, and even", f"{now() - began:.1f} s; {len(group.gaps)} moves")
    await asyncio.sleep(5)
    group.forget()
    index, ticks = ask(nodes.http[leader], "/v1/status")["applied_index"], nodes.ticks()[leader]
    await asyncio.sleep(options.idle)
    used = 100 * (nodes.ticks()[leader] - ticks) / TICKS / options.idle
    entries = ask(nodes.http[leader], "/v1/status")["applied_index"] - index
    row(f"they are idle for {options.idle:.0f} s: entries in the log", str(entries))
    more = nodes.mebibytes()[leader] - memory
    row("the leader meanwhile", f"{used:.1f} % of a core, {more:.0f} MiB more than without")
    for worker in list(group.workers):
        worker.die()


PARTS = {"many": many, "hand-overs": hand_overs, "failures": failures}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/release")
    parser.add_argument("--workers", type=int, default=1000)
    parser.add_argument("--partitions", type=int, default=10_000)
    parser.add_argument("--idle", type=float, default=20, help="seconds to count processor time for")
    parser.add_argument("--etcd", action="store_true", help="with the consensus etcd, on one member")
    parser.add_argument("--keep", action="store_true", help="keep logs and data")
    parser.add_argument("--only", choices=PARTS)
    options = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    gc.set_threshold(1_000_000)  # With thousands of workers, frequent collections delay their renewals.
    print("| | |\n| --- | --- |")
    for name in [options.only] if options.only else PARTS:
        nodes = Nodes(3, options.build, False, False, options.etcd, ONE_ADDRESS)
        try:
            if together(nodes, now(), 60) is None:
                raise SystemExit("the nodes are no cluster within a minute")
            time.sleep(2)  # until all three vote
            asyncio.run(PARTS[name](nodes, options))
        finally:
            nodes.stop(options.keep)


if __name__ == "__main__":
    main()
