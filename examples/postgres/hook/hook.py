#!/usr/bin/python3 -B
"""The copy, open and drop hooks for PostgreSQL. A partition is one database, and has one owner.

One rule keeps every commit: a partition accepts clients only while no other owner has a finished copy, or is
finishing one. So a copy leaves both databases closed, and ClusterKit then says which of them to open.
The rule must survive a failover, so a copy succeeds only when the standbys of both ends have its result.

The node repeats a call until it exits with 0. A call can be killed at any line, run twice at once, or arrive late.
"""
import os
import signal
import sys

from attempts import first_attempt, forget_outdated_failure, record_failed_switch, require_no_failed_switch
from dump import copy_properties, create_like, dump_and_restore, require_ready, try_properties
from programs import require_suitable_programs
from replication import CannotReplicate, find_obstacle, replicate_and_close
from server import Database, Server
from session import DatabaseError, Failure, NotReady

MISSING = "has no such database: run 'clusterkit adopt' if another server has it, or else create or restore it there"


def copy_partition(source: Server, target: Server, is_recovery: bool) -> None:
    original, present = source.find(), target.find()
    if not original:
        if is_recovery:  # A recovery asks every server in turn, and most have nothing.
            return
        raise Failure(f"{source.address} {MISSING}")

    if present:
        if present.contains(original):  # The call is a repetition, or the source has only an outdated copy.
            source.clean_up()
            source.standbys.wait(only_connected=True)  # All of them had the closing before the copy was finished.
            target.standbys.wait()
            return
        if not original.contains(present):
            raise Failure(f"{source.address} and {target.address} have different databases, which cannot be merged: "
                          "rename the wrong one")
        target.discard(present)
    elif original.is_closed_by_this_move():
        # No attempt has succeeded, or the target would have the copy, even after a failover. None can succeed later,
        # because it has lost its claims. A copy on a former primary becomes outdated, which its history shows.
        source.open()
        original = original._replace(name=source.partition, is_open=True)

    source.clean_up()
    require_suitable_programs(source, target)
    require_ready(source, original.name, target)
    try:
        if original.is_open:
            require_no_failed_switch(source, target)
        transfer(source, original, target)
    except BaseException as error:
        # Nobody will use a failed copy, so the clients can return. But if an earlier call has closed the source,
        # that call's copy may be in use.
        if original.is_open and source.is_claimed():
            source.open()
            # The loss of the target's server says nothing about the next attempt.
            if source.has_disconnected_clients and not isinstance(error, NotReady) and target.is_claimed():
                record_failed_switch(source, error)
        for server in source, target:
            if server.is_claimed():
                server.clean_up()
        raise
    if source.is_claimed():  # The clients are still waiting, and nothing is left at the target.
        source.clean_up()


def transfer(source: Server, original: Database, target: Server) -> None:
    """Closes the source as late as possible, and gives the target a closed copy of it."""
    if not original.is_open:
        incoming = close_and_dump(source, original, target, "an earlier call has closed it")
    elif obstacle := find_obstacle(source):
        trial = create_like(source, original.name, target)  # Not every dump can be restored.
        dump_and_restore(source, original.name, target, trial, "--schema-only")
        try_properties(source, original.name, target, trial)
        incoming = close_and_dump(source, original, target, obstacle)
    else:
        try:
            incoming = replicate_and_close(source, target)
        except CannotReplicate as reason:
            incoming = close_and_dump(source, original, target, str(reason))
    source.require_no_replication(source.closed_name)  # A client may have created a slot during the copy.
    copy_properties(source, source.closed_name, target, incoming)
    source.standbys.wait()  # A failover must not reopen the source once a finished copy exists.
    target.finish(incoming, source.history_of(source.closed_name))
    target.standbys.wait()


def close_and_dump(source: Server, original: Database, target: Server, reason: str) -> str:
    """Returns the name of a scratch database at the target that has the same contents as the closed source."""
    incoming = create_like(source, original.name, target)
    source.standbys.wait()
    target.standbys.wait()
    require_ready(source, original.name, target)
    print(f"{source.partition} is closed while it moves by dump: {reason}", flush=True)
    source.close()
    source.clean_up()
    dump_and_restore(source, source.closed_name, target, incoming)
    return incoming


def open_partition(server: Server) -> None:
    if not server.find():  # An empty database in its place would hide a lost disk.
        raise Failure(f"{server.address} {MISSING}")
    server.open()
    server.clean_up()  # The target of an abandoned move may be dead, and unable to remove its slot.
    server.standbys.wait(only_connected=True)  # If a failover undoes the call, it must fail and be repeated.


def drop_partition(server: Server) -> None:
    if database := server.find():
        if database.is_open:
            raise Failure(f"the database at {server.address} is open, so it has not been copied: "
                          "rename it, or run 'clusterkit adopt' to use it")
        server.discard(database)
    server.clean_up()
    server.standbys.wait(only_connected=True)


def own_server(partition: str, epoch: int, has_data: bool) -> Server:
    return Server(os.environ["CLUSTERKIT_TARGET"], partition, epoch, os.environ["CLUSTERKIT_NODE"], has_data)


def attempt_copy(partition: str, epoch: int) -> None:
    with first_attempt(partition) as is_first:
        copies = int(os.environ["CLUSTERKIT_REPLICATION_FACTOR"])
        if copies > 1:
            raise Failure(f"replication_factor is {copies}, but a database can have only one owner: "
                          "run 'clusterkit settings replication_factor=1', and use standbys for failover")
        target = own_server(partition, epoch, has_data=False)
        source = Server(os.environ["CLUSTERKIT_SOURCE"], partition, epoch, os.environ["CLUSTERKIT_SOURCE_NODE"],
                        has_data=True)
        forget_outdated_failure(source, is_first)
    is_recovery = os.environ["CLUSTERKIT_REASON"] == "recovery"
    try:
        copy_partition(source, target, is_recovery)
    except (Failure, DatabaseError) as error:
        # Only the cluster knows whether it has accepted a copy.
        if not is_recovery and source.is_claimed() and (left := source.find()) and not left.is_open:
            raise Failure(f"closed until you run 'clusterkit rebalance cancel' or fix this: {error}") from error
        raise


def main(partition: str) -> None:
    call, epoch = os.environ["CLUSTERKIT_EVENT_TYPE"], int(os.environ["CLUSTERKIT_EVENT_EPOCH"])
    if call == "partition_copy":
        attempt_copy(partition, epoch)
    elif call == "partition_open":
        open_partition(own_server(partition, epoch, has_data=True))
    elif call == "partition_drop":
        drop_partition(own_server(partition, epoch, has_data=False))
    else:
        raise Failure(f"'{call}': expected partition_copy, partition_open or partition_drop")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped by the node"))  # This lets a copy reopen its source.
    try:
        main(os.environ["CLUSTERKIT_PARTITION"])
    except (Failure, DatabaseError) as error:
        sys.exit(" ".join(str(error).split()))  # `clusterkit check` shows the last line of output.
