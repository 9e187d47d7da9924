"""A cluster of real nodes for a test.

    with clusterkit.testing.Cluster(3, "cluster.partition_count=16") as cluster:
        client = clusterkit.Client(cluster.nodes[0].addresses)
        cluster.nodes[0].kill()
        cluster.add()
        cluster.wait_at_rest()

It needs Linux, with clusterkitd and clusterkit on PATH. Each cluster has its own ports and directory, so
tests can run in parallel. The nodes and their data are removed at the end of the block, even if the process
is killed.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from types import TracebackType
from typing import Any

__all__ = ["Cluster", "ClusterError", "Node"]

_DEFAULTS = {"health.threshold": "7", "rebalance.grace": "1s", "rebalance.even_after": "1s"}
_TIMEOUT = 120.0
_POLL_INTERVAL = 0.02
_LOG_TAIL_LINES = 30
# The janitor waits for a line or the end of its input, kills the process group $1, and removes the directory
# $2. A process that is being killed may still finish creating a file, so the removal has a second attempt.
_JANITOR = 'read -r line; kill -s KILL -- "-$1"; rm -rf "$2" 2>/dev/null || { sleep 1; rm -rf "$2"; }'


class ClusterError(Exception):
    """A node or a CLI command has failed, or the cluster has not reached a state within two minutes."""


class Cluster:
    """The nodes of one test, which run during a `with` block.

    The block begins when the cluster is at rest. With three nodes or more, it then survives the loss of any
    one. If rebalance.handoff is not immediate, moves wait for your program, so the block begins when the
    nodes vote.

    An exception that leaves the block shows the end of each node's log. So does a failed pytest test that
    has the cluster as a fixture. The methods raise ClusterError if they fail, and are not thread-safe.

    Attributes:
        nodes: node-1, node-2 and so on, including those that are stopped.
    """

    def __init__(self, size: int, *settings: str) -> None:
        """Describes a cluster without starting it.

        Each node declares the service "kv" at its `service_address`. The setting service.kv.name=NAME
        renames it.

        Args:
            size: The number of nodes.
            *settings: Configuration keys for all nodes, as KEY=VALUE. They replace three defaults. With
                health.threshold=7, a node is down after 3.5 s, so that a busy machine causes no failover.
                With rebalance.grace=1s, its copies are replaced one second later. With
                rebalance.even_after=1s, a node that returns gets its primaries back soon.
        """
        if size < 1:
            raise ValueError("a cluster needs at least one node")
        self.nodes: list[Node] = []
        self._size = size
        self._settings = dict(_DEFAULTS)
        for setting in settings:
            key, found, value = setting.partition("=")
            if not found:
                raise ValueError(f"the setting {setting!r} is not KEY=VALUE")
            self._settings[key] = value

    def __enter__(self) -> Cluster:
        """Starts the nodes."""
        self.nodes = []
        self._sandbox = _Sandbox()
        with contextlib.ExitStack() as on_failure:
            on_failure.push(self)
            for _ in range(self._size):
                self.add()
            if self._settings.get("rebalance.handoff", "immediate") == "immediate":
                self.wait_at_rest()
            else:
                self._wait("the nodes to vote", lambda: _check_members(self._running()))
            on_failure.pop_all()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, traceback: TracebackType | None
    ) -> None:
        """Kills the nodes, and removes their data. It raises ClusterError if a node has crashed unnoticed."""
        with contextlib.ExitStack() as steps:
            steps.callback(self._sandbox.close)
            for node in self.nodes:
                steps.callback(node.kill)
            logs = self.logs()
            if error is not None and logs:
                error.add_note(logs)
            elif "PYTEST_CURRENT_TEST" in os.environ:
                # A fixture does not learn of a failure, but pytest shows its output only after one.
                print(logs, file=sys.stderr)

    def add(self) -> Node:
        """Starts a new node, and returns it when it is ready.

        Partitions move to it afterwards, so start your program there, and then call wait_at_rest().
        """
        if self.nodes and not self._running():
            raise ClusterError("a new node cannot join, because no node is running")
        node = Node(self, f"node-{len(self.nodes) + 1}")
        self.nodes.append(node)
        node.start()
        return node

    def wait_at_rest(self) -> None:
        """Waits until no rebalance is running or due, and all running owners are in sync.

        That includes the time until the cluster has noticed which nodes run.
        """
        self._wait("the cluster to be at rest", lambda: _check_at_rest(self._running()))

    def cli(self, *arguments: str) -> str:
        """Runs the clusterkit command, and returns its standard output.

        The command asks the first running node, and ignores the user's CLUSTERKIT_* variables and login. An
        exit code other than 0 raises ClusterError with the output.
        """
        # The CLI always gets an address, because its default may be a node of the user.
        variables = {"CLUSTERKIT_ADDRESS": [*self._running().values(), *self.nodes][0].address}
        with self._sandbox.start("clusterkit", list(arguments), subprocess.PIPE, variables) as command:
            try:
                output, errors = command.communicate()
            finally:
                command.kill()  # A test's timeout must not wait for a command that hangs.
        if command.returncode != 0:
            line = " ".join(arguments)
            raise ClusterError(f"clusterkit {line}: exit code {command.returncode}\n{output}{errors}")
        return output

    def logs(self) -> str:
        """Returns the end of each node's log."""
        tails = [(node.id, node._log_tail()) for node in self.nodes]
        return "\n".join(f"the end of the log of {name}:\n{tail}" for name, tail in tails if tail)

    def _running(self) -> dict[str, Node]:
        return {node.id: node for node in self.nodes if node._is_running()}

    def _wait(self, what: str, condition: Callable[[], object]) -> None:
        """Polls until the condition no longer raises _NotYet. A node that crashes ends the wait at once."""
        deadline = time.monotonic() + _TIMEOUT
        while True:
            for node in self.nodes:
                node._notice_exit()
            try:
                condition()
                return
            except _NotYet as reason:
                if time.monotonic() > deadline:
                    raise ClusterError(f"waited {_TIMEOUT:g} s for {what}: {reason}") from None
            time.sleep(_POLL_INTERVAL)


