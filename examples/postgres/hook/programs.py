"""Refuses a pg_dump or pg_restore that cannot work with the servers of a move, whatever the database contains."""
import re
import subprocess

from server import Server
from session import Failure

# From this version, pg_restore sets transaction_timeout, and fails if the server has no such setting.
FIRST_WITH_TRANSACTION_TIMEOUT = 17


def major_version_of(program: str) -> int | None:
    """Asks the program, because Debian's pg_wrapper chooses among versions. A user's own wrapper may not tell."""
    try:
        output = subprocess.run([program, "--version"], stdin=subprocess.DEVNULL, capture_output=True).stdout
    except OSError as error:
        raise Failure(f"cannot run {program}: {error.strerror}; "
                      "set PGBIN, the hook's PATH, to the directory of PostgreSQL's programs") from error
    found = re.search(rb"\(PostgreSQL\) (\d+)", output)
    return int(found[1]) if found else None


def require_suitable_programs(source: Server, target: Server) -> None:
    at_source, at_target = (server.control.connection.server_version // 10000 for server in (source, target))
    has_setting = target.control.value("SELECT current_setting('transaction_timeout', true)") is not None
    newest = None if has_setting else FIRST_WITH_TRANSACTION_TIMEOUT - 1
    dump, restore = major_version_of("pg_dump"), major_version_of("pg_restore")
    if dump and dump < at_source:
        problem = f"pg_dump {dump} is too old for PostgreSQL {at_source} at {source.address}"
    elif restore and newest and restore > newest:
        problem = (f"pg_restore {restore} is too new for PostgreSQL {at_target} at {target.address}, "
                   "which has no transaction_timeout")
    else:
        return
    raise Failure(f"{problem}: {remedy(at_source, newest)}")


def remedy(oldest: int, newest: int | None) -> str:
    """Names the versions of the programs that suit both servers."""
    if newest is None:
        versions = f"{oldest} or newer"
    elif oldest > newest:
        return f"no version suits both servers, so upgrade the target to PostgreSQL {oldest}"
    else:
        versions = " or ".join(map(str, range(oldest, newest + 1)))
    return f"set PGBIN, the hook's PATH, to the programs of version {versions}"
