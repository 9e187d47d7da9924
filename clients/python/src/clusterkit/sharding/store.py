"""Shards and replicates an application's store, without losing an acknowledged write.

The application keeps the data and provides four functions. The library follows
clients/cpp/sharding/protocol.md, which decides where writes go, who copies from whom, and when a copy may be
dropped. The cluster needs `rebalance.handoff = safe`.
"""

from __future__ import annotations

import random
import ssl
from collections.abc import Callable, Coroutine
from typing import Any

from clusterkit.access import Access, File
from clusterkit.client import Client
from clusterkit.cluster_map import Node
from clusterkit.errors import Closed, ClusterKitError, Forked, Outcome
from clusterkit.identity import ANY
from clusterkit.sharding.guarded_function import GuardedFunction
from clusterkit.sharding.history_file import HistoryFile
from clusterkit.sharding.home import Home
from clusterkit.sharding.lifecycle import Lifecycle
from clusterkit.sharding.messages import Code, StoreReply, StoreRequest
from clusterkit.sharding.ports import Application, HttpPorts
from clusterkit.sharding.rules import StoreRules
from clusterkit.sharding.shards import End, Result
from clusterkit.sharding.store_loop import StoreLoop


class NotPrimary(ClusterKitError):
    """This store cannot serve the key now, and nothing was written.

    The code is `not_primary`. Send the request to the store beside `primary`. If that is None, retry a moment
    later.

    Attributes:
        primary: The node that serves the key, or None if no node is known to serve it now.
    """

    def __init__(self, primary: Node | None, reason: str = "") -> None:
        """Creates the error. A `reason` is appended to the message."""
        where = (
            f"the key is served by node {primary.id}" if primary else "nobody serves the key at this moment"
        )
        super().__init__("not_primary", f"{where}: {reason}" if reason else where, Outcome.NOT_APPLIED)
        self.primary = primary


