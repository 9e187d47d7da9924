"""Compares arm64 nodes with x86-64 nodes: arm64_test.py X86_64_BUILD ARM64_BUILD. run_arm64 starts it."""
import hashlib
import json
import shutil
import subprocess
import tarfile
import unittest
from pathlib import Path
from urllib.parse import quote, unquote_to_bytes

from mixed_cluster import ARM64, KEYS, TIMEOUTS, X86_64, MixedCluster, eventually, name

FORMATS = Path(__file__).resolve().parents[1] / "formats"
RELEASES = sorted(path for path in FORMATS.iterdir() if path.is_dir() and path.name != "__pycache__")
FREQUENT_SNAPSHOTS = {"consensus.snapshot_entries": "20", "consensus.trailing_entries": "5"}
LOOKUP = "/v1/lookup?" + "&".join(f"key={quote(key)}" for key in KEYS)


def content_of(cluster, node):
    """Returns what a node holds of its clients' data, all of which a restore keeps."""
    return {"values": cluster.values_at(node),
            "versions": cluster.request(node, "GET", "/v1/kv?limit=1000")["keys"],
            "tokens": cluster.request(node, "GET", "/v1/tokens")["tokens"],
            "groups": [each["name"] for each in cluster.request(node, "GET", "/v1/groups")["groups"]],
            "hashes": [(each["hash"], each["partition"]) for each in cluster.request(node, "GET", LOOKUP)["keys"]]}


class ClusterOfBoth(unittest.TestCase):
    maxDiff = None

    def start_two_on_x86_64(self, settings):
        self.cluster = self.enterContext(MixedCluster(TIMEOUTS | settings))
        first, _ = (self.cluster.start_on(X86_64, self.cluster.machine()) for _ in range(2))
        self.cluster.fill(first, "early")
        return first

    def join(self, build):
        node = self.cluster.start_on(build, self.cluster.machine())
        eventually(self.cluster.is_settled, what=f"{name(node)} owns partitions", ignoring=KeyError)
        return node

    def await_trimmed_log(self, node):
        """Afterwards, a new node can get all earlier writes only from a snapshot."""
        index = self.cluster.status(node)["applied_index"]

        def is_trimmed():
            self.cluster.request(node, "PUT", "/v1/kv/filler", b"x")
            return self.cluster.status(node)["first_index"] > index
        eventually(is_trimmed, what="the log is trimmed")
        self.cluster.values["filler"] = b"x"

    def expect_agreement(self):
        cluster = self.cluster
        hashes = cluster.state_hashes()
        self.assertEqual(hashes, hashes[:1] * len(cluster.nodes))
        for node in cluster.nodes:
            self.assertEqual(cluster.values_at(node), sorted(cluster.values.items()), name(node))
            found = [(each["key"], each["hash"], each["partition"]) for each in cluster.get(node, LOOKUP)["keys"]]
            md5 = {key: int.from_bytes(hashlib.md5(key.encode()).digest()[:4], "big") for key in KEYS}
            self.assertEqual(found, [(key, md5[key], f"partition-{md5[key] % 64}") for key in KEYS], name(node))
        for path, field in [("/partitions", "partitions"), (LOOKUP, "keys"), (f"{LOOKUP}&group=early", "keys"),
                            ("/v1/sessions", "sessions"), ("/v1/locks", "locks"), ("/v1/tokens", "tokens"),
                            ("/v1/services/search", "instances"), ("/v1/events?since=0&limit=1000", "events")]:
            first, *others = (cluster.request(node, "GET", path)[field] for node in cluster.nodes)
            self.assertTrue(first, path)
            self.assertEqual(others, [first] * len(others), path)
        # Followers only copy the leader's partition map. A simulation makes each node compute one.
        change = {"add": [{"id": "heavy", "weight": 3}, {"id": "light"}], "remove": ["n2"]}
        first, *others = (cluster.request(node, "POST", "/v1/simulate", change) for node in cluster.nodes)
        self.assertEqual(others, [first] * len(others))

    def test_an_arm64_node_joins_by_the_log_and_follows(self):
        first = self.start_two_on_x86_64({})
        arm = self.join(ARM64)
        self.assertEqual(self.cluster.status(arm)["snapshot_index"], 0)
        self.assertEqual(self.cluster.leader(), first)
        self.expect_agreement()
        self.cluster.fill(arm, "late")
        self.expect_agreement()
        self.cluster.run_on(ARM64, "check")

    def test_an_arm64_node_joins_by_a_snapshot(self):
        self.await_trimmed_log(self.start_two_on_x86_64(FREQUENT_SNAPSHOTS))
        arm = self.join(ARM64)
        self.assertIn("snapshot_restored", arm.log.read_text())
        self.expect_agreement()

    def test_x86_64_nodes_follow_an_arm64_leader_and_join_by_its_snapshot(self):
        first = self.start_two_on_x86_64(FREQUENT_SNAPSHOTS)
        cluster, arm = self.cluster, self.join(ARM64)
        cluster.run_on(ARM64, "transfer", name(arm))
        term = cluster.status(arm)["term"]
        cluster.fill(arm, "late")
        cluster.request(first, "PUT", "/v1/kv/brief?ttl=100ms", b"x")
        eventually(lambda: cluster.ask(first, "GET", "/v1/kv/brief")[0] == 404, what="the leader expires a key")
        self.await_trimmed_log(arm)
        self.assertIn("snapshot_restored", self.join(X86_64).log.read_text())
        self.expect_agreement()
        cluster.run_on(ARM64, "check")
        self.assertEqual((cluster.status(arm)["role"], cluster.status(arm)["term"]), ("leader", term))

    def test_the_backup_and_the_data_directory_of_an_arm64_node_open_on_x86_64(self):
        self.start_two_on_x86_64(FREQUENT_SNAPSHOTS)
        cluster, arm = self.cluster, self.join(ARM64)
        cluster.run_on(ARM64, "transfer", name(arm))
        cluster.fill(arm, "late")
        self.expect_agreement()
        content = content_of(cluster, arm)
        others = [node for node in cluster.nodes if node is not arm]
        cluster.nodes = [arm]  # The CLI asks only this node.
        cluster.run_on(ARM64, "snapshot", "save", "backup")
        for node in others:
            node.kill()
        cluster.stop_cleanly(arm)

        # No other node is left from which this one could get what it fails to read.
        cluster.run_on(X86_64, "store", "verify", arm.data)
        cluster.run_on(X86_64, "recover", arm.data, "--as-sole-voter")
        self.assertEqual(content_of(cluster, cluster.start_on(X86_64, arm)), content)
        cluster.stop_cleanly(arm)

        shutil.rmtree(arm.data)
        cluster.run_on(X86_64, "snapshot", "restore", "backup", arm.data, name(arm))
        self.assertEqual(content_of(cluster, cluster.start_on(X86_64, arm)), content)

    def test_an_arm64_node_accepts_every_plugin_of_its_build(self):
        listing = json.loads(subprocess.check_output([ARM64 / "bin/clusterkitd", "--list-plugins", "--json"]))
        self.assertEqual({plugin["state"] for plugin in listing["plugins"]}, {"ok"}, listing)


