"""Fences, opens and closes one partition on one server. The name of a database shows its state:

partition-7              is open. Clients know only this name.
partition-7.closed       is complete, and does not change.
partition-7.scratch-ID   is an unfinished copy, or is being dropped.
"""
from __future__ import annotations

import os
from typing import NamedTuple

from session import DatabaseError, Failure, NotReady, Session, connection_string, errors, wait_until
from owner import claim_server
from standbys import Standbys

# This names a move's schema, publication and subscription, and is the prefix of its replication slot.
MOVE = "clusterkit_move"
# This is the first key of the hook's advisory locks. The second is the partition's number.
LOCKS = 0x636B6974
# This is the same in all attempts of one move, and differs for another source or target.
MOVE_ID = os.environ.get("CLUSTERKIT_EVENT_ID", "")

SETUP = f"""
    SELECT pg_advisory_xact_lock({LOCKS});
    CREATE SCHEMA IF NOT EXISTS clusterkit;
    CREATE TABLE IF NOT EXISTS clusterkit.fences (partition text PRIMARY KEY, epoch bigint NOT NULL);
    CREATE TABLE IF NOT EXISTS clusterkit.histories (database oid PRIMARY KEY, history text[] NOT NULL);
    CREATE TABLE IF NOT EXISTS clusterkit.owners (cluster text PRIMARY KEY, nodes text[] NOT NULL);
    CREATE TABLE IF NOT EXISTS clusterkit.failures (partition text PRIMARY KEY, move text, reason text, in_dump bool)"""


def random_id() -> str:
    return os.urandom(8).hex()


class Database(NamedTuple):
    """A complete database. Its history gets a random ID whenever it is closed, and a copy inherits the history."""
    name: str
    is_open: bool
    history: list[str]

    def contains(self, other: Database) -> bool:
        """Returns whether this database is known to have every commit of the other."""
        return not other.is_open and bool(other.history) and self.history[:len(other.history)] == other.history

    def is_closed_by_this_move(self) -> bool:
        return not self.is_open and bool(MOVE_ID and self.history) and self.history[-1].endswith(f"-{MOVE_ID}")


