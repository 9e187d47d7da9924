"""A plugin's ID and the name of its directory mean the same plugin."""
import json
import subprocess
import unittest

from operated_cluster import BUILD, OperatedCluster

LONG = {"plugins.consensus": "consensus-raft", "plugins.transport": "transport-zmq", "plugins.store": "store-sqlite"}
NAMESAKE = str(BUILD / "tests/operations/namesake")  # It has a storage plugin whose ID is store-sqlite.
FILE = """[plugins]
store = "{store}" ; the default
[store.{store}]
synchronous = normal
[sink.copies]
plugin = {script}
command = /bin/true
"""


def daemon(*words, **variables):
    return subprocess.run([BUILD / "bin/clusterkitd", "--set=node.id=n1", "--set=http.listen=:8080", *words],
                          env=variables, capture_output=True, text=True, timeout=90)


class PluginNames(unittest.TestCase):
    def test_a_change_of_spelling_converts_and_swaps_nothing(self):
        with OperatedCluster({"cluster.replication_factor": "2"}) as cluster:
            first, = cluster.grow(1)
            cluster.write(first)
            cluster.restart(first, LONG)
            self.assertTrue(cluster.runs(first, "store", "sqlite"))
            cluster.run("store", "wait", "store-sqlite", str(first.data), "--wait", "1m")
            cluster.grow(1)
            cluster.expect_all_writes()
            cluster.run("snapshot", "save", "backup")
            first.stop()
            self.assertNotRegex(first.log.read_text(), "store_chang|transport_chang|former_transport|log_sealed")
            cluster.run("store", "verify", str(first.data), "store-sqlite")
            cluster.run("snapshot", "restore", "backup", "drill", "n1", "--drill", "store-sqlite", "consensus-raft")
            for data in first.data, cluster.folder / "drill":
                self.assertNotRegex((data / "folder.json").read_text(), "|".join(LONG.values()))

    def test_a_reload_sees_no_change_in_another_spelling(self):
        with OperatedCluster() as cluster:
            node, file = cluster.machine(), cluster.folder / "node.ini"
            file.write_text(FILE.format(store="sqlite", script="script"))
            cluster.spawn("node", BUILD / "bin/clusterkitd", "--config", file,
                          *(f"--set={key}={value}" for key, value in node.settings.items()))
            cluster.nodes.append(node)
            cluster.run("wait", "1m")
            unchanged = json.loads(cluster.run("--json", "reload"))
            file.write_text(FILE.format(store="store-sqlite", script="hooks-script"))
            self.assertEqual(json.loads(cluster.run("--json", "reload")), unchanged)

    def test_later_sources_override_earlier_ones_in_either_spelling(self):
        with OperatedCluster() as cluster:
            for one, other in ("sqlite", "store-sqlite"), ("store-sqlite", "sqlite"):
                files = []
                for number, name in enumerate((one, other, one)):
                    (cluster.folder / f"{number}.ini").write_text(f"[store.{name}]\nsynchronous = file{number}\n")
                    files += ["--config", cluster.folder / f"{number}.ini"]
                variable = {f"CLUSTERKIT_STORE_{other.upper().replace('-', '_')}_SYNCHRONOUS": "variable"}
                self.assertIn("'file2'", daemon("--print-config", *files).stderr)
                self.assertIn("'variable'", daemon("--print-config", *files, **variable).stderr)
                flag = f"--set=store.{other}.synchronous=flag"
                self.assertIn("'flag'", daemon("--print-config", *files, flag, **variable).stderr)

    def test_a_plugin_with_such_an_id_keeps_it(self):
        with OperatedCluster() as cluster:
            for flags, store in (([], "sqlite"), (["--plugin-path", NAMESAKE], "store-sqlite"),
                                 ([f"--set=plugins.path={NAMESAKE}"], "store-sqlite")):
                checked = daemon("--check-config", f"--set=node.data_dir={cluster.folder}/data", *flags,
                                 CLUSTERKIT_PLUGINS_STORE="store-sqlite")
                self.assertIn(f", store {store}\n", checked.stdout, checked.stderr)

    def test_an_unknown_name_is_reported_as_it_was_written(self):
        for name in "store-nothing", "transport-sqlite":
            self.assertIn(f"no store plugin '{name}'", daemon("--print-config", f"--set=plugins.store={name}").stderr)

    def test_the_help_takes_either_spelling(self):
        expected = daemon("--plugin-help", "sink.script").stdout
        self.assertIn("command", expected)
        for name in "sink.hooks-script", "hooks-script":
            self.assertEqual(daemon("--plugin-help", name).stdout, expected)


if __name__ == "__main__":
    unittest.main()
