"""leader.py NAME [NODE-ADDRESS...]: one of the programs that run this leads, until it falls silent."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable

import clusterkit

LEASE = 5.0  # seconds without a renewal until another program may lead
PAUSE = 1.0


class Leadership:
    """A value that the leader writes again and again, always by compare-and-set.

    A program that sees the same version for LEASE seconds may replace the leader. The leader counts these
    seconds from before its last write, the others from when they saw it. So the leader gives up first.
    """

    def __init__(
        self,
        cluster: clusterkit.Client,
        name: str,
        key: str = "leader",
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._cluster, self._name, self._key, self._clock = cluster, name, key, clock
        self._won = False
        self._since = clock()
        self.version = 0  # rises with every renewal: a fencing token for what the leader writes elsewhere

    def holds(self) -> bool:
        return self._won and self._clock() < self._since + LEASE

    def renew(self) -> None:
        """Begins or goes on to lead, if possible. Call it several times in each LEASE."""
        if not self.holds():
            self._won = False
            self._look()
            if self.version and self._clock() < self._since + LEASE:
                return
        began = self._clock()
        try:
            self.version = self._cluster.set(self._key, self._name, cas=self.version)
            self._won, self._since = True, began
        except clusterkit.VersionConflict:
            self._won = False

    def _look(self) -> None:
        value = self._cluster.get(self._key)
        version = value.version if value else 0
        if version != self.version:
            self.version, self._since = version, self._clock()


def main() -> None:
    name, *addresses = sys.argv[1:]
    nodes = addresses or ["127.0.0.1:8080", "127.0.0.1:8081", "127.0.0.1:8082"]
    with clusterkit.Client(nodes, timeout=PAUSE) as cluster:
        leadership = Leadership(cluster, name)
        led = False
        while True:
            try:
                leadership.renew()
            except clusterkit.ClusterKitError as error:
                print(f"{name}: {error}", file=sys.stderr)
            if leadership.holds() != led:
                led = not led
                print(name, "leads" if led else "does not lead any more", flush=True)
            time.sleep(PAUSE)


if __name__ == "__main__":
    main()
