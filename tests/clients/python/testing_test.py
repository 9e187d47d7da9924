"""Tests clusterkit.testing with the clusterkitd and clusterkit that are on PATH."""

import contextlib
import errno
import io
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

import clusterkit
from clusterkit.testing import Cluster, ClusterError, Node


def primaries(cluster: Cluster) -> set[str]:
    return {one["primary_node"] for one in json.loads(cluster.cli("--json", "partitions"))["partitions"]}


def host_and_port(address: str) -> tuple[str, int]:
    host, port = address.split(":")
    return host, int(port)


def remains(cluster: Cluster) -> list[str]:
    """Returns the paths that exist as long as the directory and the processes do. A zombie has no executable."""
    sandbox = cluster._sandbox
    processes = [sandbox._janitor, sandbox._group_leader, cluster.nodes[0]._process]
    return [str(sandbox.directory), *(f"/proc/{process.pid}/exe" for process in processes if process)]


def existing(paths: list[str]) -> list[str]:
    return list(filter(os.path.exists, paths))


class ClusterTest(unittest.TestCase):
    def connect(self, node: Node) -> clusterkit.Client:
        return self.enterContext(clusterkit.Client(node.addresses, 60))

    def test_survives_the_loss_of_its_leader_and_comes_to_rest_after_each_change(self) -> None:
        cluster = self.enterContext(Cluster(3, "cluster.partition_count=16"))
        first = cluster.nodes[0]
        first.kill()
        self.connect(first).set("key", "value")
        cluster.wait_at_rest()
        self.assertEqual(primaries(cluster), {"node-2", "node-3"})

        added = cluster.add()
        cluster.wait_at_rest()
        self.assertEqual(primaries(cluster), {"node-2", "node-3", "node-4"})
        self.assertEqual(added.addresses[0], added.address)

        first.start()
        cluster.wait_at_rest()
        self.assertEqual(len(primaries(cluster)), 4)
        cluster.cli("check")

        cluster.cli("drain", "node-1")
        cluster.wait_at_rest()
        self.assertNotIn("node-1", primaries(cluster))

    def test_stopped_nodes_start_one_by_one_with_their_data(self) -> None:
        cluster = self.enterContext(Cluster(3))
        cluster.cli("kv", "put", "key", "value")
        for node in cluster.nodes:
            node.stop()
            self.assertRaises(ConnectionRefusedError, socket.create_connection, host_and_port(node.address))
        for node in reversed(cluster.nodes):
            node.start()
        self.assertEqual(cluster.cli("kv", "get", "key").strip(), "value")

    def test_a_paused_node_counts_as_down_and_can_be_stopped(self) -> None:
        cluster = self.enterContext(Cluster(3))
        cluster.nodes[0].pause()
        cluster.wait_at_rest()
        self.assertEqual(primaries(cluster), {"node-2", "node-3"})
        cluster.nodes[0].stop()

    def test_is_not_at_rest_until_the_merges_have_finished(self) -> None:
        cluster = self.enterContext(Cluster(1, "cluster.partition_count=2"))
        has_begun, may_end = threading.Event(), threading.Event()

        def merge(partition: str, source: str, canceled: threading.Event) -> None:
            has_begun.set()
            may_end.wait(60)

        self.enterContext(self.connect(cluster.nodes[0]).shard("kv", merge=merge, drop=lambda *_: None))
        self.enterContext(self.connect(cluster.add()).shard("kv", merge=merge, drop=lambda *_: None))
        self.addCleanup(may_end.set)
        self.assertTrue(has_begun.wait(60))
        with mock.patch("clusterkit.testing._TIMEOUT", 1):
            self.assertRaisesRegex(ClusterError, "at rest: node-2 is still copying", cluster.wait_at_rest)
        may_end.set()
        cluster.wait_at_rest()
        self.assertEqual(primaries(cluster), {"node-1", "node-2"})
        self.assertNotIn("in_sync", cluster.cli("--json", "partitions"))

    def test_starts_although_moves_wait_for_a_program(self) -> None:
        cluster = self.enterContext(Cluster(3, "rebalance.handoff=acknowledged"))
        cluster.nodes[0].kill()
        self.assertGreater(self.connect(cluster.nodes[1]).set("key", "value"), 0)

    def test_declares_a_renamed_service_at_an_address_where_the_program_can_listen(self) -> None:
        [node] = self.enterContext(Cluster(1, "service.kv.name=sessions", "health.threshold=9")).nodes
        self.assertEqual(self.connect(node).nodes()[0].services, {"sessions": node.service_address})
        socket.create_server(host_and_port(node.service_address)).close()

    def test_keeps_the_ports_of_a_stopped_node_from_others(self) -> None:
        [node] = self.enterContext(Cluster(1)).nodes
        node.kill()
        for address in node.address, node.service_address, node._transport_address:
            with socket.socket() as other, self.assertRaises(OSError) as raised:
                other.bind(host_and_port(address))
            self.assertEqual(raised.exception.errno, errno.EADDRINUSE)

    def test_clusters_start_in_parallel_and_outlive_the_threads_that_started_them(self) -> None:
        with ThreadPoolExecutor(3) as threads:
            clusters = list(threads.map(self.enterContext, [Cluster(1) for _ in range(3)]))
        for cluster in clusters:
            self.assertGreater(self.connect(cluster.nodes[0]).set("key", "value", cas=0), 0)

    def test_ignores_the_variables_and_logins_of_the_user(self) -> None:
        home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        variables = {"CLUSTERKIT_CLUSTER_PARTITION_COUNT": "many", "CLUSTERKIT_CLUSTER_ID": "0123456789abcdef"}
        self.enterContext(mock.patch.dict(os.environ, variables, HOME=str(home), XDG_CONFIG_HOME=str(home)))
        cluster = self.enterContext(Cluster(1))
        token = cluster.cli("token", "new", "root", "admin=write")
        login = ["clusterkit", "--address", cluster.nodes[0].address, "login"]
        subprocess.run(login, input=token, text=True, env={"PATH": os.environ["PATH"], "HOME": str(home)},
                       check=True, capture_output=True)
        del os.environ["XDG_CONFIG_HOME"]
        cluster.cli("--token-file", str(cluster.nodes[0].data_dir / "operator.token"), "access", "close")
        cluster.wait_at_rest()
        self.assertRaisesRegex(ClusterError, "token", cluster.cli, "nodes")


