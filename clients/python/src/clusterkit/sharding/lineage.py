"""Pure functions that record in WriteVersion.writer where a value comes from, and read that back.

They let stores decide what became of a write whose primary has changed. clients/cpp/sharding/protocol.md
describes the texts.
"""

from __future__ import annotations

import re
from collections.abc import Set

from clusterkit.sharding.messages import VersionedValue, WriteVersion

Attempt = tuple[int, int]  # This is the epoch and the number of a write. A missing key has (0, 0).

_RETRY = re.compile(rb"\+(\d+)")
_UPDATE = re.compile(rb"\^(\d+)\.(\d+)\.(\d+)")


def rewrite_of(version: WriteVersion) -> bytes:
    """Returns the writer of a value that had `version`, and is written a second time."""
    return b"@%d.%d.%s" % (version.epoch, version.number, version.writer)


def before_rewrite(version: WriteVersion) -> WriteVersion:
    if not version.writer.startswith(b"@"):
        return version
    epoch, number, writer = version.writer[1:].split(b".", 2)
    return WriteVersion(int(epoch), int(number), writer)


def written_as(value: VersionedValue | None) -> WriteVersion:
    """Ignores rewrites for reads. These have the number 0, and do not make a value newer."""
    if value is None:
        return WriteVersion()
    return before_rewrite(value.version) if value.version.number == 0 else value.version


def attempt_of(value: VersionedValue | None) -> Attempt:
    version = written_as(value)
    return version.epoch, version.number


def retry_since(first_epoch: int) -> bytes:
    """Returns the writer of a later attempt of a set."""
    return b"+%d" % first_epoch


def may_have_replaced(written: WriteVersion, earlier: WriteVersion) -> bool:
    """Returns whether the value `written` may have overwritten the set that was handed over as `earlier`.

    The section "A new primary during a write" of the protocol has the rule.
    """
    retry = _RETRY.match(earlier.writer)
    first_epoch = int(retry[1]) if retry else earlier.epoch
    is_higher = written > earlier
    # Between two attempts of the set, another primary may have updated the value of the first attempt. That
    # update came after the set, even if its version is lower than that of the last attempt.
    is_update_since_first_attempt = written.epoch > first_epoch and bool(_UPDATE.match(written.writer))
    return is_higher or is_update_since_first_attempt


def update_of(present: VersionedValue | None, primary_since: int) -> bytes:
    """Returns the writer of an update. It names the value that the primary's series of updates began with."""
    series = _UPDATE.match(written_as(present).writer)
    if series and int(series[1]) == primary_since:
        return series[0]
    return b"^%d.%d.%d" % (primary_since, *attempt_of(present))


def was_applied(attempts: Set[Attempt], settled: VersionedValue) -> bool | None:
    """Returns whether one of an update's attempts has taken effect, or None if that is unknown.

    All owners have stored `settled`, and it is the last attempt or of a later epoch. The section "Updates" of
    the protocol has the table.
    """
    last, series = attempt_of(settled), _UPDATE.match(written_as(settled).writer)
    # The base is the value that a series of updates began with. Any other value is its own base.
    base = (int(series[2]), int(series[3])) if series else last
    if last in attempts or base in attempts:
        return True  # The settled value is that of the update, or was computed from it.
    if base < min(attempts):
        # The settled value stems from one before the update. Its version is higher than those of the
        # attempts, so none of them can replace it any more (rule HigherVersionWins).
        return False
    return None  # A later write has replaced either the update or the value before it.
