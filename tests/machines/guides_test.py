"""Follows the install guide and the sharding guide on separate machines. `isolate` runs this."""
from __future__ import annotations

import re
import shutil
import sys
import unittest
from collections.abc import Iterator
from contextlib import contextmanager

from network import PATH, SOURCE, Machine, NetworkTest, power_off


def section(page: str, heading: str) -> str:
    return (SOURCE / page).read_text().split(f"# {heading}\n")[1].split("\n#")[0]


def block(text: str, language: str) -> str:
    return text.split(f"```{language}\n")[1].split("```")[0]


def commands_of_step(text: str, number: int) -> list[str]:
    [step] = re.findall(rf"^{number}\. .*(?:\n .*)*", text, re.M)
    return re.findall(r"`((?:systemctl|clusterkit) [^`]+)`", step)


CLUSTER = section("docs/operate/install.md", "A cluster of three machines")
APPLICATION_HOSTS = section("docs/operate/install.md", "Application hosts")
SHARDING = section("docs/develop/shard.md", "Set up the cluster")
NGINX_RECIPE = block(section("examples/hooks/README.md", "nginx upstream"), "ini")
STARTER = (SOURCE / "config/starter.ini").read_text()
DROP_IN = (SOURCE / "packaging/debian/sharded-server.conf").read_text()

CONFIG = "/etc/clusterkit/clusterkit.ini"
SECRET = "/etc/clusterkit/cluster.secret"
DROP_INS = "/etc/systemd/system/clusterkit.service.d"
# After a node was down, `check` would otherwise fail for a minute, until the primaries are even.
QUICK_REBALANCE = "Environment=CLUSTERKIT_REBALANCE_EVEN_AFTER=1s\n"
# The copy hook starts several programs for each partition.
FEW_PARTITIONS = "Environment=CLUSTERKIT_CLUSTER_PARTITION_COUNT=3\n"
SERVERS = ["server-1", "server-2", "server-3"]
NGINX = """
pid /var/lib/nginx/pid;
error_log /var/log/nginx.log;
events {{}}
http {{
  access_log off;
  {}
}}
"""
PROXY = "include /etc/nginx/conf.d/*.conf; server { listen 80; location / { proxy_pass http://web; } }"
WEB_SERVER = 'server { listen [::]:7000 ipv6only=off; return 200 "$hostname $server_addr"; }'


def share_secret(machines: list[Machine]) -> None:
    """Runs the install guide's command on the first machine, and copies the secret to the others."""
    machines[0].run(block(CLUSTER, "bash"))
    for machine in machines[1:]:
        machine.path(SECRET).parent.mkdir(exist_ok=True)
        shutil.copy(machines[0].path(SECRET), machine.path(SECRET))


def reconfigure(machine: Machine, config: str) -> None:
    machine.write(CONFIG, config)
    machine.run("clusterkit reload")


@contextmanager
def appended(machines: list[Machine], text: str) -> Iterator[None]:
    """Adds the text to the machines' configuration until the block ends."""
    configs = {machine: machine.path(CONFIG).read_text() for machine in machines}
    for machine, config in configs.items():
        reconfigure(machine, config + text)
    yield
    for machine, config in configs.items():
        reconfigure(machine, config)


