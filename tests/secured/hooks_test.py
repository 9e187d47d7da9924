"""Hooks reach their own node, also behind NAT, with TLS, and while a reload enables TLS."""

from pathlib import Path

from authority import Authority
from fixture import NodeTest, run
from nodes import eventually

# It records its variables for each key, but only once it has reached the node with them.
HOOK = """#!/bin/sh
set -e
curl -sSf -o /dev/null ${CLUSTERKIT_LOCAL_AUTHORITIES:+--cacert "$CLUSTERKIT_LOCAL_AUTHORITIES"} \\
  "$CLUSTERKIT_LOCAL_ADDRESS/v1/status"
echo "$CLUSTERKIT_ADDRESS $CLUSTERKIT_LOCAL_ADDRESS ${CLUSTERKIT_LOCAL_AUTHORITIES-none}" >"$CLUSTERKIT_SINK.new"
mv "$CLUSTERKIT_SINK.new" "$CLUSTERKIT_SINK.$CLUSTERKIT_EVENT_SUBJECT"
"""
SINK = "[sink.{}]\nplugin = script\ncommand = hook\ndirectory = .\nevents = value_change\nbackoff = 50ms\n"
SINKS = SINK.format("inline") + SINK.format("isolated") + "isolation = process\n"


class HooksTest(NodeTest):
    def setUp(self):
        super().setUp()
        self.file = self.folder / "node.ini"
        (self.folder / "hook").write_text(HOOK)
        (self.folder / "hook").chmod(0o700)
        self.own = self.node(cluster_replication_factor=1, cluster_partition_count=4)
        self.port, self.keys = self.own.port, 0
        # Nothing listens at this port, as with a port mapping that has no way back.
        self.mapped = "127.0.0.1:1"

    def start_with(self, http, sinks=SINKS):
        self.file.write_text(f"[http]\n{http}\n{sinks}")
        self.own.spawn("clusterkitd", "--config", self.file)
        self.own.await_ready()

    def cli(self, *words):
        secure = not self.own.passes("/v1/status")
        options = ["--address", f"https://{self.host}:{self.port}", "--authorities", self.authority.file] if secure \
            else ["--address", self.own.address]
        done = run("clusterkit", *options, *words)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def reload(self, http, sinks=SINKS):
        self.file.write_text(f"[http]\n{http}\n{sinks}")
        return self.cli("reload")

    def tls_keys(self, hosts="IP:127.0.0.1", host="127.0.0.1"):
        self.host = host
        certificate, key = self.authority.issue("n1", hosts=hosts)
        return f"tls_certificate = {certificate}\ntls_key = {key}\ntls_authorities = {self.authority.file}\n"

    def expect(self, address, local, authorities="none", sinks=("inline", "isolated")):
        self.keys += 1
        self.cli("kv", "put", f"k{self.keys}", "v")
        for sink in sinks:
            seen = self.folder / f"{sink}.k{self.keys}"
            eventually(seen.exists, what=f"{sink} reaches its node")
            self.assertEqual(seen.read_text().split(), [address, local, authorities])

    def test_a_wildcard_gives_loopback_and_a_restart_key_changes_nothing(self):
        self.own.variables["CLUSTERKIT_HTTP_LISTEN"] = f"0.0.0.0:{self.port}"
        self.start_with(f"advertise = {self.mapped}")
        self.expect(self.mapped, self.own.address)
        self.assertNotIn("restarted with", self.reload("advertise = 127.0.0.1:2"))
        self.cli("sink", "reload", "inline")
        self.expect(self.mapped, self.own.address)

    def test_the_local_address_has_a_name_of_the_certificate(self):
        self.start_with(f"advertise = {self.mapped}\n{self.tls_keys('DNS:localhost', 'localhost')}")
        self.expect(f"https://{self.mapped}", f"https://localhost:{self.port}", self.authority.file)

    def test_hooks_follow_the_steps_that_enable_tls(self):
        plain, secure, tls = self.own.address, f"https://{self.own.address}", self.tls_keys()
        self.start_with("")
        self.expect(plain, plain)
        for _ in range(2):
            self.assertNotIn("restarted with", self.reload(tls + "also_plain = true"))
            self.expect(plain, plain)
        self.cli("sink", "pause", "isolated")
        self.cli("kv", "put", "waiting", "v")
        self.assertIn("sink inline was restarted with", self.reload(tls))
        self.cli("sink", "resume", "isolated")
        self.expect(secure, secure, self.authority.file)
        self.assertTrue((self.folder / "isolated.waiting").exists())
        self.assertNotIn("restarted with", self.reload(tls))
        self.reload("")
        self.expect(plain, plain)

    def test_another_path_of_the_ca_interrupts_no_hook_and_names_the_command_that_applies_it(self):
        secure, tls, moved = f"https://{self.own.address}", self.tls_keys(), self.folder / "moved.pem"
        self.start_with(tls)
        moved.write_text(Path(self.authority.file).read_text())
        notes = self.reload(tls.replace(f"= {self.authority.file}", f"= {moved}"))
        self.assertNotIn("restarted with", notes)
        self.assertIn("run clusterkit sink reload inline", notes)
        self.expect(secure, secure, self.authority.file)
        self.cli("sink", "reload", "inline")
        self.expect(secure, secure, str(moved), sinks=["inline"])

    def test_a_sink_that_cannot_be_created_does_not_refuse_tls(self):
        secure, tls = f"https://{self.own.address}", self.tls_keys()
        self.start_with("")
        (self.folder / "hook").chmod(0o600)
        self.assertIn("run clusterkit sink reload inline", self.reload(tls))
        (self.folder / "hook").chmod(0o700)
        self.reload(tls)
        self.expect(secure, secure, self.authority.file)

    def test_a_hook_with_its_own_cas_gets_the_path_too(self):
        secure = f"https://{self.own.address}"
        trust = f"env = SSL_CERT_FILE={self.authority.file}, CURL_CA_BUNDLE={self.authority.file}\n"
        self.start_with(self.tls_keys(), SINK.format("inline") + trust)
        self.expect(secure, secure, self.authority.file, sinks=["inline"])

    def test_a_hook_gets_no_ca_that_signs_only_clients(self):
        secure, clients = f"https://{self.own.address}", Authority(self.folder, "clients")
        tls = self.tls_keys().replace(f"= {self.authority.file}", f"= {clients.file}")
        self.start_with(tls, SINK.format("inline") + f"env = CURL_CA_BUNDLE={self.authority.file}\n")
        self.expect(secure, secure, sinks=["inline"])
