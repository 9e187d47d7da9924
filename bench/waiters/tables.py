"""The tables: their clients, sizes and columns."""

from collections.abc import Callable
from typing import NamedTuple

from waiters import cases
from waiters.cases import Figures, Trial
from waiters.clients import OURS

Results = dict[tuple[str, int], Figures]  # by client and size
Format = Callable[[float], str]


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def in_unit(name: str, size: float) -> Format:
    return lambda value: f"{number(value / size)} {name}"


KB, KB_PER_S, MIB = in_unit("kB", 1000), in_unit("kB/s", 1000), in_unit("MiB", 2**20)
MS, MS_PER_S, SECONDS = in_unit("ms", 0.001), in_unit("ms/s", 0.001), in_unit("s", 1)
SMALLER = "the smaller size"


class Column(NamedTuple):
    heading: str
    figure: str
    format: Format = number
    against: str | None = None  # The figure is divided by that of this client, or of the same client at SMALLER.

    def cell(self, results: Results, client: str, size: int) -> str:
        value = results[client, size].get(self.figure)
        if value is not None and self.against is not None:
            other = (client, size // 10) if self.against == SMALLER else (self.against, size)
            base = results.get(other, {}).get(self.figure)
            value = value / base if base and other != (client, size) else None
        return "-" if value is None else self.format(value)


class Table(NamedTuple):
    title: str
    measure: Callable[[Trial], Figures]
    clients: tuple[str, ...]  # The peers come first, because later rows are compared with them.
    size_heading: str
    sizes: tuple[int, ...]
    columns: list[Column]


IDLE = [Column("idle", "idle_bytes", KB_PER_S), Column("idle servers' CPU", "idle_server_cpu", MS_PER_S)]
CHANGE = [Column("a change", "bytes", KB), Column("against Consul", "bytes", against="consul"),
          Column("a watcher's CPU", "client_cpu", MS),
          Column("against the smaller size", "client_cpu", against=SMALLER), Column("servers' CPU", "server_cpu", MS)]
HANDOVER = [Column("a handover", "bytes", KB), Column("against etcd", "bytes", against="etcd"),
            Column("time", "seconds", MS), Column("against etcd", "seconds", against="etcd"),
            Column("requests", "requests"), Column("servers' CPU", "server_cpu", MS)]
IDLE_PROGRAM = [Column("wake-ups per second", "idle_wake_ups"), Column("descriptors", "descriptors"),
                Column("threads", "threads"), Column("client's CPU", "idle_client_cpu", MS_PER_S), *IDLE]

TABLES = {
    "service": Table(f"{cases.WATCHERS} watchers of one service", cases.large_service,
                     ("consul", *OURS, "go-copies"), "instances", (100, 1000), CHANGE + IDLE),
    "services": Table(f"One client watches many services of {cases.SMALL_SERVICE} instances", cases.small_services,
                      ("consul", *OURS), "services", (30, 300), CHANGE + IDLE),
    "lock": Table("One lock", cases.lock, ("etcd", "etcd-gateway", *OURS), "waiters", (10, 100),
                  [*HANDOVER, Column("requests of another lock", "other"), Column("without waiters", "other_alone"),
                   *IDLE]),
    "locks": Table(f"Many locks with {cases.FEW_CONTENDERS - 1} waiters each", cases.many_locks, ("etcd", *OURS),
                   "locks", (10, 100), HANDOVER),
    "election": Table("An election with as many observers as waiting candidates", cases.election, ("etcd", *OURS),
                      "candidates", (10, 100), HANDOVER + IDLE),
    "puts": Table("Puts beside idle watchers of other keys", cases.puts, ("etcd", *OURS), "watchers", (300, 3000),
                  [Column("servers' CPU without watchers", "alone", MS), Column("with watchers", "watched", MS),
                   Column("ratio", "ratio"), Column("ratio with the idle cost", "gross_ratio")]),
    "registrations": Table("Idle registrations of one client", cases.registrations, ("etcd", *OURS), "registrations",
                           (100, 1000), IDLE_PROGRAM),
    "hook": Table("An idle Go program with a hook", cases.hook, ("go",), "", (1,), IDLE_PROGRAM),
    "cli": Table("kv import and kv list", cases.cli, ("cli",), "keys", (10_000, 100_000),
                 [Column("import's memory", "import_memory", MIB), Column("time", "import_seconds", SECONDS),
                  Column("list's memory", "list_memory", MIB), Column("time", "list_seconds", SECONDS)]),
}