class FailureTest(unittest.TestCase):
    def test_a_bad_setting_gives_the_message_of_the_daemon_and_leaves_nothing(self) -> None:
        self.assertRaisesRegex(ValueError, "'oops' is not KEY=VALUE", Cluster, 1, "oops")
        self.assertRaisesRegex(ValueError, "at least one node", Cluster, 0)
        cluster = Cluster(3, "cluster.partition_count=many")
        with self.assertRaisesRegex(ClusterError, r"node-1 has failed \(exit code 2\):\n.*partition_count"):
            self.enterContext(cluster)
        self.assertEqual(existing(remains(cluster)), [])

    def test_says_in_one_line_that_the_daemon_is_missing(self) -> None:
        with mock.patch.dict(os.environ, PATH=self.enterContext(tempfile.TemporaryDirectory())):
            self.assertRaisesRegex(ClusterError, r"\Aclusterkitd is not on PATH: .*\Z", Cluster(3).__enter__)

    def test_a_failed_step_names_its_cause(self) -> None:
        cluster = self.enterContext(Cluster(1))
        [node] = cluster.nodes
        self.assertRaisesRegex(ClusterError, "exit code 1\n.*node-9", cluster.cli, "drain", "node-9")
        self.assertRaisesRegex(ClusterError, "already been started", node.start)
        node.kill()
        self.assertRaisesRegex(ClusterError, "no node is running", cluster.add)
        with socket.create_server(host_and_port(node.address)):
            self.assertRaisesRegex(ClusterError, r"node-1 has failed \(exit code 6\)", node.start)

    def test_reports_a_crash_at_the_end(self) -> None:
        with self.assertRaisesRegex(ClusterError, r"node-1 has failed \(signal 9\)"), Cluster(1) as cluster:
            paths, process = remains(cluster), cluster.nodes[0]._process
            assert process is not None
            process.kill()
            process.wait()
        self.assertEqual(existing(paths), [])

    def test_an_exception_carries_the_logs(self) -> None:
        with self.assertRaises(AssertionError) as raised, Cluster(1):
            self.fail("a test fails")
        self.assertRegex(raised.exception.__notes__[0], r"(?s)the end of the log of node-1:.* ready ")

    def test_prints_the_logs_only_where_pytest_captures_them(self) -> None:
        for variables in {}, {"PYTEST_CURRENT_TEST": "test"}:
            with mock.patch.dict(os.environ, variables, PATH=os.environ["PATH"], clear=True):
                with contextlib.redirect_stderr(io.StringIO()) as printed, Cluster(1):
                    pass
            self.assertEqual("the log of node-1" in printed.getvalue(), bool(variables))

    def test_leaves_nothing_when_the_test_process_is_killed(self) -> None:
        program = "from testing_test import *\nwith Cluster(1) as c: print(json.dumps(remains(c)), flush=True); input()"
        directories = os.pathsep.join(map(os.path.abspath, sys.path))
        with subprocess.Popen([sys.executable, "-B", "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              env=os.environ | {"PYTHONPATH": directories}, process_group=0) as child:
            assert child.stdout is not None
            paths = json.loads(child.stdout.readline())
            self.assertEqual(len(existing(paths)), 4)
            os.killpg(child.pid, signal.SIGKILL)
        deadline = time.monotonic() + 60
        while existing(paths) and time.monotonic() < deadline:
            time.sleep(0.01)
        self.assertEqual(existing(paths), [])


if __name__ == "__main__":
    unittest.main()
