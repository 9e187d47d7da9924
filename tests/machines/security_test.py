"""Tests what the install guide's cluster allows other machines, and follows the security guide. It needs `isolate`."""
from __future__ import annotations

import json
import re
import shutil
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

import yaml
from guides_test import (CLUSTER, CONFIG, DROP_INS, FEW_PARTITIONS, SECRET, SERVERS, block, commands_of_step, section,
                         share_secret)
from network import PATH, SOURCE, Machine, NetworkTest

GUIDE, REFERENCE = "docs/operate/security.md", "docs/reference/access.md"
RESTART = section("docs/operate/manage.md", "Restart nodes")
ADDRESSES = [f"10.0.0.{number}" for number in (1, 2, 3)]
HOME = "/var/lib/admin"
CONSUL_PORT = "[consul]\nlisten = ${system.address.10.0.0.0/24}:8500\n"

# These two lists are the security boundary of a protected cluster. Another machine may only GET these paths.
DISCOVERY = {
    "/cluster", "/nodes", "/partitions", "/partitions/stats", "/health/detailed", "/consensus/leader",
    "/consensus/stats", "/v1/lookup", "/v1/map", "/v1/nodes", "/v1/nodes/{id}", "/v1/partitions",
    "/v1/partitions/{id}", "/v1/groups/{group}/map",
    "/v1/services", "/v1/services/{name}", "/v1/prometheus-targets",
    "/health", "/ready", "/livez", "/readyz", "/metrics", "/v1/access/self", "/openapi.yaml", "/v1/openapi.yaml",
}
CONSUL_DISCOVERY = {
    "/v1/catalog/datacenters", "/v1/catalog/nodes", "/v1/catalog/node/{name}", "/v1/catalog/node-services/{name}",
    "/v1/catalog/services", "/v1/catalog/service/{name...}",
    "/v1/health/node/{name}", "/v1/health/service/{name...}", "/v1/health/checks/{name...}",
    "/v1/health/state/{status}", "/v1/status/leader", "/v1/status/peers",
    "/v1/agent/self", "/v1/agent/health/service/name/{name...}", "/v1/agent/health/service/id/{id...}",
}
JOINS = {"/join", "/join/grace"}
# With these headers, a request claims to come from a member.
ASKER = {"X-ClusterKit-Asker": "10.0.0.3:8080 0000000000000001 0000000000000001 0000000000000000 "}
FORWARDED = {"Host": "localhost", "X-Forwarded-For": "127.0.0.1", "Forwarded": "for=10.0.0.2", "X-Real-IP": "10.0.0.2"}
# A parameter in a path names something that exists. The segment before it selects the name.
NAMES = {"nodes": "server-3", "node": "server-3", "node-services": "server-3", "partitions": "partition-1",
         "kv": "greeting", "groups": "mail", "tokens": "shop", "state": "any", "dead-letters": "1", "web": "web-1",
         "id": "web-1", "deregister": "web-1", "maintenance": "web-1"}

Route = tuple[str, str]  # the method and the path, with its parameters in braces


def described_routes() -> list[Route]:
    paths = yaml.safe_load((SOURCE / "docs/openapi.yaml").read_text())["paths"]
    routes = [(method.upper(), path) for path, item in paths.items() for method in item if method != "parameters"]
    return routes + [("HEAD", path) for method, path in routes if method == "GET"]


def consul_routes() -> list[Route]:
    """Consul's API has no description, so this combines every path in its sources with every method."""
    sources = "".join(file.read_text() for file in (SOURCE / "core/consul").glob("*.cpp"))
    paths = set(re.findall(r'"(/v1/[^" ]*[^"/ ])"', sources))
    paths |= {f"/v1/agent/{path}" for path in re.findall(r'addChange\(\s*router,\s*"([^"]+)"', sources)}
    assert {"/v1/txn", "/v1/kv/{key...}", "/v1/agent/service/register"} <= paths, paths
    return [(method, path) for path in sorted(paths) for method in ("GET", "PUT", "POST", "DELETE")]


