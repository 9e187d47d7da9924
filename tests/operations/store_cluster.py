"""A cluster whose application copies in a partition_change handler: embedded, as a script hook, or in Go."""
import subprocess
import sys
from pathlib import Path
from urllib.request import Request, urlopen

from operated_cluster import BUILD, OperatedCluster, name
from nodes import Node, Program, eventually, free_port

KEYS = [f"key-{number}" for number in range(300)]


def ask_store(node, method, key=""):
    request = Request(f"http://{node.settings['service.kv.address']}/{key}", method=method)
    with urlopen(request, timeout=60) as response:
        return set(response.read().decode().split())


class GoMachine(Node):
    """A daemon with a Go program, which starts and stops together with it."""

    def __init__(self, node, outlives_daemon):
        vars(self).update(vars(node))
        self.outlives_daemon = outlives_daemon
        command = [BUILD / "tests/go_kv", node.address, node.settings["service.kv.address"]]
        self.program = Program(node.log, command, **node.options)

    def start(self):
        super().start()
        self.program.start()

    def stop(self):
        if self.outlives_daemon:
            super().stop()
        self.program.stop()
        super().stop()

    def kill(self):
        self.program.kill()
        super().kill()


class StoreCluster(OperatedCluster):
    """`program` is embedded, script or go. `handler` is manual or library."""

    def __init__(self, program, handler, settings):
        super().__init__(settings)
        self.program = program
        if handler == "manual":
            (self.folder / "manual").touch()

    def machine(self):
        node, port = super().machine(), free_port()
        node.settings["service.kv.address"] = f"127.0.0.1:{port}"
        if self.program == "embedded":
            node.command = [BUILD / "tests/embedded_kv"]
        elif self.program == "script":
            sink = {"plugin": "script", "mode": "stream", "command": sys.executable, "directory": self.folder,
                    "args": f"{Path(__file__).resolve().with_name('script_kv.py')},{port}", "timeout": "2m"}
            node.settings |= {f"sink.kv.{key}": str(value) for key, value in sink.items()}
        else:
            node = self.programs[-1] = GoMachine(node, outlives_daemon=len(self.programs) % 2 == 0)
        return node

    def fill(self, size, copy_ms):
        """Starts the nodes, and gives each key to its owners."""
        for _ in range(size):
            self.add()
        self.await_copies()
        for owner, key in self.copies():
            ask_store(owner, "PUT", key)
        (self.folder / "copy-ms").write_text(str(copy_ms))

    def run_slowly(self, *words):
        """Runs a command that may wait for many copies."""
        result = subprocess.run([*self.cli_words(), *words], cwd=self.folder, capture_output=True, text=True,
                                timeout=400)
        assert result.returncode == 0, f"{words}: {result.stdout}{result.stderr}"

    def has_handled(self, node, seq):
        if self.get(node, "/v1/events")["last_seq"] < seq:
            return False
        hooks = self.get(node, "/v1/sinks")
        if self.program != "go":
            return hooks["sinks"][0]["delivered"] >= seq
        return [(each["runs"], each["lag"], each["pending_calls"]) for each in hooks["programs"]] == [(1, 0, 0)]

    def await_copies(self):
        def is_quiet():
            if self.get(self.nodes[0], "/v1/rebalance")["state"] != "idle" or not self.is_settled():
                return False
            leader = self.leader()
            newest = self.get(leader, "/v1/events")["last_seq"]
            return (all(self.has_handled(node, newest) for node in self.nodes)
                    and all(set(move["from"]) == set(move["to"])
                            for move in self.get(leader, "/v1/rebalance?dry_run=true")["moves"])
                    and self.get(leader, "/v1/events")["last_seq"] == newest)
        eventually(is_quiet, timeout=400, what="all copies are made", ignoring=KeyError, pause=0.2)

    def copies(self):
        """Returns each key with each of its owners."""
        nodes = {name(node): node for node in self.nodes}
        found = {key: self.get(self.nodes[0], f"/v1/lookup?key={key}")["keys"][0] for key in KEYS}
        copies = [(nodes[owner["id"]], key) for key in KEYS
                  for owner in (found[key]["primary"], *found[key]["replicas"])]
        assert len(copies) == 3 * len(KEYS)
        return copies

    def missing_keys(self):
        """Returns each owner with a key that it lacks."""
        stored = {node: ask_store(node, "GET") for node in self.nodes}
        return [(name(owner), key) for owner, key in self.copies() if key not in stored[owner]]

    def has_copies(self, node):
        return self.get(node, "/partitions/stats")["partitions_per_node"].get(name(node))

    def drain_and_kill(self, nodes):
        """Kills each node as soon as it is reported as drained."""
        remaining = len(self.nodes) - len(nodes)
        for node in nodes:
            eventually(lambda: self.cli("drain", name(node)).returncode == 0, what=f"the drain of {name(node)}")

        def kill_drained():
            left = {each["id"] for each in self.get(self.nodes[-1], "/v1/nodes")["nodes"] if each["status"] == "left"}
            self.lose(*(node for node in self.nodes if name(node) in left))
            return len(self.nodes) == remaining
        eventually(kill_drained, timeout=400, what="all drains end", ignoring=KeyError)
