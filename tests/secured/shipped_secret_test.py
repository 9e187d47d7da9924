"""The cluster secret of the manifests and of compose.yaml, on new nodes and on a cluster that has run without one."""

import pathlib
import re
import subprocess

from fixture import ENVIRONMENT, NodeTest, run
from manifests import PodTemplate, compose_nodes, secret_service
from nodes import eventually

GUIDE = pathlib.Path("docs/operate/install.md").read_text()
[CREATE_SECRET] = re.findall(r"^.*kubectl create secret generic clusterkit-secret .*", GUIDE, re.MULTILINE)
IN_A_POD = {"KUBERNETES_SERVICE_HOST": "127.0.0.1"}
WARNING = "continues without a cluster secret"


class ShippedSecret(NodeTest):
    def setUp(self):
        super().setUp()
        self.secret = self.folder / "cluster.secret"

    def shipped(self, environment):
        """Returns the shipped variables that name the secret, for the test's directory."""
        return {key: str(self.secret) for key, value in environment.items() if value.endswith("/cluster.secret")}

    def apply_manifests(self, node):
        node.variables |= self.shipped(PodTemplate().environment("clusterkit-0")) | IN_A_POD

    def create_secret(self):
        self.assertEqual(run("clusterkit", "new", "secret", self.secret).returncode, 0)

    def cli(self, node, *words):
        return run("clusterkit", "--address", node.address, *words)

    def restart(self, *nodes):
        for node in nodes:
            node.kill()
        for node in nodes:
            node.spawn("entrypoint")
        for node in nodes:
            node.await_ready()
            self.await_write(node)

    def await_write(self, node):
        eventually(lambda: self.cli(node, "kv", "put", "greeting", "hello").returncode == 0, what="it accepts writes")

    def cluster_without_secret(self):
        nodes = [self.node(number) for number in (1, 2, 3)]
        for node in nodes:
            node.variables |= {"CLUSTERKIT_HTTP_ADVERTISE": node.address,
                               "JOIN_ADDR": ",".join(one.address for one in nodes)}
        self.restart(*nodes)
        return nodes

    def single_node_with_manifests(self, **settings):
        node = self.node(cluster_replication_factor=1, **settings)
        node.variables["CLUSTERKIT_HTTP_ADVERTISE"] = node.address
        node.spawn("entrypoint")
        node.await_ready()
        node.stop()
        self.apply_manifests(node)
        return node

    def expect_refusal(self, node):
        node.kill()
        for options in ["--check-config"], []:
            refused = run("entrypoint", *options, environment=node.variables)
            self.assertEqual(refused.returncode, 2, refused.stderr)
            self.assertIn(f"run: {CREATE_SECRET}\n", refused.stderr)
            self.assertIn(f"run: clusterkit new secret {self.secret}\n", refused.stderr)

    def expect_encryption(self, nodes):
        for node in nodes:
            self.assertTrue((node.data / "transport.key").exists())
        outsider = self.node(4, cluster_seeds=nodes[0].address)
        outsider.spawn()
        eventually(lambda: "this cluster has a secret" in outsider.log.read_text(), what="a join is refused")

    def test_a_new_node_does_not_start_without_the_secret(self):
        node = self.node()
        self.apply_manifests(node)
        self.expect_refusal(node)
        self.assertFalse(node.data.exists())

    def test_a_node_that_has_only_waited_for_its_seeds_does_not_start_without_the_secret(self):
        node = self.node(cluster_seeds=self.node(2).address)
        node.spawn()
        eventually(lambda: node.passes("/livez") and (node.data / "folder.json").exists(), what="it waits")
        self.apply_manifests(node)
        self.expect_refusal(node)

    def test_a_node_with_the_memory_store_does_not_bootstrap_again_without_the_secret(self):
        self.expect_refusal(self.single_node_with_manifests(plugins_store="memory"))

    def test_a_rolling_update_needs_no_secret_and_a_later_one_adopts_it(self):
        nodes = self.cluster_without_secret()
        for node in nodes:
            self.apply_manifests(node)
            self.restart(node)
            self.assertRegex(node.log.read_text(), f"config_warning.*{WARNING}.*clusterkit new secret")
        checked = run("entrypoint", "--check-config", environment=nodes[0].variables)
        self.assertEqual(checked.returncode, 0, checked.stderr)
        self.assertIn(WARNING, checked.stderr)
        self.assertEqual(self.cli(nodes[0], "reload").returncode, 0)

        self.create_secret()
        for node in nodes:
            self.restart(node)
        self.expect_encryption(nodes)
        self.secret.unlink()
        self.expect_refusal(nodes[0])

    def test_a_secret_from_a_reload_cannot_be_lost_either(self):
        node = self.single_node_with_manifests()
        self.restart(node)
        self.create_secret()
        self.assertEqual(self.cli(node, "reload").returncode, 0)
        self.secret.unlink()
        self.assertIn("does not exist", self.cli(node, "reload").stderr)
        self.expect_refusal(node)

    def test_a_secret_beside_the_tls_transport_cannot_be_lost_either(self):
        self.create_secret()
        node = self.single_node_with_manifests(**self.tls_settings(), plugins_transport="tls",
                                               cluster_secret_file=self.secret)
        del node.variables["CLUSTERKIT_CLUSTER_SECRET_FILE"]
        self.secret.unlink()
        self.expect_refusal(node)

    def test_compose_generates_one_secret_and_a_running_cluster_adopts_it_at_once(self):
        nodes, services = self.cluster_without_secret(), compose_nodes()
        secrets = set()
        for node, service in zip(nodes, services.values()):
            subprocess.run(secret_service(service)["command"], cwd=self.folder, env=ENVIRONMENT, check=True,
                           stdout=subprocess.DEVNULL)
            secrets.add(self.secret.read_text())
            node.variables |= self.shipped(service["environment"])
        self.assertEqual(len(secrets), 1)
        self.restart(*nodes)
        self.expect_encryption(nodes)