class Node:
    """One clusterkitd, which keeps its addresses and data when it restarts.

    Attributes:
        id: "node-1" for the first node.
        address: The host:port of the node's HTTP API.
        service_address: The host:port where your program should listen. It is reserved for a server that sets
            SO_REUSEADDR, as http.server, asyncio and socket.create_server() do.
        data_dir: The node's data directory.
    """

    def __init__(self, cluster: Cluster, name: str) -> None:
        """Reserves the node's addresses. Use Cluster.add() to get a node."""
        self.id = name
        self.address = cluster._sandbox.reserve_address()
        self.service_address = cluster._sandbox.reserve_address()
        self.data_dir = cluster._sandbox.directory / name
        self._transport_address = cluster._sandbox.reserve_address()
        self._log = self.data_dir.with_suffix(".log")
        self._cluster = cluster
        self._process: subprocess.Popen[str] | None = None
        self._paused = False

    @property
    def addresses(self) -> list[str]:
        """The addresses for a client that runs beside this node: this node's, and then the others'."""
        return [self.address, *(other.address for other in self._cluster.nodes if other is not self)]

    def start(self) -> None:
        """Starts a stopped node again, and returns when it is ready.

        If too few nodes run for a quorum, it returns when the node responds.
        """
        self._notice_exit()
        if self._process is not None:
            raise ClusterError(f"{self.id} has already been started")
        with self._log.open("a") as log:
            self._process = self._cluster._sandbox.start("clusterkitd", self._arguments(), log.fileno(), {})
        self._cluster._wait(f"{self.id} to be ready", lambda: _check_started(self, self._cluster._running()))

    def stop(self) -> None:
        """Stops the node with SIGTERM, and waits until it has exited."""
        self._signal(signal.SIGTERM)
        self.resume()
        self._cluster._wait(f"{self.id} to stop", lambda: _require(not self._process, "it is still running"))

    def kill(self) -> None:
        """Ends the node with SIGKILL, like a crash, and waits until it has exited."""
        self._notice_exit()
        if self._process is not None:
            self._process.kill()
            self._process.wait()
        self._process, self._paused = None, False

    def pause(self) -> None:
        """Freezes the node with SIGSTOP, so that its connections stay open and get no response."""
        self._signal(signal.SIGSTOP)
        self._paused = self._process is not None

    def resume(self) -> None:
        """Lets a paused node continue."""
        self._signal(signal.SIGCONT)
        self._paused = False

    def _arguments(self) -> list[str]:
        # A setting cannot replace the node's identity, because the daemon refuses a key that is given twice.
        own = {
            "node.id": self.id,
            "node.data_dir": str(self.data_dir),
            "http.listen": self.address,
            "transport.listen": self._transport_address,
            "service.kv.address": self.service_address,
        }
        if running := self._cluster._running():
            own["cluster.seeds"] = ",".join(other.address for other in running.values())
        return [f"--set={key}={value}" for key, value in [*own.items(), *self._cluster._settings.items()]]

    def _is_running(self) -> bool:
        return self._process is not None and self._process.poll() is None and not self._paused

    def _signal(self, number: signal.Signals) -> None:
        if self._process is not None:
            self._process.send_signal(number)

    def _notice_exit(self) -> None:
        """Raises the daemon's last words, once, if it has exited other than by a clean stop."""
        if self._process is None or (code := self._process.poll()) is None:
            return
        self._process, self._paused = None, False
        if code != 0:
            cause = f"exit code {code}" if code > 0 else f"signal {-code}"
            raise ClusterError(f"{self.id} has failed ({cause}):\n{self._log_tail()}")

    def _log_tail(self) -> str:
        return "\n".join(self._log.read_text(errors="replace").splitlines()[-_LOG_TAIL_LINES:])


