"""Copies a database while clients write to it, and closes it only for the last changes.

Logical replication carries the rows of most tables, and silently omits everything else. Each omission is therefore
either copied after the clients have left, or detected. In that case the caller falls back to a dump.
"""
import math
import tempfile
import time

from dump import create_like, dump_and_restore
from server import MOVE, Database, Server, random_id
from session import Session, errors

# The clients are disconnected when the target is at most this many seconds behind.
MAX_LAG = 0.25
# The target's server must start its replication worker within this many seconds.
WORKER_TIMEOUT = 30

# PostgreSQL's own objects have lower OIDs.
USER_RELATIONS = "pg_class WHERE oid >= 16384 AND relpersistence <> 't'"

OBSTACLES = {
    "wal_level is not logical": "SELECT WHERE current_setting('wal_level') <> 'logical'",
    "large objects are not replicated": "SELECT FROM pg_largeobject_metadata",
    "materialized views are not replicated": "SELECT FROM pg_matviews",
    "a trigger or rule with ENABLE ALWAYS or ENABLE REPLICA would fire at the target": """
        SELECT FROM pg_trigger WHERE tgenabled IN ('A', 'R') UNION ALL
        SELECT FROM pg_event_trigger WHERE evtenabled IN ('A', 'R') UNION ALL
        SELECT FROM pg_rewrite WHERE ev_enabled IN ('A', 'R')""",
}


class CannotReplicate(Exception):
    """Says why replication cannot give a complete copy."""


def replicate_and_close(source: Server, original: Database, target: Server) -> str:
    """Returns the name of a scratch database at the target that has the same contents as the closed source."""
    if not original.is_open:
        raise CannotReplicate("an earlier call has closed it")
    with source.connect(original.name) as old:
        require_no_obstacle(old)
        incoming = create_like(source, original.name, target)
        publish(old)

        # The dump has exactly the commits before the slot's snapshot, and the slot keeps all later ones.
        slot = f"{MOVE}_{random_id()}"
        with source.connect(original.name, replication="database") as sender:
            _, _, snapshot, _ = sender.run(f"CREATE_REPLICATION_SLOT {slot} LOGICAL pgoutput (SNAPSHOT 'export')")[0]
            schema = inspect_snapshot(old, snapshot)
            dump_and_restore(source, original.name, target, incoming, f"--snapshot={snapshot}")

        with target.connect(incoming) as new:
            unpublished = unpublished_tables(old)
            require_schema(old, schema)
            empty_tables(new, unpublished)
            # The replication worker does not get the hook's settings, and would misread amounts of money.
            new.run(f'ALTER ROLE CURRENT_USER IN DATABASE "{incoming}" SET lc_monetary FROM CURRENT')
            subscribe(new, source, slot)
            catch_up(old, new)

            source.disconnect_clients(original.name)  # The pause begins here.
            source.require_no_prepared_transaction(original.name)  # Its locks could block the next steps forever.
            wait_for_earlier_commits(old, new)
            new.run(f"ALTER SUBSCRIPTION {MOVE} DISABLE")
            new.run(f'ALTER ROLE CURRENT_USER IN DATABASE "{incoming}" RESET lc_monetary')
            require_schema(old, schema)
            copy_tables(old, new, unpublished)
            copy_sequences(old, new)
    source.close()
    return incoming


def require_no_obstacle(old: Session) -> None:
    for obstacle, query in OBSTACLES.items():
        if old.value(f"SELECT EXISTS ({query})"):
            raise CannotReplicate(obstacle)


def publish(old: Session) -> None:
    """Leaves out unlogged tables, and those without a replica identity, whose updates would fail once published."""
    old.run(f"CREATE SCHEMA {MOVE}; CREATE TABLE {MOVE}.markers (id text PRIMARY KEY)")
    tables = old.column(f"""
        SELECT 'ONLY ' || oid::regclass FROM {USER_RELATIONS} AND CASE WHEN relkind = 'r' AND relpersistence = 'p'
        THEN relreplident = 'f' OR pg_get_replica_identity_index(oid) IS NOT NULL END""")
    old.run(f"CREATE PUBLICATION {MOVE} FOR TABLE {', '.join(tables)}")


