"""Routine changes keep the registry of services right."""
import json
import select
import socket
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from operated_cluster import OperatedCluster
from nodes import eventually


def instances(cluster, service):
    listed = cluster.get(cluster.nodes[0], f"/v1/services/{service}")["instances"]
    return [(each["node"], each["status"]) for each in listed]


def await_checks(server):
    """Waits for two more connections, so that a TCP check has a result that is newer than this call."""
    while select.select([server], [], [], 0)[0]:
        server.accept()[0].close()
    server.settimeout(60)
    for _ in range(2):
        server.accept()[0].close()


class Services(unittest.TestCase):
    def listen(self, host, port=0):
        server = socket.create_server((host, port), backlog=4096)
        self.addCleanup(server.close)
        return server

    def test_the_cli_gives_cluster_wide_replicas_their_own_ids(self):
        register = ("service", "register", "api", "--port", "80", "--ttl", "1h", "--cluster-wide", "--host")
        with OperatedCluster() as cluster:
            cluster.grow(1)
            for _ in range(2):
                self.assertIn("api@pod-1:80", cluster.run(*register, "pod-1"))
            cluster.run("service", "pass", "api", "--id", "api@pod-1:80")
            cluster.run(*register, "pod-2")
            self.assertEqual(instances(cluster, "api"), [("n1", "passing"), ("n1", "critical")])
            cluster.run("service", "deregister", "api", "--id", "api@pod-2:80")
            self.assertIn("such as api@pod-1:80", cluster.cli("service", "deregister", "api").stderr)
            self.assertEqual(instances(cluster, "api"), [("n1", "passing")])

    def test_reports_are_never_refused_but_their_changes_keep_to_the_write_limit(self):
        with OperatedCluster() as cluster, ThreadPoolExecutor() as pool:
            node, = cluster.grow(1)
            cluster.run("service", "register", "web", "--ttl", "1h")
            cluster.restart(node, {"http.max_writes_per_second": "10"})
            began, first = time.monotonic(), cluster.status(node)["applied_index"]

            def flap(_):
                return [cluster.ask(node, "POST", f"/v1/services/web/web/{verb}")[0] for verb in ["pass", "fail"] * 10]

            self.assertEqual({status for statuses in pool.map(flap, range(4)) for status in statuses}, {200})
            entries = cluster.status(node)["applied_index"] - first
            self.assertLess(entries, 10 * (time.monotonic() - began) + 5)
            self.assertEqual(instances(cluster, "web"), [("n1", "critical")])

    def test_a_check_keeps_its_query_when_it_is_registered_again_as_it_was_read(self):
        server = self.listen("127.0.0.1")
        server.settimeout(60)
        url = f"http://127.0.0.1:{server.getsockname()[1]}/health"
        with OperatedCluster() as cluster:
            node, = cluster.grow(1)
            for method, sent, used in ("GET", "a=1", "a=1"), ("PUT", "***", "a=1"), ("POST", "a=2", "a=2"):
                body = json.dumps({"checks": [{"http": f"{url}?{sent}", "method": method, "interval": "1s"}]})
                self.assertEqual(cluster.ask(node, "PUT", "/v1/services/web/a", body.encode())[0], 200)
                instance, = cluster.get(node, "/v1/services/web")["instances"]
                self.assertEqual(instance["checks"][0]["target"], url + "?***")
                request = ""
                while not request.startswith(method):
                    with server.accept()[0] as connection:
                        request = connection.recv(4096).decode()
                self.assertEqual(request.split()[1], "/health?" + used)
            self.assertNotIn("check_url_incomplete", node.log.read_text())
            body = json.dumps({"checks": [{"http": url + "?***"}]})
            self.assertEqual(cluster.ask(node, "PUT", "/v1/services/web/b", body.encode())[0], 200)
            eventually(lambda: "check_url_incomplete" in node.log.read_text())

    def test_a_registration_that_is_sent_to_the_service_itself_fails_and_names_the_right_flag(self):
        server = self.listen("127.0.0.1")
        server.settimeout(90)
        register = ("service", "register", "db", "--address", f"127.0.0.1:{server.getsockname()[1]}")
        with OperatedCluster() as cluster, ThreadPoolExecutor() as pool:
            for response in (b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}", b"-ERR unknown command\r\n",
                             b"HTTP/1.1 404 Not Found\r\nContent-Length: 6\r\n\r\n<html>",
                             b"HTTP/1.1 502 Bad Gateway\r\nContent-Length: 11\r\n\r\nno upstream"):
                command = pool.submit(cluster.cli, *register)
                with server.accept()[0] as connection:
                    connection.recv(4096)
                    connection.sendall(response)
                    connection.shutdown(socket.SHUT_WR)
                    self.assertEqual(command.result().returncode, 1)
                    self.assertIn("--host and --port", command.result().stderr)
                    self.assertIn(response.partition(b"\r\n\r\n")[2].decode(), command.result().stderr)

    def test_a_cluster_wide_instance_is_checked_by_another_node_after_a_replacement(self):
        server = self.listen("127.0.0.9")
        register = ("service", "register", "api", "--cluster-wide", "--node", "n2",
                    "--tcp", f"127.0.0.9:{server.getsockname()[1]}", "--interval", "1s", "--host")
        with OperatedCluster({"cluster.replication_factor": "1"}) as cluster:
            cluster.grow(2)
            self.assertEqual(cluster.cli(*register, "127.0.0.9").stderr, "")
            eventually(lambda: instances(cluster, "api") == [("n2", "passing")])
            cluster.run("drain", "n2", "--wait", "1m")
            cluster.run("remove", "n2")
            self.assertEqual(instances(cluster, "api"), [("n1", "passing")])
            server.close()
            eventually(lambda: instances(cluster, "api") == [("n1", "critical")])

    def test_cluster_wide_instances_survive_a_restart_of_their_node_and_expire_after_its_crash(self):
        private, shared = self.listen("127.0.0.9"), self.listen("127.0.0.8")
        with OperatedCluster({"checks.targets": "127.0.0.8"}) as cluster:
            first, _, home = cluster.grow(3)
            cluster.restart(home, {"checks.targets": "127.0.0.0/8"})

            def register(service, host, *checks, waits=True):
                body = json.dumps({"address": host, "cluster_wide": True, "checks": checks}).encode()
                self.assertEqual(cluster.ask(home, "PUT", f"/v1/services/{service}/{service}", body)[0], 200)
                eventually(lambda: not waits or instances(cluster, service) == [("n3", "passing")])

            for service, server, limit in ("private", private, "100ms"), ("shared", shared, "2s"):
                host, port = server.getsockname()
                register(service, host, {"tcp": f"{host}:{port}", "interval": "200ms", "deregister_after": limit})
            register("ttl", "pod", {"ttl": "1h", "status": "passing"})
            register("unchecked", "pod")
            register("waiting", "pod", {"ttl": "1h", "status": "passing", "deregister_after": "100ms"})

            home.stop()
            eventually(lambda: "[checks] targets" in str(cluster.get(first, "/v1/services/private")))
            eventually(lambda: cluster.ask(first, "POST", "/v1/services/ttl/ttl/pass")[0] == 200)
            self.assertEqual(cluster.ask(first, "POST", "/v1/services/waiting/waiting/fail")[0], 200)
            await_checks(shared)
            shared.close()
            eventually(lambda: cluster.get(first, "/v1/services/shared")["instances"] == [])

            home.start()
            for service in "private", "ttl", "unchecked":
                eventually(lambda: instances(cluster, service) == [("n3", "passing")], what=service)
            await_checks(private)
            self.assertEqual(instances(cluster, "ttl"), [("n3", "passing")])
            events = cluster.get(first, "/v1/events?since=0&types=service_change")["events"]
            self.assertEqual([each["service"] for each in events if each["change"] == "deregistered"], ["shared"])
            private.close()
            eventually(lambda: instances(cluster, "private") == [])

            for service, host in ("forbidden", "127.0.0.9"), ("dead-tcp", "127.0.0.8"):
                server = self.listen(host)
                register(service, host, {"tcp": f"{host}:{server.getsockname()[1]}", "interval": "200ms",
                                         "deregister_after": "100ms"})
            register("dead-ttl", "pod", {"ttl": "1s", "status": "passing", "deregister_after": "100ms"}, waits=False)
            home.kill()
            server.close()
            for service in "dead-tcp", "dead-ttl":
                eventually(lambda: instances(cluster, service) == [], what=service)
            self.assertEqual(len(instances(cluster, "forbidden")), 1)
            events = cluster.get(first, "/v1/events?since=0&types=service_change")["events"]
            self.assertEqual([(each["change"], each["status"], each.get("previous_node"))
                              for each in events if each["service"] == "ttl"][-1], ("updated", "passing", "n3"))
            self.assertEqual({each["status"] for each in events if each["service"] == "ttl"}, {"passing"})

    def test_a_service_with_only_a_port_is_checked_at_the_published_host(self):
        port = self.listen("127.0.0.1").getsockname()[1]
        with OperatedCluster({"service.db.address": f":{port}", "service.db.check": "tcp",
                              "service.db.interval": "200ms", "checks.targets": "127.0.0.1"}) as cluster:
            node = cluster.machine()
            cluster.restart(node, {"http.advertise": f"127.0.0.7:{node.port}"})
            cluster.nodes.append(node)
            eventually(lambda: f"write address = 127.0.0.1:{port}" in str(cluster.get(node, "/v1/services/db")))
            self.assertEqual(instances(cluster, "db"), [("n1", "critical")])
            self.listen("127.0.0.7", port)
            eventually(lambda: instances(cluster, "db") == [("n1", "passing")])

            for address, warns in (node.settings["transport.listen"], True), (f":{port}", False):
                checked = cluster.check_config(node, {"service.db.address": address})
                self.assertEqual((checked.returncode, "set transport.listen" in checked.stderr), (0, warns))


if __name__ == "__main__":
    unittest.main()
