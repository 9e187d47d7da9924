"""What clusterkitd prints about a configuration that has secrets."""

import json

from fixture import NodeTest, run


class PrintedConfigTest(NodeTest):
    def daemon(self, sink, *flags):
        (self.folder / "sink.conf").write_text("[sink.w]\n" + sink)
        variables = self.node(seeds="a:1").variables
        done = run("clusterkitd", "--config", self.folder, *flags, environment=variables)
        self.assertNotIn("sesame", done.stdout + done.stderr)
        return done

    def test_prints_origins_and_warnings_but_no_secret(self):
        sink = ('plugin = webhook\nurl = "http://127.0.0.1:1/sesame"\nsecret = "sesame"\nbatch =\n'
                "headers = Authorization: sesame ${TOKEN},\n")
        keys = json.loads(self.daemon(sink, "--print-config", "--json").stdout)["keys"]
        self.assertIn({"key": "sink.w.url", "value": "(hidden)", "origin": f"{self.folder}/sink.conf:3"}, keys)
        checked = self.daemon(sink, "--check-config")
        self.assertEqual(checked.returncode, 0, checked.stderr)
        for warning in ("CLUSTERKIT_SEEDS: is ignored", "[sink.w] secret: quotes", "[sink.w] headers: this variable"):
            self.assertIn(warning, checked.stderr)

    def test_refuses_an_empty_value_that_would_turn_security_off(self):
        for key in ("secret", "secret_file", "ca_file", "cert_file", "headers_file"):
            done = self.daemon(f"plugin = webhook\nurl = https://127.0.0.1:1/\n{key} =\n", "--print-config")
            self.assertEqual(done.returncode, 2, key)

    def test_names_args_when_a_command_has_arguments(self):
        done = self.daemon("plugin = script\ncommand = hook.sh --token sesame\n", "--check-config")
        self.assertIn("put the arguments into args", done.stderr)
