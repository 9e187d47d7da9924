"""Copies a database while clients write to it, and closes it only for the last changes.

Logical replication carries the rows of most tables, and silently omits everything else. Each omission is therefore
either copied after the clients have left, or detected. In that case the caller falls back to a dump.
"""
import math
import tempfile
import time

from dump import create_like, dump_and_restore, has_only_fixed_policies, require_ready, try_properties
from publication import USER_RELATIONS, publish, unpublished_tables
from schema import Refreshes, schema_version
from server import MOVE, Server, random_id
from session import Session, errors
from tls import tls_parameters

# The clients are disconnected when the target is at most this many seconds behind.
MAX_LAG = 0.25
# The target's server must start its replication worker within this many seconds.
WORKER_TIMEOUT = 30

OBSTACLES = {
    "wal_level is not logical": "SELECT WHERE current_setting('wal_level') <> 'logical'",
    "large objects are not replicated": "SELECT FROM pg_largeobject_metadata",
    "a trigger or rule with ENABLE ALWAYS or ENABLE REPLICA would fire at the target": """
        SELECT FROM pg_trigger WHERE tgenabled IN ('A', 'R') UNION ALL
        SELECT FROM pg_event_trigger WHERE evtenabled IN ('A', 'R') UNION ALL
        SELECT FROM pg_rewrite WHERE ev_enabled IN ('A', 'R')""",
}


class CannotReplicate(Exception):
    """Says why replication cannot give a complete copy."""


def find_obstacle(source: Server) -> str | None:
    """Returns why the open database must move by dump, if that is known in advance."""
    with source.connect(source.partition) as old:
        try:
            require_named_standbys(old)
        except CannotReplicate as reason:
            return str(reason)
        return obstacle_in(old)


def require_named_standbys(old: Session) -> None:
    """A * matches every sender of a primary, and a subscription has no way to opt out."""
    if "*" in old.value("SHOW synchronous_standby_names"):
        raise CannotReplicate("the * in synchronous_standby_names would let a subscription confirm commits; "
                              f"name the standbys at {old.connection.info.host} to move online")


def obstacle_in(old: Session) -> str | None:
    return next((obstacle for obstacle, query in OBSTACLES.items() if old.value(f"SELECT EXISTS ({query})")), None)


def replicate_and_close(source: Server, target: Server) -> str:
    """Returns the name of a scratch database at the target that has the same contents as the closed source."""
    original = source.partition
    with source.connect(original) as old:
        incoming = create_like(source, original, target)
        publish(old)

        # The dump has exactly the commits before the slot's snapshot, and the slot keeps all later ones.
        slot = f"{MOVE}_{random_id()}"
        with source.connect(original, replication="database") as sender:
            _, _, snapshot, _ = sender.run(f"CREATE_REPLICATION_SLOT {slot} LOGICAL pgoutput (SNAPSHOT 'export')")[0]
            schema, refreshes = inspect_snapshot(old, snapshot)
            dump_and_restore(source, original, target, incoming, f"--snapshot={snapshot}")
        try_properties(source, original, target, incoming)

        with target.connect(incoming) as new:
            new.run(f"DROP PUBLICATION {MOVE}")  # It came with the dump, and a newer server may be stricter about it.
            unpublished = unpublished_tables(old)
            require_schema(old, schema)
            empty_tables(new, unpublished)
            # The replication worker does not get the hook's settings, and would misread amounts of money.
            new.run(f'ALTER ROLE CURRENT_USER IN DATABASE "{incoming}" SET lc_monetary FROM CURRENT')
            target.standbys.wait()
            source.standbys.wait()
            new.run("SET row_security = %s", has_only_fixed_policies(new))
            require_named_standbys(old)
            subscribe(new, source, slot)
            catch_up(source, old, target, new)
            if statements := refreshes.take():  # The pause then has to repeat only the refreshes that follow.
                wait_for_earlier_commits(old, new)
                require_schema(old, schema)
                copy_unreplicated(old, new, unpublished, statements)
                empty_tables(new, unpublished)
                catch_up(source, old, target, new)
            require_ready(source, original, target)

            source.disconnect_clients(original)  # The pause begins here.
            source.require_no_prepared_transaction(original)  # Its locks could block the next steps forever.
            wait_for_earlier_commits(old, new)
            new.run(f"ALTER SUBSCRIPTION {MOVE} DISABLE")
            new.run(f'ALTER ROLE CURRENT_USER IN DATABASE "{incoming}" RESET lc_monetary')
            require_schema(old, schema)
            copy_unreplicated(old, new, unpublished, refreshes.take())
    source.close()
    return incoming


def inspect_snapshot(old: Session, snapshot: str) -> tuple[list[str], Refreshes]:
    """Checks the database as the dump will see it, and returns the versions of that schema and its views."""
    old.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT %s", snapshot)
    if obstacle := obstacle_in(old):
        raise CannotReplicate(obstacle)
    versions = schema_version(old), Refreshes(old)
    old.run("COMMIT")
    return versions


