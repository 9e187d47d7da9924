"""A cluster of real nodes with the steps that an operator takes. The first argument of a test is the build."""
from __future__ import annotations

import json
import shutil
import signal
import sys
from pathlib import Path
from typing import Any

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / name) for name in ("support", "swap")]
from nodes import Node, eventually  # noqa: E402
from swap_cluster import Settings, SwapCluster  # noqa: E402

BUILD = Path(sys.argv.pop(1)).resolve()


def name(node: Node) -> str:
    return node.settings["node.id"]


class OperatedCluster(SwapCluster):
    """`nodes` lists the nodes that the CLI asks, and that must have all writes."""

    def __init__(self, settings: Settings | None = None) -> None:
        super().__init__(BUILD, {"cluster.secret_file": "secret", **(settings or {})})
        self.written: list[str] = []
        self.run("new", "secret", "secret")

    def run(self, *words: str) -> str:
        result = self.cli(*words)
        assert result.returncode == 0, f"{words}: {result.stdout}{result.stderr}"
        return result.stdout

    def machine(self) -> Node:
        """Returns a node with a new ID that is neither started nor listed."""
        label = f"n{len(self.programs) + 1}"
        seeds = {"cluster.seeds": ",".join(node.address for node in self.nodes)} if self.nodes else {}
        node = Node(BUILD / "bin/clusterkitd", label, self.folder / label, self.settings | seeds, cwd=self.folder)
        self.programs.append(node)
        return node

    def add(self) -> Node:
        node = self.machine()
        self.restart(node, {})
        self.nodes.append(node)
        return node

    def grow(self, count: int) -> list[Node]:
        added = [self.add() for _ in range(count)]
        if not self.token:
            rights = [f"{area}=write" for area in ("admin", "nodes", "values", "services", "groups")]
            self.token = self.run("token", "new", "root", "events=read", "snapshots=read", *rights).strip()
            (self.folder / "token").touch(0o600)
            (self.folder / "token").write_text(self.token)
            self.run("access", "close")
        eventually(self.is_settled, what="all nodes own partitions, and enough of them vote", ignoring=KeyError)
        return added

    def is_settled(self) -> bool:
        first, names = self.nodes[0], set(map(name, self.nodes))
        owners = {owner for each in self.get(first, "/partitions")["partitions"]
                  for owner in (each["primary_node"], *each["replica_nodes"])}
        status = self.status(first)
        wanted = min(int(self.settings.get("cluster.max_voters", 5)), len(names) - 1 + len(names) % 2)
        votes = "engine" in status or len(names & set(status["voters"])) >= wanted
        return votes and owners == names and self.get(first, "/v1/rebalance")["state"] == "idle"

    def lose(self, *nodes: Node) -> None:
        for node in nodes:
            node.kill()
            self.nodes.remove(node)

    def leader(self) -> Node:
        return eventually(lambda: [node for node in self.nodes if self.status(node).get("role") == "leader"])[0]

    def can_stop(self, node: Node, *flags: str) -> Any:
        result = self.cli("--json", "can-stop", name(node), *flags)
        verdict = json.loads(result.stdout)
        assert result.returncode == (0 if verdict["can_stop"] else 1), result
        return verdict

    def write(self, node: Node, count: int = 10) -> None:
        for _ in range(count):
            path = f"/v1/kv/key-{len(self.written)}"
            eventually(lambda: self.ask(node, "PUT", path, path.encode())[0] == 200, what=f"a write at {name(node)}")
            self.written.append(path)

    def expect_all_writes(self) -> None:
        assert self.written
        for node in self.nodes:
            for path in self.written:
                eventually(lambda: self.ask(node, "GET", path)[1] == path.encode(), what=f"{path} at {name(node)}")

    def await_advice(self, *parts: str) -> None:
        """Waits until one line of `clusterkit check` has all parts."""
        def look() -> bool:
            said = self.cli("check").stdout
            assert any(all(part in line for part in parts) for line in said.splitlines()), said
            return True
        eventually(look, timeout=90, what=f"check says {parts}", ignoring=AssertionError)

    def await_output(self, text: str, *words: str) -> None:
        eventually(lambda: text in self.cli("--json", *words).stdout, what=f"{words} says '{text}'")

    def snapshot_machine(self, node: Node) -> Path:
        node.process.send_signal(signal.SIGSTOP)
        tasks = Path(f"/proc/{node.process.pid}/task")
        eventually(lambda: all(") T " in stat.read_text() for stat in tasks.glob("*/stat")))
        copy = shutil.copytree(node.data, node.data.with_suffix(".copy"))
        node.process.send_signal(signal.SIGCONT)
        return Path(copy)

    def roll_back(self, node: Node, copy: Path) -> None:
        node.kill()
        shutil.rmtree(node.data)
        copy.rename(node.data)
        node.start()

    def move_aside_and_join(self, node: Node, seed: Node) -> None:
        node.stop()
        node.data.rename(node.data.with_suffix(".aside"))
        self.restart(node, {"cluster.seeds": seed.address})
        if node not in self.nodes:
            self.nodes.append(node)

    def recover_from(self, survivor: Node) -> None:
        for node in self.nodes:
            node.stop()
        self.run("recover", str(survivor.data), "--as-sole-voter")
        self.restart(survivor, {})
        for node in self.nodes:
            if node is not survivor:
                self.move_aside_and_join(node, survivor)
