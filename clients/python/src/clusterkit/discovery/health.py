"""Calls the health function of a registration, and converts its result to a status and a note."""

from __future__ import annotations

import inspect
import logging
import re
from collections.abc import Awaitable, Callable

from clusterkit.discovery.requests import MAX_NOTE_BYTES, REPORTS, Status
from clusterkit.messages import cut_to_bytes
from clusterkit.plans import Call, Plan

Health = bool | Status | tuple[bool | Status, str]
HealthFunction = Callable[[], Health | Awaitable[Health]]

_log = logging.getLogger("clusterkit")


def _parse(result: object) -> tuple[str, str] | None:
    match result if isinstance(result, tuple | list) else (result, ""):
        case (True, str() as note):
            return "passing", note
        case (False, str() as note):
            return "critical", note or "the health function returned False"
        case (str() as status, str() as note) if status in REPORTS:
            return status, note
    return None


class HealthReader:
    """Reads the health of one instance, for one plan at a time.

    An exception or an invalid result is critical, and is logged unless the previous call had the same fault.
    """

    def __init__(self, id: str, function: HealthFunction | None) -> None:
        if function is not None and not callable(function):
            raise TypeError(f"health {function!r}: expected a function")
        self._id, self._function, self._fault = id, function, ""

    def read(self) -> Plan[tuple[str, str]]:
        """Returns the status and the note for a report."""
        if self._function is None:
            return "passing", ""
        try:
            result = yield Call(self._function)
        except (GeneratorExit, KeyboardInterrupt, SystemExit):
            raise
        except BaseException as error:  # It may have awaited a task that was cancelled.
            return self._fail(f"the health function raised {type(error).__name__}: {error}", error)
        if inspect.iscoroutine(result):
            result.close()  # Otherwise Python would warn at each report that it was never awaited.
            return self._fail("the health function returned a coroutine: use `async def` with clusterkit.aio")
        if (health := _parse(result)) is None:
            expected = "True, False, 'passing', 'warning' or 'critical', alone or in a tuple with a note"
            return self._fail(f"the health function returned {result!r}: expected {expected}")
        self._fault = ""
        return health

    def _fail(self, fault: str, error: BaseException | None = None) -> tuple[str, str]:
        note = cut_to_bytes(fault, MAX_NOTE_BYTES)
        former, self._fault = self._fault, re.sub(r" at 0x\w+", "", note)  # A new object is no new fault.
        if self._fault != former:
            _log.warning("the instance %r is critical: %s", self._id, note, exc_info=error)
        return "critical", note
