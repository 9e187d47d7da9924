"""OpenTofu keeps its state in the cluster, and locks it. Its own resource terraform_data needs no provider."""

import json
import os
import unittest

import tools
from cluster import Cluster, eventually

CONFIG = """
terraform {
  backend "consul" {
    path = "states/shop"
  }
}
variable "hold" { default = "" }
resource "terraform_data" "large" { triggers_replace = file("large.txt") }
resource "terraform_data" "slow" {
  triggers_replace = var.hold
  provisioner "local-exec" {
    command = var.hold == "" ? "true" : "touch holding; until [ -e enough ]; do sleep 0.1; done"
  }
}
"""
APPLY = ["apply", "-auto-approve", "-no-color"]


@tools.needs(tools.TOFU)
class OpenTofu(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)
        self.cluster.write("main.tf", CONFIG)
        self.cluster.write("large.txt", "")
        self.tofu("init")

    def at(self, node):
        return {"CONSUL_HTTP_ADDR": f"127.0.0.1:{self.cluster.consul[node]}"}

    def tofu(self, *arguments, node=1, code=0):
        return tools.run(self.cluster, tools.TOFU, *arguments, code=code, **self.at(node))

    def save(self, size):
        """Another node has it afterwards."""
        text = os.urandom(size // 2).hex()
        self.cluster.write("large.txt", text)
        self.tofu(*APPLY)
        resources = {one["name"]: one for one in json.loads(self.tofu("state", "pull", node=2))["resources"]}
        self.assertTrue(resources["large"]["instances"][0]["attributes"]["triggers_replace"]["value"] == text, size)

    def test_a_state_of_any_size_is_saved(self):
        self.cluster.lead(3)
        self.save(1000)
        self.save(600_000)
        self.cluster.kill(3)
        eventually(lambda: self.cluster.ask("kv/?keys"), what="a new leader")
        self.save(2_000_000)
        self.assertGreater(len(self.cluster.ask("kv/states/shop/?keys")), 3, "in pieces")

    def test_only_one_applies_at_a_time(self):
        first = tools.start(self.cluster, "tofu", tools.TOFU, *APPLY, "-var=hold=yes", **self.at(1))
        eventually(lambda: os.path.exists(f"{self.cluster.folder}/holding"), 60)
        self.assertIn("Error acquiring the state lock", self.tofu(*APPLY, node=2, code=1))
        self.cluster.write("enough", "")
        self.assertEqual(first.process.wait(60), 0)
        self.assertIn("Apply complete", self.tofu(*APPLY, "-lock-timeout=30s", node=2))


if __name__ == "__main__":
    unittest.main()
