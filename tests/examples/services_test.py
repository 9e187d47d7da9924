"""services_test.py BUILD NODE JAVA: runs examples/nodejs and examples/java together on three real nodes.

node-1 has one instance in each language, node-2 has one in Node.js, and node-3 has none.
"""
from __future__ import annotations

import http.client
import json
import os
import subprocess
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import quote

HERE = Path(__file__).resolve().parent
EXAMPLES = HERE.parents[1] / "examples"
sys.path.append(str(EXAMPLES / "common"))
from local_cluster import Cluster, Machine, kill, wait_for  # noqa: E402

KEYS = ["", "..", "ü", "日本語", "😀", "a b+c&d=%41#/?", '"\\\n', *(f"user:{number}" for number in range(25))]


def request(address: str, method: str, path: str, headers: dict[str, str] | None = None) -> tuple[int, str]:
    connection = http.client.HTTPConnection(address, timeout=10)
    try:
        connection.request(method, path, headers=headers or {})
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


class LaggingNode(BaseHTTPRequestHandler):
    """Responds as a node of the same cluster that has applied almost nothing. No instance may stay with it.

    Under /broken, it responds with JSON that overflows a parser's stack.
    """
    polled: set[str] = set()

    def do_GET(self) -> None:
        is_broken = self.path.startswith("/broken/")
        self.send_response(200)
        self.send_header("X-ClusterKit-Cluster", self.headers["X-ClusterKit-Cluster"])
        self.send_header("X-ClusterKit-Index", "1000000" if is_broken else "1")
        self.end_headers()
        if is_broken:
            self.wfile.write(b"[" * 100_000)
            return
        self.polled.add(self.path.split("?")[0])
        self.wfile.write(json.dumps({"cursor": "old", "instances": [], "full": True, "hash_config": {"modulo": 1},
                                     "cluster": {"partition_map": {"partitions": {}}}}).encode())

    def log_message(self, *_: Any) -> None:
        pass


class Greeters(Cluster):
    files = [HERE / "node.ini"]

    def start(self) -> None:
        self.machines = [Machine(self, number) for number in (1, 2, 3)]
        for machine in self.machines:
            machine.start_node()
        self.settle()
        self.instances: dict[str, subprocess.Popen[bytes]] = {}
        first = self.machines[0]
        self.token = first.cli("token", "new", "greeter", "services=write", "nodes=read").strip()
        root = first.cli("token", "new", "root", "admin=write", "services=write", "nodes=write")
        os.environ["CLUSTERKIT_TOKEN"] = root.strip()
        first.cli("access", "close")
        self.lagging = ThreadingHTTPServer((f"{self.network}.9", 8080), LaggingNode)
        threading.Thread(target=self.lagging.serve_forever, daemon=True).start()

    def start_instance(self, machine: Machine, port: int, *command: str | Path) -> str:
        nodes = [machine.address, f"{self.network}.9:8080/broken", f"{self.network}.9:8080",
                 *(seed for seed in self.seeds if seed != machine.address)]
        environment = {**os.environ, "CLUSTERKIT_ADDRESS": ",".join(nodes), "CLUSTERKIT_TOKEN": self.token}
        process = subprocess.Popen([*command, machine.host, str(port)], env=environment)
        self.processes.append(process)
        self.instances[f"{machine.host}:{port}"] = process
        return f"{machine.host}:{port}"

    def get(self, path: str) -> Any:
        """Asks the first running node. That is where the test writes, so the response is not behind a write."""
        machine = next(machine for machine in self.machines if machine.node.poll() is None)
        status, text = request(machine.address, "GET", path, {"Authorization": f"Bearer {self.token}"})
        if status != 200:
            raise http.client.HTTPException(text)
        return json.loads(text)

    def listed(self, query: str = "?passing=true") -> list[str]:
        return [instance["id"] for instance in self.get("/v1/services/greeter" + query)["instances"]]

    def lookup(self) -> Any:
        return self.get("/v1/lookup?" + "&".join(f"key={quote(key, safe='')}" for key in KEYS))["keys"]

    def expected(self, serving: dict[str, str]) -> list[tuple[int, str]]:
        """Returns the response for each key according to /v1/lookup. `serving` has the instance of each node."""
        responses = []
        for found in self.lookup():
            owners = [node["id"] for node in [found["primary"], *found["replicas"]] if node and node["id"] in serving]
            responses.append((200, f"Hello {found['key']}, from {serving[owners[0]]}\n") if owners
                             else (503, "no owner of this key has a reachable instance\n"))
        return responses

    def wait_for_routes(self, serving: dict[str, str]) -> None:
        wait_for(f"all instances route to {serving}",
                 lambda: all(responses_of(address) == self.expected(serving) for address in self.instances), 60)