class Server:
    """Claims a partition on a server, until the process exits or another call claims it.

    The claim is a lock of the session `control`, and every change of state goes through that session. The next call
    terminates the session, so a call that has lost its claim cannot change anything, however long it was paused.
    `node` and `has_data` are as for `claim_server`.
    """

    def __init__(self, address: str, partition: str, epoch: int, node: str, has_data: bool) -> None:
        self.address, self.partition, self.closed_name = address, partition, f"{partition}.closed"
        self.application_name = f"clusterkit {partition}"
        self.control = Session(self.connection_string("postgres"))
        self.standbys = Standbys(self.control, address)
        self.has_disconnected_clients = False
        if not self.control.value("SELECT to_regclass('clusterkit.owners')"):
            self.control.run(SETUP)
        claim_server(self.control, address, node, has_data)  # A foreign call must not even interrupt the owner's.
        wait_until(f"an earlier call has left {address}", lambda: self._try_to_claim(epoch))
        self._terminate("application_name = %s AND datname <> 'postgres'", self.application_name)

    def _try_to_claim(self, epoch: int) -> bool:
        number = int(self.partition.removeprefix("partition-"))
        has_lock = self.control.value("SELECT pg_try_advisory_lock(%s, %s)", LOCKS, number)
        # The fence is checked after the lock is taken, so that no newer call can run between the two.
        fence = self.control.value("""
            INSERT INTO clusterkit.fences VALUES (%s, %s)
            ON CONFLICT (partition) DO UPDATE SET epoch = greatest(fences.epoch, excluded.epoch)
            RETURNING epoch""", self.partition, epoch)
        if fence > epoch:
            raise Failure(f"epoch {epoch} is outdated, because {self.address} has seen {fence}: "
                          "if this persists in a new or restored cluster, run 'clusterkit adopt'")
        if not has_lock:
            self.control.run("""
                SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_stat_activity USING (pid)
                WHERE locktype = 'advisory' AND classid = %s AND objid = %s AND datname = 'postgres'""", LOCKS, number)
        return bool(has_lock)

    def is_claimed(self) -> bool:
        try:
            return bool(self.control.value("SELECT true"))
        except DatabaseError:
            return False

    def connection_string(self, database: str, **options: str) -> str:
        return connection_string(self.address, database, application_name=self.application_name, **options)

    def connect(self, database: str, **options: str) -> Session:
        """Opens a further session, which the next call's claim terminates too."""
        session = Session(self.connection_string(database, **options))
        if not self.is_claimed():  # That call came too early to see the session.
            raise Failure(f"another call has taken over at {self.address}")
        return session

    def find(self) -> Database | None:
        names = self.control.column("SELECT datname FROM pg_database WHERE datname IN (%s, %s)",
                                    self.partition, self.closed_name)
        if len(names) > 1:
            raise Failure(f"{self.address} has both {self.partition} and {self.closed_name}: rename the wrong one")
        return Database(names[0], names[0] == self.partition, self.history_of(names[0])) if names else None

    def history_of(self, name: str) -> list[str]:
        return self.control.value("""
            SELECT history FROM clusterkit.histories JOIN pg_database ON oid = database WHERE datname = %s""",
                                  name) or []

    def scratch_name(self) -> str:
        """Returns a new name each time, so that a late pg_restore cannot write to another call's database."""
        return f"{self.partition}.scratch-{random_id()}"

    def open(self) -> None:
        if (database := self.find()) and not database.is_open:
            self._rename(database.name, self.partition, database.history)
        elif self.has_disconnected_clients:
            self.control.run(f'ALTER DATABASE "{self.partition}" ALLOW_CONNECTIONS true')

    def close(self) -> None:
        if (database := self.find()) and database.is_open:
            self._rename(database.name, self.closed_name, [*database.history, f"{random_id()}-{MOVE_ID}"])

    def finish(self, scratch: str, history: list[str]) -> None:
        """Declares a copy complete. It stays closed."""
        self._remove_replication(scratch)
        self._rename(scratch, self.closed_name, history)

    def discard(self, database: Database) -> None:
        """Leaves a database to `clean_up`. An interrupted DROP DATABASE must not leave a name that means complete."""
        self._rename(database.name, self.scratch_name(), [])

    def disconnect_clients(self, name: str) -> None:
        """Refuses new connections, and returns when only this call's own sessions remain."""
        self.has_disconnected_clients |= name == self.partition
        self.control.run(f'ALTER DATABASE "{name}" ALLOW_CONNECTIONS false')
        # A session that was admitted just before holds this lock until it appears in pg_stat_activity.
        wait_until(f"no session of {name} is starting", lambda: not self.control.run("""
            SELECT pid FROM pg_locks JOIN pg_database ON oid = objid
            WHERE classid = 'pg_database'::regclass AND mode = 'RowExclusiveLock' AND datname = %s""", name))
        self._terminate("datname = %s AND application_name <> %s", name, self.application_name)

    def _terminate(self, condition: str, *values: object) -> None:
        wait_until(f"the sessions at {self.address} have ended", lambda: not self.control.run(
            f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE {condition}", *values))

    def _rename(self, old: str, new: str, history: list[str]) -> None:
        """Changes the state atomically. PostgreSQL refuses while a session or a prepared transaction remains."""
        self.disconnect_clients(old)
        self._terminate("datname = %s", old)
        self.control.run(f"""
            ALTER DATABASE "{old}" RENAME TO "{new}";
            ALTER DATABASE "{new}" ALLOW_CONNECTIONS true;
            INSERT INTO clusterkit.histories SELECT oid, %s FROM pg_database WHERE datname = %s
            ON CONFLICT (database) DO UPDATE SET history = excluded.history""", history, new)

    def require_no_replication(self, name: str) -> None:
        """Refuses a database with the user's own logical replication, whose position cannot move with it."""
        if found := self.control.value("""
                SELECT slot_name FROM pg_replication_slots WHERE database = %s AND NOT starts_with(slot_name, %s)
                UNION ALL
                SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = %s""",
                                       name, MOVE, name):
            raise NotReady(f"a move would break the replication slot or subscription {found} at {self.address}: "
                           "drop it, or pin the partition there")

    def require_no_prepared_transaction(self, name: str) -> None:
        if found := self.control.column("SELECT gid FROM pg_prepared_xacts WHERE database = %s", name):
            raise Failure(f"the prepared transaction '{found[0]}' at {self.address} cannot move: "
                          "commit it, or roll it back")

    def clean_up(self) -> None:
        """Removes what this call, or an interrupted one, has left behind."""
        scratch = f"{self.partition}.scratch-"
        for name, allows_connections, is_half_dropped in self.control.run("""
                SELECT datname, datallowconn, datconnlimit = -2 FROM pg_database
                WHERE datname IN (%s, %s) OR starts_with(datname, %s) ORDER BY datname""",
                                                                          self.partition, self.closed_name, scratch):
            if not is_half_dropped:
                if not allows_connections:  # This is safe: no copy is finished before its source is renamed.
                    self.control.run(f'ALTER DATABASE "{name}" ALLOW_CONNECTIONS true')
                self._remove_replication(name)
            if name.startswith(scratch):
                self.control.run(f'DROP DATABASE "{name}" (FORCE)')
                self.control.run("DELETE FROM clusterkit.histories WHERE database NOT IN (SELECT oid FROM pg_database)")

    def _drop_slots(self, name: str) -> bool:
        """Returns False if a slot is still in use. Its subscriber can reconnect at any moment."""
        slots = "FROM pg_replication_slots WHERE database = %s AND starts_with(slot_name, %s)"
        if self.control.run(f"SELECT pg_terminate_backend(active_pid) {slots} AND active", name, MOVE):
            return False
        try:
            self.control.run(f"SELECT pg_drop_replication_slot(slot_name) {slots}", name, MOVE)
        except errors.ObjectInUse:
            return False
        return True

    def _remove_replication(self, name: str) -> None:
        """Removes either end of a move's replication. It does not need the other server, which may be down."""
        wait_until(f"the slot at {self.address} is unused", lambda: self._drop_slots(name))
        with self.connect(name) as session:
            if session.run("""
                    SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid
                    WHERE datname = %s AND subname = %s""", name, MOVE):
                session.run(f"""
                    ALTER SUBSCRIPTION {MOVE} DISABLE;
                    ALTER SUBSCRIPTION {MOVE} SET (slot_name = NONE);
                    DROP SUBSCRIPTION {MOVE}""")
            if session.value("SELECT to_regnamespace(%s)", MOVE):
                session.run(f"DROP PUBLICATION IF EXISTS {MOVE}; DROP SCHEMA {MOVE} CASCADE")
