"""What a call raises, and what it says about a change that was asked for."""

from __future__ import annotations

from enum import StrEnum


class Outcome(StrEnum):
    NOT_APPLIED = "not_applied"  # nothing was changed
    UNKNOWN = "unknown"  # the change may have been made, or may still be
    NONE_ASKED = "n/a"  # the call was a read


class ClusterKitError(Exception):
    """Programs go by `code`: the HTTP API's, or a subclass's here. The message is for people."""

    def __init__(self, code: str, message: str, outcome: Outcome = Outcome.NONE_ASKED) -> None:
        super().__init__(message)
        self.code = code
        self.message = message
        self.outcome = outcome
        self.condition: int | None = None  # of a transaction: the place of the one that has failed, from 0
        self.is_outage = False  # the time was over, and no node had decided

    def __reduce__(self) -> tuple[object, ...]:
        """multiprocessing pickles what a child raises."""
        return _blank, (type(self), self.args), vars(self)


def _blank(kind: type[ClusterKitError], args: tuple[object, ...]) -> ClusterKitError:
    error = kind.__new__(kind)
    error.args = args
    return error


class VersionConflict(ClusterKitError):
    """`version` is the one that the value has now; 0: there is no value."""

    def __init__(self, message: str, outcome: Outcome, version: int) -> None:
        super().__init__("version_conflict", message, outcome)
        self.version = version


class Fenced(ClusterKitError):
    """The grant or the lock that a write names is not held any more."""

    def __init__(self, message: str, outcome: Outcome) -> None:
        super().__init__("fenced", message, outcome)


class LockDelayed(ClusterKitError):
    """The session of the lock's last holder has just ended: nobody gets the lock for so many `seconds`."""

    def __init__(self, message: str, outcome: Outcome, seconds: int) -> None:
        super().__init__("lock_delayed", message, outcome)
        self.seconds = seconds


class HistoryCut(ClusterKitError):
    """Events that were asked for are not kept any more; `oldest_seq` is the first one that is.

    `index`: so far the node had applied the log.
    """

    def __init__(self, message: str, oldest_seq: int, index: int) -> None:
        super().__init__("history_cut", message)
        self.oldest_seq = oldest_seq
        self.index = index


class Unreachable(ClusterKitError):
    """No address answered in time."""

    def __init__(self, message: str, outcome: Outcome = Outcome.NONE_ASKED) -> None:
        super().__init__("unreachable", message, outcome)


class Closed(ClusterKitError):
    """The client was closed before or during the call."""

    def __init__(self, outcome: Outcome = Outcome.NONE_ASKED) -> None:
        super().__init__("closed", "the client is closed", outcome)


class Forked(ClusterKitError):
    """The object works only in the process that made it."""

    def __init__(self, what: str, outcome: Outcome = Outcome.NONE_ASKED) -> None:
        message = f"{what} belongs to the parent of this process: make a new one after the fork"
        super().__init__("forked", message, outcome)
