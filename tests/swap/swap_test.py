"""Changes of plugins on real nodes: swap_test.py BUILD [TEST...]"""

import json
import os
import shutil
import signal
import socket
import sys
import unittest
from pathlib import Path

from port_forward import forward_to
from swap_cluster import ETCD, Node, SwapCluster, eventually, faulty_disk, free_port
from swap_kills import change_to_etcd_with_kills
from swap_load import Operation, check_linearizable
from swap_torture import SINK, TOUR, owners, run_tour

BUILD = Path(sys.argv.pop(1)).resolve()
needs_preload = unittest.skipIf("CLUSTERKIT_SANITIZED" in os.environ, "nothing can be preloaded beside a sanitizer")


class Swap(unittest.TestCase):
    def start(self, cluster: SwapCluster, *plugins: str, size: int = 3) -> None:
        if not all(map(cluster.has_plugin, plugins)) or ("consensus-etcd" in plugins and not ETCD):
            self.skipTest(f"needs {plugins}")
        if "consensus-etcd" in plugins:
            cluster.start_etcd()
        cluster.start(size)

    def await_finding(self, cluster: SwapCluster, text: str) -> None:
        eventually(lambda: text in cluster.cli("--json", "check").stdout, what=f"check says '{text}'")

    def test_keeps_writes_leases_and_cursors_and_admits_a_node_afterwards(self) -> None:
        with SwapCluster(BUILD, SINK) as cluster:
            self.start(cluster, "consensus-etcd", "transport-tls")
            run_tour(cluster, TOUR[:3])
            joined = cluster.add()
            cluster.restart(joined, {})
            self.assertEqual(cluster.ask(joined, "GET", "/v1/kv/step")[1], b"raft")

    def test_keeps_the_old_consensus_while_options_are_wrong(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "consensus-etcd")
            first, second, third = cluster.nodes
            etcd = {"plugins.consensus": "etcd"}
            refused = cluster.check_config(first, etcd | {"consensus.etcd.endpoints": f"127.0.0.1:{free_port()}"})
            self.assertEqual(refused.returncode, 2, refused.stderr)
            eventually(lambda: "the cluster changes from raft" in cluster.check_config(first, etcd).stderr)
            cluster.restart(first, etcd)
            self.await_finding(cluster, "restart n2, n3 with plugins.consensus = etcd")
            cluster.restart(second, etcd)
            cluster.restart(third, etcd | {"consensus.etcd.prefix": "/other"})
            self.await_finding(cluster, "lead to different places")
            cluster.change("consensus", "raft")
            self.assertFalse(any("log_sealed" in node.log.read_text() for node in cluster.nodes))

    def test_an_old_data_directory_does_not_replace_the_log_in_etcd(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "consensus-etcd", size=1)
            node, old, current = cluster.nodes[0], cluster.folder / "old", cluster.folder / "current"
            node.stop()
            shutil.copytree(node.data, old)
            for plugin in "etcd", "raft", "etcd":
                cluster.change("consensus", plugin)
            self.assertLess(cluster.ask(node, "PUT", "/v1/kv/kept", b"value")[0], 300)
            node.stop()
            node.data.rename(current)
            old.rename(node.data)
            node.start()
            self.await_finding(cluster, "holds a log of this cluster that is not older")
            node.stop()
            node.data.rename(old)
            current.rename(node.data)
            cluster.restart(node, {})
            self.assertEqual(cluster.ask(node, "GET", "/v1/kv/kept")[:2], (200, b"value"))

    def test_recovers_only_with_the_consensus_that_wrote_the_log(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "consensus-etcd", size=1)
            node = cluster.nodes[0]
            record = (node.data / "folder.json").read_text()
            cluster.change("consensus", "etcd")
            node.stop()
            (node.data / "folder.json").write_text(record)
            self.assertIn("from raft to etcd was interrupted", cluster.cli("recover", str(node.data)).stderr)
            node.start()
            cluster.await_plugin("consensus", "etcd")
            node.stop()
            self.assertIn("last_index", cluster.cli("--json", "recover", str(node.data)).stdout)

    def test_reloads_and_recovers_the_former_consensus_while_the_change_waits(self) -> None:
        with SwapCluster(BUILD, {"plugins.transport": "tls"}) as cluster:
            self.start(cluster, "consensus-etcd", "transport-tls")
            cluster.change("consensus", "etcd")
            node, file = cluster.nodes[0], cluster.folder / "n1.ini"
            endpoint = node.settings.pop("consensus.etcd.endpoints")
            file.write_text(f"[consensus.etcd]\nendpoints = {endpoint}\n")
            node.stop()
            node.settings["plugins.consensus"] = "raft"
            flags = [f"--config={file}", *(f"--set={key}={value}" for key, value in node.settings.items())]
            waiting = cluster.spawn("waiting", node.command[0], *flags)
            self.await_finding(cluster, "restart n2, n3 with plugins.consensus = raft")
            file.write_text(file.read_text().replace("127.0.0.1", "localhost"))
            waiting.process.send_signal(signal.SIGHUP)
            eventually(lambda: "localhost" in (node.data / "folder.json").read_text())
            eventually(lambda: "setting_changed key=consensus.etcd.endpoints" in waiting.log.read_text())
            for program in waiting, *cluster.nodes:
                program.stop()
            recovery = cluster.cli("recover", "--as-sole-node", *flags)
            self.assertEqual(recovery.returncode, 0, recovery.stderr)
            cluster.nodes = [node]
            node.settings |= {"transport.tls.certificate": "certs/n4.pem", "transport.tls.key": "certs/n4.key"}
            self.assertEqual(cluster.check_config(node, {}).returncode, 0)
            cluster.change("consensus", "raft")

    def test_a_reload_does_not_take_the_second_port_for_a_changed_setting(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "transport-tls")
            node = cluster.nodes[0]
            cluster.restart(node, {"plugins.transport": "tls"})
            node.process.send_signal(signal.SIGHUP)
            eventually(lambda: " reloaded " in node.log.read_text())
            eventually(lambda: "reloaded changed=0 wait_for_restart=0" in node.log.read_text())

    def test_changes_the_transport_at_its_port_after_a_stop_of_all_nodes(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "transport-tls")
            for node in cluster.nodes:
                node.stop()
            cluster.nodes.pop()
            for node in cluster.nodes:
                node.settings["plugins.transport"] = "tls"
                node.start()
            cluster.await_plugin("transport", "tls")
            eventually(lambda: cluster.ask(cluster.nodes[0], "PUT", "/v1/kv/after", b"")[0] == 200)
            for node in cluster.nodes:
                self.assertEqual(cluster.status(node)["peer"]["transport_address"], node.settings["transport.listen"])
                eventually(lambda: json.loads((node.data / "folder.json").read_text())["transport"] == "tls")

    def test_keeps_the_former_transport_after_a_stop_of_all_nodes_during_the_change(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "transport-tls")
            first, second, third = cluster.nodes
            cluster.restart(first, {"plugins.transport": "tls"})
            for end in first.kill, first.stop:
                end()
                second.kill()
                third.kill()
                first.start()
                eventually(lambda: cluster.ask(first, "GET", "/livez")[0] != 0)
                cluster.restart(second, {})
                eventually(lambda: cluster.ask(first, "PUT", "/v1/kv/after", b"")[0] == 200)

    def test_keeps_the_former_transport_if_no_peer_responds(self) -> None:
        # A listener with a full backlog neither accepts nor refuses a connection.
        with SwapCluster(BUILD) as cluster, socket.create_server(("127.0.0.1", 0), backlog=0) as silent:
            self.start(cluster, "transport-tls")
            first = cluster.nodes[0]
            first.stop()
            record, peers = first.data / "folder.json", [f"127.0.0.1:{silent.getsockname()[1]}"]
            record.write_text(json.dumps(json.loads(record.read_text()) | {"peers": peers}))
            with socket.create_connection(silent.getsockname()):
                cluster.restart(first, {"plugins.transport": "tls"})
            self.assertNotIn("former_transport_not_started", first.log.read_text())

    def test_takes_the_former_transport_again_if_the_new_one_has_reached_no_leader(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "transport-tls")
            first, second, _ = cluster.nodes
            for node in cluster.nodes:
                node.kill()
            first.settings["plugins.transport"] = "tls"
            first.start()
            # Without a quorum, a killed node may not know the token that its status requires.
            eventually(lambda: 'transport="tls ' in first.log.read_text())
            second.start()
            eventually(lambda: cluster.ask(second, "GET", "/livez")[0] != 0)
            cluster.restart(first, {})
            eventually(lambda: cluster.ask(first, "PUT", "/v1/kv/after", b"")[0] == 200)

    def test_does_not_follow_an_older_copy_to_the_new_transport(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "transport-tls")
            first, second, third = cluster.nodes
            first.stop()
            shutil.copytree(first.data, cluster.folder / "copy")
            cluster.restart(first, {})
            cluster.restart(third, {"plugins.transport": "tls"})
            first.kill()
            second.kill()
            # The copy reaches no peer when it starts, so it runs only the new transport.
            record = cluster.folder / "copy/folder.json"
            record.write_text(json.dumps(json.loads(record.read_text()) | {"peers": [second.address]}))
            moved = {"plugins.transport": "tls", "transport.listen": f"127.0.0.1:{free_port(also_above=1000)}"}
            settings = {key: text for key, text in first.settings.items() if not key.startswith(("http.", "node."))}
            copy = Node(BUILD / "bin/clusterkitd", "n1", record.parent, settings | moved, cwd=cluster.folder)
            cluster.programs.append(copy)
            copy.start()
            eventually(lambda: "is an older copy" in third.log.read_text())
            eventually(lambda: "former_transport_not_started" in copy.log.read_text())
            cluster.restart(second, {})
            self.assertEqual(cluster.ask(third, "PUT", "/v1/kv/after", b"")[0], 200)

    def test_changes_the_transport_with_a_pause_if_a_node_is_dead_and_second_ports_are_closed(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "transport-tls")
            for node in cluster.nodes:
                cluster.restart(node, {"transport.advertise": forward_to(node.settings["transport.listen"])})
                node.settings = {key.replace(".tls.", "."): value for key, value in node.settings.items()}
            dead = cluster.nodes.pop()
            dead.kill()
            cluster.change("transport", "tls")
            cluster.restart(dead, {"plugins.transport": "tls"})
            eventually(lambda: cluster.ask(dead, "PUT", "/v1/kv/after", b"")[0] == 200)

    def test_check_config_finds_an_occupied_second_port(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "transport-tls", size=1)
            node = cluster.nodes[0]
            node.settings = {key.replace(".tls.", "."): value for key, value in node.settings.items()}
            with socket.create_server(("127.0.0.1", int(node.settings["transport.listen"].split(":")[1]) + 1000)):
                self.assertIn("1000 above", cluster.check_config(node, {"plugins.transport": "tls"}).stderr)

    def test_keeps_the_old_transport_while_a_certificate_is_wrong(self) -> None:
        with SwapCluster(BUILD) as cluster:
            self.start(cluster, "transport-tls")
            cluster.cli("new", "certificates", "other", "n1=127.0.0.1").check_returncode()
            first, right = cluster.nodes[0], dict(cluster.nodes[0].settings)
            first.settings = {key: value.replace("certs/", "other/") for key, value in right.items()}
            for node in cluster.nodes:
                cluster.restart(node, {"plugins.transport": "tls"})
            self.await_finding(cluster, "cannot change to transport tls: it does not reach n1")
            self.assertFalse(any("transport_changed" in node.log.read_text() for node in cluster.nodes))
            record = (first.data / "folder.json").read_text()
            cluster.restart(first, right)
            cluster.await_plugin("transport", "tls")
            # This is a crash between the switch and its record.
            first.kill()
            (first.data / "folder.json").write_text(record)
            cluster.restart(first, {})
            cluster.await_plugin("transport", "tls")

    def test_leaves_a_transport_that_no_longer_connects_the_nodes(self) -> None:
        with SwapCluster(BUILD, {"plugins.transport": "tls"}) as cluster:
            self.start(cluster, "transport-tls")
            zmq = {"plugins.transport": "zmq"}
            unusable = cluster.check_config(cluster.nodes[0], zmq | {"transport.tls.key": "missing.key"})
            self.assertIn("all nodes must restart together", unusable.stderr)
            for node in cluster.nodes:
                name = node.data.name
                cluster.cli("new", "certificates", f"ca-{name}", f"{name}=127.0.0.1").check_returncode()
                node.settings = {key: text.replace("certs/", f"ca-{name}/") for key, text in node.settings.items()}
                node.settings |= zmq
                node.stop()
                node.start()
                eventually(lambda: cluster.ask(node, "GET", "/livez")[0] != 0)
            cluster.await_plugin("transport", "zmq")

    @needs_preload
    def test_finishes_the_change_of_consensus_after_a_kill_at_every_nth_write(self) -> None:
        store = os.environ.get("CLUSTERKIT_SWAP_STORE", "sqlite")
        with SwapCluster(BUILD, {"plugins.store": store}) as cluster:
            self.start(cluster, "consensus-etcd", size=1)
            change_to_etcd_with_kills(cluster)

    @needs_preload
    def test_keeps_the_partitions_of_a_node_whose_copy_outlasts_the_grace(self) -> None:
        with SwapCluster(BUILD, {"rebalance.grace": "4s", "rebalance.delay": "100ms"}) as cluster:
            self.start(cluster, "store-rocksdb")
            eventually(lambda: all(len(each) == 3 for each in owners(cluster)))
            first, node, orders = cluster.nodes[0], cluster.nodes[2], cluster.folder / "orders"
            orders.write_text("hang sync")
            node.stop()
            node.options["env"] = faulty_disk(BUILD, node.data / "store-rocksdb.data", orders)
            node.settings["plugins.store"] = "rocksdb"
            node.start()
            eventually(lambda: cluster.get(first, "/v1/nodes/n3").get("status") == "down")
            # At most eight extensions are committed per grace period.
            wanted = cluster.status(first)["applied_index"] + 10
            eventually(lambda: cluster.status(first)["applied_index"] >= wanted)
            self.assertTrue(all("n3" in each for each in owners(cluster)))
            orders.write_text("none")
            eventually(lambda: cluster.runs(node, "store", "rocksdb"))

            node.stop()
            (node.data / "store-sqlite.data/obstacle").mkdir(parents=True)
            node.settings["plugins.store"] = "sqlite"
            node.start()
            self.assertEqual(node.process.wait(60), 4)
            cluster.nodes = [node]
            self.assertIn("is in the way", cluster.cli("store", "wait", "sqlite", "n3").stderr)

    def test_checker_rejects_a_stale_read(self) -> None:
        history = [Operation("k", b"a", 1, 0, 1, True), Operation("k", b"b", 2, 2, 3, True)]
        sent = {b"a": 0.0, b"b": 2.0}
        check_linearizable([*history, Operation("k", b"a", 1, 2.5, 5, False)], sent)
        with self.assertRaises(AssertionError):
            check_linearizable([*history, Operation("k", b"a", 1, 4, 5, False)], sent)


if __name__ == "__main__":
    unittest.main()
