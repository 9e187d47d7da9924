"""glibc finds services through dnsmasq, also those whose addresses are host names."""

import os
import subprocess
import sys
import unittest

from cluster import Cluster, eventually

OWN_NETWORK = "IN_OWN_NETWORK"
DNSMASQ = ["/usr/sbin/dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
           "--bind-interfaces"]


class Dnsmasq(unittest.TestCase):
    def test_glibc_finds_services_with_host_names(self):
        if OWN_NETWORK in os.environ:
            return self.story()
        # glibc asks only port 53 of the servers in /etc/resolv.conf, so the story needs its own network and mounts.
        unshare = ["unshare", "--mount", "--net", *([] if os.geteuid() == 0 else ["--map-root-user"])]
        if subprocess.run([*unshare, "true"], check=False).returncode != 0:
            self.skipTest("this user may make no namespaces")
        subprocess.run([*unshare, sys.executable, __file__], check=True, env={**os.environ, OWN_NETWORK: "1"})

    @staticmethod
    def addresses(name):
        """In the order that a program would try them."""
        lines = subprocess.run(["getent", "ahosts", name], check=False, capture_output=True, text=True).stdout
        return [line.split()[0] for line in lines.splitlines() if "STREAM" in line]

    def story(self):
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        os.environ["CLUSTERKIT_DNS_RECURSORS"] = "127.0.0.1"
        cluster = Cluster()
        self.addCleanup(cluster.close)
        resolv_conf = cluster.write("resolv.conf", "nameserver 127.0.0.1\n")
        subprocess.run(["mount", "--bind", resolv_conf, "/etc/resolv.conf"], check=True)
        cluster.run("outside", *DNSMASQ, "--listen-address=127.0.0.1", "--port=5300", "--local=/example.test/",
                    "--host-record=a.example.test,192.0.2.1,2001:db8::1", "--host-record=b.example.test,192.0.2.2",
                    "--cname=db.example.test,a.example.test")
        cluster.run("dnsmasq", *DNSMASQ, "--listen-address=127.0.0.1", "--server=127.0.0.1#5300",
                    f"--server=/consul/127.0.0.1#{cluster.dns[1]}")
        eventually(lambda: self.addresses("b.example.test") == ["192.0.2.2"], what="both dnsmasq answer")

        services = {
            "db": (["db.example.test"], {"192.0.2.1", "2001:db8::1"}),
            "chain": (["db.service.consul"], {"192.0.2.1", "2001:db8::1"}),
            "inside": (["node-2.node.consul"], {"127.0.0.1"}),
            "mixed": (["a.example.test", "b.example.test", "192.0.2.3"],
                      {"192.0.2.1", "2001:db8::1", "192.0.2.2", "192.0.2.3"}),
            "gone": (["gone.example.test"], set()),
            "many": ([f"192.0.2.{number}" for number in range(100)], {f"192.0.2.{number}" for number in range(100)}),
        }
        for name, (hosts, wanted) in services.items():
            for number, host in enumerate(hosts):
                cluster.register(name, f"{name}-{number}", 80, Address=host)
            self.assertEqual(set(self.addresses(f"{name}.service.consul")), wanted, name)
        self.assertGreater(len({self.addresses("many.service.consul")[0] for _ in range(10)}), 1)

        cluster.ask("query", "POST", {"Name": "database", "Service": {"Service": "db"}})
        self.assertIn("192.0.2.1", self.addresses("database.query.consul"))
        dig = ["dig", "@127.0.0.1", "-p", str(cluster.dns[1]), "b.example.test"]
        self.assertIn("REFUSED", subprocess.run(dig, check=True, capture_output=True, text=True).stdout)


if __name__ == "__main__":
    unittest.main()
