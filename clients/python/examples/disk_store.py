"""disk_store.py NODE-ADDRESS OWN-ADDRESS FOLDER: the server of store.py, with its data in SQLite."""

from __future__ import annotations

import sqlite3
import sys
from pathlib import Path

from store import Table, serve

from clusterkit.sharding import ShardedStore, VersionedValue, WriteVersion

SCHEMA = """
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = FULL;  -- keep() returns when the value would survive a power cut
    CREATE TABLE IF NOT EXISTS data (part, key, epoch, number, writer, value, PRIMARY KEY (part, key))
"""
KEEP = """
    INSERT INTO data VALUES (?1, ?2, ?3, ?4, ?5, ?6)
    ON CONFLICT DO UPDATE SET (epoch, number, writer, value) = (?3, ?4, ?5, ?6)
    WHERE (epoch, number, writer) < (?3, ?4, ?5)
"""


class DiskTable(Table):
    def __init__(self, file: Path) -> None:
        super().__init__()
        self.database = sqlite3.connect(file, isolation_level=None, check_same_thread=False)
        self.database.executescript(SCHEMA)

    def keep(self, partition: int, key: str, value: VersionedValue) -> None:
        version = value.version
        with self.lock:
            self.database.execute(
                KEEP, (partition, key, version.epoch, version.number, version.writer, value.data)
            )

    def read(self, partition: int, key: str) -> VersionedValue | None:
        return dict(self.select("part = ? AND key = ?", partition, key)).get(key)

    def drop(self, partition: int) -> None:
        with self.lock:
            self.database.execute("DELETE FROM data WHERE part = ?", (partition,))

    def items(self, partition: int) -> list[tuple[str, VersionedValue]]:
        return self.select("part = ?", partition)

    def select(self, condition: str, *values: object) -> list[tuple[str, VersionedValue]]:
        with self.lock:
            rows = self.database.execute(f"SELECT * FROM data WHERE {condition}", values).fetchall()
        return [(key, VersionedValue(WriteVersion(*version), data)) for _, key, *version, data in rows]


def main() -> None:
    node, own, name = sys.argv[1:]
    directory = Path(name)
    directory.mkdir(exist_ok=True)
    table = DiskTable(directory / "data.db")
    store = ShardedStore(node, table, service="store", history_file=directory / "history")
    serve(own, table, store, complete=None)  # the history file tells


if __name__ == "__main__":
    main()
