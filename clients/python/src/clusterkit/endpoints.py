"""The addresses of a client, and what its calls have learned about them. It does no I/O."""

from __future__ import annotations

import contextlib
import math
import threading
from collections.abc import Sequence
from dataclasses import dataclass, replace

from clusterkit.addresses import Address, checked_address
from clusterkit.forks import PerProcess

_MAX_MEMBERS = 8


@dataclass
class Endpoint:
    """One address, with the result of the last request to it."""

    address: Address
    failed_at: float = -math.inf  # A later response resets it.
    refuses: bool = False  # The last connection was refused or reset before its timeout.
    is_gateway: bool = False  # The address was given and no member advertises it, as with a load balancer.


class Endpoints:
    """The addresses of one client. It is thread-safe.

    A place is an index into `all`. It stays valid, because the list never shrinks.
    """

    def __init__(self, addresses: Sequence[Address]) -> None:
        self.all = [Endpoint(address) for address in addresses]
        self.given = len(addresses)  # These come first, and are never replaced.
        self.last = 0  # This place has responded last.
        self._scheme = "https" if any(address.scheme == "https" for address in addresses) else ""
        self._members = ""
        self._mutex = PerProcess(threading.RLock)

    def choose(self, place: int) -> int:
        """Returns the first node from `place` on that has not failed, or else the one that failed first."""
        if self._is_gateway_due(last := self.last):
            return last
        count = len(self.all)
        return min(((place + i) % count for i in range(count)), key=lambda one: self.all[one].failed_at)

    def _is_gateway_due(self, place: int) -> bool:
        """A firewall may drop the packets to all nodes, so a gateway gets an attempt after each failed one.

        If it may hang itself, it gets one after every two, which leaves time to reach a healthy node.
        """
        gateway = self.all[place]
        needed = 1 if gateway.refuses or gateway.failed_at == -math.inf else 2
        return gateway.is_gateway and sum(one.failed_at > gateway.failed_at for one in self.all) >= needed

    def learn(self, listed: str) -> None:
        """Applies the header X-ClusterKit-Members. A new member replaces a former one."""
        with self._mutex.get():
            if listed == self._members:
                return
            self._members, members = listed, self._parse(listed)
            for given in self.all[:self.given]:
                given.is_gateway = all(given.address.server != member.server for member in members)
            for member in members:
                if any(one.address.server == member.server for one in self.all):
                    continue
                former = (i for i in range(self.given, len(self.all)) if self.all[i].address not in members)
                place = next(former, len(self.all))
                self.all[place:place + 1] = [Endpoint(member)]

    def _parse(self, listed: str) -> list[Address]:
        members = []
        for text in listed.split(",")[:_MAX_MEMBERS]:
            if "/" not in text:  # A scheme could turn TLS off.
                with contextlib.suppress(ValueError):  # The other members are still of use.
                    members.append(replace(checked_address(text), scheme=self._scheme))
        return members
