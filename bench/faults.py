#!/usr/bin/env python3
"""What slow disks, packet loss and overload cost three nodes of ClusterKit and of etcd, both with default settings.

python3 bench/faults.py [--build build/release] [--only FAULT]... [--system clusterkit|etcd] [--repeat N] [--kills N]

Each row runs on a new cluster with six lease holders and one writer. A full run takes about seven minutes. The fault
"loss" needs root and nftables. README.md explains the columns.
"""

import argparse
import asyncio
import dataclasses
import functools
import os
import signal
import statistics
import subprocess
import sys
from collections.abc import Awaitable, Callable

from gray import network
from gray.syncs import HANG, SlowSyncs
from gray.systems import ETCD, HOLDERS, NODES, ClusterKit, Etcd, System
from gray.writers import Writer, now, overload

COLUMNS = "fault", "system", "longest pause", "normal latency after", "median latency", "new terms", "lost leases"


def duration(seconds: float | None) -> str:
    if seconds is None:
        return "-"
    return f"{1000 * seconds:.0f} ms" if seconds < 1 else f"{seconds:.1f} s"


class Trial:
    """One fault on one running cluster. The faults are its coroutines, and each returns the figures of its row."""

    def __init__(self, system: System, syncs: SlowSyncs, options: argparse.Namespace) -> None:
        self.system, self.syncs, self.kills = system, syncs, options.kills
        self.seconds: float | None = options.seconds
        self.leader = system.settled_leader()
        self.followers = [node for node in NODES if node != self.leader]

    def writer_at(self, node: int) -> Writer:
        return Writer(self.system.ports[node], self.system.put("bench", b"x" * 256))

    def delay_syncs(self, node: int, seconds: float) -> None:
        self.syncs.delays[self.system.processes[node].pid] = seconds

    def losses(self, nodes: list[int]) -> str:
        return f"{self.system.lost_leases(nodes)} of {HOLDERS}"

    async def begin(self) -> tuple[Writer, int]:
        """The holders and the writer are clients of the followers. Returns the writer and the term."""
        self.system.hold_leases(self.followers)
        writer = self.writer_at(self.followers[0])
        await asyncio.sleep(0.5)
        return writer, self.system.term(self.followers)

    async def observe(self, writer: Writer, term: int, seconds: float) -> list[str]:
        since = now()
        await asyncio.sleep(self.seconds or seconds)
        await writer.stop()
        pause = duration(writer.longest_pause(since, now())) if writer.acknowledgements(since) else "no write succeeds"
        latencies = [duration(writer.normal_after(since)), duration(writer.median_latency(since))]
        last = self.system.term(self.followers)
        return [pause, *latencies, str(last - term) if last else "no response", self.losses(self.followers)]

    async def kill(self) -> list[str]:
        return await self.lose_leaders(signal.SIGKILL)

    async def freeze(self) -> list[str]:
        """The leader's connections stay open and silent, as when its machine loses power or its network."""
        return await self.lose_leaders(signal.SIGSTOP)

    async def lose_leaders(self, by: signal.Signals) -> list[str]:
        """The same cluster loses its leader several times, so the holders are clients of all nodes."""
        self.system.hold_leases(list(NODES))
        term, pauses = self.system.term(list(NODES)), []
        for number in range(self.kills):
            leader = self.system.settled_leader()
            writer = self.writer_at((leader + 1 + number % 2) % len(NODES))
            await asyncio.sleep(1)
            self.system.processes[leader].send_signal(by)
            lost = now()
            while not writer.acknowledgements(lost):
                if now() > lost + 30:
                    raise SystemExit(f"no write succeeds within 30 s after {by.name} to the leader")
                await asyncio.sleep(0.05)
            pauses.append(writer.acknowledgements(lost)[0] - lost)
            self.system.processes[leader].kill()
            await writer.stop()
            self.system.restart(leader)
        self.system.settled_leader()
        pause = f"median {duration(statistics.median(pauses))}, worst {duration(max(pauses))}"
        terms = f"{self.system.term(list(NODES)) - term} for {self.kills} leaders"
        return [pause, "", "", terms, self.losses(list(NODES))]

    async def hang(self) -> list[str]:
        writer, term = await self.begin()
        self.delay_syncs(self.leader, HANG)
        return await self.observe(writer, term, 20)

    async def slow(self) -> list[str]:
        writer, term = await self.begin()
        self.delay_syncs(self.leader, 1.5)
        return await self.observe(writer, term, 25)

    async def all_slow(self) -> list[str]:
        """The figures count from the kill. Terms also count from the moment at which the syncs become slow."""
        writer, term = await self.begin()
        for node in NODES:
            self.delay_syncs(node, 0.7)
        await asyncio.sleep(3)
        leader = next((node for node in NODES if self.system.status(node)[1]), self.leader)
        self.system.processes[leader].kill()
        if leader != self.leader:
            await writer.stop()
            self.followers = [node for node in NODES if node != leader]
            writer = self.writer_at(self.followers[0])
        return await self.observe(writer, term, 20)

    async def loss(self) -> list[str]:
        writer, term = await self.begin()
        with network.packet_loss(self.system.peer_ports, 20):
            return await self.observe(writer, term, 40)

    async def large_writes(self) -> list[str]:
        requests = [self.system.put(f"large-{number}", os.urandom(1_000_000)) for number in range(20)]
        writer, term = await self.begin()
        with overload(self.system.ports[self.followers[0]], requests, 200, (self.seconds or 20) + 1):
            return await self.observe(writer, term, 20)


