"""A node serves every entry of its `listen` lists, and warns of addresses that other machines cannot use."""
import unittest

from network import Machine, NetworkTest

CONFIG = "/etc/clusterkit/clusterkit.ini"
FILE = """
[node]
id = ${system.nodeName}
data_dir = /var/lib/clusterkit
[cluster]
replication_factor = 1
[http]
listen = :8080, ${system.address.eth0}:8080
"""
DAEMON = f"clusterkitd --config {CONFIG}"


class Addresses(NetworkTest):
    def started(self, config: str, **variables: str) -> Machine:
        machine = self.machine("server-1", "10.0.0.1", "fd00::1")
        machine.write(CONFIG, config)
        machine.start(DAEMON, "node", **variables)
        self.succeeds(machine, "clusterkit wait")
        return machine

    def test_serves_all_entries_of_the_three_lists(self) -> None:
        entries = "listen = 127.0.0.1:{0}, [${{system.address.fd00::/64}}]:{0}, 10.0.0.1:{0}\n"
        server = self.started(f"{FILE}[consul]\n{entries.format(8500)}[dns]\n{entries.format(8600)}")
        other = self.machine("other", "10.0.0.2", "fd00::2")
        server.run("clusterkit service register web --port 7000")
        self.assertIn('"10.0.0.1:8080"', other.run("curl -sf 10.0.0.1:8080/nodes"))
        for machine, host in (server, "127.0.0.1"), (other, "10.0.0.1"), (other, "fd00::1"):
            url = f"http://[{host}]" if ":" in host else f"http://{host}"
            self.assertIn("web", self.succeeds(machine, f"curl -sf {url}:8500/v1/catalog/services"))
            for protocol in "+notcp", "+tcp":
                answer = self.succeeds(machine, f"dig {protocol} +short @{host} -p 8600 web.service.consul")
                self.assertEqual(answer, "10.0.0.1\n")
        self.assertNotIn("loopback", server.run("clusterkit check; cat /var/log/node.log"))

    def test_warns_without_changing_an_exit_code(self) -> None:
        traps = "advertise = server-1:8080\n[dns]\nlisten = :8600\n[store.sqlite]\nqueue_limit = 64MiB\n"
        overruled = {"CLUSTERKIT_STORE_QUEUE_LIMIT": "8MiB"}
        config = FILE.replace(":8080, ${system.address.eth0}:8080", "0.0.0.0:8080") + traps
        server = self.started(config, **overruled)
        checked = server.run(f"{DAEMON} --check-config 2>&1", **overruled)
        for text in "loopback address 127.0.1.1", "set CLUSTERKIT_STORE_SQLITE_QUEUE_LIMIT instead":
            self.assertIn(text, checked)
            server.run(f"grep 'config_warning.*{text}' /var/log/node.log")

        server.run("""curl -sf -X PUT 127.0.0.1:8080/v1/services/web/web -d '{"address": "127.0.0.1"}'""")
        for text in "dns.recursors", "loopback address for the service instance web":
            self.eventually(text, lambda: text in server.run("clusterkit check"))
        server.run("grep dns_without_recursors /var/log/node.log; grep service_on_loopback /var/log/node.log")
        server.run("curl -sf -X DELETE 127.0.0.1:8080/v1/services/web/web")
        self.eventually("the warning ends", lambda: "loopback" not in server.run("clusterkit check"))

    def test_a_variable_sets_a_key_of_the_plugins_own_section(self) -> None:
        own = {"CLUSTERKIT_STORE_SQLITE_QUEUE_LIMIT": "8MiB"}
        server = self.started(FILE, **own)
        self.assertIn("store.queue_limit = 8MiB", server.run(f"{DAEMON} --print-config", **own))
        self.assertEqual(server.json("clusterkit --json reload")["restart"], [])


if __name__ == "__main__":
    unittest.main()