class ReleasedData(unittest.TestCase):
    maxDiff = None

    def new_node(self, settings):
        cluster = self.enterContext(MixedCluster())
        cluster.settings = {key: value for key, value in settings.items() if not key.startswith("sink.")} | TIMEOUTS
        node = cluster.machine()
        node.settings["node.id"] = "node-1"
        return cluster, node

    def read_directory(self, build, archive, settings):
        """Returns what the CLI and a node of `build` find in a kept data directory."""
        cluster, node = self.new_node(settings)
        unpacked = cluster.folder / "unpacked"
        with tarfile.open(archive) as tar:
            tar.extractall(unpacked)
        shutil.move(unpacked / "data" if (unpacked / "data").exists() else unpacked, node.data)
        node.data.chmod(0o700)
        found = json.loads(cluster.run_on(build, "--json", "store", "verify", node.data))
        found.pop("found", None)  # It has the warnings of the log, and emulation causes those about slow calls.
        self.assertEqual(found["verdict"], "whole")
        found["log"] = cluster.run_on(build, "--json", "store", "dump", node.data)
        cluster.start_on(build, node)
        found["partitions"] = cluster.request(node, "GET", "/partitions")["partitions"]
        found |= content_of(cluster, node)
        cluster.request(node, "PUT", "/v1/kv/after", b"the upgrade")
        if build == ARM64:  # A new node gets the old snapshot, and applies the old log itself.
            cluster.start_on(X86_64, cluster.machine())
            self.assertEqual(*cluster.state_hashes())
        for each in reversed(list(cluster.nodes)):
            cluster.stop_cleanly(each)
        return found

    def read_backup(self, build, backup, settings):
        cluster, node = self.new_node(settings)
        summary = cluster.run_on(build, "--json", "snapshot", "inspect", backup)
        cluster.run_on(build, "snapshot", "restore", backup, node.data, name(node))
        found = {"summary": summary, **content_of(cluster, cluster.start_on(build, node))}
        cluster.request(node, "PUT", "/v1/kv/after", b"the restore")
        cluster.stop_cleanly(node)
        return found

    def read_on_both(self, read, file, settings):
        found = read(ARM64, file, settings)
        self.assertTrue(found["values"])
        self.assertEqual(found, read(X86_64, file, settings))
        return found

    def test_arm64_opens_the_data_directory_and_restores_the_backup_of_every_release(self):
        self.assertTrue(RELEASES)
        for release in RELEASES:
            with self.subTest(release.name):
                old = json.loads((release / "expected.json").read_text())
                values = [(each["key"], unquote_to_bytes(each["value"])) for each in old["values"]]
                opened = self.read_on_both(self.read_directory, release / "data-folder.tar.gz", old["settings"])
                self.assertEqual(opened["values"], values)
                restored = self.read_on_both(self.read_backup, release / "backup", old["settings"])
                self.assertEqual(restored["values"], values)

    def test_arm64_opens_the_kept_directories_of_single_nodes(self):
        # The other archives need an optional plugin, hold several nodes, or are opened above.
        others = ("with-rocksdb.", "with-etcd.", "cluster-", "data-folder.")
        archives = [path for path in sorted(FORMATS.glob("*/*.tar.gz")) if not path.name.startswith(others)]
        self.assertTrue(archives)
        for archive in archives:
            with self.subTest(str(archive.relative_to(FORMATS))):
                self.read_on_both(self.read_directory, archive, {})

    def test_arm64_computes_the_same_hash_for_a_snapshot_with_every_kind_of_record(self):
        cluster = self.enterContext(MixedCluster())
        for release in RELEASES:
            words = ("--json", "snapshot", "inspect", release / "snapshot-full")
            self.assertEqual(cluster.run_on(ARM64, *words), cluster.run_on(X86_64, *words), release.name)


if __name__ == "__main__":
    unittest.main()