class _Sandbox:
    """The directory, the ports and the processes of one cluster.

    A janitor process cleans up when its pipe from this process closes, which also happens when this process
    is killed. PR_SET_PDEATHSIG would leave the directory, and would kill a node when the thread that started
    it ends.
    """

    def __init__(self) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="clusterkittest-"))
        self._sockets: list[socket.socket] = []
        # This process only keeps the nodes' process group alive. The janitor holds its input open, so the
        # group's ID cannot be reused before it is killed.
        self._group_leader = subprocess.Popen(
            ["/bin/sh", "-c", "read -r line"], stdin=subprocess.PIPE, process_group=0
        )
        # The janitor has a process group of its own, so that Ctrl-C does not end it.
        self._janitor = subprocess.Popen(
            ["/bin/sh", "-c", _JANITOR, "janitor", str(self._group_leader.pid), self.directory],
            stdin=subprocess.PIPE,
            stdout=self._group_leader.stdin,
            env={"PATH": f"/usr/bin:/bin:{os.environ.get('PATH', '')}"},
            process_group=0,
        )

    def start(
        self, program: str, arguments: list[str], output: int, variables: dict[str, str]
    ) -> subprocess.Popen[str]:
        """Starts a program that the janitor will kill, and that sees none of the user's configuration."""
        path = shutil.which(program)
        if path is None:
            advice = "install ClusterKit, or add its bin directory to PATH"
            raise ClusterError(f"{program} is not on PATH: {advice}")
        hidden = ("CLUSTERKIT", "NOTIFY_SOCKET")
        environment = {name: value for name, value in os.environ.items() if not name.startswith(hidden)}
        environment["XDG_CONFIG_HOME"] = str(self.directory)  # The CLI looks for logins there.
        return subprocess.Popen(
            [path, *arguments],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            env=environment | variables,
            process_group=self._group_leader.pid,
            errors="replace",
        )

    def reserve_address(self) -> str:
        """Returns a free loopback address, which stays bound until the sandbox is closed.

        Linux gives a bound port to nobody who asks for a free one. Since the socket does not listen, a server
        that names the port and sets SO_REUSEADDR can use it, and connections are refused while there is none.
        """
        self._sockets.append(reservation := socket.socket())
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{reservation.getsockname()[1]}"

    def close(self) -> None:
        self._janitor.communicate(b"\n")  # The child of a fork may keep the pipe from closing.
        self._group_leader.communicate(b"\n")
        for reservation in self._sockets:
            reservation.close()
        if self._janitor.returncode != 0:
            raise ClusterError(f"cannot clean up {self.directory}")


