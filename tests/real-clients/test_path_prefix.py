"""Behind a real proxy with a path prefix, each client hits the name that it was given."""

import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

import tools
from cluster import BUILD, Cluster, ask, eventually, free_ports

PYTHON = Path(__file__).resolve().parents[2] / "clients/python"
DRIVERS = {
    "cpp": [f"{BUILD}/tests/client_driver"],
    "go": [f"{BUILD}/tests/client_driver_go"],
    "python": [sys.executable, PYTHON / "tests/driver.py"],
    "asyncio": [sys.executable, PYTHON / "tests/driver_asyncio.py"],
}
KEYS = sorted(["/registry/pods", "seen/https://a.example/x", "users/../admin", "a/./b/", ".", "..", "../nodes/node-1",
               "a%2Fb", "a?cas=0#b", "a b+c;d", "a\\b", "é"])
SERVICES = ["..", "web/../db"]

NGINX = """daemon off; master_process off; pid nginx.pid; events {{}}
http {{
  access_log off; client_body_temp_path b; proxy_temp_path p; fastcgi_temp_path f; uwsgi_temp_path u; scgi_temp_path s;
  server {{ listen {proxy}; location /ck/ {{ proxy_pass http://{node}/; }} }}
}}
"""
HAPROXY = """global
  maxconn 100
  expose-experimental-directives
listen proxy
  mode http
  timeout connect 10s
  timeout client 6m
  timeout server 6m
  bind {proxy}
  http-request replace-path /ck(/.*) \\1
  http-request normalize-uri path-merge-slashes
  http-request normalize-uri path-strip-dot
  http-request normalize-uri path-strip-dotdot
  server node {node}
"""
TRAEFIK = """http:
  routers: {{ck: {{rule: "PathPrefix(`/ck`)", middlewares: [strip], service: node}}}}
  middlewares: {{strip: {{stripPrefix: {{prefixes: [/ck]}}}}}}
  services: {{node: {{loadBalancer: {{servers: [{{url: "http://{node}"}}]}}}}}}
"""


class PathPrefix(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster(1)
        self.addCleanup(self.cluster.close)
        self.proxy, self.node = f"127.0.0.1:{free_ports(1)[0]}", f"127.0.0.1:{self.cluster.http[1]}"
        self.url = f"http://{self.proxy}/ck"

    def config(self, name, text):
        return self.cluster.write(name, text.format(proxy=self.proxy, node=self.node))

    def drive(self, command, requests):
        lines = map(json.dumps, [{"do": "connect", "addresses": [self.url]}, *requests, {"do": "quit"}])
        environment = os.environ | {"PYTHONPATH": str(PYTHON / "src")}
        output = subprocess.check_output(command, input="\n".join(lines), env=environment, text=True, timeout=120)
        self.assertNotIn('"error"', output)

    def keys(self):
        return [entry["key"] for entry in ask(f"http://{self.node}/v1/kv")["keys"]]

    def expect_exact_names(self):
        eventually(lambda: ask(f"{self.url}/v1/kv"), 60, "the proxy serves")
        for name, command in DRIVERS.items():
            with self.subTest(name):
                self.drive(command, [{"do": "set", "key": key, "value": "x"} for key in KEYS])
                self.assertEqual(self.keys(), KEYS)
                self.drive(command, [{"do": "delete", "key": key} for key in KEYS])
                self.assertEqual(self.keys(), [])
                offer = {"do": "offer", "port": 80, "tags": [], "ttl_s": 60}
                self.drive(command, [offer | {"service": one} for one in SERVICES])
                listed = ask(f"http://{self.node}/v1/services")["services"]
                self.assertEqual([one["service"] for one in listed], SERVICES)
                self.drive(command, [{"do": "withdraw", "service": one} for one in SERVICES])
        for key in KEYS:
            subprocess.check_output([f"{BUILD}/bin/clusterkit", "--address", self.url, "kv", "put", key, "x"])
        self.assertEqual(self.keys(), KEYS)

    def test_nginx(self):
        config = self.config("nginx.conf", NGINX)
        self.cluster.run("nginx", "nginx", "-p", self.cluster.folder, "-c", config, "-e", "stderr")
        self.expect_exact_names()

    def test_haproxy(self):
        self.cluster.run("haproxy", "haproxy", "-f", self.config("haproxy.cfg", HAPROXY))
        self.expect_exact_names()

    @tools.needs(tools.TRAEFIK)
    def test_traefik(self):
        tools.start_traefik(self.cluster, self.proxy, {"file": {"filename": str(self.config("routes.yaml", TRAEFIK))}})
        self.expect_exact_names()