@dataclasses.dataclass(frozen=True)
class Fault:
    title: str
    run: Callable[[Trial], Awaitable[list[str]]]
    delays_syncs: bool = False  # the others run without the seccomp filter, which slows every sync a little


FAULTS = {
    "kill": Fault("`kill -9` of the leader", Trial.kill),
    "freeze": Fault("the leader goes silent", Trial.freeze),
    "hang": Fault("the leader's disk hangs", Trial.hang, True),
    "slow": Fault("the leader's syncs take 1.5 s", Trial.slow, True),
    "all-slow": Fault("all syncs take 700 ms, then the leader dies", Trial.all_slow, True),
    "loss": Fault("20 % packet loss between the nodes", Trial.loss),
    "overload": Fault("200 writers of 1 MB beside a busy core", Trial.large_writes),
}


def measure(fault: Fault, start: Callable[[], System], options: argparse.Namespace) -> list[str]:
    async def run(system: System) -> list[str]:
        return await fault.run(Trial(system, syncs, options))

    syncs = SlowSyncs()
    system = syncs.launch(start) if fault.delays_syncs else start()
    try:
        return asyncio.run(run(system))
    finally:
        system.stop(options.keep)
        syncs.close()


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"{text!r} is not a whole number from 1")
    return int(text)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/release", help="a build or an installation, with bin/clusterkitd")
    parser.add_argument("--only", choices=FAULTS, action="append", help="run this fault; may be repeated")
    parser.add_argument("--system", choices=["clusterkit", "etcd"], action="append", help="default: both")
    parser.add_argument("--repeat", type=positive, default=1, help="runs of each row, alternating between the systems")
    parser.add_argument("--kills", type=positive, default=9, help="leaders to lose in the rows kill and freeze")
    parser.add_argument("--seconds", type=positive, help="duration of each lasting fault; default: 20 to 40")
    parser.add_argument("--keep", action="store_true", help="keep logs and data")
    options = parser.parse_args()
    starters: dict[str, Callable[[], System]] = {"clusterkit": functools.partial(ClusterKit, options.build)}
    starters["etcd"] = Etcd
    faults, systems = options.only or list(FAULTS), options.system or list(starters)
    for program in ("clusterkitd", "clusterkit") if "clusterkit" in systems else ():
        if not os.access(f"{options.build}/bin/{program}", os.X_OK):
            parser.error(f"--build {options.build}: there is no bin/{program}")
    if "etcd" in systems and subprocess.run([ETCD, "etcd", "--version"], stdout=subprocess.DEVNULL).returncode != 0:
        sys.exit(1)  # the script has printed the reason
    if "loss" in faults:
        network.enter_namespace("packet loss", {"nft": "nftables"})
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # unwinds, so that the nodes are stopped
    print("|", " | ".join(COLUMNS), "|")
    print("|", " | ".join(["---"] * len(COLUMNS)), "|", flush=True)
    for fault in (FAULTS[name] for name in faults):
        for system in systems * options.repeat:
            print("|", " | ".join([fault.title, system, *measure(fault, starters[system], options)]), "|", flush=True)


if __name__ == "__main__":
    main()
