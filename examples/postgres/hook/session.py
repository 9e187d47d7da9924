"""Connects to PostgreSQL. The user, the password and TLS come from libpq's environment, such as PGPASSFILE."""
from __future__ import annotations

import time
from collections.abc import Callable
from typing import Any

import psycopg2  # type: ignore

DatabaseError, errors = psycopg2.Error, psycopg2.errors

# These take precedence over the settings of a server or a database, which are made for the application.
SETTINGS = {
    # Each step must be on disk before the next begins. standbys.py waits for the standbys.
    "synchronous_commit": "local",
    # Compiling the queries of the catalogs would take longer than running them.
    "jit": "off",
    # The hook is a superuser, and must not run the application's functions or triggers by accident.
    "search_path": "pg_catalog", "session_replication_role": "replica", "role": "none",
    # A copy takes long, and writes at both ends.
    "statement_timeout": "0", "lock_timeout": "0", "idle_session_timeout": "0",
    "idle_in_transaction_session_timeout": "0", "default_transaction_read_only": "off",
    # The text of a value must mean the same to both servers.
    "datestyle": "ISO", "intervalstyle": "postgres", "extra_float_digits": "3", "lc_monetary": "C",
}


class Failure(Exception):
    """Ends a call, with a message for the operator."""


class NotReady(Failure):
    """Names a lasting condition that every attempt checks before it disconnects the clients, so a retry is safe."""


def connection_string(address: str, database: str, without_setting: str = "", **options: str) -> str:
    """Returns libpq's parameters. With them, a connection fails when its peer is unreachable for 20 seconds."""
    host, _, port = address.rpartition(":")
    return str(psycopg2.extensions.make_dsn(
        host=host.strip("[]"), port=port, dbname=database, connect_timeout=20, keepalives_idle=5,
        keepalives_interval=5, tcp_user_timeout=20_000,
        options=" ".join(f"--{name}={value}" for name, value in SETTINGS.items() if name != without_setting),
        **options))


def wait_until(what: str, condition: Callable[[], object], timeout: float = 30) -> None:
    deadline = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"waited {timeout} s in vain until {what}")
        time.sleep(0.01)


class Session:
    """One connection, which is never reopened. The statements of one `run` are one transaction."""

    def __init__(self, parameters: str) -> None:
        self.connection = psycopg2.connect(parameters)
        self.connection.autocommit = True
        self.cursor = self.connection.cursor()
        if self.connection.server_version >= 170000:
            self.run("SET transaction_timeout = 0")

    def __enter__(self) -> Session:
        return self

    def __exit__(self, *_: object) -> None:
        self.connection.close()

    def run(self, statements: str, *values: object) -> list[Any]:
        """Returns the rows of the last statement."""
        self.cursor.execute(statements, values or None)
        return list(self.cursor) if self.cursor.description else []

    def column(self, query: str, *values: object) -> list[Any]:
        return [row[0] for row in self.run(query, *values)]

    def value(self, query: str, *values: object) -> Any:
        """Returns the first value of the first row, or None if there is no row."""
        return next(iter(self.column(query, *values)), None)
