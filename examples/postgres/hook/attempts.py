"""Keeps the retries of a move from disconnecting the clients again and again.

A trial finds most failures while the database is open. Any other failure is recorded at the source. The record applies
until the node counts its attempts from 1 again: in a new move, or after a reload of the sink or a restart of the node.
The record of a failed dump also ends when a dump of the open database succeeds.
"""
import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

from dump import DumpFailure, create_like, dump_and_restore
from server import MOVE_ID, Server
from session import Failure


@contextlib.contextmanager
def first_attempt(partition: str) -> Iterator[bool]:
    """Yields whether this is the first attempt. If the block fails, a file makes the next attempt the first."""
    reminder = Path(f"{partition}.first-attempt")  # By default, the hook runs in the node's data directory.
    try:
        reminder.unlink()
        is_first = True
    except OSError:
        is_first = os.environ.get("CLUSTERKIT_EVENT_ATTEMPT", "1") == "1"
    try:
        yield is_first
    except BaseException:
        try:
            if is_first:
                reminder.touch()
        except OSError as error:  # At worst, the operator has to reload the sink.
            print(f"cannot note the first attempt: {error}", flush=True)
        raise


def forget_outdated_failure(source: Server, is_first: bool) -> None:
    source.control.run("DELETE FROM clusterkit.failures WHERE partition = %s AND (move <> %s OR %s)",
                       source.partition, MOVE_ID, is_first)


def record_failed_switch(source: Server, error: BaseException) -> None:
    source.control.run("INSERT INTO clusterkit.failures VALUES (%s, %s, %s, %s)",
                       source.partition, MOVE_ID, str(error), isinstance(error, DumpFailure))


def require_no_failed_switch(source: Server, target: Server) -> None:
    """Fails unless it can show, with the database open, that the cause of a recorded failure is gone."""
    record = "FROM clusterkit.failures WHERE partition = %s"
    for reason, in_dump in source.control.run(f"SELECT reason, in_dump {record}", source.partition):
        if not in_dump:
            sink = os.environ.get("CLUSTERKIT_SINK", "NAME")
            raise Failure(f"the switch has failed; fix this, and run 'clusterkit sink reload {sink}' "
                          f"on the target's node: {reason}")
        dump_and_restore(source, source.partition, target, create_like(source, source.partition, target))
        source.control.run(f"DELETE {record}", source.partition)
