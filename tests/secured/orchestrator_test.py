"""Probes and variables of manifests, compose files and image, on nodes without containers."""

import contextlib
import ctypes
import json
import os
import pathlib
import re

from fixture import NodeTest, run
from manifests import PodTemplate, compose_services, fill_secret_volumes
from nodes import eventually

PROBES = ("startupProbe", "livenessProbe", "readinessProbe")
HEALTHCHECK = json.loads(re.search("^HEALTHCHECK.* CMD (.*)", pathlib.Path("Dockerfile").read_text(), re.MULTILINE)[1])
PTRACE_DETACH, PTRACE_SEIZE, PTRACE_INTERRUPT, ANY_KIND_OF_CHILD = 17, 0x4206, 0x4207, 0x40000000


class Orchestrator(NodeTest):
    def start_all(self, environments, mounts):
        """`mounts` gives the file here for a path in the container of a node."""
        nodes = [self.node(number) for number in range(1, len(environments) + 1)]
        self.authority.file = str(self.folder / "secrets/authority.pem")
        self.assertEqual(run("clusterkit", "new", "certificates", self.folder / "secrets", *environments).returncode, 0)
        self.assertEqual(run("clusterkit", "new", "secret", self.folder / "secrets/cluster.secret").returncode, 0)
        for node, (name, environment) in zip(nodes, environments.items()):
            node.variables |= {key: mounts(name, value) if value.startswith("/") else value
                               for key, value in environment.items()}
            node.variables |= {"CLUSTERKIT_NODE_ID": name, "CLUSTERKIT_HTTP_ADVERTISE": node.address,
                               "CLUSTERKIT_CLUSTER_SEEDS": ",".join(one.address for one in nodes)}
            node.spawn("entrypoint")
        for node in nodes:
            node.await_ready()
        return nodes

    def expect_success(self, node, *command):
        done = run(*command, environment=node.variables)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_finds_pods_well_with_tls_and_closed_access_also_while_a_partition_is_offline(self):
        pod = PodTemplate(secured=True)
        more = {"CLUSTERKIT_CLUSTER_REPLICATION_FACTOR": "1"}
        nodes = self.start_all({name: pod.environment(name) | more for name in pod.names()},
                               lambda _, path: f"{self.folder}{path}")
        token = self.close_access(nodes[0])

        def ask(path):
            return nodes[0].ask(path, self.tls(), headers=token)

        def primaries_of_the_last():
            return ask("/partitions/stats").json()["partitions_per_node"].get(pod.names()[-1], 0)

        def sets_safe_handoff():
            response = nodes[0].ask("/v1/rebalance/settings", self.tls(), "PATCH", '{"handoff":"safe"}', token)
            return response.status == 200

        eventually(lambda: primaries_of_the_last() > 20, what="the last pod has its share")
        eventually(sets_safe_handoff, what="handoff is safe")
        nodes.pop().kill()
        eventually(lambda: "no live primary" in ask("/ready").text(), what="a partition is offline")
        for node in nodes:
            for kind in PROBES:
                eventually(lambda: node.passes(pod.probe(kind)[1]), what=f"the {kind} passes")
        self.assertEqual(ask("/ready").status, 503)

    def test_holds_back_a_pod_when_another_one_is_down(self):
        pod = PodTemplate(secured=True)
        nodes = self.start_all({name: pod.environment(name) for name in pod.names()},
                               lambda _, path: f"{self.folder}{path}")
        self.close_access(nodes[0])
        hook = pod.pre_stop(nodes[0].data)
        self.expect_success(nodes[0], *hook)
        nodes[2].kill()
        eventually(lambda: run(*hook[:-1], "1s", environment=nodes[0].variables).returncode == 1,
                   what="the hook refuses")
        nodes[2].spawn("entrypoint")
        self.expect_success(nodes[0], *hook)

    def test_lets_a_pod_stop_at_once_when_it_is_the_only_one(self):
        node = self.start(http_advertise=self.node().address)
        done = run(*PodTemplate().pre_stop(node.data), environment=node.variables)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)

    def test_finds_the_nodes_of_compose_healthy_with_tls_and_closed_access(self):
        services = compose_services(secured=True)

        def mounted(name, path):
            return str(fill_secret_volumes(self.folder)[name] / path.removeprefix("/secrets/"))

        nodes = self.start_all({name: one["environment"] for name, one in services.items()}, mounted)
        token = self.close_access(nodes[0])

        def expiry():
            subjects = nodes[0].ask("/v1/check", self.tls(), headers=token).json().get("subjects", [])
            return [one for one in subjects if one["subject"] == "expiry"]

        self.assertTrue(eventually(expiry, what="the node tells what ends")[0]["well"])
        for node, service in zip(nodes, services.values()):
            check = service["healthcheck"]["test"][1:]
            eventually(lambda: run(*check, environment=node.variables).returncode == 0, what="it is healthy")
            self.expect_success(node, *HEALTHCHECK)

    def test_needs_no_certificate_where_all_other_clients_do(self):
        node = self.start(**self.tls_settings(clients="required"), http_advertise=self.node().address)
        self.expect_success(node, *HEALTHCHECK)
        self.expect_success(node, "entrypoint", "clusterkit", "wait", "30s")
        for path in ("/ready", "/nodes", "/health/detailed", "/livez/../nodes"):
            self.assertIn("this port speaks TLS", node.ask(path).text())
        with contextlib.closing(node.connect()) as connection:
            connection.connect()
            connection.sock.sendall(b"GET /livez HTTP/1.1\r\nHost: a\r\n\r\nGET /nodes HTTP/1.1\r\nHost: a\r\n\r\n")
            self.assertEqual(b"".join(iter(lambda: connection.sock.recv(65536), b"")).count(b"HTTP/1.1 "), 1)
        node.kill()
        self.assertEqual(run(*HEALTHCHECK, environment=node.variables).returncode, 1)

    def test_finds_a_node_without_a_cluster_alive_and_not_ready(self):
        node = self.node(cluster_seeds=self.node(2).address)
        node.spawn()
        eventually(lambda: node.passes("/livez"), what="it lives")
        self.assertEqual(node.ask("/readyz").status, 503)
        self.assertEqual(run("entrypoint", "clusterkit-probe", "/readyz", environment=node.variables).returncode, 1)
        self.assertEqual(node.ask("/livez?silence=0s").status, 400)

    def test_finds_a_node_dead_while_its_loop_hangs(self):
        node = self.start()
        threads = pathlib.Path(f"/proc/{node.process.pid}/task").iterdir()
        [loop] = [int(one.name) for one in threads if (one / "comm").read_text() == "ck-loop\n"]

        def ptrace(request):
            return ctypes.CDLL(None).ptrace(ctypes.c_long(request), ctypes.c_long(loop), None, None) == 0

        if not ptrace(PTRACE_SEIZE):
            self.skipTest("this machine does not let a test stop a thread of its child")
        ptrace(PTRACE_INTERRUPT)
        os.waitpid(loop, ANY_KIND_OF_CHILD)
        try:
            eventually(lambda: node.ask("/livez?silence=1s").status == 503, what="it is dead")
            self.assertIn("the node loop has been", node.ask("/livez?silence=1s").json()["message"])
            self.assertTrue(node.passes("/livez?silence=1h"))
            eventually(lambda: not node.passes("/readyz"), what="it is not ready")
        finally:
            ptrace(PTRACE_DETACH)
        eventually(lambda: node.passes("/livez?silence=1s"), what="it lives again")
        node.await_ready()
