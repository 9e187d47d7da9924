"""Three nodes with ports for Consul's clients and for DNS, and programs that use them."""

import json
import os
import shutil
import sys
import tempfile
import urllib.error
import urllib.request
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
import nodes  # noqa: E402
from nodes import Node, Program, free_ports  # noqa: E402

BUILD = os.environ["CLUSTERKIT_BUILD"]


def eventually(condition, timeout=20, what="a condition"):
    """Any exception counts as a false result, because each client raises its own while a server is down."""
    return nodes.eventually(condition, timeout, what, ignoring=Exception)


def ask(url, method="GET", body=None):
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(url, data, method=method), timeout=10) as response:
        text = response.read()
        return json.loads(text) if text else None


class Cluster:
    """Nodes have the numbers 1 to `size`."""

    def __init__(self, size=3, settings=None):
        self.settings = settings or {}
        self.folder = tempfile.mkdtemp(prefix="clusterkit-clients-")
        os.chmod(self.folder, 0o755)
        self.consul, self.dns = (dict(enumerate(free_ports(size), 1)) for _ in range(2))
        self.configured = {number: self.configure(number) for number in self.consul}
        self.http = {number: node.port for number, node in self.configured.items()}
        self.nodes = {}  # those that are running
        self.programs = []
        for number in self.http:
            self.start(number)
        for number, port in self.http.items():
            eventually(lambda: ask(f"http://127.0.0.1:{port}/ready") or True, what=f"node {number} is ready")

    def configure(self, number):
        name = f"node-{number}"
        settings = {"consul.listen": f"127.0.0.1:{self.consul[number]}", "dns.listen": f"127.0.0.1:{self.dns[number]}"}
        settings.update(self.settings)
        return Node(f"{BUILD}/bin/clusterkitd", name, Path(self.folder, name), settings, start_new_session=True)

    def start(self, number):
        node = self.nodes[number] = self.configured[number]
        node.settings["cluster.seeds"] = ",".join(one.address for one in self.configured.values())
        node.start()

    def kill(self, number):
        self.nodes.pop(number).kill()

    def leader(self):
        number = next(iter(self.nodes))
        return int(ask(f"http://127.0.0.1:{self.http[number]}/consensus/leader")["leader_id"].removeprefix("node-"))

    def lead(self, number):
        """Transfers the leadership to this node."""
        def leads():
            if self.leader() == number:
                return True
            try:
                ask(f"http://127.0.0.1:{self.http[self.leader()]}/v1/consensus/transfer?to=node-{number}", "POST", {})
            except urllib.error.HTTPError as refusal:  # it does not vote yet
                if refusal.code != 409:
                    raise
            return self.leader() == number

        eventually(leads, what=f"node {number} leads")

    def ask(self, path, method="GET", body=None, node=1):
        """Sends a request to the node's port for Consul's API."""
        return ask(f"http://127.0.0.1:{self.consul[node]}/v1/{path}", method, body)

    def register(self, name, service_id, port, node=1, **more):
        self.ask("agent/service/register", "PUT", {"Name": name, "ID": service_id, "Port": port, **more}, node)

    def deregister(self, service_id, node=1):
        self.ask(f"agent/service/deregister/{service_id}", "PUT", node=node)

    def run(self, name, *command, **options):
        program = Program(f"{self.folder}/{name}.log", command, start_new_session=True, **options)
        program.start()
        self.programs.append(program)
        return program

    def write(self, name, text):
        path = f"{self.folder}/{name}"
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return path

    def close(self):
        for program in [*reversed(self.programs), *self.nodes.values()]:
            program.stop()
        if not os.environ.get("CLUSTERKIT_KEEP"):
            shutil.rmtree(self.folder, ignore_errors=True)
