"""Traefik routes by the tags of services, and by keys."""

import http.server
import threading
import unittest
import urllib.request

import tools
from cluster import Cluster, ask, eventually, free_ports


class Backend(http.server.BaseHTTPRequestHandler):
    """Answers with its port."""

    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(str(self.server.server_port).encode())

    def log_message(self, *arguments):
        pass


@tools.needs(tools.TRAEFIK)
class Traefik(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)
        self.backends = {number: self.backend() for number in self.cluster.consul}
        self.consul = f"127.0.0.1:{self.cluster.consul[1]}"

    def backend(self):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Backend)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_port

    def start(self, **providers):
        [self.port] = free_ports(1)
        tools.start_traefik(self.cluster, f"127.0.0.1:{self.port}", providers)

    def expect(self, numbers, what):
        def reached():
            return {ask(f"http://127.0.0.1:{self.port}/shop") for _ in range(12)}

        eventually(lambda: reached() == {self.backends[number] for number in numbers}, 60, what)

    def put(self, key, value):
        request = urllib.request.Request(f"http://{self.consul}/v1/kv/traefik/http/{key}", value.encode(), method="PUT")
        urllib.request.urlopen(request, timeout=10).close()

    def test_follows_the_catalog(self):
        for number, port in self.backends.items():
            tags = ["traefik.enable=true", "traefik.http.routers.shop.rule=PathPrefix(`/shop`)"]
            self.cluster.register("shop", f"shop-{number}", port, number, Tags=tags,
                                  Check={"TTL": "1h", "Status": "passing"})
        self.start(consulCatalog={"endpoint": {"address": self.consul}, "exposedByDefault": False, "watch": True})
        self.expect({1, 2, 3}, "an instance on every node")
        self.cluster.ask("agent/check/fail/service:shop-2", "PUT", node=2)
        self.expect({1, 3}, "one has failed")
        self.cluster.lead(3)
        self.cluster.kill(3)
        self.expect({1}, "a node was killed")

    def test_follows_keys(self):
        server = "services/shop/loadBalancer/servers/0/url"
        self.put("routers/shop/rule", "PathPrefix(`/shop`)")
        self.put("routers/shop/service", "shop")
        self.put(server, f"http://127.0.0.1:{self.backends[1]}")
        self.start(consul={"endpoints": [self.consul]})
        self.expect({1}, "the first server")
        self.cluster.lead(3)
        self.cluster.kill(3)
        eventually(lambda: self.put(server, f"http://127.0.0.1:{self.backends[2]}") or True, what="a new leader")
        self.expect({2}, "another server")


if __name__ == "__main__":
    unittest.main()