def blocks(page: str, heading: str) -> list[str]:
    return re.findall(r"^```bash\n(.*?)^```", section(page, heading), re.M | re.S)


class ThreeMachines(NetworkTest):
    """Forms the install guide's cluster, and adds a machine that is not a member."""

    more_config = ""

    def setUp(self) -> None:
        super().setUp()
        self.servers = [self.machine(name, address) for name, address in zip(SERVERS, ADDRESSES)]
        self.first, self.other = self.servers[0], self.machine("other", "10.0.0.9")
        share_secret(self.servers)
        [start, _] = commands_of_step(CLUSTER, 3)
        for server in self.servers:
            server.write(CONFIG, block(CLUSTER, "ini") + self.more_config)
            server.write(f"{DROP_INS}/partitions.conf", FEW_PARTITIONS)
            server.run(f"mkdir {HOME} /var/log/clusterkit; {start}")
        for server in self.servers:
            self.succeeds(server, "clusterkit wait")
        self.succeeds(self.first, "clusterkit rebalance --wait && clusterkit check")

    def distribute(self, path: str) -> None:
        """Copies a file from the first server to the others."""
        for server in self.servers[1:]:
            shutil.copy(self.first.path(path), server.path(path))


class Protected(ThreeMachines):
    more_config = CONSUL_PORT

    def fill(self) -> None:
        self.first.run("""clusterkit kv put greeting hello
            clusterkit token new shop values:shop/=write
            curl --fail -X PUT -d '{"partitions":2}' 10.0.0.2:8080/v1/groups/mail
            curl --fail -X PUT -d hello 10.0.0.2:8500/v1/kv/greeting""")
        self.session = self.first.json("""curl --fail -d '{"ttl":"1h"}' 10.0.0.3:8080/v1/sessions""")["id"]
        for server in reversed(self.servers):
            server.run("clusterkit service register web --id web-1 --port 7000")

    def target(self, path: str) -> str:
        names = NAMES | dict.fromkeys(("sessions", "destroy", "renew", "info"), self.session)
        segments: list[str] = []
        for segment in path.split("/"):
            segments.append(names.get(segments[-1], "web") if segment.startswith("{") else segment)
        return "/".join(segments) + ("?key=a" if path == "/v1/lookup" else "")

    def send(self, machine: Machine, address: str, routes: list[Route], headers: dict[str, str],
             query: str = "") -> dict[Route, tuple[int, str]]:
        requests = [(address, method, self.target(path) + query, headers) for method, path in routes]
        machine.write("/var/lib/requests.json", json.dumps(requests))
        responses = machine.json(f"python3 {SOURCE}/tests/machines/send_requests.py /var/lib/requests.json")
        return {route: (status, body) for route, (status, body) in zip(routes, responses)}

    def contents(self) -> dict[str, str]:
        """Returns all that a client could have changed."""
        paths = ["/v1/kv", "/v1/kv?space=consul", "/v1/services/web", "/v1/sessions", "/v1/groups", "/v1/tokens",
                 "/v1/access", "/v1/cluster/settings", "/v1/rebalance/settings",
                 "/v1/events?since=0&wait=0s&types=admin_action,value_change,service_change,session_change"]
        found = {path: self.first.run(f"curl --fail '127.0.0.1:8080{path}' | jq 'del(.index, .last_seq)'")
                 for path in paths}
        return found | {"nodes": self.first.run("clusterkit --json nodes | jq '.nodes[] | .id, .ip, .status'"),
                        "catalog": self.first.run("curl --fail 10.0.0.1:8500/v1/catalog/nodes | jq '.[].Node'")}

    def assert_only_discovery(self, host: str, headers: dict[str, str]) -> None:
        """A request that claims to come from a node has to prove that, so it may be refused on any route."""
        claims_node = headers == ASKER
        responses = self.send(self.other, f"{host}:8080", described_routes(), headers)
        for (method, path), (status, body) in responses.items():
            with self.subTest(host=host, route=f"{method} {path}", headers=headers):
                if method in ("GET", "HEAD") and path in DISCOVERY:
                    self.assertIn(status, (200, 401, 403) if claims_node else (200,), body)
                elif claims_node or path in JOINS:
                    self.assertIn(status, (401, 403), body)
                else:
                    self.assertEqual(status, 401, body)
                    self.assertRegex(body, "^$" if method == "HEAD" else "this cluster is protected.*access open")

    def assert_only_discovery_on_consul(self, host: str, headers: dict[str, str]) -> None:
        for (method, path), (status, body) in self.send(self.other, f"{host}:8500", consul_routes(), headers).items():
            with self.subTest(host=host, route=f"Consul's {method} {path}", headers=headers):
                if method == "GET" and path in CONSUL_DISCOVERY:
                    self.assertEqual(status, 200, body)
                elif path.startswith("/v1/acl/"):
                    self.assertEqual((status, body), (401, "ACL support disabled"))
                elif status not in (405, 501):  # These mean that there is no such route.
                    self.assertEqual(status, 403, body)
                    self.assertRegex(body, "this cluster is protected.*access open")

    def assert_cannot_join(self, config: str) -> None:
        self.other.write(CONFIG, config)
        self.other.write("/var/log/node.log", "")
        self.other.run("systemctl start clusterkit")
        for host in ADDRESSES:
            self.succeeds(self.other, f"grep 'join_failed seed={host}.*secret' /var/log/node.log")
        self.other.run("systemctl stop clusterkit; rm -r /var/lib/clusterkit")

    def assert_members_pass(self) -> None:
        """An unknown parameter keeps each request from taking effect. The node checks it after the access."""
        routes = [route for route in described_routes() if route[1] not in JOINS | DISCOVERY]
        for address in "127.0.0.1:8080", "10.0.0.1:8080", "10.0.0.2:8080":
            responses = self.send(self.first, address, routes, {}, "?no-such-parameter")
            self.assertEqual({route: found for route, found in responses.items() if found[0] != 400}, {}, address)
        for server, address in zip(self.servers, reversed(ADDRESSES)):
            server.run(f"""cd {HOME}
                clusterkit lock jobs/backup -- clusterkit snapshot save backup
                clusterkit kv put {server.name} up; clusterkit kv delete --prefix {server.name}
                curl --fail -X DELETE {address}:8500/v1/kv/greeting""", CLUSTERKIT_ADDRESS=f"{address}:8080")

    def test_another_machine_gets_only_discovery_until_it_has_a_token_or_the_cluster_is_opened(self) -> None:
        self.fill()
        before = self.contents()
        config = block(CLUSTER, "ini")
        self.assert_cannot_join(re.sub(r"^secret_file.*\n", "", config, flags=re.M))
        share_secret([self.other])
        self.assert_cannot_join(config)
        # The first two machines cannot both be the leader, so a follower gets each kind of request.
        for host in ADDRESSES[:2]:
            for headers in {}, ASKER, FORWARDED:
                self.assert_only_discovery(host, headers)
                self.assert_only_discovery_on_consul(host, headers)
        [example] = blocks(GUIDE, "Choose who has access")
        self.assertRegex(self.other.run(example), '(?s)"service":"web".*this cluster is protected')
        self.assertEqual(self.contents(), before)
        self.assert_members_pass()
        self.back_up_from_another_machine()

        token = self.first.run("clusterkit token new tool values=write").strip()
        self.other.run(f"curl --fail -H 'X-Consul-Token: {token}' -X PUT -d up 10.0.0.2:8500/v1/kv/tool")

        read = "clusterkit --address 10.0.0.1:8080 kv get greeting"
        self.assertIn("this cluster is protected", self.other.attempt(read).stderr)
        self.first.run("clusterkit group delete mail")  # It has no worker, which fails the check.
        self.assertNotIn("warn", self.succeeds(self.first, "clusterkit check"))
        self.first.run("clusterkit access open")
        self.assertEqual(self.other.run(read).strip(), "hello")
        self.succeeds(self.first, "clusterkit check | grep -E 'warn +access'")

    def back_up_from_another_machine(self) -> None:
        page = (SOURCE / "docs/operate/recovery.md").read_text()
        [new_token] = re.findall(r"`(clusterkit token new backup [^`]*)`", page)
        [script] = re.findall(r"^#!/bin/sh\n(.*?)^```", page, re.M | re.S)
        self.other.write(f"{HOME}/backup.token", self.first.run(new_token))
        self.other.run(script.replace("127.0.0.1:8080,127.0.0.1:8081", "10.0.0.1:8080,10.0.0.2:8080"), HOME=HOME)
        self.other.run(f"clusterkit snapshot inspect {HOME}/clusterkit-backups/*.snap")


