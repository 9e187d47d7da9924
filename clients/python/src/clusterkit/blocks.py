"""The rules for the cleanup at the end of a `with` block. They do no I/O.

A failed cleanup must not replace the exception of the block's body. A program that catches ClusterKitError
around the block would otherwise swallow sys.exit(), Ctrl-C or a cancellation, and keep running.
"""

from __future__ import annotations

import logging
from collections.abc import Iterator
from contextlib import contextmanager

_EXIT_TIMEOUT = 2.0  # A deregistration delays an exit or a cancellation by this many seconds.

_log = logging.getLogger("clusterkit")


def is_exit(error: BaseException | None) -> bool:
    """Returns whether an exception ends the program or the task, as SystemExit and CancelledError do."""
    return error is not None and not isinstance(error, Exception | GeneratorExit)


def cleanup_timeout(error: BaseException | None, timeout: float) -> float:
    """Returns the time limit of a deregistration after the body's `error`, given the client's `timeout`."""
    return min(timeout, _EXIT_TIMEOUT) if is_exit(error) else timeout


@contextmanager
def preserving(error: BaseException | None, cleanup: str) -> Iterator[None]:
    """Logs a failure of the enclosed cleanup instead of raising it, if the body has raised `error`."""
    try:
        yield
    except Exception as failure:
        if error is None:
            raise
        _log.warning("%s has failed: %s", cleanup, failure)
