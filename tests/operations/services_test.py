"""Routine changes keep the registry of services right."""
import socket
import unittest

from operated_cluster import OperatedCluster
from nodes import eventually


def instances(cluster, service):
    listed = cluster.get(cluster.nodes[0], f"/v1/services/{service}")["instances"]
    return [(each["node"], each["status"]) for each in listed]


class Services(unittest.TestCase):
    def listen(self, host, port=0):
        server = socket.create_server((host, port), backlog=4096)
        self.addCleanup(server.close)
        return server

    def test_a_node_does_not_forward_for_an_id_that_it_has_held(self):
        path, body = "/v1/services/web/web-9000", b'{"address":"pod","checks":[{"ttl":"1h"}]}'
        with OperatedCluster({"consensus.snapshot_entries": "10"}) as cluster:
            neighbor, own = cluster.grow(2)
            self.assertEqual(cluster.ask(neighbor, "PUT", path, body)[0], 200)
            self.assertEqual(cluster.ask(own, "POST", path + "/pass")[0], 200)
            eventually(lambda: "service_node_guessed" in own.log.read_text())
            self.assertEqual(cluster.ask(own, "PUT", path, body)[0], 200)
            self.assertEqual(cluster.ask(own, "DELETE", path)[0], 200)
            for restarts in (False, True):
                if restarts:
                    cluster.write(own, 30)
                    cluster.restart(own, {})
                for method, action in ("DELETE", ""), ("POST", "/fail"), ("PUT", "/maintenance"):
                    self.assertEqual(cluster.ask(own, method, path + action)[0], 404, (method, restarts))
            self.assertEqual(instances(cluster, "web"), [("n1", "passing")])
            self.assertEqual(cluster.ask(own, "DELETE", path + "?node=n1")[0], 200)

    def test_a_cluster_wide_instance_is_checked_by_another_node_after_a_replacement(self):
        server = self.listen("127.0.0.9")
        register = ("service", "register", "api", "--cluster-wide", "--node", "n2",
                    "--tcp", f"127.0.0.9:{server.getsockname()[1]}", "--interval", "1s", "--host")
        with OperatedCluster({"cluster.replication_factor": "1"}) as cluster:
            cluster.grow(2)
            self.assertEqual(cluster.cli(*register, "127.0.0.8").stderr, "")
            self.assertIn("replaced the instance at 127.0.0.8", cluster.cli(*register, "127.0.0.9").stderr)
            self.assertEqual(cluster.cli(*register, "127.0.0.9").stderr, "")
            eventually(lambda: instances(cluster, "api") == [("n2", "passing")])
            cluster.run("drain", "n2", "--wait", "1m")
            cluster.run("remove", "n2")
            self.assertEqual(instances(cluster, "api"), [("n1", "passing")])
            server.close()
            eventually(lambda: instances(cluster, "api") == [("n1", "critical")])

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
