"""Consul's own command, at a node."""

import json
import pathlib
import unittest

import tools
from cluster import Cluster, eventually


@tools.needs(tools.CONSUL)
class ConsulCommand(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)

    def at(self, node):
        return {"CONSUL_HTTP_ADDR": f"127.0.0.1:{self.cluster.consul[node]}"}

    def consul(self, *arguments, node=1, code=0):
        return tools.run(self.cluster, tools.CONSUL, *arguments, code=code, **self.at(node))

    def column(self, number, *arguments):
        """By the first column of the table that it prints."""
        return {row[0]: row[number] for row in map(str.split, self.consul(*arguments).splitlines()[1:]) if row}

    def lines_of(self, name):
        return pathlib.Path(self.cluster.folder, name).read_text().split()

    def test_shows_the_cluster_and_a_dead_node(self):
        self.cluster.lead(3)
        self.assertRegex(self.consul("info", node=3), r"(?s)leader = true.*state = Leader.*members = 3")
        self.assertEqual(self.column(3, "operator", "raft", "list-peers"),
                         {"node-1": "follower", "node-2": "follower", "node-3": "leader"})
        self.assertRegex(self.consul("members"), r"node-1 +127.0.0.1:\d+ +alive +server +1.8.0 +2 +dc1")
        self.assertEqual(self.consul("catalog", "datacenters"), "dc1\n")
        self.assertEqual(list(self.column(2, "catalog", "nodes")), ["node-1", "node-2", "node-3"])
        eventually(lambda: set(self.column(4, "operator", "raft", "list-peers").values()) == {"true"}, what="all vote")
        self.cluster.kill(3)
        eventually(lambda: self.column(2, "members") == {"node-1": "alive", "node-2": "alive", "node-3": "failed"})

    def test_keeps_keys(self):
        self.consul("kv", "put", "-flags=7", "app/name", "shop")
        self.consul("kv", "put", "-cas", "-modify-index=1", "app/name", "other", code=1)
        self.assertEqual(self.consul("kv", "get", "app/name", node=2), "shop\n")
        exported = self.cluster.write("keys.json", self.consul("kv", "export", "app"))
        self.consul("kv", "delete", "-recurse", "app")
        self.assertIn("No key exists", self.consul("kv", "get", "app/name", code=1))
        self.consul("kv", "import", "@" + exported)
        self.assertRegex(self.consul("kv", "get", "-detailed", "app/name"), r"(?s)Flags +7.*Value +shop")

    def test_registers_a_service_and_takes_it_into_maintenance(self):
        service = {"name": "web", "port": 80, "tags": ["eu"], "enable_tag_override": True,
                   "tagged_addresses": {"wan": {"address": "127.0.0.2", "port": 81}},
                   "check": {"ttl": "1h", "status": "passing"}}
        self.consul("services", "register", self.cluster.write("web.json", json.dumps({"service": service})))
        self.consul("services", "register", "-name=db", "-port=5432", "-meta=role=primary")
        self.assertEqual(self.consul("catalog", "services", "-tags", node=2).split(), ["consul", "db", "web", "eu"])
        [instance] = self.cluster.ask("health/service/web?passing")
        self.assertEqual(instance["Service"]["TaggedAddresses"], {"wan": {"Address": "127.0.0.2", "Port": 81}})
        self.consul("maint", "-enable", "-service=web", "-reason=upgrade")
        self.assertRegex(self.consul("maint"), r"ID: +web\s+Reason: upgrade")
        self.assertEqual(json.loads(self.consul("watch", "-type=service", "-service=web", "-passingonly=true")), [])
        self.consul("maint", "-disable", "-service=web")
        self.consul("services", "deregister", "-id=db")
        self.assertEqual(self.consul("catalog", "services").split(), ["consul", "web"])

    def test_a_watch_hears_of_changes_only(self):
        self.consul("kv", "put", "flag", "1")
        handler = "grep -o '\"Value\":\"[^\"]*' | cut -d '\"' -f 4 >>seen"
        tools.start(self.cluster, "watch", tools.CONSUL, "watch", "-type=key", "-key=flag", handler, **self.at(2))
        eventually(lambda: self.lines_of("seen") == ["MQ=="])
        self.consul("kv", "put", "flag", "1")
        self.consul("kv", "put", "flag", "2")
        eventually(lambda: self.lines_of("seen") == ["MQ==", "Mg=="])

    def test_a_lock_has_one_holder(self):
        job = "echo ann >>turns; until [ -e enough ]; do sleep 0.1; done; echo ann >>turns"
        tools.start(self.cluster, "ann", tools.CONSUL, "lock", "job", job, **self.at(1))
        eventually(lambda: self.lines_of("turns") == ["ann"])
        self.consul("lock", "-timeout=200ms", "job", "echo early >>turns", node=2, code=1)
        tools.start(self.cluster, "bob", tools.CONSUL, "lock", "job", "echo bob >>turns", **self.at(2))
        self.cluster.write("enough", "")
        eventually(lambda: self.lines_of("turns") == ["ann", "ann", "bob"], 40)
        self.assertIn("shared", self.consul("lock", "-n=2", "pool", "echo shared"))


if __name__ == "__main__":
    unittest.main()
