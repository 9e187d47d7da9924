"""The cluster, for a program that does not embed a node."""

from __future__ import annotations

import ssl
import threading
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from types import TracebackType
from urllib.parse import quote, urlencode

from clusterkit.access import Access, File
from clusterkit.calls import Calls
from clusterkit.cluster_map import Node, Owners
from clusterkit.connections import Answer, checked_address
from clusterkit.errors import Closed, ClusterKitError, Outcome
from clusterkit.events import Events
from clusterkit.followed_map import FollowedMap, nodes_of
from clusterkit.groups.callbacks import Callback, ErrorCallback, UserFunctions
from clusterkit.groups.followed_group import FollowedGroup
from clusterkit.groups.grant import Grant
from clusterkit.groups.group import Group
from clusterkit.groups.requests import Run, new_id
from clusterkit.groups.worker import Worker
from clusterkit.lock import Lock


@dataclass(frozen=True)
class Value:
    data: bytes
    version: int


class Client:
    """Thread-safe. Every call raises ClusterKitError, after `timeout` seconds at the latest.

    `addresses` are HOST:PORT or https://HOST:PORT of one or more nodes. The first one is asked until it
    fails, then the next. `token`, or the one in `token_file`, says who asks. The other files are PEM:
    `authorities` may sign the nodes' certificates (else the system's may), `certificate` and `key` are the
    client's own. A `context` stands in place of these three.
    """

    def __init__(
        self,
        addresses: str | Sequence[str],
        timeout: float = 10.0,
        *,
        token: str | None = None,
        token_file: File | None = None,
        authorities: File | None = None,
        certificate: File | None = None,
        key: File | None = None,
        context: ssl.SSLContext | None = None,
    ) -> None:
        listed = [addresses] if isinstance(addresses, str) else addresses
        if not listed:
            raise ValueError("a client needs the address of a node")
        access = Access(
            token=token,
            token_file=token_file,
            authorities=authorities,
            certificate=certificate,
            key=key,
            context=context,
        )
        self._calls = Calls([checked_address(address) for address in listed], timeout, access)
        self._map = FollowedMap(self._calls)
        self._mutex = threading.Lock()  # guards the next two
        self._groups: dict[str, FollowedGroup] = {}
        self._workers: list[Worker] = []  # that have joined

    def get(self, key: str, *, local: bool = False) -> Value | None:
        """The newest value. With `local` what one node has, maybe an older one, also without a majority."""
        try:
            answer = self._calls.read(
                _target(key, {"consistency": "local"} if local else {}, Outcome.NONE_ASKED)
            )
        except ClusterKitError as error:
            if error.code == "not_found":
                return None
            raise
        return Value(answer.body, answer.number("x-clusterkit-version"))

    def set(
        self, key: str, data: bytes | str, *, cas: int | None = None, fence: Grant | Lock | None = None
    ) -> int:
        """Returns the new version. With `cas` only if the value has this version now, 0: if there is none.

        With `fence` only while the cluster counts that grant or lock as held; otherwise it raises Fenced.
        """
        body = data.encode("utf-8") if isinstance(data, str) else data
        return _version(self._calls.change("PUT", _target(key, _condition(cas, fence)), body))

    def delete(self, key: str, *, cas: int | None = None, fence: Grant | Lock | None = None) -> bool:
        """False: there was no value."""
        try:
            self._calls.change("DELETE", _target(key, _condition(cas, fence)))
        except ClusterKitError as error:
            if error.code == "not_found":
                return False
            raise
        return True

    def keys(self, prefix: str = "", *, local: bool = False) -> Iterator[str]:
        """In the order of their bytes. Each thousand is read at another moment."""
        query = {"prefix": prefix, "limit": "1000"} | ({"consistency": "local"} if local else {})
        while True:
            page = self._calls.read("/v1/kv?" + urlencode(query)).json()
            yield from (value["key"] for value in page["keys"])
            if not page["has_more"]:
                return
            query["after"] = page["next_after"]

    def owners(self, key: str) -> Owners:
        """Without a request, but for the first time: from then on a thread follows the events."""
        return self._map.get().owners(key)

    def nodes(self) -> list[Node]:
        return nodes_of(self._calls)

    def events(self, since: int | None = None, types: str | Sequence[str] = ()) -> Events:
        """Those after the number `since`, 0: all that are kept. Without it from now on."""
        return Events(self._calls, since, types)

    def lock(
        self, key: str, ttl: float = 15.0, name: str = "", on_lost: Callable[[], None] | None = None
    ) -> Lock:
        """`name` tells people who has it."""
        return Lock(self._calls, key, ttl, name, on_lost)

    def worker(
        self,
        group: str,
        *,
        partitions: int | None = None,
        gained: Callback | None = None,
        lost: Callback | None = None,
        on_error: ErrorCallback | None = None,
        id: str | None = None,
        ttl: float = 10.0,
        stop_time: float | None = None,
        weight: int = 1,
        address: str = "",
        zone: str = "",
    ) -> Worker:
        """A worker for `with`, or for join() and leave(). With `partitions` it makes a group that is missing.

        `gained(grant)` starts the work of a partition, or does it until `grant.stopping` is set.
        `lost(grant)` follows when that is set and `gained` has returned. The partition is released when
        `lost` has returned. Callbacks of different partitions run at once, on other threads.

        Without a renewal, work is told to stop `stop_time` seconds before the lease ends, by default a fifth
        of `ttl`. Errors go to `on_error`, or else to the logger `clusterkit`.
        """
        run = Run(group, new_id() if id is None else id, partitions, ttl, weight, address, zone)
        return Worker(self._calls, run, stop_time, UserFunctions(gained, lost, on_error), self._adopt)

    def group(self, name: str) -> Group:
        """Costs no request. All objects of one name share their map."""
        with self._mutex:
            if name not in self._groups:
                self._groups[name] = FollowedGroup(self._calls, name)
            return Group(self._calls, self._groups[name])

    def close(self) -> None:
        """Ends calls that are under way in other threads, too. Workers that have not left yet do so."""
        self._calls.connections.close()
        with self._mutex:
            workers, groups = list(self._workers), list(self._groups.values())
        for worker in workers:
            worker.leave(timeout=0)  # all begin at once
        for worker in workers:
            worker.leave()
        for group in groups:
            group.join()
        self._map.join()

    def _adopt(self, worker: Worker) -> None:
        with self._mutex:
            if self._calls.connections.closed:
                raise Closed()
            self._workers = [one for one in self._workers if not one.has_left] + [worker]

    def __enter__(self) -> Client:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.close()


def _target(key: str, query: dict[str, str], refused: Outcome = Outcome.NOT_APPLIED) -> str:
    if not key:  # there would be no such path
        raise ClusterKitError("invalid", "a key must have 1 to 512 bytes, this one has 0", refused)
    return f"/v1/kv/{quote(key, safe='')}" + ("?" + urlencode(query) if query else "")


def _condition(cas: int | None, fence: Grant | Lock | None) -> dict[str, str]:
    return ({} if cas is None else {"cas": str(cas)}) | ({} if fence is None else fence.fence())


def _version(answer: Answer) -> int:
    return answer.number("x-clusterkit-version")
