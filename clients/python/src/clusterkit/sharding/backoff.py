"""How long a store that has failed stays out. Each return costs a copy, and each failure holds writes up."""

from __future__ import annotations

import asyncio
import math

_MIN_PAUSE, _MAX_PAUSE = 0.5, 30.0  # seconds
_RESET_AFTER = 60.0  # After this many seconds without a failure, the next pause is the minimum again.


class Backoff:
    def __init__(self) -> None:
        self._pause = 0.0
        self._until = -math.inf

    def failed(self) -> None:
        now = asyncio.get_running_loop().time()
        self._pause = _MIN_PAUSE if now - self._until > _RESET_AFTER else min(2 * self._pause, _MAX_PAUSE)
        self._until = now + self._pause

    def is_over(self) -> bool:
        return asyncio.get_running_loop().time() >= self._until
