#!/usr/bin/python3 -B
"""The copy, open and drop hooks for PostgreSQL. A partition is one database, and has one owner.

One rule keeps every commit: a partition accepts clients only while no other owner has a finished copy, or is
finishing one. So a copy leaves both databases closed, and ClusterKit then says which of them to open.

The node repeats a call until it exits with 0. A call can be killed at any line, run twice at once, or arrive late.
"""
import os
import signal
import sys

from dump import copy_properties, create_like, dump_and_restore, require_roles
from replication import CannotReplicate, replicate_and_close
from server import Database, Server
from session import DatabaseError, Failure

MISSING = "has no such database: run 'clusterkit adopt' if another server has it, or else create or restore it there"


def copy_partition(source: Server, target: Server, is_recovery: bool) -> None:
    original, present = source.find(), target.find()
    if not original:
        if is_recovery:  # A recovery asks every server in turn, and most have nothing.
            return
        raise Failure(f"{source.address} {MISSING}")

    if present:
        if present.contains(original):  # The call is a repetition, or the source has only an outdated copy.
            return
        if not original.contains(present):
            raise Failure(f"{source.address} and {target.address} have different databases, which cannot be merged: "
                          "rename the wrong one")
        target.discard(present)

    source.clean_up()
    # Without these checks, every attempt would disconnect the clients before it fails.
    source.require_no_replication(original.name)
    source.require_no_prepared_transaction(original.name)
    require_roles(source, original.name, target)
    try:
        transfer(source, original, target)
    except BaseException:
        # Nobody will use a failed copy, so the clients can return. But if an earlier call has closed the source,
        # that call's copy may be in use.
        if original.is_open and source.is_claimed():
            source.open()
        raise
    finally:
        for server in source, target:
            if server.is_claimed():
                server.clean_up()


def transfer(source: Server, original: Database, target: Server) -> None:
    """Closes the source as late as possible, and gives the target a closed copy of it."""
    try:
        incoming = replicate_and_close(source, original, target)
    except CannotReplicate as reason:
        print(f"{source.partition} is closed while it moves by dump: {reason}", flush=True)
        source.clean_up()
        incoming = create_like(source, original.name, target)
        source.close()
        dump_and_restore(source, source.closed_name, target, incoming)
    source.require_no_replication(source.closed_name)  # A client may have created a slot during the copy.
    copy_properties(source, source.closed_name, target, incoming)
    target.finish(incoming, source.history_of(source.closed_name))


def open_partition(server: Server) -> None:
    if not server.find():  # An empty database in its place would hide a lost disk.
        raise Failure(f"{server.address} {MISSING}")
    server.open()
    server.clean_up()  # The target of an abandoned move may be dead, and unable to remove its slot.


def drop_partition(server: Server) -> None:
    if database := server.find():
        if database.is_open:
            raise Failure(f"the database at {server.address} is open, so it has not been copied: "
                          "rename it, or run 'clusterkit adopt' to use it")
        server.discard(database)
    server.clean_up()


def main(partition: str) -> None:
    call, epoch = os.environ["CLUSTERKIT_EVENT_TYPE"], int(os.environ["CLUSTERKIT_EVENT_EPOCH"])
    target = Server(os.environ["CLUSTERKIT_TARGET"], partition, epoch)
    if call == "partition_copy":
        source = Server(os.environ["CLUSTERKIT_SOURCE"], partition, epoch)
        copy_partition(source, target, is_recovery=os.environ["CLUSTERKIT_REASON"] == "recovery")
    elif call == "partition_open":
        open_partition(target)
    elif call == "partition_drop":
        drop_partition(target)
    else:
        raise Failure(f"'{call}': expected partition_copy, partition_open or partition_drop")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped by the node"))  # This lets a copy reopen its source.
    try:
        main(os.environ["CLUSTERKIT_PARTITION"])
    except (Failure, DatabaseError) as error:
        sys.exit(" ".join(str(error).split()))  # `clusterkit check` shows the last line of output.
