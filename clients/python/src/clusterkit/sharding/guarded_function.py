"""Keeps the faults of an application's update function away from the rules of its store."""

from __future__ import annotations

from clusterkit.errors import Outcome
from clusterkit.sharding.writes import UpdateFunction


class GuardedFunction:
    """If the function raises, the value that it saw is written back. That proves that the value was current.

    The store's loop calls this object. Read its attributes after the update has ended.
    """

    def __init__(self, function: UpdateFunction) -> None:
        self.raised: BaseException | None = None
        self.outcome = Outcome.NOT_APPLIED  # This applies if the update fails.
        self._function = function

    def __call__(self, current: bytes | None) -> bytes | None:
        try:
            result = self._function(current)
            if not isinstance(result, bytes | None):
                raise TypeError(f"an update must return bytes or None, not {type(result).__name__}")
        except BaseException as error:
            self.raised = error
            return current
        self.outcome = Outcome.UNKNOWN
        return result
