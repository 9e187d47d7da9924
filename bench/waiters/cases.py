"""The measurements. Each runs one client at one size on a new cluster, and returns its figures by name."""

import base64
import contextlib
import dataclasses
import http.client
import json
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator

from turns.cluster import encoded, send_all
from waiters import clients
from waiters.clients import Program
from waiters.meters import cpu_seconds, descriptors, loopback_bytes, settle, threads
from waiters.servers import Catalog, LockService, Servers, servers_for

Figures = dict[str, float]

WATCHERS, SMALL_SERVICE, FEW_CONTENDERS = 30, 3, 3
IDLE_SECONDS = 5  # Each renewal, and each poll of a service or a lock, recurs once in this time.
PAUSE = 0.02  # These seconds end a round, so that it includes the requests with which the clients wait again.
MIN_ROUNDS, MAX_ROUNDS, ROUNDS_SECONDS = 4, 40, 1.5
PUT_BATCHES, PUTS_PER_BATCH = 15, 30


@dataclasses.dataclass
class Trial:
    client: str
    command: list[str]
    build: str
    nodes: int
    size: int
    is_larger_size: bool
    cleanup: contextlib.ExitStack

    def start_servers(self) -> Servers:
        servers = servers_for(self.client)
        self.cleanup.callback(servers.stop)
        servers.start(self.build, self.nodes)
        return servers

    def start_catalog(self) -> Catalog:
        servers = self.start_servers()
        assert isinstance(servers, Catalog)
        return servers

    def start_lock_service(self) -> LockService:
        servers = self.start_servers()
        assert isinstance(servers, LockService)
        return servers

    def command_for(self, servers: Servers) -> list[str]:
        return [word.replace("{address}", f"127.0.0.1:{servers.port}") for word in self.command]

    def start_program(self, servers: Servers) -> Program:
        return self.cleanup.enter_context(clients.running(self.command_for(servers)))

    def connect(self, servers: Servers) -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection("127.0.0.1", servers.port, timeout=clients.TIMEOUT)
        return self.cleanup.enter_context(contextlib.closing(connection))


def write(connection: http.client.HTTPConnection, method: str, target: str, body: bytes) -> None:
    connection.request(method, target, body)
    response = connection.getresponse()
    text = response.read()
    if response.status != 200:
        raise SystemExit(f"{method} {target}: {response.status} {text[:300]!r}")


def rounds() -> Iterator[int]:
    end = time.monotonic() + ROUNDS_SECONDS
    for number in range(MAX_ROUNDS):
        if number >= MIN_ROUNDS and time.monotonic() > end:
            return
        yield number


def idle(servers: Servers, program: Program) -> Figures:
    def used() -> list[float]:
        return [int(program("wake-ups")[0]), loopback_bytes(), cpu_seconds([program.pid]), cpu_seconds(servers.pids),
                time.monotonic()]

    settle([*servers.pids, program.pid])
    before = used()
    time.sleep(IDLE_SECONDS)
    *amounts, seconds = (after - earlier for earlier, after in zip(before, used()))
    names = "idle_wake_ups", "idle_bytes", "idle_client_cpu", "idle_server_cpu"
    return {name: amount / seconds for name, amount in zip(names, amounts)}


def changes(trial: Trial, servers: Catalog, program: Program, service: str, length: int, watchers: int) -> Figures:
    """Adds one more instance to a service of this length and removes it, in turns."""
    connection = trial.connect(servers)

    def change(number: int) -> None:
        is_added = number % 2 == 0
        method, target, body = (servers.registration if is_added else servers.deregistration)(service, length)
        write(connection, method, target, encoded(body))
        program("await", length + is_added, watchers)
        time.sleep(PAUSE)

    change(0)
    change(1)
    settle([*servers.pids, program.pid])
    sizes, client_cpu, server_cpu = [], cpu_seconds([program.pid]), cpu_seconds(servers.pids)
    for number in rounds():
        before = loopback_bytes()
        change(number)
        sizes.append(loopback_bytes() - before)
    return {"bytes": statistics.median_high(sizes),
            "client_cpu": (cpu_seconds([program.pid]) - client_cpu) / len(sizes) / watchers,
            "server_cpu": (cpu_seconds(servers.pids) - server_cpu) / len(sizes)}


def large_service(trial: Trial) -> Figures:
    servers = trial.start_catalog()
    send_all(servers.port, (servers.registration("web", number) for number in range(trial.size)))
    program = trial.start_program(servers)
    for _ in range(WATCHERS):
        program("watch", "web")
    program("await", trial.size, WATCHERS)
    return changes(trial, servers, program, "web", trial.size, WATCHERS) | idle(servers, program)


def small_services(trial: Trial) -> Figures:
    servers, names = trial.start_catalog(), [f"service-{number}" for number in range(trial.size)]
    send_all(servers.port, (servers.registration(name, number) for name in names for number in range(SMALL_SERVICE)))
    program = trial.start_program(servers)
    for name in names:
        program("watch-shared", name)
    program("await", SMALL_SERVICE, trial.size)
    figures = changes(trial, servers, program, names[0], SMALL_SERVICE, 1)
    return figures | (idle(servers, program) if trial.is_larger_size else {})