class Secured(ThreeMachines):
    exported: dict[str, str] = {}

    def admin(self, commands: str) -> str:
        """Runs commands in the administrator's shell on the first server."""
        return self.first.run(f"cd {HOME}\n{commands}", HOME=HOME, **self.exported)

    def edit(self, old: str, new: str) -> None:
        config = self.first.path(CONFIG).read_text()
        self.assertIn(old, config)
        self.first.write(CONFIG, config.replace(old, new))
        self.distribute(CONFIG)

    def add_section(self, text: str) -> None:
        self.edit("[cluster]\n", f"{text}[cluster]\n")

    def reload(self) -> None:
        for server in self.servers:
            server.run("systemctl reload clusterkit")

    def enable_tls(self) -> None:
        generate, activate = blocks(GUIDE, "TLS")
        self.admin(generate)
        self.edit("[http]\n", "[http]\n" + block(section(GUIDE, "TLS"), "ini"))
        for server in self.servers:
            for name in "authority.pem", f"{server.name}.pem", f"{server.name}.key":
                shutil.copy(self.first.path(f"{HOME}/certs/{name}"), server.path("/etc/clusterkit"))
            server.run("grep -q ^clusterkit: /etc/group || echo clusterkit:x:4711: >>/etc/group")
            server.run(activate + "clusterkit kv put tls on")
        self.exported = dict(re.findall(r"(CLUSTERKIT_\w+)=(\S+)", activate))
        self.edit("also_plain = true\n", "")
        self.reload()
        self.assertNotEqual(self.other.attempt("curl --fail 10.0.0.1:8080/v1/services").returncode, 0)

    def enable_authentication(self) -> None:
        self.add_section(block(section(GUIDE, "Audit log"), "ini"))
        self.reload()
        self.admin("".join(blocks(GUIDE, "Enable authentication")))
        self.assertEqual(self.admin("clusterkit kv get shop/price").strip(), "9.99")
        self.assertIn("authentication is required", self.first.attempt("clusterkit nodes", **self.exported).stderr)
        self.succeeds(self.servers[2], """grep '"by":"token shop","key":"shop/price"' /var/log/clusterkit/audit.log""")

    def renew_under_load(self) -> None:
        log = self.first.path("/var/log/shop.log")

        def await_progress() -> None:
            goal = len(log.read_text().splitlines()) + 20
            self.eventually("the service continues", lambda: re.search(f"(?m)^({goal}$|Traceback)", log.read_text()))
            self.assertRegex(log.read_text(), r"\A(\d+\n)+\d*\Z")

        # The service uses another node than the administrator, which may learn of each change later.
        pid = self.first.run(f"python3 -B {SOURCE}/tests/machines/shop_service.py {HOME}/shop.token "
                             "$CLUSTERKIT_AUTHORITIES https://10.0.0.2:8080 https://10.0.0.3:8080 "
                             ">/var/log/shop.log 2>&1 & echo $!",
                             PYTHONPATH=f"{SOURCE}/clients/python/src", **self.exported)
        await_progress()
        overlap, new_name = blocks(GUIDE, "Renew a token")
        with_old_secret = "clusterkit --token-file old.token kv get shop/price"
        self.admin(f"umask 077; cp shop.token old.token\n{overlap}{with_old_secret}")
        await_progress()
        self.assertRegex(self.admin(f"umask 077\n{new_name}! {with_old_secret} 2>&1"), "revoked")
        await_progress()
        self.first.run(f"kill {pid}")
        self.succeeds(self.first, "grep -x stopped /var/log/shop.log")

    def use_other_credentials(self) -> None:
        self.edit("[http]\n", "[http]\n" + block(section(REFERENCE, "Client certificates"), "ini"))
        self.reload()
        self.assertIn("server-3", self.admin(*blocks(REFERENCE, "Client certificates")))
        self.admin("clusterkit logout; umask 077\n" + "".join(blocks(GUIDE, "The operator token")))
        self.admin("clusterkit --token-file root2.token token list; clusterkit login <root.token")

    def rotate_secret(self) -> None:
        old = self.first.path(SECRET).read_text()
        self.admin(*blocks(GUIDE, "The cluster secret"))
        self.distribute(SECRET)
        self.reload()
        new = self.first.path(SECRET).read_text().replace(old, "")
        self.assertEqual(len(new.splitlines()), 1)
        self.first.write(SECRET, new)
        self.distribute(SECRET)
        self.reload()

    def restart_nodes(self) -> None:
        """Runs the manual's command on all machines at once, with only the permissions that the manual lists."""
        [permissions] = re.findall(r"`CLUSTERKIT_TOKEN` that has `([^`]+)`", RESTART)
        token = self.admin(f"clusterkit token new restart {permissions}").strip()
        addresses = ",".join(f"https://{host}:8080" for host in ADDRESSES)
        variables = self.exported | {"CLUSTERKIT_ADDRESS": addresses, "CLUSTERKIT_TOKEN": token}
        command = block(RESTART, "bash")
        pids = [server.run("cat /var/lib/clusterkit.pid") for server in self.servers]
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda server: server.run(command, NODE=server.name, **variables), self.servers))
        for server, pid in zip(self.servers, pids):
            self.assertNotEqual(server.run("cat /var/lib/clusterkit.pid"), pid)

    def await_healthy(self) -> None:
        self.eventually("the cluster is healthy", lambda: self.admin("clusterkit rebalance --wait; clusterkit check"))
        self.assertEqual(self.admin("clusterkit kv get shop/price").strip(), "9.99")

    def test_the_guide_secures_a_running_cluster_that_can_renew_tokens_and_restart(self) -> None:
        self.enable_tls()
        self.enable_authentication()
        self.renew_under_load()
        self.use_other_credentials()
        self.rotate_secret()

        mutual_tls = block(section(REFERENCE, "Mutual TLS between nodes"), "ini")
        self.add_section(mutual_tls)
        self.first.run(f"clusterkitd --config {CONFIG} --check-config")
        self.restart_nodes()
        for server in self.servers:
            self.succeeds(server, "grep transport_changed /var/log/node.log")
            server.run(f"grep 'transport_listening.*certificate of {server.name}' /var/log/node.log")
        self.await_healthy()

        self.edit(mutual_tls, "")
        for command in "stop", "start":
            for server in self.servers:
                server.run(f"systemctl {command} clusterkit")
        self.await_healthy()


if __name__ == "__main__":
    for program in "curl", "jq":
        if not shutil.which(program, path=PATH):
            print(f"skipped: {program} is not installed")
            sys.exit(77)
    unittest.main(defaultTest=["Protected", "Secured"])
