"""Requests as people type them, and as pages make a browser send them."""

import json
import pathlib

from fixture import Node, NodeTest, run

EVIL, PROXY = "http://evil.example", "http://proxy.example"
OWN_PAGE = {"X-ClusterKit-Same-Origin": "1"}


class Typed(NodeTest):
    def curl(self, url, *options):
        done = run("curl", "--noproxy", "*", "--fail-with-body", "-sS", *options, url)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def test_curl_needs_no_length_and_no_type(self):
        node = self.start()
        session = json.loads(self.curl(f"{node.address}/v1/sessions", "-d", '{"name":"a+b%20&c=d","ttl":"1h"}'))
        self.assertEqual(session["name"], "a+b%20&c=d")
        self.curl(f"{node.address}/v1/sessions/{session['id']}/renew", "-X", "POST")
        self.curl(f"{node.address}/v1/kv/empty", "-X", "PUT")
        self.assertEqual(self.curl(f"{node.address}/v1/kv/empty"), "")
        for path in ("/nodes", "/partitions"):
            self.assertEqual(node.ask(f"/v1{path}").json().keys(), node.ask(path).json().keys())

    def test_the_description_needs_no_token(self):
        node = self.start(**self.tls_settings())
        self.close_access(node)
        for path in ("/openapi.yaml", "/v1/openapi.yaml"):
            served = node.ask(path, self.tls())
            self.assertTrue(served.body == pathlib.Path("docs/openapi.yaml").read_bytes())
            self.assertEqual(node.ask(path, self.tls(), headers={"If-None-Match": served.headers["etag"]}).status, 304)

    def test_only_pages_of_the_same_origin_change_something(self):
        consul = Node(self.folder, 2)
        node = self.start(consul_listen=consul.address, http_allowed_hosts="proxy.example")
        foreign = [{"Origin": EVIL}, {"Origin": "null"}, {"Origin": "http://127.0.0.1:1"}, {"Origin": PROXY},
                   {"Sec-Fetch-Site": "cross-site"}, {"Sec-Fetch-Site": "same-site"},
                   {"Origin": EVIL, "Sec-Fetch-Site": "none"}, {"Origin": EVIL} | OWN_PAGE,
                   {"Origin": PROXY, "Sec-Fetch-Site": "cross-site"} | OWN_PAGE]
        types = ("application/x-www-form-urlencoded", "text/plain", "multipart/form-data; boundary=a")
        for port, path in ((node, "/v1/sessions"), (consul, "/v1/query")):
            for headers in foreign:
                for kind in types:
                    self.assertEqual(port.ask(path, None, "POST", "{}", headers | {"Content-Type": kind}).status, 403)
            preflight = port.ask(path, method="OPTIONS", headers={"Origin": EVIL})
            self.assertNotIn("access-control-allow-origin", preflight.headers)
            own = [{"Origin": f"http://{port.address}"}, {"Origin": PROXY} | OWN_PAGE,
                   {"Origin": "https://tools.example", "Sec-Fetch-Site": "same-origin"}]
            for headers in own:
                self.assertEqual(port.ask("/v1/kv/a", None, "PUT", "1", headers).status, 200, headers)
        self.assertEqual(node.ask("/v1/sessions").json()["sessions"], [])