class _NotYet(Exception):
    """The conditions below raise this with what is still missing. They get the running nodes by ID."""


def _require(holds: bool, otherwise: str) -> None:
    if not holds:
        raise _NotYet(otherwise)


def _get(node: Node, target: str) -> Any:
    """Acts as the node's operator, because the test may have enabled authentication."""
    try:
        token = (node.data_dir / "operator.token").read_text().strip()
        with contextlib.closing(http.client.HTTPConnection(node.address, timeout=10)) as connection:
            connection.request("GET", target, headers={"Authorization": f"Bearer {token}"})
            response = connection.getresponse()
            body = response.read().decode().strip()
    except (OSError, http.client.HTTPException) as error:
        raise _NotYet(f"{node.id} does not respond: {error}") from error
    _require(response.status == 200, f"{node.id} responds to {target} with {body}")
    return json.loads(body)


def _check_started(node: Node, running: dict[str, Node]) -> None:
    """Does not wait for readiness without a quorum, so that a test can restart nodes one by one."""
    voters = _get(node, "/v1/status")["voters"]
    if not voters or 2 * len(running.keys() & voters) > len(voters):
        _get(node, "/readyz")


def _check_at_rest(running: dict[str, Node]) -> None:
    _check_members(running)  # A plan is only final once the cluster knows which nodes run.
    for node in running.values():
        _check_no_moves(node)
    for node in running.values():
        for name, partition in _get(node, "/v1/map")["cluster"]["partition_map"]["partitions"].items():
            _require(partition["state"] in ("active", "under_replicated"), f"{name} is {partition['state']}")
            _require(_is_in_sync(partition, running), f"the owners of {name} are not in sync")


def _check_members(running: dict[str, Node]) -> None:
    """Requires that each node knows which nodes run, and that as many of them vote as can."""
    for asked in running.values():
        members = {member["id"]: member for member in _get(asked, "/v1/map")["cluster"]["nodes"]}
        _require(running.keys() <= members.keys(), f"{asked.id} does not know all running nodes")
        for name, member in members.items():
            status, expected = member["status"], "active" if name in running else "down"
            _require(status in (expected, "left"), f"the status of {name} is {status} instead of {expected}")
        roles = [member.get("role") for member in members.values() if member["status"] == "active"]
        voters = len(roles) - roles.count("learner")
        possible = min(len(roles), _get(asked, "/v1/cluster/settings")["max_voters"])
        # The cluster aims at an odd number of voters.
        _require((voters + 1) | 1 > possible, f"only {voters} nodes vote")


def _check_no_moves(node: Node) -> None:
    _get(node, "/readyz")
    moves = _get(node, "/v1/rebalance?dry_run=true")["partitions_to_move"]
    rebalance = _get(node, "/v1/rebalance")
    is_idle = rebalance["state"] == "idle"
    for wait in rebalance.get("copy_waits", []):
        _require(is_idle and wait["kind"] not in ("copying", "failing"), wait["message"])
    _require(is_idle, f"a rebalance is {rebalance['state']}")
    _require(moves == 0, f"{moves} partitions have yet to move")


def _is_in_sync(partition: dict[str, Any], running: dict[str, Node]) -> bool:
    """Excuses stopped owners, which stay in the map while no other node can take their copies."""
    if "in_sync" not in partition:  # The list is absent while the partition is at rest.
        return not partition.get("filling")
    owners = {partition["primary_node"], *partition["replica_nodes"], *partition["unlisted"]}
    # Without a stopped owner, the list means that a merge is still to come.
    return not owners <= running.keys() and owners & running.keys() <= set(partition["in_sync"])
