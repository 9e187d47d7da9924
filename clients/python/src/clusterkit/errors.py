"""The exceptions that calls raise, and what they say about the outcome of a write."""

from __future__ import annotations

from enum import StrEnum


class Outcome(StrEnum):
    """Tells whether a failed call has changed the cluster.

    Attributes:
        NOT_APPLIED: Nothing was changed, so the call can be repeated safely.
        UNKNOWN: The change may have been applied, or may still be. Read the state before you repeat the call.
        NONE_ASKED: The call did not ask for a change. For example, it was a read.
    """

    NOT_APPLIED = "not_applied"
    UNKNOWN = "unknown"
    NONE_ASKED = "n/a"


class ClusterKitError(Exception):
    """A call to the cluster has failed.

    This is the base class of the library's exceptions. Branch on `code` or on the subclass, because the text
    of a message may change between releases.

    Attributes:
        code: The error code of the HTTP API, such as `not_found`, or of this library, such as `unreachable`.
        message: A description of the failure for people.
        outcome: Whether the call has changed the cluster.
        condition: The position of the transaction's condition that failed, counted from 0. It is None for
            other errors.
        is_outage: True if the call was retried until its timeout, and no node gave a final response.
    """

    def __init__(self, code: str, message: str, outcome: Outcome = Outcome.NONE_ASKED) -> None:
        """Creates an error with a code for programs and a message for people."""
        super().__init__(message)
        self.code = code
        self.message = message
        self.outcome = outcome
        self.condition: int | None = None
        self.is_outage = False

    def __reduce__(self) -> tuple[object, ...]:
        """Makes the error picklable, so that multiprocessing can pass it to the parent process."""
        return _blank, (type(self), self.args), vars(self)


def _blank(kind: type[ClusterKitError], args: tuple[object, ...]) -> ClusterKitError:
    error = kind.__new__(kind)
    error.args = args
    return error


class VersionConflict(ClusterKitError):
    """A conditional write was refused, because the key does not have the expected version.

    The code is `version_conflict`.

    Attributes:
        version: The current version of the key, or 0 if the key does not exist.
    """

    def __init__(self, message: str, outcome: Outcome, version: int) -> None:
        """Creates the error for a key whose current version is `version`."""
        super().__init__("version_conflict", message, outcome)
        self.version = version


class Fenced(ClusterKitError):
    """A fenced write was refused, because its lock or grant is no longer held.

    The code is `fenced`. Stop the work that the lock or grant protected, because another program may have
    taken it over.
    """

    def __init__(self, message: str, outcome: Outcome) -> None:
        """Creates the error with the code `fenced`."""
        super().__init__("fenced", message, outcome)


class LockDelayed(ClusterKitError):
    """A lock cannot be acquired yet, because the session of its last holder has just expired.

    The code is `lock_delayed`.

    Attributes:
        seconds: The time until the lock can be acquired again.
    """

    def __init__(self, message: str, outcome: Outcome, seconds: int) -> None:
        """Creates the error for a lock that stays unavailable for `seconds`."""
        super().__init__("lock_delayed", message, outcome)
        self.seconds = seconds


class HistoryCut(ClusterKitError):
    """The requested events are no longer retained.

    The code is `history_cut`. A reader of events does not raise this error, but returns an event of the type
    `gap`.

    Attributes:
        oldest_seq: The sequence number of the oldest retained event.
        index: The log index that the responding node had applied.
    """

    def __init__(self, message: str, oldest_seq: int, index: int) -> None:
        """Creates the error for a history that begins at `oldest_seq`."""
        super().__init__("history_cut", message)
        self.oldest_seq = oldest_seq
        self.index = index


class Unreachable(ClusterKitError):
    """No node responded in time.

    The code is `unreachable`. A write may still have reached a node, so check `outcome` before you repeat it.
    """

    def __init__(self, message: str, outcome: Outcome = Outcome.NONE_ASKED) -> None:
        """Creates the error with the code `unreachable`."""
        super().__init__("unreachable", message, outcome)


class NoRoute(ClusterKitError):
    """A request for a key cannot be served or forwarded now.

    The code is `no_route`, and the message names the cause. Most causes pass within seconds, so let your
    client retry, for example by responding with status 503.
    """

    def __init__(self, message: str) -> None:
        """Creates the error with the code `no_route`."""
        super().__init__("no_route", message)


class Closed(ClusterKitError):
    """The client was closed before or during the call.

    The code is `closed`. If a write was in progress, `outcome` tells whether it may have been applied.
    """

    def __init__(self, outcome: Outcome = Outcome.NONE_ASKED) -> None:
        """Creates the error with the code `closed`."""
        super().__init__("closed", "the client is closed", outcome)


class Forked(ClusterKitError):
    """The child of a fork has used an object that works only in the parent process.

    The code is `forked`. Create a new object in the child.
    """

    def __init__(self, what: str, outcome: Outcome = Outcome.NONE_ASKED) -> None:
        """Creates the error. `what` names the object in the message."""
        message = f"{what} belongs to the parent of this process: make a new one after the fork"
        super().__init__("forked", message, outcome)
