#!/usr/bin/env python3
"""What waiting clients cost: watchers, lock waiters, candidates and registrations, beside Consul and etcd.

python3 bench/waiting.py [--build build/bench] [--nodes 1|3] [--only TABLE]... [--client NAME]... [--scale FACTOR]

README.md describes the tables. scripts/waiting builds the programs and finds Consul first. The exit code is 1 if a
measurement could not be made, and never depends on a figure.
"""

import argparse
import contextlib
import os
import resource
import signal
import subprocess
import sys

from callbacks import print_heading, print_row
from gray import network
from gray.systems import ETCD
from waiters import clients
from waiters.cases import Trial
from waiters.servers import consul_program
from waiters.tables import TABLES, Results, Table

CLIENTS = (*clients.OURS, "go-copies", "cli", "consul", "etcd", "etcd-gateway")


def require_servers(client: str, build: str) -> None:
    if client == "consul":
        if not consul_program():
            raise clients.Unavailable("there is no consul in the PATH or in CONSUL_PROGRAM")
    elif client.startswith("etcd"):
        if subprocess.run([ETCD, "etcd", "--version"], capture_output=True).returncode != 0:
            raise clients.Unavailable("there is no etcd; run scripts/install-deps --etcd")
    else:
        clients.require_program(f"{build}/bin/clusterkitd")


def prepare_clients(names: list[str], build: str) -> dict[str, list[str]]:
    """Returns the command of each client that can run."""
    commands = {}
    for client in names:
        try:
            require_servers(client, build)
            commands[client] = clients.prepare(client, build)
        except clients.Unavailable as reason:
            print(f"{client} is left out: {reason}", flush=True)
    return commands


def print_table(table: Table, commands: dict[str, list[str]], options: argparse.Namespace) -> bool:
    """Returns whether all measurements could be made."""
    print(f"\n{table.title}")
    print_heading("client", *filter(None, [table.size_heading]), *(column.heading for column in table.columns))
    smallest = max(1, round(table.sizes[0] * options.scale))
    sizes = [smallest * size // table.sizes[0] for size in table.sizes]
    results: Results = {}
    is_complete = True
    for size, client in ((size, client) for size in sizes for client in table.clients if client in commands):
        try:
            with contextlib.ExitStack() as cleanup:
                trial = Trial(client, commands[client], options.build, options.nodes, size, size == sizes[-1], cleanup)
                results[client, size] = table.measure(trial)
        except (SystemExit, OSError) as failure:
            print(f"{client} has failed at the size {size}: {failure}", file=sys.stderr, flush=True)
            is_complete = False
            continue
        cells = [column.cell(results, client, size) for column in table.columns]
        print_row(client, *([f"{size:,}"] if table.size_heading else []), *cells)
    return is_complete


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--build", default="build/bench",
                        help="a build with the targets clusterkitd, plugins, clusterkit_cli and waiting_client")
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=1, help="the servers of each system")
    parser.add_argument("--only", choices=list(TABLES), action="append", help="a table; may be repeated")
    parser.add_argument("--client", choices=CLIENTS, action="append", help="a client or peer; may be repeated")
    parser.add_argument("--scale", type=float, default=1, help="multiplies all sizes")
    options = parser.parse_args()
    if not 0 < options.scale <= 100:
        parser.error("--scale must be above 0, and at most 100")
    if not os.path.isdir(f"{options.build}/bin"):
        parser.error(f"--build {options.build}: there is no directory bin")
    options.build = os.path.abspath(options.build)
    return options


def main() -> int:
    options = parse_options()
    tables = [TABLES[name] for name in options.only or TABLES]
    wanted = [name for name in options.client or CLIENTS if any(name in table.clients for table in tables)]
    network.enter_namespace("this benchmark", {"go": "golang-go", "time": "time"})
    commands = prepare_clients(wanted, options.build)
    if not commands:
        sys.exit("none of these clients can run in these tables")
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # It unwinds, so that the servers are stopped.
    complete = [print_table(table, commands, options) for table in tables if commands.keys() & table.clients]
    return 0 if all(complete) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
