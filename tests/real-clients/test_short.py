"""python-consul and dig, while the leader is killed."""

import subprocess
import unittest

import consul
from cluster import Cluster, ask, eventually


class ShortStory(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = Cluster()
        cls.addClassCleanup(cls.cluster.close)

    def client(self, node):
        return consul.Consul(port=self.cluster.consul[node])

    def dig(self, name, kind, *options, node=1):
        # Without a cookie a repeated question has the same bytes, as those of HAProxy have.
        server = ["@127.0.0.1", "-p", str(self.cluster.dns[node])]
        command = ["dig", *server, "+short", "+tries=1", "+nocookie", *options, name, kind]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.split("\n")[:-1]

    def test_a_lock_and_a_service_outlive_the_leader(self):
        ann, bob = self.client(1), self.client(2)
        session = ann.session.create("ann", ttl=10, lock_delay=0)
        self.assertTrue(ann.kv.put("jobs/backup", "ann", acquire=session))
        self.assertFalse(bob.kv.put("jobs/backup", "bob", acquire=bob.session.create("bob")))
        bob.agent.service.register("web", service_id="web-2", port=8082, tags=["eu"])
        ann.agent.service.register("web", service_id="web-1", port=8081, check=consul.Check.ttl("30s"))
        eventually(lambda: self.dig("web.service.consul", "SRV", node=3) == ["1 1 8082 node-2.node.dc1.consul."])
        ann.agent.check.ttl_pass("service:web-1")
        eventually(lambda: len(self.dig("web.service.consul", "SRV", node=3)) == 2)
        self.assertEqual(len(self.dig("web.service.consul", "SRV", "+tcp", node=3)), 2)
        self.assertEqual(self.dig("eu.web.service.consul", "A", node=3), ["127.0.0.1"])

        ann.agent.service.maintenance("web-1", True)
        self.assertFalse(ann.agent.check.ttl_pass("_service_maintenance:web-1"), "no report ends a maintenance")
        ask(f"http://127.0.0.1:{self.cluster.http[1]}/v1/services/web/web-1/pass", "POST")
        self.assertEqual(len(self.dig("web.service.consul", "SRV")), 1)
        ann.agent.service.maintenance("web-1", False)

        self.cluster.lead(3)
        index, _ = bob.kv.get("jobs/backup")
        self.cluster.kill(3)
        self.assertTrue(eventually(lambda: ann.session.renew(session), what="a new leader renews the session"))
        _, entry = bob.kv.get("jobs/backup")
        self.assertEqual(entry["Session"], session)
        ann.session.destroy(session)
        _, entry = bob.kv.get("jobs/backup", index=index, wait="10s")
        self.assertNotIn("Session", entry)
        self.assertEqual(len(self.dig("_web._tcp.service.consul", "SRV", node=2)), 2)


if __name__ == "__main__":
    unittest.main()
