"""Two Vault servers keep their data in the cluster, elect one of them by its lock, and register themselves."""

import json
import unittest
import urllib.request

import tools
from cluster import Cluster, ask, eventually, free_ports


@tools.needs(tools.VAULT)
class Vault(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)
        self.ports, self.servers, self.token = {}, {}, ""

    def start(self, number):
        port, cluster_port = free_ports(2)
        consul = {"address": f"127.0.0.1:{self.cluster.consul[number]}"}
        config = {
            "storage": {"consul": {**consul, "session_ttl": "10s", "lock_wait_time": "1s"}},
            "service_registration": {"consul": {**consul, "check_timeout": "1s"}},
            "listener": {"tcp": {"address": f"127.0.0.1:{port}", "cluster_address": f"127.0.0.1:{cluster_port}",
                                 "tls_disable": True}},
            "api_addr": f"http://127.0.0.1:{port}",
            "cluster_addr": f"https://127.0.0.1:{cluster_port}",
            "telemetry": {"prometheus_retention_time": "0s"},
            "disable_mlock": True,
        }
        path = self.cluster.write(f"vault-{number}.json", json.dumps(config))
        self.ports[number] = port
        self.servers[number] = tools.start(self.cluster, f"vault-{number}", tools.VAULT, "server", "-config", path)
        eventually(lambda: ask(f"http://127.0.0.1:{port}/v1/sys/seal-status"), 120, f"Vault {number} answers")

    def vault(self, number, path, body=None):
        data = None if body is None else json.dumps(body).encode()
        url = f"http://127.0.0.1:{self.ports[number]}/v1/{path}"
        request = urllib.request.Request(url, data, {"X-Vault-Token": self.token})
        with urllib.request.urlopen(request, timeout=60) as response:
            return json.loads(response.read() or "null")

    def active(self):
        """Ports by the catalog."""
        return [one["Service"]["Port"] for one in self.cluster.ask("health/service/vault?tag=active&passing")]

    def test_the_standby_takes_over_with_all_secrets(self):
        self.cluster.lead(3)
        self.start(1)
        self.start(2)
        keys = self.vault(1, "sys/init", {"secret_shares": 1, "secret_threshold": 1})
        self.token = keys["root_token"]
        self.vault(1, "sys/unseal", {"key": keys["keys"][0]})
        eventually(lambda: self.active() == [self.ports[1]], 60, "the first one is active")
        self.vault(2, "sys/unseal", {"key": keys["keys"][0]})
        self.vault(1, "sys/mounts/secret", {"type": "kv"})
        self.vault(1, "secret/db", {"password": "one"})

        self.cluster.kill(3)
        eventually(lambda: self.vault(1, "secret/mail", {"password": "two"}) or True, 90, "a write after the election")
        [active] = eventually(lambda: [one for one in self.ports if self.vault(one, "sys/leader")["is_self"]], 90)
        standby = 3 - active
        self.servers[active].kill()
        # Its session lives for 20 s, and the lock delay is 15 s.
        eventually(lambda: self.active() == [self.ports[standby]], 120, "the standby has taken over")
        self.assertEqual(eventually(lambda: self.vault(standby, "secret/db"))["data"], {"password": "one"})
        self.assertEqual(self.vault(standby, "secret/mail")["data"], {"password": "two"})


if __name__ == "__main__":
    unittest.main()