def require_schema(old: Session, version: list[str]) -> None:
    if schema_version(old) != version:
        raise CannotReplicate("its schema has changed during the copy")


def subscribe(new: Session, source: Server, slot: str) -> None:
    """Lets the target's server connect to the source, with the hook's credentials."""
    info = source.control.connection.info
    tls = tls_parameters(info.dsn_parameters)
    parameters = source.connection_string(source.partition, user=info.user, password=info.password, **tls)
    # This keeps the password out of the server's log.
    new.run("SET log_statement = none; SET log_min_error_statement = panic; SET log_min_duration_statement = -1")
    options = f"slot_name = {slot}, create_slot = false, copy_data = false, disable_on_error = true"
    # From version 16, the worker acts as each table's owner. That is safer, but fails under forced row security.
    if new.connection.server_version >= 160000 and new.run("SELECT oid FROM pg_class WHERE relforcerowsecurity"):
        options += ", run_as_owner = true"
    new.run(f"CREATE SUBSCRIPTION {MOVE} CONNECTION %s PUBLICATION {MOVE} WITH ({options})", parameters)


def catch_up(source: Server, old: Session, target: Server, new: Session) -> None:
    """Returns when the lag of the copy and the standbys is small, or has stopped shrinking."""
    def measure_lag() -> float:
        start = time.monotonic()
        wait_for_earlier_commits(old, new)
        source.standbys.wait()
        target.standbys.wait()
        return time.monotonic() - start
    previous = math.inf
    while MAX_LAG < (lag := measure_lag()) < previous:
        previous = lag


def wait_for_earlier_commits(old: Session, new: Session) -> None:
    """Commits a marker, and returns when the target has it. Commits are applied in their order."""
    marker = random_id()
    old.run(f"INSERT INTO {MOVE}.markers VALUES (%s)", marker)
    last_seen_working = time.monotonic()
    while not new.value(f"SELECT true FROM {MOVE}.markers WHERE id = %s", marker):
        is_enabled, is_working = subscription_state(new)
        require_named_standbys(old)  # This also fails when the source is lost, or the move is canceled.
        if is_working:
            last_seen_working = time.monotonic()
        if not is_enabled or time.monotonic() > last_seen_working + WORKER_TIMEOUT:
            raise CannotReplicate("the subscription has failed, and the log of the target's server says why")
        time.sleep(0.01)


def subscription_state(new: Session) -> tuple[bool, bool]:
    """Returns whether the subscription is enabled, and whether its main worker has heard from the source.

    The view has a row for each worker, in any order. A parallel apply worker receives nothing from the source itself,
    and a worker that synchronizes a table has a relid.
    """
    [(is_enabled, is_working)] = new.run("""
        SELECT bool_and(subenabled), bool_or(relid IS NULL AND received_lsn IS NOT NULL)
        FROM pg_subscription s JOIN pg_stat_subscription ON subid = s.oid JOIN pg_database d ON d.oid = subdbid
        WHERE datname = current_database()""")
    return bool(is_enabled), bool(is_working)


def copy_unreplicated(old: Session, new: Session, tables: dict[str, str], refreshes: list[str]) -> None:
    copy_tables(old, new, tables)
    for statement in refreshes:  # A view may read those tables.
        new.run(statement)
    copy_sequences(old, new)


def empty_tables(new: Session, tables: dict[str, str]) -> None:
    """Triggers and foreign keys are off in `new`, so no other table changes."""
    for table in tables:
        try:
            new.run(f"DELETE FROM ONLY {table}")
        except errors.ObjectNotInPrerequisiteState as error:  # The table is in a publication of the user.
            raise CannotReplicate(error.diag.message_primary) from error


def copy_tables(old: Session, new: Session, tables: dict[str, str]) -> None:
    encoding = old.value("SHOW server_encoding")  # The two sessions can have different client encodings.
    for table, columns in tables.items():
        with tempfile.TemporaryFile() as rows:
            old.cursor.copy_expert(f"COPY {table} {columns} TO STDOUT (ENCODING '{encoding}')", rows)
            rows.seek(0)
            try:
                new.cursor.copy_expert(f"COPY {table} {columns} FROM STDIN (ENCODING '{encoding}')", rows)
            except errors.CheckViolation as error:  # A dump adds a NOT VALID constraint only after the rows.
                raise CannotReplicate(error.diag.message_primary) from error


def copy_sequences(old: Session, new: Session) -> None:
    new.run("BEGIN")
    for sequence in old.column(f"SELECT oid::regclass FROM {USER_RELATIONS} AND relkind = 'S'"):
        new.run("SELECT setval(%s, %s, %s)", sequence, *old.run(f"SELECT last_value, is_called FROM {sequence}")[0])
    new.run("COMMIT")
