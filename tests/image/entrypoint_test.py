"""What the image's start script makes of the variables of a container; run_image tests the image itself."""

import socket
import subprocess
import unittest

import manifests


def start(*command, **variables):
    environment = {"PATH": "/usr/bin:/bin", **variables}
    return subprocess.run(["packaging/image/entrypoint", *command], env=environment, capture_output=True, text=True)


def variables_of_daemon(**variables):
    return dict(line.split("=", 1) for line in start("env", **variables).stdout.splitlines())


class Entrypoint(unittest.TestCase):
    def test_takes_the_variables_of_the_go_library(self):
        daemon = variables_of_daemon(NODE_ID="n2", HTTP_PORT="9000", JOIN_ADDR="n1:9000,n3:9000", DATA_DIR="/mnt/a b")
        self.assertEqual(daemon["CLUSTERKIT_NODE_ID"], "n2")
        self.assertIn(daemon["CLUSTERKIT_HTTP_LISTEN"], ("0.0.0.0:9000", "[::]:9000"))
        self.assertEqual(daemon["CLUSTERKIT_CLUSTER_SEEDS"], "n1:9000,n3:9000")
        self.assertEqual(daemon["CLUSTERKIT_NODE_DATA_DIR"], "/mnt/a b")
        self.assertRegex(daemon["CLUSTERKIT_HTTP_ADVERTISE"], "^.+:9000$")

    def test_lets_the_variables_of_the_daemon_win(self):
        own = {"CLUSTERKIT_NODE_ID": "n3", "CLUSTERKIT_HTTP_LISTEN": "n3:7000", "CLUSTERKIT_HTTP_ADVERTISE": "x:7000"}
        daemon = variables_of_daemon(NODE_ID="n2", HTTP_PORT="9000", **own)
        self.assertEqual({**daemon, **own}, daemon)

    def test_translates_the_variables_for_access_and_secret_unless_those_of_the_daemon_are_set(self):
        for key in "CLUSTER_ACCESS", "CLUSTER_SECRET_FILE":
            own = f"CLUSTERKIT_{key}"
            self.assertNotIn(own, variables_of_daemon())
            self.assertEqual(variables_of_daemon(**{key: "short"})[own], "short")
            self.assertEqual(variables_of_daemon(**{key: "short", own: "own"})[own], "own")

    def test_tells_the_command_where_the_node_answers(self):
        for listen, address in {"[::]:7000": "127.0.0.1:7000", "127.0.0.3:7000": "127.0.0.3:7000",
                                "10.0.0.1:7000, [::1]:7001": "[::1]:7001", "[fd00::1]:7000": "[fd00::1]:7000",
                                "[${system.address.eth0}]:7000": f"{socket.gethostname()}:7000",
                                "${system.address.eth0}:7000": f"{socket.gethostname()}:7000"}.items():
            daemon = variables_of_daemon(CLUSTERKIT_HTTP_LISTEN=listen)
            self.assertEqual((daemon["CLUSTERKIT_ADDRESS"], daemon["PROBE_ADDRESS"]), (address, address))
            self.assertRegex(daemon["CLUSTERKIT_HTTP_ADVERTISE"], "^.+:7000$")

    def test_passes_over_what_kubernetes_says_of_a_service_named_http(self):
        self.assertRegex(variables_of_daemon(HTTP_PORT="tcp://10.0.0.1:80")["CLUSTERKIT_HTTP_LISTEN"], ":8080$")

    def test_refuses_a_port_that_only_the_daemon_could_expand(self):
        refused = start("env", CLUSTERKIT_HTTP_LISTEN="0.0.0.0:${system.env.PORT:-8080}")
        self.assertEqual(refused.returncode, 2)
        self.assertIn("with a number as PORT", refused.stderr)

    def test_wants_a_name_for_the_node(self):
        refused = start()
        self.assertEqual(refused.returncode, 2)
        self.assertIn("NODE_ID is not set", refused.stderr)


class Compose(unittest.TestCase):
    def test_each_profile_generates_its_secret_with_its_own_image(self):
        for profile in None, "etcd":
            for name, node in manifests.compose_nodes(profile).items():
                service = manifests.secret_service(node)
                self.assertEqual(service["image"], node["image"], name)
                self.assertEqual(service.get("profiles"), node.get("profiles"), name)

    def test_the_open_clusters_are_published_only_on_loopback(self):
        for name, node in (manifests.compose_nodes() | manifests.compose_nodes("etcd")).items():
            self.assertEqual(node["environment"]["CLUSTER_ACCESS"], "open", name)
            self.assertEqual([port.split(":")[0] for port in node["ports"]], ["127.0.0.1"], name)

    def test_a_service_can_read_its_bind_mounts_with_selinux(self):
        for file in "compose.yaml", "packaging/image/compose.tls.yaml":
            for name, service in manifests.load(file)["services"].items():
                if any(volume.startswith((".", "/")) for volume in service.get("volumes", [])):
                    self.assertIn("label=disable", service.get("security_opt", []), name)


if __name__ == "__main__":
    unittest.main()