class ShardedStore:
    """Replicates your application's data to all owners of a key, and moves it when the owners change.

    Run one store beside each node. Other stores send their requests to your HTTP server as a POST to `path`,
    and your server passes each body to `answer`. Call `start` once that server is listening, and `stop` and
    `close` before it ends. Only the primary of a key serves `get`, `set`, `delete` and `update`.

    A store is thread-safe. After `close`, its calls raise Closed, except for `primary_of`. In the child of a
    fork, `close` does nothing, and the other calls raise Forked.
    """

    def __init__(
        self,
        node_address: str | Client,
        application: Application,
        *,
        service: str,
        path: str = "/clusterkit/store",
        timeout: float = 10.0,
        history_file: File | None = None,
        https: bool = False,
        token: str | None = None,
        token_file: File | None = None,
        authorities: File | None = None,
        certificate: File | None = None,
        key: File | None = None,
        context: ssl.SSLContext | None = None,
        cluster_id: str | None = "any",
    ) -> None:
        """Connects to the node and follows its partition map. The store serves nothing before `start`.

        Args:
            node_address: The node beside this store, as HOST:PORT or http(s)://HOST[:PORT][/PATH]. A Client
                stands for its first address and its credentials, and a `cluster_id` that it was given
                replaces "any". Closing that client does not close the store.
            application: The object whose functions access your data.
            service: The name of the nodes' service that has the address of each store's HTTP server.
            path: The path at which those servers accept the requests of other stores.
            timeout: The time limit of a read or write in seconds. It should be longer than the cluster takes
                to detect a failed node.
            history_file: A file in which the library records that the data on disk is complete. Put it on the
                disk that has the data, and leave it out of backups.
            https: Whether the other stores use TLS.
            token: The token that authenticates the store. It is sent only to the node.
            token_file: A file with the token, in place of `token`. It is read for each request.
            authorities: A PEM file with the CAs that may sign the servers' certificates. The default is the
                system's CAs.
            certificate: A PEM file with the store's own client certificate, for mutual TLS.
            key: A PEM file with the private key of `certificate`.
            context: A TLS context, in place of `authorities`, `certificate` and `key`.
            cluster_id: The only cluster that the store may use, or None for the first one that responds. With
                "any", a store that has data still serves only that data's cluster. It reports to a new
                cluster, however, so that an operator can adopt the data.

        Raises:
            ClusterKitError: The node has refused the request, or has not responded within `timeout`.
            ValueError: The address or an option is invalid, or two options contradict each other.
            OSError: The token file or a PEM file cannot be read.
        """
        self._timeout = timeout
        history = HistoryFile(history_file) if history_file is not None else None
        access = Access(
            token=token,
            token_file=token_file,
            authorities=authorities,
            certificate=certificate,
            key=key,
            context=context,
        )
        if isinstance(node_address, Client):
            if access.uses_tls or access.token():
                raise ValueError("a client has its own credentials: give them there")
            nodes, access = node_address._nodes, node_address._calls.access
            node_address = str(nodes.addresses[0])
            cluster_id = (nodes.identity.given or ANY) if cluster_id == ANY else cluster_id
        self._home = Home(node_address, timeout, access, cluster_id)
        self._ports = HttpPorts(
            self._home, application, service, path, access.without_token() if https else None
        )
        self._rules = StoreRules(self._home.node, random.getrandbits(63) + 1, application, self._ports)
        self._loop = StoreLoop()
        self._lifecycle = Lifecycle(self._loop, self._home, self._ports, self._rules, history)
        try:
            self._home.follow(lambda ownership: self._loop.post(lambda: self._rules.follow(ownership)))
        except ClusterKitError:
            self._lifecycle.close()
            raise

    def start(self, *, complete: bool | None = None, timeout: float = 30.0) -> None:
        """Announces the store to the cluster, and returns once the cluster has accepted it.

        The store then copies the partitions that it lacks in the background.

        Args:
            complete: Whether the data has every write that this store ever accepted. Pass False for a store
                in memory, and for a disk that was wiped or restored from a backup. With None, the
                `history_file` decides.
            timeout: The longest wait in seconds.

        Raises:
            ClusterKitError: The code is `not_started` after the timeout, `foreign_data` if the data belongs
                to another cluster, and `invalid` if the history file cannot be used.
            TypeError: `complete` is None, and the store has no history file.
        """
        self._lifecycle.start(complete, timeout)

    def wait_in_sync(self, timeout: float) -> bool:
        """Waits until this store has started and has copied all its partitions.

        Returns True once it is in sync, or False after `timeout` seconds. In a rolling restart, wait for True
        before you stop the next store. Raises Closed if the store is closed.
        """
        return self._lifecycle.wait_in_sync(timeout)

    def stop(self, timeout: float = 30.0) -> bool:
        """Hands this store's partitions over to their other owners, so that writes continue without a pause.

        Where this store is the last in-sync owner, it waits for running copies. Keep serving other stores
        until the call returns. After its next start, the store copies what it has handed over.

        Returns True if no partition depends on this store any more. Returns False if one still does, if the
        store is not started, if the cluster does not respond within 3 seconds, or after `timeout` seconds.
        Raises Closed if the store is closed.
        """
        return self._lifecycle.stop(timeout)

    def primary_of(self, key: str) -> Node | None:
        """Returns the node whose store serves `key`, or None while the partition has no primary.

        It uses the cached partition map and sends no request, so the result may be out of date.
        """
        self._loop.require_process()
        return self._home.nodes.get(self._rules.primary_of(key) or "")

    def get(self, key: str) -> bytes | None:
        """Returns the value of `key`, or None if the key does not exist.

        The read is linearizable, so it needs the cluster's quorum. An exception of the application's `read`
        or `keep` reaches the caller.

        Raises:
            NotPrimary: This store is not the key's primary, is not started, or cannot confirm that it is the
                primary.
            ClusterKitError: The code is `timeout` if another owner did not respond in time.
        """
        value = self._result(lambda deadline: self._rules.read(key, deadline), Outcome.NONE_ASKED).value
        return value.data if value else None

    def set(self, key: str, data: bytes) -> None:
        """Writes `data` to `key`, and returns once every owner of the key has stored it.

        An exception of the application's `keep` or `read` reaches the caller.

        Raises:
            NotPrimary: This store cannot serve the key now, and nothing was written.
            ClusterKitError: The code is `timeout` if the write was not confirmed in time and may still take
                effect. It is `invalid` if the store refuses the key, such as the library's own.
        """
        self._result(lambda deadline: self._rules.write(key, data, deadline))

    def delete(self, key: str) -> None:
        """Deletes `key`, and returns once every owner of the key has stored the deletion.

        A missing key is not an error. An exception of the application's `keep` or `read` reaches the caller.

        Raises:
            NotPrimary: This store cannot serve the key now, and nothing was written.
            ClusterKitError: The code is `timeout` if the write was not confirmed in time and may still take
                effect. It is `invalid` if the store refuses the key, such as the library's own.
        """
        self._result(lambda deadline: self._rules.write(key, None, deadline))

    def update(self, key: str, function: Callable[[bytes | None], bytes | None]) -> bytes | None:
        """Atomically replaces the value of `key` by the result of `function`, and returns that result.

        `function` gets the current value and returns the new one, where None stands for a missing key. It
        runs at most once, on the thread that calls `keep`, and must not call this store. If it raises an
        exception, the value stays unchanged, and the exception reaches the caller.

        Raises:
            NotPrimary: This store cannot serve the key now, and nothing was written.
            ClusterKitError: The update has failed. Repeat it only if the error's `outcome` is NOT_APPLIED.
                The code is `store_failed` if the application's `keep` or `read` raised an exception.
            TypeError: `function` returned neither bytes nor None.
        """
        guarded = GuardedFunction(function)
        try:
            value = self._result(lambda deadline: self._rules.update(key, guarded, deadline)).value
        except (NotPrimary, Closed, Forked):
            raise
        except ClusterKitError as error:
            raise ClusterKitError(error.code, error.message, guarded.outcome) from None
        except Exception as error:  # It comes from `keep` or `read`.
            raise ClusterKitError("store_failed", str(error), guarded.outcome) from error
        if guarded.raised is not None:
            raise guarded.raised
        return value.data if value else None

    def answer(self, request: bytes) -> bytes:
        """Handles a request from another store, and returns the body of the response.

        Call it with the body of each POST that your server receives at `path`, and send the result with
        status 200. A malformed request and a failure of the application raise nothing, because the response
        tells the other store to retry. Raises Closed if the store is closed.
        """
        self._loop.require_process()
        try:
            question = StoreRequest.decode(request)
        except ValueError:
            return StoreReply(Code.NOT_READY).encode()
        return self._loop.call(lambda: self._rules.receive(question)).encode()

    def close(self) -> None:
        """Ends the store's threads and connections.

        Calls in progress on other threads raise Closed. A store that started as incomplete without a history
        file first hands its primaries over, for up to one second. Unlike `stop`, it stays in sync until a
        write needs it or 3 seconds have passed. The call raises nothing, and may be repeated.
        """
        self._lifecycle.close()

    def _result(
        self, ask: Callable[[float], Coroutine[Any, Any, Result]], unfinished: Outcome = Outcome.UNKNOWN
    ) -> Result:
        result = self._loop.call(lambda: ask(self._loop.time() + self._timeout))
        if result.end == End.NOT_PRIMARY:
            raise NotPrimary(self._home.nodes.get(result.primary or ""), result.reason)
        if result.end == End.UNKNOWN:
            message = result.reason or "an owner did not respond in time, or others own the key now"
            raise ClusterKitError("timeout", message, unfinished)
        if result.end == End.REFUSED:
            raise ClusterKitError("invalid", result.reason, Outcome.NOT_APPLIED)
        return result
