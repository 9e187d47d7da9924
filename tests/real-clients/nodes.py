"""Three nodes with ports for Consul's clients and for DNS, and programs that use them."""

import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import urllib.error
import urllib.request

BUILD = os.environ["CLUSTERKIT_BUILD"]


def free_ports(count):
    """Ports that nobody had a moment ago, for TCP and UDP."""
    sockets = [socket.socket() for _ in range(count)]
    for one in sockets:
        one.bind(("127.0.0.1", 0))
    ports = [one.getsockname()[1] for one in sockets]
    for one in sockets:
        one.close()
    return ports


def eventually(condition, seconds=20, what=None):
    """The first true value of condition(); what it throws counts as false."""
    end, fault = time.monotonic() + seconds, None
    while time.monotonic() < end:
        try:
            if value := condition():
                return value
            fault = None
        except Exception as error:
            fault = error
            if isinstance(error, urllib.error.HTTPError):
                error.close()
        time.sleep(0.02)
    because = f" ({fault})" if fault else ""
    raise AssertionError(f"not within {seconds} s: {what or 'a condition'}{because}")


def ask(url, method="GET", body=None):
    data = None if body is None else json.dumps(body).encode()
    with urllib.request.urlopen(urllib.request.Request(url, data, method=method), timeout=10) as answer:
        text = answer.read()
        return json.loads(text) if text else None


class Program:
    def __init__(self, log, *command, **options):
        with open(log, "ab") as output:
            self.process = subprocess.Popen(command, stdout=output, stderr=output, start_new_session=True, **options)

    def end(self, how=signal.SIGTERM):
        """With all that it has started."""
        if self.process.poll() is None:
            os.killpg(self.process.pid, how)
        try:
            self.process.wait(20)
        except subprocess.TimeoutExpired:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()


class Cluster:
    """Nodes have the numbers 1 to `size`."""

    def __init__(self, size=3):
        self.folder = tempfile.mkdtemp(prefix="clusterkit-clients-")
        os.chmod(self.folder, 0o755)
        ports = free_ports(4 * size)
        self.http, self.transport, self.consul, self.dns = (dict(enumerate(ports[i::4], 1)) for i in range(4))
        self.nodes, self.programs = {}, []
        for number in self.http:
            self.start(number)
        for number, port in self.http.items():
            eventually(lambda: ask(f"http://127.0.0.1:{port}/ready") or True, what=f"node {number} is ready")

    def start(self, number):
        settings = {
            "node.id": f"node-{number}",
            "node.data_dir": f"{self.folder}/node-{number}",
            "http.listen": f"127.0.0.1:{self.http[number]}",
            "transport.listen": f"127.0.0.1:{self.transport[number]}",
            "cluster.seeds": ",".join(f"127.0.0.1:{port}" for port in self.http.values()),
            "consul.listen": f"127.0.0.1:{self.consul[number]}",
            "dns.listen": f"127.0.0.1:{self.dns[number]}",
        }
        options = [word for key, value in settings.items() for word in ("--set", f"{key}={value}")]
        self.nodes[number] = Program(f"{self.folder}/node-{number}.log", f"{BUILD}/bin/clusterkitd", *options)

    def kill(self, number):
        self.nodes.pop(number).end(signal.SIGKILL)

    def leader(self):
        number = next(iter(self.nodes))
        return int(ask(f"http://127.0.0.1:{self.http[number]}/consensus/leader")["leader_id"].removeprefix("node-"))

    def lead(self, number):
        """This node is the leader from now on."""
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
        """By Consul's API."""
        return ask(f"http://127.0.0.1:{self.consul[node]}/v1/{path}", method, body)

    def register(self, name, service_id, port, node=1, **more):
        self.ask("agent/service/register", "PUT", {"Name": name, "ID": service_id, "Port": port, **more}, node)

    def deregister(self, service_id, node=1):
        self.ask(f"agent/service/deregister/{service_id}", "PUT", node=node)

    def run(self, name, *command, **options):
        program = Program(f"{self.folder}/{name}.log", *command, **options)
        self.programs.append(program)
        return program

    def write(self, name, text):
        path = f"{self.folder}/{name}"
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return path

    def close(self):
        for program in [*reversed(self.programs), *self.nodes.values()]:
            program.end()
        if not os.environ.get("CLUSTERKIT_KEEP"):
            shutil.rmtree(self.folder, ignore_errors=True)
