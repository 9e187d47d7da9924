"""The commands and signals of packaging/debian, without systemd."""

import pathlib
import re
import signal

from fixture import NodeTest, run
from nodes import eventually, free_port

UNIT = dict(re.findall(r"^(\w+)=(.*)", pathlib.Path("packaging/debian/clusterkit.service").read_text(), re.MULTILINE))
ROTATION = re.search(r"--signal=(\w+)", pathlib.Path("packaging/debian/logrotate").read_text())[1]
NOT_HERE = "192.0.2.1"  # for documentation only (RFC 5737); nothing is sent


class Service(NodeTest):
    def of_unit(self, key):
        text = re.sub("/(run|etc)/clusterkit", str(self.folder), UNIT[key])
        return text.replace("/usr/bin/", "").split()

    def start_service(self, node):
        node.variables |= dict(one.split("=") for one in self.of_unit("Environment"))
        node.spawn(*self.of_unit("ExecStart"))
        node.await_ready()

    def configure(self, text):
        (self.folder / "clusterkit.ini").write_text(text)

    def test_reload_waits_and_fails_for_a_wrong_file_with_tls_and_closed_access(self):
        self.configure("[node]\nzone = a\n")
        node = self.node(**self.tls_settings(clients="required"))
        self.start_service(node)
        alice = self.authority.issue("alice")
        self.admin = ["--certificate", alice[0], "--key", alice[1]]
        token = self.close_access(node)
        self.configure("[node]\nzone = b\n")
        self.assertEqual(run(*self.of_unit("ExecReload")).returncode, 0)
        self.assertEqual(node.ask("/v1/nodes", self.tls(alice), headers=token).json()["nodes"][0]["zone"], "b")
        self.configure("[log]\nlevel = loud\n")
        refused = run(*self.of_unit("ExecReload"))
        self.assertEqual(refused.returncode, 2)
        self.assertIn("loud", refused.stderr)

    def test_reload_finds_the_node_that_runs(self):
        self.configure("[node]\n")
        node, second = self.node(), self.node(2)
        self.start_service(node)
        second.variables["CLUSTERKITD_RELOAD_SOCKET"] = node.variables["CLUSTERKITD_RELOAD_SOCKET"]
        self.assertIn("Address already in use", run("clusterkitd", environment=second.variables).stderr)
        self.assertEqual(run(*self.of_unit("ExecReload")).returncode, 0)
        node.kill()
        self.assertEqual(run(*self.of_unit("ExecReload")).returncode, 1)
        self.start_service(node)
        self.assertEqual(run(*self.of_unit("ExecReload")).returncode, 0)

    def test_rotation_reopens_the_log_and_takes_no_edit(self):
        log = self.folder / "node.log"
        self.configure("[node]\nzone = a\n")
        node = self.node(log_file=log)
        self.start_service(node)
        self.configure("[node]\nzone = b\n")
        log.rename(self.folder / "node.log.1")
        node.process.send_signal(signal.Signals["SIG" + ROTATION])
        eventually(log.exists, what="there is a new file")
        self.assertEqual(node.ask("/v1/node/reload", method="POST").status, 200)
        node.process.terminate()
        self.assertEqual(node.process.wait(), 0)
        self.assertEqual(log.read_text().count(" reloaded "), 1)

    def test_is_started_again_when_an_address_is_not_there_yet(self):
        there = {"transport_listen": f"127.0.0.1:{free_port()}"}
        tls = self.tls_settings() | {"plugins_transport": "tls"}
        for key, more in (("http", there), ("consul", {}), ("dns", {}), ("transport", {}), ("transport", tls)):
            node = self.node(**more, **{f"{key}_listen": f"{NOT_HERE}:8000"})
            node.variables["CLUSTERKIT_NODE_DATA_DIR"] += f"-{key}-{len(more)}"
            ended = run("clusterkitd", environment=node.variables)
            self.assertEqual(ended.returncode, 6, ended.stderr)
            self.assertIn(NOT_HERE, ended.stderr.splitlines()[-1])
        self.assertNotIn("6", self.of_unit("RestartPreventExitStatus"))
