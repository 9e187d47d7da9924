"""Publishes the tables of a move. PostgreSQL refuses updates of a published table that lacks a usable key."""
from server import MOVE
from session import Session

# PostgreSQL's own objects have lower OIDs.
USER_RELATIONS = "pg_class WHERE oid >= 16384 AND relpersistence <> 't'"

KEY = """
    pg_index WHERE indrelid = pg_class.oid AND indisvalid AND indimmediate
    AND CASE relreplident WHEN 'i' THEN indisreplident WHEN 'n' THEN false ELSE indisprimary END"""

# Generated columns are not replicated, so they cannot identify a row. Before version 18, a full identity omits them.
PUBLISHABLE = f"""
    SELECT oid::regclass FROM {USER_RELATIONS} AND relkind = 'r' AND relpersistence = 'p'
    AND (relreplident = 'f' OR EXISTS (SELECT FROM {KEY}))
    AND NOT EXISTS (
        SELECT FROM pg_attribute WHERE attrelid = pg_class.oid AND attgenerated <> '' AND NOT attisdropped
        AND (EXISTS (SELECT FROM {KEY} AND attnum = ANY (indkey))
             OR relreplident = 'f' AND current_setting('server_version_num')::int >= 180000))"""

PUBLISHED = f"""
    SELECT prrelid::regclass FROM pg_publication_rel JOIN pg_publication p ON p.oid = prpubid
    WHERE pubname = '{MOVE}'"""

# The event trigger withdraws a table in the transaction that removes its key. It is dropped with the schema.
# The privileges are for clients that read every table, such as pg_dump.
SETUP = f"""
    CREATE SCHEMA {MOVE};
    CREATE TABLE {MOVE}.markers (id text PRIMARY KEY);
    GRANT USAGE ON SCHEMA {MOVE} TO PUBLIC;
    GRANT SELECT ON {MOVE}.markers TO PUBLIC;
    CREATE FUNCTION {MOVE}.withdraw() RETURNS event_trigger
    LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    DECLARE keyless regclass;
    BEGIN
        FOR keyless IN {PUBLISHED} EXCEPT {PUBLISHABLE} LOOP
            EXECUTE format('ALTER PUBLICATION {MOVE} DROP TABLE ONLY %s', keyless);
        END LOOP;
    END $$;
    CREATE EVENT TRIGGER {MOVE} ON ddl_command_end WHEN TAG IN ('ALTER TABLE', 'DROP INDEX')
    EXECUTE FUNCTION {MOVE}.withdraw()"""


def publish(old: Session) -> None:
    """Locks one table at a time, which cannot deadlock with a client, and checks its key again under that lock."""
    old.run(f"{SETUP}; CREATE PUBLICATION {MOVE}")
    for table in old.column(PUBLISHABLE):
        old.run(f"BEGIN ISOLATION LEVEL READ COMMITTED; ALTER PUBLICATION {MOVE} ADD TABLE ONLY {table}")
        old.run("COMMIT" if old.run(f"{PUBLISHABLE} AND oid = %s::regclass", table) else "ROLLBACK")


def unpublished_tables(old: Session) -> dict[str, str]:
    """Returns the tables that `publish` has left out, each with its column list for COPY."""
    return dict(old.run(f"""
        SELECT oid::regclass, (
            SELECT coalesce('(' || string_agg(quote_ident(attname), ', ') || ')', '') FROM pg_attribute
            WHERE attrelid = oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '')
        FROM {USER_RELATIONS} AND relkind = 'r' AND oid NOT IN ({PUBLISHED})"""))
