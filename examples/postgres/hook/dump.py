"""Copies a database with pg_dump, and copies the properties that pg_dump can restore only under the same name."""
import subprocess
import tempfile

from server import Server
from session import Failure, Session

# The values of these settings are lists of names. A quoted value would become a single name.
LIST_SETTINGS = "search_path", "temp_tablespaces", "local_preload_libraries", "session_preload_libraries"


class DumpFailure(Failure):
    """Has the messages of a pg_dump or pg_restore that has failed."""


def require_ready(source: Server, original: str, target: Server) -> None:
    """Fails for the conditions that would otherwise end a move after it has disconnected the clients."""
    source.standbys.require_connected()
    target.standbys.require_connected()
    source.require_no_replication(original)
    source.require_no_prepared_transaction(original)
    require_roles(source, original, target)


def require_roles(source: Server, original: str, target: Server) -> None:
    """Fails if the target lacks a role that the database, its objects or its settings refer to."""
    needed = source.control.column("""
        SELECT pg_get_userbyid(refobjid) FROM pg_shdepend JOIN pg_database d
        ON dbid = d.oid OR (classid = 'pg_database'::regclass AND objid = d.oid)
        WHERE refclassid = 'pg_authid'::regclass AND datname = %s
        UNION
        SELECT pg_get_userbyid(setrole) FROM pg_db_role_setting JOIN pg_database d ON setdatabase = d.oid
        WHERE setrole <> 0 AND datname = %s""", original, original)
    if missing := set(needed) - set(target.control.column("SELECT rolname FROM pg_roles")):
        raise Failure(f'role "{min(missing)}" does not exist at {target.address}: create it there')


def create_like(source: Server, original: str, target: Server) -> str:
    """Creates an empty database with the original's owner, encoding, locale and tablespace, and returns its name."""
    row, owner, encoding, tablespace = source.control.run("""
        SELECT to_json(d), pg_get_userbyid(datdba), pg_encoding_to_char(encoding), spcname
        FROM pg_database d JOIN pg_tablespace t ON t.oid = dattablespace WHERE datname = %s""", original)[0]
    provider = {"c": "libc", "i": "icu", "b": "builtin"}[row["datlocprovider"]]
    options = {"OWNER": owner, "ENCODING": encoding, "TABLESPACE": tablespace, "LC_COLLATE": row["datcollate"],
               "LC_CTYPE": row["datctype"], "LOCALE_PROVIDER": provider, "ICU_RULES": row.get("daticurules"),
               f"{provider}_LOCALE": row.get("daticulocale") or row.get("datlocale")}
    options = {option: value for option, value in options.items() if value}
    target.clean_up()  # An earlier attempt's database may take the space that this one needs.
    name, clauses = target.scratch_name(), " ".join(f"{option} %s" for option in options)
    target.control.run(f'CREATE DATABASE "{name}" TEMPLATE template0 {clauses}', *options.values())
    return name


def has_only_fixed_policies(session: Session) -> bool:
    """Returns whether row security certainly shows a role the same rows in every session.

    Only then may the target refresh a materialized view under row security. Without row security, a refresh that
    a policy would affect fails, instead of silently giving other rows than the application's own refresh.
    """
    return not session.run(r"""
        SELECT oid FROM pg_policy WHERE polqual::text ~ 'SUBLINK|SQLVALUEFUNCTION' OR EXISTS (
            SELECT FROM regexp_matches(polqual::text, 'funcid (\d+)', 'g') id JOIN pg_proc p ON p.oid = id[1]::oid
            WHERE provolatile <> 'i' OR p.oid >= 16384)""")


def dump_and_restore(source: Server, original: str, target: Server, incoming: str, *options: str) -> None:
    dump_command = ["pg_dump", "--format=custom", "--compress=0", *options, source.connection_string(original)]
    # pg_restore sets a safe search_path itself, and postgis_topology needs the default one for its installation.
    restore_command = ["pg_restore", "--exit-on-error",
                       "--dbname", target.connection_string(incoming, without_setting="search_path")]
    with source.connect(original) as session:
        if has_only_fixed_policies(session):
            restore_command.append("--enable-row-security")
    with tempfile.TemporaryFile("w+", errors="replace") as messages:
        with subprocess.Popen(dump_command, stdout=subprocess.PIPE, stderr=messages) as dump:
            restore = subprocess.run(restore_command, stdin=dump.stdout, stderr=messages)
            if restore.returncode:
                dump.kill()
        if dump.returncode or restore.returncode:
            messages.seek(0)
            raise DumpFailure(messages.read() or "pg_dump or pg_restore was killed")
    with target.connect(incoming) as session:
        # A dump has no statistics, without which the first queries get bad plans.
        if tables := session.column("""
                SELECT oid::regclass FROM pg_class WHERE relkind IN ('r', 'm', 'p')
                AND relnamespace NOT IN ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)"""):
            session.run(f"ANALYZE {', '.join(tables)}")


def try_properties(source: Server, original: str, target: Server, incoming: str) -> None:
    """Fails if `copy_properties` would. The application's settings must not apply to the copy yet."""
    target.control.run("BEGIN")
    try:
        copy_properties(source, original, target, incoming)
    finally:
        if not target.control.connection.closed:
            target.control.run("ROLLBACK")


def copy_properties(source: Server, original: str, target: Server, incoming: str) -> None:
    """Copies the owner, the connection limit, the comment, the privileges and the settings of the database itself."""
    database = f'DATABASE "{incoming}"'
    oid, owner, limit, comment, has_acl = source.control.run("""
        SELECT oid, datdba::regrole, datconnlimit, shobj_description(oid, 'pg_database'), datacl IS NOT NULL
        FROM pg_database WHERE datname = %s""", original)[0]
    target.control.run(f"ALTER {database} OWNER TO {owner}")  # The owner may have changed during the copy.
    target.control.run(f"ALTER {database} CONNECTION LIMIT %s; COMMENT ON {database} IS %s", limit, comment)

    if has_acl:  # Otherwise the default privileges apply.
        target.control.run(f"REVOKE ALL ON {database} FROM PUBLIC, {owner}")
    for privilege, role, is_grantable in source.control.run("""
            SELECT privilege_type, nullif(grantee, 0)::regrole, is_grantable
            FROM pg_database, aclexplode(datacl) WHERE oid = %s""", oid):
        option = "WITH GRANT OPTION" if is_grantable else ""
        target.control.run(f"GRANT {privilege} ON {database} TO {role or 'PUBLIC'} {option}")

    target.control.run(f"ALTER {database} RESET ALL")  # The installation of an extension can add settings.
    for role, setting in source.control.run("""
            SELECT nullif(setrole, 0)::regrole, unnest(setconfig)
            FROM pg_db_role_setting WHERE setdatabase = %s""", oid):
        name, _, value = setting.partition("=")
        alter = f'ALTER ROLE {role or "ALL"} IN {database} SET "{name}"'.replace("%", "%%")
        if name in LIST_SETTINGS:
            # The owner's search_path must not apply to the later statements of a transaction.
            target.control.run(f"SELECT pg_catalog.set_config(%s, %s, true); {alter} FROM CURRENT; RESET {name}",
                               name, value)
        else:
            target.control.run(f"{alter} TO %s", value)
