"""How long a store that has failed stays out. Each return costs a copy, and each failure holds writes up."""

from __future__ import annotations

import asyncio
import math

_FIRST, _LONGEST = 0.5, 30.0  # seconds
_CALM = 60.0  # seconds without a failure: the next one is a first one


class Backoff:
    def __init__(self) -> None:
        self._pause = 0.0
        self._until = -math.inf

    def failed(self) -> None:
        now = asyncio.get_running_loop().time()
        self._pause = _FIRST if now - self._until > _CALM else min(2 * self._pause, _LONGEST)
        self._until = now + self._pause

    def is_over(self) -> bool:
        return asyncio.get_running_loop().time() >= self._until
