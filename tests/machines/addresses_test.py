"""A node finds its machine's own address, serves every entry of its `listen` lists, and warns of addresses that other
machines cannot use."""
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

    def selected(self, machine: Machine, selector: str) -> str:
        printed = machine.run(f"clusterkitd --set node.id=a --set http.listen=:1 --print-config "
                              f"--set 'node.zone=${{system.address.{selector}}}'")
        return printed.split("node.zone = ")[1].split()[0]

    def test_a_new_node_selects_the_machines_own_address(self) -> None:
        machine = self.machine("server-1", "10.0.0.1")
        machine.run("ip link add vrrp.1 link eth0 type macvlan && ip link set vrrp.1 up")
        own, lease = "10.0.0.1/24 dev eth0", "valid_lft 900 preferred_lft 900"
        cases = [[own, f"10.0.0.99/{prefix} dev {device}"]
                 for prefix in (16, 24, 25, 32) for device in ("eth0", "vrrp.1", "lo")]
        cases += [[early, own] for early in ("10.0.0.99/32 dev eth0", "10.0.0.99/32 dev vrrp.1", "10.0.0.99/24 dev lo")]
        cases += [["10.0.0.1/32 dev eth0"], ["10.0.0.1/32 dev eth0", "10.0.0.99/32 dev eth0"],
                  ["10.0.0.99/32 dev eth0", f"10.0.0.1/32 dev eth0 {lease}"],
                  [f"{own} label eth0lan"], [f"{own} label eth0:1"], ["10.0.0.1 peer 10.0.0.2 dev eth0"]]
        own = "fd00::1/64 dev eth0 nodad"
        cases += [[own, f"fd00::99/{prefix} dev eth0 nodad"] for prefix in (64, 128)]
        cases += [["fd00::99/64 dev eth0 nodad preferred_lft 0", own], [f"{own} mngtmpaddr {lease}"],
                  [f"fd00::1/128 dev eth0 nodad {lease}", "fd00::99/64 dev eth0 nodad"]]
        machine.run("echo 2 > /proc/sys/net/ipv6/conf/eth0/use_tempaddr")
        for added in cases:
            machine.run("for device in eth0 vrrp.1 lo; do ip address flush dev $device scope global; done"
                        + "".join(f" && ip address add {one}" for one in added))
            subnet, expected = ("fd00::/64", "fd00::1") if "::" in added[0] else ("10.0.0.0/24", "10.0.0.1")
            self.assertEqual(self.selected(machine, subnet), expected, added)

    def test_skips_an_address_that_another_machine_has(self) -> None:
        self.machine("other", "fd00::99")
        machine = self.machine("server-1", "10.0.0.1")
        machine.run("ip address add fd00::99/64 dev eth0")
        self.eventually("the duplicate is found", lambda: "dadfailed" in machine.run("ip address"))
        machine.add_address("fd00::1")
        self.assertEqual(self.selected(machine, "fd00::/64"), "fd00::1")

    def test_a_member_keeps_its_address_beside_an_older_virtual_ip(self) -> None:
        server = self.started(FILE)
        server.run("ip -4 address flush dev eth0")
        for address in "10.0.0.99", "10.0.0.1":
            server.add_address(address)
        self.assertEqual(self.selected(server, "eth0"), "10.0.0.99")
        self.assertEqual(server.json("clusterkit --json reload")["restart"], [])
        self.assertIn("http.advertise = 10.0.0.1:8080 ", server.run(f"{DAEMON} --print-config"))

    def test_a_members_machine_is_trusted_at_its_virtual_ip_until_that_moves(self) -> None:
        members = [self.machine(f"server-{number}", f"fd00::{number}") for number in (1, 2, 3)]
        first, other = members[0], self.machine("other", "fd00::4")
        first.add_address("fd00::99")
        self.assertIn("src fd00::99", first.run("ip route get fd00::2"))
        seeds = "[cluster]\nseeds = [fd00::1]:8080, [fd00::2]:8080, [fd00::3]:8080"
        for machine in members:
            machine.write(CONFIG, FILE.replace("eth0", "fd00::/64").replace("[cluster]", seeds))
            machine.start(DAEMON, "node")
        put = "curl -s -o /dev/null -w '%{http_code}' -X PUT -d v '[fd00::2]:8080/v1/kv/k'"
        self.eventually("the virtual IP is trusted", lambda: first.run(put) == "200")

        first.run("ip address delete fd00::99/64 dev eth0")
        other.add_address("fd00::99")
        members[1].run("ip neighbour flush dev eth0")
        self.eventually("the trust ends", lambda: other.run(f"{put} --interface fd00::99") == "401")
        self.assertNotIn("source_addresses", members[1].run("cat /var/log/node.log"))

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