def inspect_snapshot(old: Session, snapshot: str) -> list[str]:
    """Checks the database as the dump will see it, and returns the version of that schema."""
    old.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION SNAPSHOT %s", snapshot)
    require_no_obstacle(old)
    version = schema_version(old)
    old.run("COMMIT")
    return version


def schema_version(old: Session) -> list[str]:
    """Returns a value that any DDL changes: a digest of the transactions that have written the catalogs' rows."""
    catalogs = old.column("""
        SELECT relname FROM pg_class WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r'
        AND NOT relisshared AND relname NOT IN ('pg_statistic', 'pg_statistic_ext_data')""")
    return sorted(old.column(" UNION ALL ".join(
        f"SELECT concat('{name} ', sum(hashtextextended(xmin::text, 0))) FROM {name}" for name in catalogs)))


def require_schema(old: Session, version: list[str]) -> None:
    if schema_version(old) != version:
        raise CannotReplicate("its schema has changed during the copy")


def subscribe(new: Session, source: Server, slot: str) -> None:
    """Lets the target's server connect to the source, with the hook's credentials."""
    info = source.control.connection.info
    tls = {name: value for name, value in info.dsn_parameters.items() if name.startswith("ssl")}
    parameters = source.connection_string(source.partition, user=info.user, password=info.password, **tls)
    # This keeps the password out of the server's log.
    new.run("SET log_statement = none; SET log_min_error_statement = panic; SET log_min_duration_statement = -1")
    new.run(f"""
        CREATE SUBSCRIPTION {MOVE} CONNECTION %s PUBLICATION {MOVE}
        WITH (slot_name = {slot}, create_slot = false, copy_data = false, disable_on_error = true)""", parameters)


def catch_up(old: Session, new: Session) -> None:
    """Returns when the lag is small, or has stopped shrinking because the clients write too fast."""
    previous = math.inf
    while MAX_LAG < (lag := wait_for_earlier_commits(old, new)) < previous:
        previous = lag


def wait_for_earlier_commits(old: Session, new: Session) -> float:
    """Commits a marker, and returns the seconds until the target has it. Commits are applied in their order."""
    marker = random_id()
    old.run(f"INSERT INTO {MOVE}.markers VALUES (%s)", marker)
    start = last_seen_working = time.monotonic()
    while not new.value(f"SELECT true FROM {MOVE}.markers WHERE id = %s", marker):
        is_enabled, is_working = new.run("""
            SELECT subenabled, received_lsn IS NOT NULL
            FROM pg_subscription s JOIN pg_stat_subscription ON subid = s.oid JOIN pg_database d ON d.oid = subdbid
            WHERE datname = current_database()""")[0]
        old.run("SELECT true")  # This fails when the source is lost, or the move is canceled.
        if is_working:
            last_seen_working = time.monotonic()
        if not is_enabled or time.monotonic() > last_seen_working + WORKER_TIMEOUT:
            raise CannotReplicate("the subscription has failed, and the log of the target's server says why")
        time.sleep(0.02)
    return time.monotonic() - start


def unpublished_tables(old: Session) -> dict[str, str]:
    """Returns the tables that `publish` has left out, each with its column list for COPY."""
    return dict(old.run(f"""
        SELECT oid::regclass, (
            SELECT coalesce('(' || string_agg(quote_ident(attname), ', ') || ')', '') FROM pg_attribute
            WHERE attrelid = oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '')
        FROM {USER_RELATIONS} AND relkind = 'r' AND oid NOT IN (
            SELECT prrelid FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid
            WHERE pubname = '{MOVE}')"""))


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
