"""Detects the changes of a database that logical replication omits: DDL, and refreshes of materialized views."""
from graphlib import TopologicalSorter

from session import Session

# These objects are not part of the schema: whatever ends with a session, and the TOAST tables that a refresh replaces.
TRANSIENT = """
    WITH RECURSIVE transient (catalog, object) AS (
        SELECT tableoid, oid FROM pg_namespace WHERE nspname ~ '^pg_(toast_)?temp_'
        UNION SELECT tableoid, reltoastrelid FROM pg_class WHERE relkind = 'm'
        UNION SELECT classid, objid FROM transient JOIN pg_depend ON (refclassid, refobjid) = (catalog, object)
        WHERE objsubid = 0)"""

# The rows of these catalogs describe an object of another catalog.
OBJECT_OF_ROW = {
    "pg_attribute": "'pg_class'::regclass, attrelid", "pg_index": "'pg_class'::regclass, indexrelid",
    "pg_sequence": "'pg_class'::regclass, seqrelid", "pg_inherits": "'pg_class'::regclass, inhrelid",
    "pg_partitioned_table": "'pg_class'::regclass, partrelid", "pg_enum": "'pg_type'::regclass, enumtypid",
    "pg_depend": "classid, objid", "pg_description": "classoid, objoid",
}

# A refresh rewrites the rows of a view and of its indexes, so those are compared by the columns that DDL can change.
VERSION_OF_RELATION = """
    CASE WHEN relkind = 'm' OR oid IN (
        SELECT indexrelid FROM pg_index JOIN pg_class v ON v.oid = indrelid WHERE v.relkind = 'm')
    THEN (oid, relname, relnamespace, relowner, relam, reltablespace, relreplident, relacl, reloptions)::text
    ELSE xmin::text END"""


def schema_version(session: Session) -> list[str]:
    """Returns a value that any DDL changes: a digest of the transactions that have written the catalogs' rows."""
    digests = []
    for name, has_oid in session.run("""
            SELECT relname, EXISTS (SELECT FROM pg_attribute WHERE attrelid = oid AND attname = 'oid')
            FROM pg_class WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r'
            AND NOT relisshared AND relname NOT IN ('pg_statistic', 'pg_statistic_ext_data')"""):
        version = VERSION_OF_RELATION if name == "pg_class" else "xmin::text"
        key = OBJECT_OF_ROW.get(name, "tableoid, oid" if has_oid else "")
        condition = f"WHERE NOT EXISTS (SELECT FROM transient WHERE (catalog, object) = ({key}))" if key else ""
        digests.append(f"SELECT concat('{name} ', sum(hashtextextended({version}, 0))) FROM {name} {condition}")
    return sorted(session.column(f"{TRANSIENT} {' UNION ALL '.join(digests)}"))


class Refreshes:
    """Finds the materialized views that clients have refreshed since this object was created, or was last asked."""

    def __init__(self, session: Session) -> None:
        self.session = session
        self.versions = self._read_versions()

    def _read_versions(self) -> set[tuple[str, bool, str]]:
        return set(self.session.run("SELECT oid::regclass, relispopulated, xmin FROM pg_class WHERE relkind = 'm'"))

    def take(self) -> list[str]:
        """Returns statements that repeat the refreshes. Each view comes after those from which it reads."""
        before, self.versions = self.versions, self._read_versions()
        changed = {view: is_populated for view, is_populated, _ in self.versions - before}
        if not changed:
            return []
        inputs = dict(self.session.run("""
            SELECT ev_class::regclass, array_remove(array_agg(nullif(refobjid, ev_class)::regclass::text), NULL)
            FROM pg_rewrite r JOIN pg_depend ON (classid, objid) = (r.tableoid, r.oid)
            WHERE ev_type = '1' AND refclassid = 'pg_class'::regclass GROUP BY 1"""))
        return [f"REFRESH MATERIALIZED VIEW {view} WITH {'DATA' if changed[view] else 'NO DATA'}"
                for view in TopologicalSorter(inputs).static_order() if view in changed]
