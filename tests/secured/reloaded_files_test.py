"""A reload of a configuration directory neither drops security by accident nor prints secrets."""

from fixture import NodeTest, run
from nodes import eventually


class ReloadedFilesTest(NodeTest):
    def start_with(self, text):
        self.file = self.folder / "generated.ini"
        self.file.write_text(text)
        node = self.node(cluster_replication_factor=1)
        node.spawn("clusterkitd", "--config", self.folder)
        node.await_ready()
        return node

    def reload(self, address, text, *options):
        self.file.write_text(text)
        return run("clusterkit", "--address", address, *options, "reload")

    def test_refuses_a_file_that_has_become_empty(self):
        node = self.start_with("")
        eventually(lambda: "config_file_empty" in node.log.read_text())
        checked = run("clusterkitd", "--config", self.folder, "--check-config", environment=node.variables)
        self.assertIn("generated.ini: is empty", checked.stderr)
        self.assertEqual(self.reload(node.address, "").returncode, 0)
        tls = "[http]\ntls_certificate = {}\ntls_key = {}\n".format(*self.authority.issue("n1"))
        self.assertEqual(self.reload(node.address, tls).returncode, 0)
        for blank in ("", "\n"):
            refused = self.reload(f"https://{node.address}", blank, "--authorities", self.authority.file)
            self.assertIn("generated.ini: has become empty", refused.stderr)
            self.assertFalse(node.passes("/v1/status"))
        self.reload(f"https://{node.address}", "# no TLS\n", "--authorities", self.authority.file)
        eventually(lambda: node.passes("/v1/status") and "tls_turned_off" in node.log.read_text())

    def test_hides_the_same_values_everywhere(self):
        node = self.start_with("")
        service = "[service.a]\naddress = :1\n"
        for text, accepted, visible in (
                (service + "check = http://me:sesame@127.0.0.1:1/up?token=sesame", True, "127.0.0.1:1/up"),
                (service + "check = script\ncheck_command = /bin/true -a sesame\n[checks]\nscripts = true", True,
                 "/bin/true"),
                (service + "check = script\ncheck_command = /bin/true -a sesame", False, "/bin/true"),
                (service + "check_comand = /bin/true -a sesame", False, "/bin/true"),
                (service + "check = htp://127.0.0.1:1/?token=sesame", False, "htp://"),
                ("[sink.s]\nplugin = script\ncommand = /bin/true\narg = sesame", False, "'args'"),
                ("[transport]\nlisten = 127.0.0.1:1", True, "127.0.0.1:1")):
            reloaded = self.reload(node.address, text)
            printed = run("clusterkitd", "--config", self.folder, "--print-config", environment=node.variables)
            for done in (reloaded, printed):
                self.assertEqual(done.returncode == 0, accepted, done)
                self.assertIn(visible, done.stdout + done.stderr)
                self.assertNotIn("sesame", done.stdout + done.stderr)
        node.stop()
        self.assertNotIn("sesame", node.log.read_text())
