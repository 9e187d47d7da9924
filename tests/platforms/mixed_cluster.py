"""A cluster of x86-64 and arm64 nodes. The first two arguments of a test are their builds."""
from __future__ import annotations

import base64
import json
import subprocess
import sys
from pathlib import Path
from typing import Any
from urllib.parse import quote

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "operations"))
from operated_cluster import BUILD, Node, OperatedCluster, Settings, eventually, name  # noqa: E402

X86_64, ARM64 = BUILD, Path(sys.argv.pop(1)).resolve()
ELF_MACHINES = {X86_64: 62, ARM64: 183}
# An emulated node pauses while qemu translates code, which must not look like a failure.
TIMEOUTS = {"consensus.election_timeout": "3s", "health.timeout": "10s", "transport.heartbeat_interval": "10s"}
# char is signed on x86-64 and unsigned on arm64, so bytes above 0x7f could be sorted, hashed or escaped differently.
KEYS = ["a", "z", "~", "ü", "ÿ", "küche/größe", "kz", "ключ", "鍵", "🔑", 'a "b" \\ %', "é" * 200]


def elf_machine_of(node: Node) -> int:
    """Returns the machine number in the ELF header of the clusterkitd that the node's process has mapped."""
    lines = Path(f"/proc/{node.process.pid}/maps").read_text().splitlines()
    (program,) = {line.split(maxsplit=5)[5] for line in lines if line.endswith("/clusterkitd")}
    with open(program, "rb") as file:
        return int.from_bytes(file.read(20)[18:], "little")


class MixedCluster(OperatedCluster):
    """`values` has the keys that fill() has written, with their bytes."""

    def __init__(self, settings: Settings | None = None) -> None:
        super().__init__(settings)
        self.values: dict[str, bytes] = {}

    def run_on(self, build: Path, *words: str | Path) -> str:
        """Runs the CLI of `build`, which must succeed, and returns its output."""
        done = subprocess.run([build / "bin/clusterkit", *self.cli_words()[1:], *words], cwd=self.folder,
                              capture_output=True, text=True, timeout=300)
        assert done.returncode == 0, f"{build}: {words}: {done.stdout}{done.stderr}"
        return done.stdout

    def start_on(self, build: Path, node: Node) -> Node:
        """Starts or restarts the node with the daemon of `build`, and lists it."""
        node.command = [build / "bin/clusterkitd"]
        self.restart(node, {})
        assert elf_machine_of(node) == ELF_MACHINES[build], f"{name(node)} runs on the wrong architecture"
        if node not in self.nodes:
            self.nodes.append(node)
        return node

    def stop_cleanly(self, node: Node) -> None:
        node.process.terminate()
        assert node.process.wait(60) == 0, f"{name(node)} has exited with {node.process.returncode}"
        self.nodes.remove(node)

    def request(self, node: Node, method: str, path: str, body: Any = None) -> Any:
        """Sends `body`, as JSON unless it is bytes, and parses the response. The request must succeed."""
        data = body if body is None or isinstance(body, bytes) else json.dumps(body, ensure_ascii=False).encode()
        status, response, _ = self.ask(node, method, path, data)
        assert status in (200, 201), f"{method} {path} at {name(node)}: {status} {response!r}"
        return json.loads(response)

    def fill(self, node: Node, label: str) -> None:
        """Creates keys, a session, a lock, a token, a service and two groups through `node`."""
        values = {f"{label}/{key}": bytes(range(255, -1, -1))[i:] + key.encode() for i, key in enumerate(KEYS)}
        values |= {f"{label}/empty": b"", f"{label}/large": bytes(range(256)) * 1200}
        for key, value in values.items():
            self.request(node, "PUT", f"/v1/kv/{quote(key)}", value)
        session = self.request(node, "POST", "/v1/sessions", {"name": f"{label} Tür", "ttl": "1h"})["id"]
        for key, query in {f"{label}/schlüssel": f"acquire={session}", f"{label}/für 1h": "ttl=1h"}.items():
            values[key] = b"\x80\x00\xff"
            self.request(node, "PUT", f"/v1/kv/{quote(key)}?{query}", values[key])
        self.request(node, "DELETE", f"/v1/kv/{label}/{quote('ÿ')}")
        del values[f"{label}/ÿ"]
        self.values |= values
        self.request(node, "PUT", f"/v1/tokens/{label}", {"rules": ["nodes=read", f"values:{label}/kü=write"]})
        self.request(node, "PUT", f"/v1/services/search/{label}",
                     {"address": "127.0.0.1", "port": 7000, "tags": [label], "meta": {"city": "Zürich"}})
        for group, work in {f"{label}-tasks": {"tasks": ["acme", "globex"]}, label: {"partitions": 16}}.items():
            self.request(node, "PUT", f"/v1/groups/{group}", {**work, "max_ttl": "10m"})
            report = {"run": "1", "address": "127.0.0.1:9000", "ttl": "10m"}
            eventually(lambda: self.request(node, "POST", f"/v1/groups/{group}/workers/pod-1", report)["grants"],
                       what=f"the group {group} grants work")

    def values_at(self, node: Node) -> list[tuple[str, bytes]]:
        """Returns the keys and values of the node's own state, in the order in which it lists them."""
        keys = self.request(node, "GET", "/v1/kv?values=true&limit=1000&consistency=local")["keys"]
        return [(each["key"], base64.b64decode(each["value_base64"]) if "value_base64" in each
                 else each["value"].encode()) for each in keys]

    def state_hashes(self) -> list[str]:
        """Returns each node's state hash at one log index, which includes all acknowledged writes."""
        def hashes() -> list[str]:
            index = max(self.status(node)["state_hash_index"] for node in self.nodes)
            return [self.get(node, f"/v1/status?index={index}")["state_hash"] for node in self.nodes]
        return eventually(hashes, what="all nodes have applied the same index", ignoring=KeyError, pause=0.2)
