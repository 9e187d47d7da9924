"""Waits for the physical standbys of a server, so that a failover cannot undo a step of a move.

The hook does not rely on synchronous commits, which ignore asynchronous standbys, accept a logical subscriber in
place of a standby, and hang without a message when a standby is missing.
"""
import time

from session import NotReady, Session

# A standby that is behind must make progress within this many seconds.
STALL_TIMEOUT = 15

# A logical sender has a database. pg_basebackup and pg_receivewal replay nothing, and flush only whole segments.
POSITIONS = """
    SELECT coalesce(slot_name::text, concat(r.application_name, ' at ', r.client_addr)),
           min(coalesce(flush_lsn - '0/0', 0))
    FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid) LEFT JOIN pg_replication_slots ON active_pid = pid
    WHERE a.datid IS NULL AND r.state NOT IN ('startup', 'backup') AND (replay_lsn IS NOT NULL OR write_lsn IS NULL)
    GROUP BY 1"""


class Standbys:
    """Knows a standby by its slot, by `synchronous_standby_names`, or because it was connected earlier in this call."""

    def __init__(self, control: Session, address: str) -> None:
        self.control, self.address = control, address
        self.seen: set[str] = set()

    def synchronous_names(self) -> str:
        return str(self.control.value("SHOW synchronous_standby_names"))

    def require_connected(self) -> dict[str, int]:
        """Returns the position up to which each standby has the log on disk."""
        positions = dict(self.control.run(POSITIONS))
        # A slot without a wal_status has never been used. A stopped archiver's slot looks like that of a standby.
        if slot := self.control.value("""
                SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'physical' AND wal_status IS NOT NULL
                AND NOT EXISTS (SELECT FROM pg_stat_replication WHERE pid = active_pid)"""):
            # The text is short, because `clusterkit check` shows only 226 characters of it.
            raise NotReady(f"the standby {slot} of {self.address} is disconnected: "
                           "start it (or its archiver), or drop the slot if it is gone for good; "
                           "for Patroni 4, set member_slots_ttl=0 (patronictl edit-config)")
        if gone := self.seen - set(positions):
            raise NotReady(f"the standby {min(gone)} of {self.address} has disconnected")
        if (names := self.synchronous_names()) and not self.control.run("""
                SELECT pid FROM pg_stat_replication
                WHERE sync_priority > 0 AND NOT starts_with(application_name, 'clusterkit partition-')"""):
            raise NotReady(f"the synchronous standby {names} of {self.address} is disconnected: start it")
        self.seen.update(name for name, position in positions.items() if position)
        return positions

    def wait(self, only_connected: bool = False) -> None:
        """Returns when the standbys have everything up to the hook's last commit. A promotion replays all of it."""
        goal = self.control.value("SELECT pg_current_wal_flush_lsn() - '0/0'")
        reached, deadline = -1, 0.0
        while positions := dict(self.control.run(POSITIONS)) if only_connected else self.require_connected():
            position, name = min((position, name) for name, position in positions.items())
            if position >= goal:
                return
            if position > reached:
                reached, deadline = position, time.monotonic() + STALL_TIMEOUT
            elif time.monotonic() > deadline:
                raise NotReady(f"the standby {name} of {self.address} is {goal - position} bytes behind, "
                               f"and has made no progress for {STALL_TIMEOUT} s")
            time.sleep(0.02)
