#!/usr/bin/env python3
"""What three nodes cost by the size of their values: the time to write them, and to give them to a fourth node.

python3 bench/data_size.py [--build build/release] [--rounds 3] [--etcd] [--keep] MEGABYTES...

The sizes take turns, each on a new cluster. A value has 10 kB, and 64 clients write at the leader.
"""

import argparse
import os
import selectors
import socket
import statistics
import time

from cluster_size import TICKS, Nodes, ask, free_ports, together

VALUE_BYTES, CLIENTS = 10_000, 64
COLUMNS = "MB", "writing", "nodes' processor time", "a new node", "leader's memory"
UNITS = " s", " s", " s", " MiB"


def write_values(port: int, count: int) -> None:
    """The client costs little: it reads a response's status, and takes a closing brace for its end."""
    rest = b" HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %d\r\n\r\n" % VALUE_BYTES + os.urandom(VALUE_BYTES)
    numbers = iter(range(count))
    waiting = selectors.DefaultSelector()

    def send_next(client: socket.socket) -> None:
        if (number := next(numbers, None)) is None:
            waiting.unregister(client)
            client.close()
        else:
            client.sendall(b"PUT /v1/kv/value-%d%s" % (number, rest))

    clients = {client.fileno(): client for client in map(socket.create_connection, [("127.0.0.1", port)] * CLIENTS)}
    for client in clients.values():
        waiting.register(client, selectors.EVENT_READ)
        send_next(client)
    while waiting.get_map():
        for key, _ in waiting.select():
            response = b""
            while not response.rstrip().endswith(b"}") and (part := clients[key.fd].recv(4096)):
                response += part
            if not response.startswith(b"HTTP/1.1 200"):
                raise SystemExit(f"a write has failed: {response!r}")
            send_next(clients[key.fd])


def add_node(nodes: Nodes, index: int, patience: float) -> float:
    """Seconds from the start of a node until it has applied the log up to `index`."""
    ports = free_ports(2)
    started = time.monotonic()
    nodes.start(*ports)
    while time.monotonic() < started + patience:
        nodes.require_running()
        try:
            if ask(ports[0], "/v1/status")["applied_index"] >= index:
                return time.monotonic() - started
        except OSError:
            pass
        time.sleep(0.01)
    raise SystemExit(f"the new node did not have the values within {patience:.0f} s")


def measure(megabytes: int, options: argparse.Namespace) -> list[float]:
    more = {"cluster.value_quota": f"{2 * megabytes}MiB", "http.max_connections_per_source": "1000"}
    nodes = Nodes(3, options.build, False, False, options.etcd, more)
    try:
        if together(nodes, time.monotonic(), options.patience) is None:
            raise SystemExit(f"three nodes were not one cluster within {options.patience:.0f} s")
        leader = int(ask(nodes.http[0], "/consensus/leader")["leader_id"].removeprefix("node-")) - 1
        os.sync()
        started, before = time.monotonic(), sum(nodes.ticks())
        write_values(nodes.http[leader], megabytes * 1_000_000 // VALUE_BYTES)
        writing, busy = time.monotonic() - started, (sum(nodes.ticks()) - before) / TICKS
        memory = nodes.mebibytes()[leader]
        time.sleep(options.settle)
        index = ask(nodes.http[leader], "/v1/status")["applied_index"]
        return [writing, busy, add_node(nodes, index, options.patience), memory]
    finally:
        nodes.stop(options.keep)


def row(name: str, cells: list[str]) -> None:
    print("|", " | ".join([name, *cells]), "|", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/release")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--settle", type=float, default=5, help="seconds between the last write and the new node")
    parser.add_argument("--patience", type=float, default=120, help="seconds for a cluster to form, and for a new node")
    parser.add_argument("--keep", action="store_true", help="keep logs and data")
    parser.add_argument("--etcd", action="store_true", help="on one member of etcd")
    parser.add_argument("sizes", metavar="MEGABYTES", type=int, nargs="+")
    options = parser.parse_args()
    row(COLUMNS[0], list(COLUMNS[1:]))
    row("---", ["---"] * len(UNITS))
    results: dict[int, list[list[float]]] = {size: [] for size in options.sizes}
    for _ in range(options.rounds):
        for size, rounds in results.items():
            rounds.append(measure(size, options))
            row(str(size), [f"{figure:.2f}{unit}" for figure, unit in zip(rounds[-1], UNITS)])
    first, *others = ([statistics.median(column) for column in zip(*rounds)] for rounds in results.values())
    for size, medians in zip(options.sizes[1:], others):
        row(f"{size} to {options.sizes[0]}, medians", [f"{b / a:.1f} times" for a, b in zip(first, medians)])


if __name__ == "__main__":
    main()
