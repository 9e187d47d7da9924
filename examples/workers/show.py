"""show.py FOLDER NODE-ADDRESS...: starts, ends and freezes workers while a router counts, and judges."""

from __future__ import annotations

import http.client
import json
import math
import os
import random
import signal
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable
from pathlib import Path

import clusterkit
from judge import conflicts, parse_holds
from router import TIMEOUT, Router
from worker import GROUP, PARTITIONS, TTL

HOT_KEY = "user:famous"


class Show:
    def __init__(self, cluster: clusterkit.Client, directory: Path, nodes: list[str]) -> None:
        self.cluster, self.folder, self.nodes = cluster, directory, nodes
        self.group = cluster.group(GROUP)
        self.router = Router(self.group)
        self.workers: dict[str, subprocess.Popen[bytes]] = {}
        self.halted: dict[str, float] = {}  # when a worker was killed or froze
        self.printed_holders: dict[str, str | None] = {}

    def play(self) -> None:
        self.group.set(partitions=PARTITIONS)
        print(f"1. Four workers share {PARTITIONS} partitions, and a router sends them counts")
        for name in ("ann", "bob", "cat", "dan"):
            self.start(name)
        self.settle("ann", "bob", "cat", "dan")
        print("2. eve joins, and only her share moves")
        self.start("eve")
        self.settle("ann", "bob", "cat", "dan", "eve")
        print("3. bob leaves gracefully")
        self.workers["bob"].terminate()
        self.settle("ann", "cat", "dan", "eve")
        print(f"4. kill -9 of cat: her partitions wait until her lease of {TTL:g} s is over")
        self.workers["cat"].kill()
        self.workers["cat"].wait()
        self.halted["cat"] = time.monotonic()
        self.settle("ann", "dan", "eve")
        self.freeze("ann", "dan", "eve")
        self.heat()

    def freeze(self, name: str, *others: str) -> None:
        owner = next(one for one in self.group.owners().values() if one.worker and one.worker.id == name)
        assert owner.worker is not None
        print(f"5. {name} freezes just before she writes a checkpoint of {owner.partition}")
        self.until(f"{name} has begun her work", lambda: self.has_begun(owner))
        late = http.client.HTTPConnection(owner.worker.address, timeout=TIMEOUT)
        late.request("POST", f"/{owner.partition}?number={2**62}&amount=1000000&freeze=1")
        stopped = os.WSTOPPED | os.WNOHANG
        self.until(f"{name} freezes", lambda: bool(os.waitid(os.P_PID, self.workers[name].pid, stopped)))
        self.halted[name] = time.monotonic()
        self.settle(*others)
        self.workers[name].send_signal(signal.SIGCONT)
        response = late.getresponse().read().decode()
        print(f"   she wakes up and writes. The cluster says: {response}")
        require(response.startswith("fenced"), "the write of a deposed worker is refused")
        print("   she joins again")
        self.settle(name, *others)

    def heat(self) -> None:
        hot = self.group.owner(HOT_KEY).partition
        holder = self.printed_holders[hot]
        had = Counter(self.printed_holders.values())[holder]
        print(f"6. {hot} at {holder} gets hot. The leader goes by loads once it has seen them for 15 s")

        def is_relieved() -> bool:
            self.router.count(HOT_KEY, 10)
            shares = Counter(self.holders().values())
            return None not in shares and shares[holder] < had

        self.until(f"partitions move away from {holder}", is_relieved, counts=True)
        self.print_holders()
        print(f"   {hot} is at {self.printed_holders[hot]}")

    def judge(self) -> None:
        for process in self.workers.values():
            process.terminate()
        for name, process in self.workers.items():
            require(process.wait(TIMEOUT) == 0 or name == "cat", f"{name} leaves cleanly")
        holds = [
            hold
            for name in self.workers
            for hold in parse_holds(name, self.notes(name).read_text(), self.halted.get(name, math.inf))
        ]
        saved: Counter[str] = Counter()
        for key in self.cluster.keys(f"{GROUP}/"):
            if value := self.cluster.get(key):
                saved[key.removeprefix(f"{GROUP}/")] = json.loads(value.data)[0]
        sent, twice = self.router.acknowledged, conflicts(holds)
        table = {"grants": len(holds), "held by two": len(twice), "counted": saved.total()}
        table |= {"expected": sent.total(), "lost": (sent - saved).total()}
        print("\n" + "".join(f"{title:>13}" for title in table))
        print("".join(f"{number:>13}" for number in table.values()))
        require(len(holds) >= PARTITIONS and not twice, f"no two workers hold one partition: {twice}")
        require(saved == sent, "every acknowledged count is in a checkpoint, once")

    def start(self, name: str) -> None:
        command = [sys.executable, "-B", str(Path(__file__).with_name("worker.py")), name, *self.nodes]
        with self.notes(name).open("w") as notes, (self.folder / f"{name}.log").open("w") as log:
            self.workers[name] = subprocess.Popen(command, stdout=notes, stderr=log)

    def notes(self, name: str) -> Path:
        return self.folder / f"{name}.notes"

    def has_begun(self, owner: clusterkit.Owner) -> bool:
        return owner.worker is not None and self.router.is_counted(owner.worker.address, owner.partition, 0)

    def holders(self) -> dict[str, str | None]:
        owners = self.group.owners().items()
        return {name: one.worker.id if one.worker and one.state == "held" else None for name, one in owners}

    def settle(self, *names: str) -> None:
        def is_settled() -> bool:
            return set(self.holders().values()) == set(names)

        self.until(f"{', '.join(names)} hold all partitions", is_settled, counts=True)
        self.print_holders()
        for _ in range(40):
            self.count_one()

    def print_holders(self) -> None:
        before, self.printed_holders = self.printed_holders, self.holders()
        shares = sorted(Counter(name or "nobody" for name in self.printed_holders.values()).items())
        moves = sum(before[one] != self.printed_holders[one] for one in before)
        moved = f"   ({moves} moved)" if before else ""
        print("   " + ", ".join(f"{name} {count}" for name, count in shares) + moved)

    def count_one(self) -> None:
        self.router.count(f"user:{random.randrange(1000)}")

    def until(self, what: str, is_so: Callable[[], bool], counts: bool = False) -> None:
        deadline = time.monotonic() + 2 * TIMEOUT  # loads have their moves of a minute, then wait
        while not is_so():
            require(time.monotonic() < deadline, what)
            if counts:
                self.count_one()
            time.sleep(0.1)


def require(is_so: bool, what: str) -> None:
    if not is_so:
        sys.exit(f"NOT SO: {what}")


def main() -> None:
    directory, *nodes = sys.argv[1:]
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by SIGTERM"))
    with clusterkit.Client(nodes) as cluster:
        show = Show(cluster, Path(directory), nodes)
        try:
            show.play()
            show.judge()
        finally:
            for process in show.workers.values():
                process.kill()


if __name__ == "__main__":
    main()
