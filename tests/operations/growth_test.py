"""Grows and shrinks a cluster whose application copies in a partition_change handler, as the Go library shows it."""
import sys
import unittest
from pathlib import Path
from urllib.request import Request, urlopen

from operated_cluster import BUILD, OperatedCluster, name
from nodes import eventually, free_port

# A busy machine must not look like a failure, because the store clears its data at a rejoin.
PATIENT = {"health.timeout": "10s", "consensus.election_timeout": "3s"}
KEYS = [f"key-{number}" for number in range(200)]


def ask_store(node, method, key=""):
    request = Request(f"http://{node.settings['service.kv.address']}/{key}", method=method)
    with urlopen(request, timeout=60) as response:
        return set(response.read().decode().split())


class StoreCluster(OperatedCluster):
    def __init__(self, embedded):
        super().__init__(PATIENT)
        self.embedded = embedded

    def machine(self):
        node, port = super().machine(), free_port()
        node.settings["service.kv.address"] = f"127.0.0.1:{port}"
        if self.embedded:
            node.command = [BUILD / "tests/embedded_kv"]
        else:
            sink = {"plugin": "script", "mode": "stream", "command": sys.executable, "directory": self.folder,
                    "args": f"{Path(__file__).resolve().with_name('script_kv.py')},{port}", "timeout": "2m"}
            node.settings |= {f"sink.kv.{key}": str(value) for key, value in sink.items()}
        return node

    def await_copies(self):
        def is_quiet():
            if self.get(self.nodes[0], "/v1/rebalance")["state"] != "idle" or not self.is_settled():
                return False
            leader = self.leader()
            plan = self.get(leader, "/v1/rebalance?dry_run=true")["moves"]
            newest = self.get(leader, "/v1/sinks")["sinks"][0]["newest"]
            return (all(set(move["from"]) == set(move["to"]) for move in plan)
                    and all(self.get(node, "/v1/sinks")["sinks"][0]["delivered"] >= newest for node in self.nodes))
        eventually(is_quiet, timeout=300, what="all copies are made", ignoring=KeyError)

    def missing_keys(self):
        """Returns each owner with a key that it lacks."""
        stored = {name(node): ask_store(node, "GET") for node in self.nodes}
        found = {key: self.get(self.nodes[0], f"/v1/lookup?key={key}")["keys"][0] for key in KEYS}
        owners = [(node["id"], key) for key in KEYS for node in (found[key]["primary"], *found[key]["replicas"])]
        assert len(owners) == 3 * len(KEYS)
        return [(node, key) for node, key in owners if key not in stored[node]]

    def await_output(self, text, *words):
        eventually(lambda: text in self.cli("--json", *words).stdout, what=f"{words} says '{text}'")

    def has_copies(self, node):
        return self.get(node, "/partitions/stats")["partitions_per_node"].get(name(node))

    def kill_drained(self):
        left = {each["id"] for each in self.get(self.nodes[-1], "/v1/nodes")["nodes"] if each["status"] == "left"}
        self.lose(*(node for node in self.nodes if name(node) in left))


class Growth(unittest.TestCase):
    def grow_and_drain(self, cluster, sink):
        for _ in range(3):
            cluster.add()
        cluster.await_copies()
        for node in cluster.nodes:
            for key in KEYS:
                ask_store(node, "PUT", key)

        # The leader changes while the fifth node waits for the copies of the fourth.
        (cluster.folder / "blocked").touch()
        fourth = cluster.add()
        eventually(lambda: cluster.has_copies(fourth), ignoring=KeyError)
        cluster.add()
        cluster.await_output(f'"{sink}"', "rebalance", "show")
        eventually(lambda: cluster.cli("transfer").returncode == 0, what="another node leads")
        cluster.await_output(f"waits for the hook sink {sink} on n", "explain", "n5")
        (cluster.folder / "blocked").unlink()
        for _ in range(5):
            cluster.add()
        cluster.await_copies()
        self.assertEqual(cluster.missing_keys(), [])

        # The leader is among these nodes. Each is killed as soon as it is reported as drained.
        for node in cluster.nodes[:7]:
            eventually(lambda: cluster.cli("drain", name(node)).returncode == 0, what=f"the drain of {name(node)}")
        eventually(lambda: cluster.kill_drained() or len(cluster.nodes) == 3, timeout=300, ignoring=KeyError)
        cluster.await_copies()
        self.assertEqual(cluster.missing_keys(), [])

    def test_every_owner_has_every_key_with_embedded_nodes(self):
        with StoreCluster(embedded=True) as cluster:
            self.grow_and_drain(cluster, "(callbacks)")

    def test_every_owner_has_every_key_with_a_script_hook(self):
        with StoreCluster(embedded=False) as cluster:
            self.grow_and_drain(cluster, "kv")


if __name__ == "__main__":
    unittest.main()
