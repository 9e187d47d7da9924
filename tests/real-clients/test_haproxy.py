"""HAProxy fills its servers from SRV records."""

import socket
import subprocess
import time
import unittest

from cluster import Cluster, eventually, free_ports

CONFIG = """
global
  stats socket {folder}/haproxy.sock mode 600
defaults
  mode http
  timeout connect 2s
  timeout client 10s
  timeout server 10s
resolvers cluster
  nameserver one 127.0.0.1:{one}
  nameserver two 127.0.0.1:{two}
  accepted_payload_size 8192
  hold valid 1s
  hold nx 1s
  hold obsolete 1s
  timeout resolve 500ms
  timeout retry 500ms
backend web
  server-template web 300 _web._tcp.service.consul resolvers cluster init-addr none
frontend in
  bind 127.0.0.1:{port}
  default_backend web
"""


class Haproxy(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)
        [port] = free_ports(1)
        dns = self.cluster.dns
        config = CONFIG.format(folder=self.cluster.folder, one=dns[1], two=dns[3], port=port)
        self.cluster.run("haproxy", "haproxy", "-f", self.cluster.write("haproxy.cfg", config))

    def servers(self):
        """Ports of the servers that have an address."""
        with socket.socket(socket.AF_UNIX) as client:
            client.connect(f"{self.cluster.folder}/haproxy.sock")
            client.sendall(b"show servers state web\n")
            text = b"".join(iter(lambda: client.recv(65536), b"")).decode()
        rows = [line.split() for line in text.splitlines()[2:] if line]
        return {int(row[18]) for row in rows if row[4] != "-" and row[18] != "0"}

    def test_servers_follow_the_instances(self):
        for port in range(9001, 9021):
            self.cluster.register("web", f"web-{port}", port, 1 + port % 2, Address="127.0.0.1")
        wanted = set(range(9001, 9021))
        eventually(lambda: self.servers() == wanted, 30, "twenty servers")
        for port in range(9001, 9011):
            self.cluster.deregister(f"web-{port}", 1 + port % 2)
        eventually(lambda: self.servers() == set(range(9011, 9021)), 30, "ten of them have gone")
        self.cluster.lead(3)
        self.cluster.kill(3)
        self.cluster.register("web", "new", 9030, 1, Address="127.0.0.1")
        eventually(lambda: self.servers() == {*range(9011, 9021), 9030}, 30, "a new one, by the other name server")

    def test_servers_stay_when_the_answer_is_cut(self):
        for port in range(9001, 9251):
            self.cluster.register("web", f"web-{port}", port, 1 + port % 2, Address=f"127.0.1.{port - 9000}")
        # Only the first instances fit into 8192 bytes, and their addresses do not.
        dig = ["dig", "@127.0.0.1", "-p", str(self.cluster.dns[1]), "+short", "+ignore", "+nocookie", "+bufsize=8192"]
        said = subprocess.run([*dig, "_web._tcp.service.consul", "SRV"], check=True, capture_output=True, text=True)
        wanted = {int(line.split()[2]) for line in said.stdout.splitlines()}
        self.assertLess(len(wanted), 250)
        eventually(lambda: self.servers() == wanted, 30, "the servers of the cut answer")
        end = time.monotonic() + 3  # HAProxy asks six times meanwhile
        while time.monotonic() < end:
            self.assertEqual(self.servers(), wanted)


if __name__ == "__main__":
    unittest.main()
