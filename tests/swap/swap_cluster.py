"""Three real nodes with a cluster secret and authentication, and the steps by which an operator changes plugins."""

from __future__ import annotations

import http.client
import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

SOURCE = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests/support"))
from nodes import Node, Program, eventually, free_port  # noqa: E402

ETCD = shutil.which("etcd", path=f"{SOURCE}/build/etcd:{os.environ['PATH']}")
NO_RESPONSE = (OSError, http.client.HTTPException)
Settings = Mapping[str, str]


def faulty_disk(build: Path, directory: Path, orders: Path) -> dict[str, Path]:
    """Returns the environment that tests/e2e/support/faulty_disk.hpp describes."""
    return {"LD_PRELOAD": Path("libfaulty_disk_preload.so"), "LD_LIBRARY_PATH": build / "tests",
            "FAULTY_DISK_FOLDER": directory, "FAULTY_DISK_ORDERS": orders,
            "FAULTY_DISK_REPORT": orders.with_name("report")}


class SwapCluster:
    """A context manager. After an exception, it prints the end of each log."""

    def __init__(self, build: Path, settings: Settings | None = None) -> None:
        self.build, self.settings = build.resolve(), dict(settings or {})
        self.folder = Path(tempfile.mkdtemp(prefix="clusterkit-swap-"))
        self.nodes: list[Node] = []
        self.programs: list[Program] = []
        self.token = ""

    def __enter__(self) -> SwapCluster:
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        for program in reversed(self.programs):
            program.kill()
            if failure and program.log.exists():
                print(f"--- {program.log.name}", *program.log.read_text().splitlines()[-25:], sep="\n")
        shutil.rmtree(self.folder)

    def has_plugin(self, name: str) -> bool:
        return (self.build / f"lib/clusterkit/plugins/{name}.so").exists()

    def spawn(self, name: str, *command: str | Path) -> Program:
        program = Program(self.folder / f"{name}.log", command, cwd=self.folder, start_new_session=True)
        self.programs.append(program)
        program.start()
        return program

    def start_etcd(self) -> Program:
        """Call it before start()."""
        assert ETCD, "etcd is not installed"
        client, peer = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
        self.settings["consensus.etcd.endpoints"] = client
        return self.spawn("etcd", ETCD, "--data-dir=etcd", f"--listen-client-urls={client}",
                          f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}",
                          f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}")

    def start(self, size: int = 3) -> None:
        self.cli("new", "secret", "secret").check_returncode()
        self.cli("new", "certificates", "certs", *(f"n{i}=127.0.0.1" for i in range(1, 5))).check_returncode()
        for _ in range(size):
            self.add()
        eventually(lambda: len(self.status(self.nodes[0])["voters"]) == size, what="all nodes vote")
        rights = [f"{area}=write" for area in ("admin", "nodes", "values", "services", "groups")]
        self.token = self.cli("token", "new", "root", "events=read", *rights).stdout.strip()
        (self.folder / "token").touch(0o600)
        (self.folder / "token").write_text(self.token)
        self.cli("access", "close").check_returncode()

    def add(self) -> Node:
        name = f"n{len(self.nodes) + 1}"
        settings = {"cluster.secret_file": "secret", "transport.listen": f"127.0.0.1:{free_port(also_above=1000)}"}
        if self.has_plugin("transport-tls"):
            files = {"certificate": f"{name}.pem", "key": f"{name}.key", "authorities": "authority.pem"}
            settings |= {f"transport.tls.{key}": f"certs/{file}" for key, file in files.items()}
        if self.nodes:
            settings["cluster.seeds"] = self.nodes[0].address
        settings |= {key: value.replace("NODE", name) for key, value in self.settings.items()}
        node = Node(self.build / "bin/clusterkitd", name, self.folder / name, settings, cwd=self.folder)
        self.nodes.append(node)
        self.programs.append(node)
        self.restart(node, {})
        return node

    def cli_words(self) -> list[str]:
        words = [str(self.build / "bin/clusterkit")]
        if self.nodes:
            words += ["--address", ",".join(node.address for node in self.nodes)]
        return words + (["--token-file", "token"] if self.token else [])

    def cli(self, *words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*self.cli_words(), *words], cwd=self.folder, capture_output=True, text=True, timeout=90)

    def check_config(self, node: Node, changes: Settings) -> subprocess.CompletedProcess[str]:
        flags = [f"--set={key}={value}" for key, value in {**node.settings, **changes}.items()]
        return subprocess.run([node.command[0], "--check-config", *flags], cwd=self.folder, capture_output=True,
                              text=True, timeout=90)

    def ask(self, node: Node, method: str, path: str, body: bytes | None = None) -> tuple[int, bytes, int]:
        """Returns the status, the body and the key's version. The status is 0 if there is no response."""
        connection = http.client.HTTPConnection("127.0.0.1", node.port, timeout=20)
        try:
            connection.request(method, path, body, {"Authorization": f"Bearer {self.token}"} if self.token else {})
            response = connection.getresponse()
            return response.status, response.read(), int(response.getheader("X-ClusterKit-Version") or 0)
        except NO_RESPONSE:
            return 0, b"{}", 0
        finally:
            connection.close()

    def get(self, node: Node, path: str) -> Any:
        return json.loads(self.ask(node, "GET", path)[1])

    def status(self, node: Node) -> Any:
        return self.get(node, "/v1/status")

    def restart(self, node: Node, changes: Settings) -> None:
        node.stop()
        node.settings.update(changes)
        node.start()
        eventually(lambda: node.process.poll() is not None or self.ask(node, "GET", "/readyz")[0] == 200,
                   what=f"{node.data.name} is ready")
        assert node.process.poll() is None, f"{node.data.name} has exited"

    def runs(self, node: Node, kind: str, plugin: str) -> bool:
        found = [(each["id"], each["state"]) for each in self.status(node).get("plugins", []) if each["kind"] == kind]
        return found == [(plugin, "running")]

    def await_plugin(self, kind: str, plugin: str) -> None:
        eventually(lambda: all(self.runs(node, kind, plugin) for node in self.nodes), what=f"all nodes run {plugin}")
        self.settings[f"plugins.{kind}"] = plugin

    def change(self, kind: str, plugin: str) -> None:
        for node in self.nodes:
            self.restart(node, {f"plugins.{kind}": plugin})
        self.await_plugin(kind, plugin)


def etcdctl(cluster: SwapCluster, line: str) -> str:
    assert ETCD
    command = [str(Path(ETCD).with_name("etcdctl")), "--endpoints", cluster.settings["consensus.etcd.endpoints"]]
    return subprocess.run(command + line.split(), capture_output=True, text=True, check=True, timeout=60).stdout


def await_text(cluster: SwapCluster, text: str) -> None:
    eventually(lambda: text in cluster.cli("--json", "check").stdout, what=f"check says '{text}'")


def add_etcd_users(cluster: SwapCluster) -> None:
    """Enables authentication in etcd, with the users root and reader. Both have the password "word"."""
    for line in ("user add root:word", "user grant-role root root", "user add reader:word", "role add reader",
                 "role grant-permission reader --prefix read /", "user grant-role reader reader", "auth enable"):
        etcdctl(cluster, line)