class Guides(NetworkTest):
    """A subclass chooses the address family."""

    def address(self, number: int) -> str:
        raise NotImplementedError

    def adapted(self, config: str) -> str:
        """Returns a file of the manual for this network. The result is the same for all machines."""
        raise NotImplementedError

    def endpoint(self, number: int, port: int) -> str:
        address = self.address(number)
        return f"[{address}]:{port}" if ":" in address else f"{address}:{port}"

    def machines_named(self, names: list[str]) -> list[Machine]:
        machines = [self.machine(name, self.address(number)) for number, name in enumerate(names, 1)]
        for machine in machines:
            machine.write(f"{DROP_INS}/rebalance.conf", QUICK_REBALANCE)
        return machines

    def start_nginx(self, machine: Machine, server: str) -> None:
        machine.write("/etc/nginx/nginx.conf", NGINX.format(server))
        machine.run("mkdir /var/lib/nginx /var/log/nginx && nginx")

    def nodes(self, machine: Machine) -> list[dict]:
        return machine.json("clusterkit --json nodes")["nodes"]

    def voters(self, machine: Machine) -> list[str]:
        return sorted(node["id"] for node in self.nodes(machine) if node["role"] in ("leader", "voter"))

    def await_members(self, machines: list[Machine]) -> None:
        expected = {machine.name: (self.endpoint(number, 8080), "active") for number, machine in enumerate(machines, 1)}
        self.eventually("all nodes are active at their addresses", lambda: expected == {
            node["id"]: (node["ip"], node["status"]) for node in self.nodes(machines[0])})

    def install(self, servers: list[Machine], hosts: list[Machine]) -> None:
        machines = servers + hosts
        # A freshly installed node has a cluster of its own.
        for machine in machines:
            machine.write(CONFIG, STARTER)
            machine.run("systemctl start clusterkit")
        for machine in machines:
            self.succeeds(machine, "clusterkit wait")
            self.assertEqual([node["id"] for node in self.nodes(machine)], ["node-1"])
        [stop], [start, check] = commands_of_step(CLUSTER, 1), commands_of_step(CLUSTER, 3)
        for machine in machines:
            machine.run(stop)
            machine.write(CONFIG, self.adapted(block(CLUSTER, "ini")))
        refused = servers[0].attempt(f"clusterkitd --config {CONFIG}")
        self.assertEqual(refused.returncode, 2)
        self.assertRegex(refused.stderr, f"^.*does not exist.*run: clusterkit new secret {SECRET}\n$")
        share_secret(machines)
        for host in hosts:
            host.write(f"{DROP_INS}/override.conf", block(APPLICATION_HOSTS, "ini"))
        for machine in reversed(machines):
            machine.run(start)
        self.await_members(machines)
        for machine in machines:
            self.succeeds(machine, check)
        self.assertEqual(self.voters(servers[0]), SERVERS)

    def put_nginx_before(self, hosts: list[Machine], proxy: Machine) -> None:
        proxy.write("/etc/nginx/conf.d/web.conf", "upstream web { server 127.0.0.1:1 down; }")
        self.start_nginx(proxy, PROXY)
        shutil.copy(SOURCE / "examples/hooks/nginx-upstream.sh", proxy.path("/etc/clusterkit"))
        reconfigure(proxy, proxy.path(CONFIG).read_text() + NGINX_RECIPE)
        for host in hosts:
            self.start_nginx(host, WEB_SERVER)
            self.assertIn(f'"node":"{host.name}"', self.succeeds(host, block(APPLICATION_HOSTS, "bash")))

    def await_backends(self, proxy: Machine, numbers: dict[str, int]) -> None:
        """Waits until nginx knows exactly these machines, and reaches each at the address with that number."""
        upstream = {self.endpoint(number, 7000) for number in numbers.values()}
        self.eventually(f"the upstream is {upstream}", lambda: upstream == set(
            re.findall(r"server (\S+);", proxy.run("cat /etc/nginx/conf.d/web.conf.loaded"))))
        replies = {f"{name} {self.address(number)}" for name, number in numbers.items()}
        request = r"curl --fail --max-time 5 --write-out '\n' 127.0.0.1 127.0.0.1"
        self.eventually(f"nginx returns {replies}",
                        lambda: replies == set(proxy.run(request).replace("::ffff:", "").splitlines()))

    def test_the_install_guide_forms_a_cluster_that_survives_its_application_hosts(self) -> None:
        machines = self.machines_named([*SERVERS, "app-1", "app-2"])
        servers, hosts, proxy = machines[:3], machines[3:], machines[0]
        self.install(servers, hosts)
        self.put_nginx_before(hosts, proxy)
        self.await_backends(proxy, {"app-1": 4, "app-2": 5})

        # The node returns before it is marked down, so only its new address can trigger the hook.
        with appended(servers, "[health]\nthreshold = 100\n"):
            hosts[0].run("systemctl stop clusterkit; ip address flush dev eth0 scope global")
            hosts[0].add_address(self.address(44))
            hosts[0].run("systemctl start clusterkit")
            self.await_backends(proxy, {"app-1": 44, "app-2": 5})
        self.succeeds(hosts[0], "clusterkit check")
        self.assertEqual(self.voters(proxy), SERVERS)

        power_off(*hosts)
        for server in servers:
            self.succeeds(server, f"clusterkit kv put {server.name} up")
        self.eventually("only the application hosts are down", lambda: ["app-1", "app-2"] == sorted(
            node["id"] for node in self.nodes(proxy) if node["status"] == "down"))
        self.assertEqual(self.voters(proxy), SERVERS)
        # With five voters, the loss of a third machine would cost the quorum.
        power_off(servers[2])
        self.succeeds(proxy, "clusterkit kv put two-servers up")

    def test_the_sharding_guide_copies_data_between_machines(self) -> None:
        machines = self.machines_named(SERVERS)
        share_secret(machines)
        for machine in machines:
            machine.write(CONFIG, self.adapted(block(SHARDING, "ini")))
            for script in "check.sh", "hook.sh":
                shutil.copy(SOURCE / "examples/redis" / script, machine.path("/etc/clusterkit"))
            machine.write(f"{DROP_INS}/partitions.conf", FEW_PARTITIONS)
            machine.run(*commands_of_step(SHARDING, 4))
        self.await_members(machines)
        marker = "/var/lib/clusterkit.marker"
        variables = dict(re.findall(r'^Environment="?(\w+)=([^"\n]*)', DROP_IN, re.M),
                         SHARD_START_FLAGS=f"--marker={marker}")
        before, after = re.findall(r"^ExecStart\w+=\+/usr/bin/(.*)", DROP_IN, re.M)
        for number, machine in enumerate(machines, 1):
            [announce] = commands_of_step(SHARDING, 5)
            self.succeeds(machine, announce.replace("FILE", marker))
            self.assertIn('"complete":true', self.succeeds(machine, before, **variables).replace(" ", ""))
            machine.start(f"redis-server --bind {self.address(number)} --protected-mode no --save ''", "redis")
            self.succeeds(machine, after, **variables)
        self.succeeds(machines[0], f"redis-cli -e -h {self.address(1)} HSET partition-1 greeting hello")
        adopt, check = commands_of_step(SHARDING, 6)
        self.succeeds(machines[1], adopt)
        for number, machine in enumerate(machines, 1):
            self.succeeds(machine, f"redis-cli -h {self.address(number)} HGET partition-1 greeting | grep hello")
            self.succeeds(machine, check)

    def test_the_starter_file_forms_a_cluster_after_the_edits_that_it_names(self) -> None:
        config = re.sub(r"^(id|listen) = .*\n", "", STARTER, flags=re.M).replace("_factor = 1", "_factor = 3")
        config = re.sub(r"^; ?(id =|listen =|seeds =|secret_file =)", r"\1", config, flags=re.M)
        machines = self.machines_named(SERVERS)
        share_secret(machines)
        for machine in machines:
            machine.write(CONFIG, self.adapted(config))
            machine.run("systemctl start clusterkit")
        self.await_members(machines)

    def test_a_floating_address_does_not_change_the_selected_one(self) -> None:
        [machine] = self.machines_named(["server-1"])
        machine.write(CONFIG, self.adapted(block(CLUSTER, "ini")))
        share_secret([machine])
        show = f"clusterkitd --config {CONFIG} --print-config"
        machine.run(f"ip address add {self.address(99)} dev eth0")
        machine.add_address(self.address(98))
        self.assertIn(f"http.advertise = {self.endpoint(1, 8080)} ", machine.run(show))
        machine.run("ip address flush dev eth0")
        self.assertEqual(machine.attempt(show).returncode, 6)

    def test_the_cli_names_its_option_only_when_the_default_address_fails(self) -> None:
        [machine] = self.machines_named(["server-1"])
        failure = "clusterkit: 127.0.0.1:8080 does not respond: connection refused\n"
        for command, code in {"status": 1, "--json check": 2}.items():
            done = machine.attempt(f"clusterkit {command}")
            self.assertEqual((done.returncode, done.stdout), (code, ""))
            self.assertRegex(done.stderr, f"^{failure}.*--address.*CLUSTERKIT_ADDRESS\n$")
        for command in "clusterkit --address 127.0.0.1:8080", "CLUSTERKIT_ADDRESS=127.0.0.1:8080 clusterkit":
            self.assertEqual(machine.attempt(f"{command} status").stderr, failure)


class IPv4(Guides):
    def address(self, number: int) -> str:
        return f"10.0.0.{number}"

    def adapted(self, config: str) -> str:
        return config


class IPv6(Guides):
    def address(self, number: int) -> str:
        return f"fd00::{number}"

    def adapted(self, config: str) -> str:
        [placeholder] = re.findall(r"For IPv6, write `(\$\{.*?\})", CLUSTER)
        config = config.replace("${system.address.10.0.0.0/24}", placeholder)
        return re.sub(r"10\.0\.0\.(\d+):", r"[fd00::\1]:", config)


if __name__ == "__main__":
    for program in "curl", "jq", "nginx", "redis-server":
        if not shutil.which(program, path=PATH):
            print(f"skipped: {program} is not installed")
            sys.exit(77)
    unittest.main(defaultTest=["IPv4", "IPv6"])
