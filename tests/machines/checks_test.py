"""A health check that is registered from another machine does not reach a node's loopback."""
import json
import shlex
import unittest
from typing import Any

from network import Machine, NetworkTest

CONFIG = "/etc/clusterkit/clusterkit.ini"
FILE = """
[node]
id = ${system.nodeName}
data_dir = /var/lib/clusterkit
[cluster]
access = open
seeds = 10.0.0.1:8080
[http]
listen = 127.0.0.1:8080, ${system.address.eth0}:8080
advertise = ${system.address.eth0}:8080
[consul]
listen = ${system.address.eth0}:8500
"""
SERVER = """
import http.server
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(302 if self.path == "/moved" else 200)
        self.send_header("Location", "http://127.0.0.1:9000/")
        self.end_headers()
http.server.ThreadingHTTPServer(("", 9000), Handler).serve_forever()
"""
REFUSAL = "registered from another machine may not connect to the node's loopback"
LOOPBACK, BY_NAME, PUBLIC = "http://127.0.0.1:9000/", "http://private:9000/", "http://10.0.0.1:9000/"


def put(client: Machine, url: str, body: Any) -> str:
    """Returns the body of the response, followed by its status."""
    return client.run(f"curl -s -w ' %{{http_code}}' -X PUT '{url}' -d {shlex.quote(json.dumps(body))}")


def register(client: Machine, name: str, url: str, query: str = "", **fields: Any) -> str:
    body = {"checks": [{"http": url, "interval": "100ms"}], **fields}
    return put(client, f"10.0.0.1:8080/v1/services/{name}/{name}{query}", body)


class RemoteChecks(NetworkTest):
    def node(self, number: int, config: str = FILE) -> Machine:
        machine = self.machine(f"server-{number}", f"10.0.0.{number}")
        machine.write(CONFIG, config)
        machine.write("/etc/hosts", "127.0.0.1 localhost private\n")
        machine.write("/etc/server.py", SERVER)
        machine.start("python3 /etc/server.py 2>/dev/null", "server")
        self.start(machine)
        return machine

    def start(self, machine: Machine) -> None:
        machine.start(f"sh -c 'echo $$ >/var/lib/pid; exec clusterkitd --config {CONFIG}'", "node")
        self.succeeds(machine, "clusterkit wait")

    def expect(self, machine: Machine, name: str, text: str) -> None:
        self.eventually(f"{name} shows '{text}'",
                        lambda: text in machine.run(f"curl -sf 127.0.0.1:8080/v1/services/{name}"))

    def expect_refusal(self, response: str) -> None:
        self.assertRegex(response, rf"(?s){REFUSAL}.*\[checks\] targets.* 400$")

    def test_reach_loopback_only_if_the_targets_allow_it(self) -> None:
        server, client = self.node(1), self.machine("client", "10.0.0.9")
        probe = {"Name": "consul", "HTTP": LOOPBACK, "Interval": "1s"}
        self.expect_refusal(register(client, "web", LOOPBACK))
        self.expect_refusal(put(client, "10.0.0.1:8500/v1/agent/check/register", probe))
        self.expect_refusal(put(client, "10.0.0.1:8500/v1/agent/service/register", {"Name": "web", "Check": probe}))

        register(server, "local", BY_NAME)
        register(server, "public", PUBLIC)
        self.expect(server, "public", "HTTP 200")
        self.assertIn("HTTP 200", register(client, "public", PUBLIC), "a new origin keeps the status")
        register(client, "named", BY_NAME)
        register(client, "redirected", PUBLIC + "moved")
        put(client, "10.0.0.1:8500/v1/agent/service/register", {"Name": "agent", "Check": probe | {"HTTP": BY_NAME}})
        inner = json.dumps({"checks": [{"http": LOOPBACK}]})
        relay = {"http": "http://10.0.0.1:8080/v1/services/inner/inner", "method": "PUT", "body": inner}
        put(client, "10.0.0.1:8080/v1/services/relay/relay", {"checks": [relay]})
        self.expect(server, "local", "HTTP 200")
        for name in "named", "redirected", "agent", "relay":
            self.expect(server, name, REFUSAL)

        server.write(CONFIG, FILE + "[checks]\ntargets = 127.0.0.1, 10.0.0.0/8\n")
        server.run("clusterkit reload")
        self.assertRegex(register(client, "web", LOOPBACK), " 200$")
        for name in "web", "named", "redirected":
            self.expect(server, name, "HTTP 200")

        server.write(CONFIG, FILE)
        server.run("kill -9 $(cat /var/lib/pid)")
        self.start(server)
        for name in "web", "named", "redirected":
            self.expect(server, name, REFUSAL)
        self.expect(server, "local", "HTTP 200")

    def test_are_remote_on_the_node_of_another_machine(self) -> None:
        first, second = self.node(1), self.node(2)
        self.expect_refusal(register(first, "web", LOOPBACK, "?node=server-2"))
        register(first, "placed", BY_NAME, "?node=server-2")
        self.expect(first, "placed", REFUSAL)

        body = {"address": "pod", "cluster_wide": True, "checks": [{"http": BY_NAME, "interval": "100ms"}]}
        self.assertRegex(put(second, "127.0.0.1:8080/v1/services/moving/moving", body), " 200$")
        self.expect(first, "moving", "HTTP 200")
        self.succeeds(first, "clusterkit drain server-2")
        self.expect(first, "moving", REFUSAL)

    def test_gain_no_rights_from_the_address_of_a_protected_node(self) -> None:
        server, client = self.node(1, FILE.replace("access = open", "")), self.machine("client", "10.0.0.9")
        token = server.run("clusterkit token new job services=write").strip()
        body = json.dumps({"checks": [{"http": "http://10.0.0.1:8080/v1/kv/a", "method": "PUT", "body": "b"}]})
        client.run(f"curl -sf -H 'Authorization: Bearer {token}' -X PUT 10.0.0.1:8080/v1/services/web/web -d '{body}'")
        self.expect(server, "web", "HTTP 401")


if __name__ == "__main__":
    unittest.main()