def handovers(servers: LockService, program: Program, keys: list[str], observers: int = 0) -> Figures:
    def hand_over(number: int) -> float:
        seconds, holder = program("handover", keys[number % len(keys)])
        if observers:
            program("await", holder, observers)
        time.sleep(PAUSE)
        return float(seconds)

    settle([*servers.pids, program.pid])
    hand_over(-1)
    times, sizes = [], []
    requests, server_cpu = servers.requests(), cpu_seconds(servers.pids)
    for number in rounds():
        before = loopback_bytes()
        times.append(hand_over(number))
        sizes.append(loopback_bytes() - before)
    return {"bytes": statistics.median(sizes), "seconds": statistics.median(times),
            "server_cpu": (cpu_seconds(servers.pids) - server_cpu) / len(times),
            "requests": (servers.requests() - requests) / len(times)}


def requests_of_another_lock(servers: LockService, program: Program) -> float:
    counts, before = [], servers.requests()
    for _ in range(7):
        program("lock-once", "other")
        time.sleep(PAUSE)
        after = servers.requests()
        counts.append(after - before)
        before = after
    return statistics.median(counts)


def idle_waiters(trial: Trial, servers: Servers, program: Program) -> Figures:
    """The gateway's client renews no lease, so it would look better than any real program."""
    return idle(servers, program) if trial.is_larger_size and trial.client != "etcd-gateway" else {}


def lock(trial: Trial) -> Figures:
    servers = trial.start_lock_service()
    program = trial.start_program(servers)
    alone = requests_of_another_lock(servers, program)
    for number in range(trial.size + 1):
        program("lock", "job", number)
    figures = handovers(servers, program, ["job"])
    figures |= {"other_alone": alone, "other": requests_of_another_lock(servers, program)}
    return figures | idle_waiters(trial, servers, program)


def many_locks(trial: Trial) -> Figures:
    servers, keys = trial.start_lock_service(), [f"job-{number}" for number in range(trial.size)]
    program = trial.start_program(servers)
    for key in keys:
        for number in range(FEW_CONTENDERS):
            program("lock", key, number)
    return handovers(servers, program, keys)


def election(trial: Trial) -> Figures:
    servers = trial.start_lock_service()
    program = trial.start_program(servers)
    for number in range(trial.size + 1):
        program("campaign", "leader", f"candidate-{number}")
    for _ in range(trial.size):
        program("observe", "leader")
    return handovers(servers, program, ["leader"], trial.size) | idle_waiters(trial, servers, program)


def puts(trial: Trial) -> Figures:
    """Two clusters take turns, because a machine's speed drifts. Only the second has watchers.

    A cluster's idle cost, such as that of polls that time out, is measured during the other's turn, and subtracted.
    """
    plain, watched = trial.start_lock_service(), trial.start_lock_service()
    connections = {servers: trial.connect(servers) for servers in (plain, watched)}
    program = trial.start_program(watched)
    for number in range(trial.size):
        program("watch-key", f"config/{number % 100}")
    settle([*watched.pids, program.pid])

    def batch(busy: LockService, other: LockService) -> tuple[float, float, float]:
        """Returns the seconds of a put, and the CPU time that each of the two clusters has used meanwhile."""
        def used() -> list[float]:
            return [time.monotonic(), cpu_seconds(busy.pids), cpu_seconds(other.pids)]

        before = used()
        for number in range(PUTS_PER_BATCH):
            write(connections[busy], *busy.put(f"user/{number}"))
        seconds, busy_cpu, other_cpu = ((after - earlier) / PUTS_PER_BATCH for earlier, after in zip(before, used()))
        return seconds, busy_cpu, other_cpu

    def pair() -> Figures:
        plain_seconds, plain_busy, watched_idle = batch(plain, watched)
        watched_seconds, watched_busy, plain_idle = batch(watched, plain)
        alone = plain_busy - plain_idle / watched_seconds * plain_seconds
        beside = watched_busy - watched_idle / plain_seconds * watched_seconds
        return {"alone": alone, "watched": beside, "ratio": beside / alone, "gross_ratio": watched_busy / plain_busy}

    pairs = [pair() for _ in range(PUT_BATCHES)]
    return {name: statistics.median(each[name] for each in pairs) for name in pairs[0]}


def idle_program(servers: Servers, program: Program) -> Figures:
    return idle(servers, program) | {"descriptors": descriptors(program.pid), "threads": threads(program.pid)}


def registrations(trial: Trial) -> Figures:
    servers = trial.start_servers()
    program = trial.start_program(servers)
    for number in range(trial.size):
        program("register", "web", f"web-{number}")
    return idle_program(servers, program)


def hook(trial: Trial) -> Figures:
    servers = trial.start_servers()
    program = trial.start_program(servers)
    program("hook")
    return idle_program(servers, program)


def peak_and_time(name: str, command: list[str]) -> Figures:
    """GNU time starts the command, because the peak of a child of this process would include this process's own."""
    began = time.monotonic()
    ended = subprocess.run(["time", "--format", "%M", *command], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
                           text=True)
    if ended.returncode != 0:
        raise SystemExit(f"{name}: {ended.stderr[-1500:]}")
    return {f"{name}_seconds": time.monotonic() - began, f"{name}_memory": int(ended.stderr.split()[-1]) * 1024}


def cli(trial: Trial) -> Figures:
    servers, value = trial.start_servers(), base64.b64encode(b"v" * 100).decode()
    file = trial.cleanup.enter_context(tempfile.NamedTemporaryFile("w", encoding="utf-8"))
    json.dump([{"key": f"app/{number:07}", "flags": 0, "value": value} for number in range(trial.size)], file)
    file.flush()
    kv = [*trial.command_for(servers), "kv"]
    return peak_and_time("import", [*kv, "import", file.name]) | peak_and_time("list", [*kv, "list", "--values"])
