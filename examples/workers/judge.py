"""Finds partitions that two workers held at once, in what the workers have noted."""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise


@dataclass(order=True)
class Hold:
    partition: str
    began: float
    ended: float
    epoch: int
    worker: str


def parse_holds(worker: str, notes: str, halted: float = math.inf) -> list[Hold]:
    """`halted`: when the worker was killed or froze. What it held then ends there."""
    holds: list[Hold] = []
    last: dict[str, Hold] = {}
    for what, partition, epoch, moment in map(str.split, notes.splitlines()):
        time = float(moment)
        if what == "gained":
            last[partition] = Hold(partition, time, halted if time < halted else math.inf, int(epoch), worker)
            holds.append(last[partition])
        else:
            last[partition].ended = min(last[partition].ended, time)
    return holds


def conflicts(holds: Iterable[Hold]) -> list[tuple[Hold, Hold]]:
    """Two holds of a partition conflict when they overlap, or when the next worker has no higher epoch."""
    return [
        (first, second)
        for first, second in pairwise(sorted(holds))
        if first.partition == second.partition
        and (second.began < first.ended or (second.worker != first.worker and second.epoch <= first.epoch))
    ]
