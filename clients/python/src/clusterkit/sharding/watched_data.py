"""The application's data, and what its functions raise: that is logged, and a fault that lasts is noticed."""

from __future__ import annotations

import asyncio
import logging
from dataclasses import dataclass
from enum import Enum, auto

from clusterkit.sharding.messages import VersionedValue
from clusterkit.sharding.shards import StoreData

_LOG_PAUSE = 5.0  # seconds
_FAULT_TICKS = 3  # a fault that is over within a second costs no copy

_log = logging.getLogger("clusterkit")


class Verdict(Enum):
    HEALTHY = auto()
    DOUBTFUL = auto()  # one fault a while ago, and no success since
    BROKEN = auto()  # several


@dataclass
class _Faults:
    count: int = 0  # since the last success
    ticks: int = 0  # since the first of them


class WatchedData:
    """`keep`, `read` and `drop` raise what the application raises."""

    def __init__(self, data: StoreData) -> None:
        # A success here does not end a fault: a full disk may still take a value in the place of another.
        self.unwatched = data
        self.problem = ""  # the last one
        self._faults: dict[str, _Faults] = {}  # by function
        self._quiet_until: dict[str, float] = {}

    def keep(self, partition: int, key: str, value: VersionedValue) -> None:
        try:
            self.unwatched.keep(partition, key, value)
        except Exception as error:
            self.failed("keep", partition, error)
            raise
        self._faults.pop("keep", None)

    def read(self, partition: int, key: str) -> VersionedValue | None:
        try:
            value = self.unwatched.read(partition, key)
        except Exception as error:
            self.failed("read", partition, error)
            raise
        self._faults.pop("read", None)
        return value

    def drop(self, partition: int) -> None:
        try:
            self.unwatched.drop(partition)
        except Exception as error:
            self.log_raised("drop", partition, error)
            raise

    def failed(self, function: str, partition: int, error: Exception) -> None:
        self._faults.setdefault(function, _Faults()).count += 1
        self.problem = f"{function} raises {error!r}"
        self.log_raised(function, partition, error)

    def log_raised(self, function: str, partition: int, error: Exception | None, detail: str = "") -> None:
        """One entry for each function every few seconds, however often it is tried again."""
        now = asyncio.get_running_loop().time()
        if now < self._quiet_until.get(function, now):
            return
        self._quiet_until[function] = now + _LOG_PAUSE
        what = f"raised {error!r}" if error else "returned False"
        _log.error("the store's %s of partition %d%s %s", function, partition, detail, what, exc_info=error)

    def judge(self) -> Verdict:
        """Each tick. DOUBTFUL comes once for a fault."""
        verdict = Verdict.HEALTHY
        for faults in self._faults.values():
            faults.ticks += 1
            if faults.ticks >= _FAULT_TICKS and faults.count > 1:
                return Verdict.BROKEN
            if faults.ticks == _FAULT_TICKS:
                verdict = Verdict.DOUBTFUL
        return verdict

    def clear_faults(self) -> None:
        self._faults.clear()
