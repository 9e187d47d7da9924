"""`check` and the metrics warn before a certificate or token expires."""

import json
import pathlib
import re

from authority import DAY, Authority
from description import Description
from fixture import NodeTest
from nodes import eventually

ALERTS = pathlib.Path("packaging/monitoring/alerts.yml").read_text()


class Expiry(NodeTest):
    def expiry(self, node):
        subjects = json.loads(self.command(node, "--json", "check", status=None))["subjects"]
        return next((one for one in subjects if one["subject"] == "expiry"), None)

    def days(self, node, headers=None):
        """The metrics of this subject."""
        text = node.ask("/metrics", self.tls(), headers=headers).text()
        found = re.findall(r"^clusterkit_((?:certificate|admin_token)_\S+) (\S+)$", text, re.MULTILINE)
        return {name: round(float(value) / DAY) for name, value in found}

    def test_of_a_certificate_is_reported_until_it_is_renewed(self):
        old = self.authority.issue("n1", begins=-355 * DAY, ends=10 * DAY + 600)
        node = self.start(plugins_transport="tls", **self.tls_settings(old))
        self.assertEqual([finding.partition(":")[0] for finding in self.expiry(node)["findings"]],
                         [f"the {port} certificate of n1 expires in 10 days" for port in ("http", "transport")])
        self.command(node, "check", status=1)
        days = self.days(node)
        for port in ("http", "transport"):
            self.assertEqual(days[f'certificate_seconds_left{{port="{port}",kind="certificate"}}'], 10)
            self.assertEqual(days[f'certificate_lifetime_seconds{{port="{port}",kind="certificate"}}'], 365)
            self.assertEqual(days[f'certificate_seconds_left{{port="{port}",kind="authority"}}'], 400)
        self.authority.issue("n1", ends=90 * DAY + 600)
        eventually(lambda: self.expiry(node)["well"], what="the warning ends")
        self.assertRegex(self.expiry(node)["summary"], "certificate of n1 expires in 90 days")

    def test_of_an_authority_is_reported_unless_it_is_renewed_or_unused(self):
        self.authority = Authority(self.folder, begins=-400 * DAY, ends=5 * DAY + 600)
        unused = Authority(self.folder, "former", begins=-400 * DAY, ends=-DAY)
        bundle = self.folder / "bundle.pem"
        bundle.write_text("".join(pathlib.Path(one.file).read_text() for one in (unused, self.authority)))
        node = self.start(**self.tls_settings(clients="none") | {"http_tls_authorities": bundle})
        [finding] = self.expiry(node)["findings"]
        self.assertIn("the CA 'root' of the http port of n1 expires in 5 days", finding)
        bundle.write_text(bundle.read_text() + pathlib.Path(Authority(self.folder).file).read_text())
        eventually(lambda: self.expiry(node)["well"], what="the warning ends")

    def test_of_an_intermediate_authority_is_reported(self):
        middle = Authority(self.folder, "middle", -400 * DAY, 3 * DAY + 600, parent=self.authority)
        certificate, key = middle.issue("n1")
        with open(certificate, "a", encoding="utf-8") as file:
            file.write(pathlib.Path(middle.file).read_text())
        node = self.start(**self.tls_settings((certificate, key)))
        self.assertIn("'middle' of the http port of n1 expires in 3 days", self.expiry(node)["findings"][0])

    def test_of_the_last_administrators_token_is_reported_until_another_is_made(self):
        node = self.start(**self.tls_settings())
        token = self.close_access(node, "--expires", "73h")
        [finding] = self.expiry(node)["findings"]
        self.assertIn("the last token with the permission admin=write expires in 3 days", finding)
        days = self.days(node, token)
        self.assertEqual(days["admin_token_seconds_left"], 3)
        self.assertEqual({name.partition("{")[0] for name in days},
                         set(re.findall(r"clusterkit_((?:certificate|admin_token)_\w+)", ALERTS)))
        operations = Description().operations
        for path in ("/v1/status", "/openapi.yaml"):
            self.assertEqual(operations[f"GET {path}"].faults_of(node.ask(path, self.tls(), headers=token)), [])
        self.command(node, "token", "new", "lasting", "admin=write")
        self.assertTrue(self.expiry(node)["well"])
        self.assertNotIn("admin_token_seconds_left", self.days(node, token))