def responses_of(address: str, headers: dict[str, str] | None = None) -> list[tuple[int, str]]:
    return [request(address, "GET", f"/?key={quote(key, safe='')}", headers) for key in KEYS]


def step(name: str, started: float = time.monotonic()) -> None:
    print(f"{time.monotonic() - started:4.1f} s: {name}", flush=True)


def run(cluster: Greeters, node_program: str, java_program: str) -> None:
    cluster.start()
    first, second, third = cluster.machines
    step("All instances register with a token, and agree with /v1/lookup.")
    java = cluster.start_instance(first, 9001, java_program, "-XX:TieredStopAtLevel=1", EXAMPLES / "java/Service.java")
    nodejs = cluster.start_instance(first, 9002, node_program, EXAMPLES / "nodejs/service.mjs")
    other = cluster.start_instance(second, 9002, node_program, EXAMPLES / "nodejs/service.mjs")
    cluster.wait_for_routes({first.name: java, second.name: other})

    step("A forwarded request is not forwarded again, and a request without a key is refused.")
    for address in java, nodejs:
        served = [(200, f"Hello {key}, from {address}\n") for key in KEYS]
        assert responses_of(address, {"X-Greeter-Forwarded": "true"}) == served, address
        assert request(address, "GET", "/")[0] == 400, address

    step("The instances follow a change of the map.")
    moved = next(found for found in cluster.lookup() if found["primary"]["id"] == first.name)
    first.cli("move", moved["partition"], second.name)
    wait_for("the primary has moved",
             lambda: cluster.lookup()[KEYS.index(moved["key"])]["primary"]["id"] == second.name, 30)
    cluster.wait_for_routes({first.name: java, second.name: other})

    step("An instance that someone else has deregistered registers again.")
    for address in java, nodejs:
        first.cli("service", "deregister", "greeter", "--id", address)
    wait_for("the instances are back", lambda: cluster.listed() == [java, nodejs, other], 30)

    step("When their node is killed, the instances skip a broken and a lagging node, and follow another one.")
    kill(first.node)
    cluster.wait_for_routes({second.name: other})
    wait_for("the lagging node was polled", lambda: LaggingNode.polled == {"/v1/map", "/v1/services/greeter"}, 30)

    step("The instances keep their list and map while no node is up.")
    kill(second.node, third.node)
    for address in java, nodejs:
        assert (200, f"Hello {moved['key']}, from {other}\n") in responses_of(address), address

    step("The instances pass again when the nodes have returned.")
    for machine in cluster.machines:
        machine.start_node()
    wait_for("the instances pass", lambda: cluster.listed() == [java, nodejs, other], 60)

    step("SIGTERM deregisters an instance, which stays listed only until its maintenance ends.")
    for address in java, nodejs:
        first.cli("service", "maintenance", "greeter", "--id", address)
        cluster.instances[address].terminate()
    assert [cluster.instances.pop(address).wait(30) for address in (java, nodejs)] == [143, 0]
    assert cluster.listed("") == [java, nodejs, other]
    for address in java, nodejs:
        first.cli("service", "resume", "greeter", "--id", address)
    assert cluster.listed("") == [other]
    step("Done.")


if __name__ == "__main__":
    with Greeters(sys.argv[1]) as greeters:
        run(greeters, *sys.argv[2:])
