#!/usr/bin/env python3
"""Starts nodes on the archives of cluster_data.py: migration_test.py BUILD VARIANT [OLD-BUILD] [unittest's options]

With OLD-BUILD, which is of 0.7 or earlier, the nodes instead meet a running cluster of that version.
"""

import contextlib
import http.server
import itertools
import json
import os
import pathlib
import signal
import subprocess
import sys
import tarfile
import tempfile
import threading
import unittest
import urllib.error
from collections.abc import Iterator

from cluster_data import KEYS, Member, fill, members
from plugin_data import eventually

BUILD, VARIANT = sys.argv[1:3]
OLD_BUILD = sys.argv[3] if sys.argv[3:] and not sys.argv[3].startswith("-") else ""
ARCHIVES = sorted(pathlib.Path(__file__).parent.glob(f"*/cluster-with-{VARIANT}.tar.gz"))
STRIDE = int(os.environ.get("CLUSTERKIT_MIGRATION_KILL_STRIDE", 29))
REMEDY = "stop all nodes and start them with this version, or first upgrade them to 0.8"


@contextlib.contextmanager
def unpacked(archive: pathlib.Path) -> Iterator[list[Member]]:
    with tempfile.TemporaryDirectory() as scratch:
        with tarfile.open(archive) as tar:
            tar.extractall(scratch)
        with members(BUILD, VARIANT, pathlib.Path(scratch)) as three:
            yield three


@contextlib.contextmanager
def responding(address: str, status: bytes) -> Iterator[None]:
    """Plays an older node by repeating its status."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.send_header("Content-Length", str(len(status)))
            self.end_headers()
            self.wfile.write(status)

        def log_message(self, *_: object) -> None:
            pass

    host, port = address.split(":")
    with http.server.HTTPServer((host, int(port)), Handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield
        finally:
            server.shutdown()


def refusal(node: Member, method: str, target: str) -> str:
    """Returns the status and body of a request that fails, or an empty text."""
    try:
        node.request(method, target, "x" if method == "PUT" else None)
    except urllib.error.HTTPError as error:
        with error:
            return f"{error.code} {error.read().decode()}"
    return ""


def log_and_snapshots(node: Member) -> dict[str, bytes]:
    """A killed node leaves a WAL, which any reader of the database merges, so the format stands for that file."""
    store = node.data / "store"
    files = {str(path): path.read_bytes() for path in [*store.glob("log/*"), *store.glob("snapshots/*")]}
    return {**files, "format": (store / "store.db").read_bytes()[60:64]}


def level(node: Member) -> int:
    return int((node.status()["cluster"] or {}).get("feature_level", 0))


class MigrationTest(unittest.TestCase):
    def expect_migrated(self, running: list[Member]) -> None:
        for node in running:
            node.await_ready()
            self.assertEqual(level(node), 7)
            self.assertEqual([node.request("GET", f"/v1/kv/{key}") for key in KEYS], KEYS)
            eventually(lambda node=node: not refusal(node, "PUT", "/v1/kv/new"), "a write")
        eventually(lambda: len({node.status()["state_hash"] for node in running}) == 1, "equal states")

    def expect_refused_start(self, node: Member) -> None:
        before = log_and_snapshots(node)
        node.start()
        self.assertEqual(node.process.wait(60), 7)
        self.assertIn(REMEDY, node.log.read_text())
        self.assertEqual(log_and_snapshots(node), before)


class StoredClusters(MigrationTest):
    def clusters(self) -> Iterator[list[Member]]:
        self.assertTrue(ARCHIVES)
        for archive in ARCHIVES:
            with unpacked(archive) as three:
                yield three

    def test_three_nodes_migrate_and_can_finish_the_upgrade(self) -> None:
        with contextlib.closing(self.clusters()) as clusters:
            for three in clusters:
                for node in three:
                    node.start()
                self.expect_migrated(three)
                eventually(lambda: three[0].request("POST", "/v1/upgrade/finish")["level"] > 7, "the newest level")

    def test_two_nodes_migrate_without_a_dead_one_which_follows_later(self) -> None:
        with contextlib.closing(self.clusters()) as clusters:
            for three in clusters:
                first, dead, lagging = three
                events = first.data.with_name("events")
                events.touch()
                first.settings |= {"sink.all.plugin": "file", "sink.all.path": str(events), "sink.all.start": "oldest"}
                first.start()
                eventually(lambda: (first.status()["cluster"] or {}).get("migrating"), "the node says that it migrates")
                for method, target in [("PUT", "/v1/kv/early"), ("GET", "/cluster"), ("GET", "/ready")]:
                    self.assertRegex(refusal(first, method, target), "^503 .*is migrating.*node-2")
                self.assertLess(first.request("GET", "/v1/upgrade")["level"], 7)
                check = subprocess.run([f"{BUILD}/bin/clusterkit", "--address", first.address, "check"],
                                       capture_output=True, text=True)
                self.assertEqual(check.returncode, 1)
                self.assertRegex(check.stdout, "is migrating.*node-2")
                self.assertNotRegex(check.stdout, "(?m)^ok")
                lagging.start()
                eventually(events.read_text, "the sink gets events")
                self.assertEqual(level(first), 7, "a hook was called while it could not use its node")
                self.expect_migrated([first, lagging])
                self.assertRegex(refusal(first, "GET", "/v1/kv/early"), "^404")
                dead.start()
                self.expect_migrated(three)

    def test_a_node_does_not_start_beside_an_older_one(self) -> None:
        with contextlib.closing(self.clusters()) as clusters:
            for first, second, third in clusters:
                status = json.loads((first.data.parent / "status.json").read_text())
                with responding(first.address, json.dumps(status).encode()):
                    self.expect_refused_start(second)
                status["node"]["id"] = "node-2"
                with responding(second.address, json.dumps(status).encode()):
                    self.expect_refused_start(first)  # It has no seeds.
                status["cluster"]["id"] = "0123456789abcdef"  # Another cluster has taken the address.
                with responding(second.address, json.dumps(status).encode()):
                    first.start()
                    third.start()
                    self.expect_migrated([first, third])

    def test_a_crash_at_any_step_loses_nothing(self) -> None:
        """Both running nodes have the order, so that it meets the leader and the follower."""
        for archive in ARCHIVES:
            for call in itertools.count(1, STRIDE):
                with unpacked(archive) as three:
                    if not self.crash_and_restart([three[0], three[2]], call):
                        break
            self.assertGreater(call, 1, "no node was killed")
            print(f"{archive.parent.name}: killed at disk calls below {call}, {STRIDE} apart")

    def crash_and_restart(self, running: list[Member], call: int) -> bool:
        """Returns False if the nodes have migrated with fewer disk calls."""
        orders = running[0].data.with_name("orders")
        orders.write_text(f"kill {call}")
        for node in running:
            node.options["env"] = {"LD_PRELOAD": "libfaulty_disk_preload.so", "LD_LIBRARY_PATH": f"{BUILD}/tests",
                                   "FAULTY_DISK_FOLDER": node.data, "FAULTY_DISK_ORDERS": orders,
                                   "FAULTY_DISK_REPORT": orders.with_name("report")}
            node.start()
        eventually(lambda: any(node.process.poll() for node in running) or all(level(node) == 7 for node in running),
                   f"a kill at disk call {call}, or the rise")
        statuses = {node.process.poll() for node in running}
        self.assertLessEqual(statuses, {None, -signal.SIGKILL})
        for node in running:
            node.kill()
            node.options["env"] = None
        for node in running:
            node.start()
        self.expect_migrated(running)
        return statuses != {None}


def start_with(build: str, *some: Member) -> None:
    for node in some:
        node.command = [f"{build}/bin/clusterkitd"]
        node.start()


class RunningClusters(MigrationTest):
    def setUp(self) -> None:
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.three = self.enterContext(members(OLD_BUILD, VARIANT, directory))
        fill(self.three)

    def test_the_first_new_node_exits_and_its_old_version_goes_on(self) -> None:
        first, second, third = self.three
        start_with(OLD_BUILD, third)
        third.await_ready()
        first.stop()
        first.command = [f"{BUILD}/bin/clusterkitd"]
        self.expect_refused_start(first)
        eventually(lambda: not refusal(second, "PUT", "/v1/kv/meanwhile"), "the others serve")
        start_with(OLD_BUILD, first)
        eventually(lambda: first.request("GET", "/v1/kv/meanwhile"), "the old version runs on its data")

    def test_a_new_node_does_not_join(self) -> None:
        first = self.three[0]
        fourth = Member(BUILD, VARIANT, first.data.parent, 4)
        self.addCleanup(fourth.kill)
        fourth.start()
        eventually(lambda: REMEDY in fourth.log.read_text(), "the remedy")
        self.assertEqual(first.status()["cluster"]["nodes"], 3)

    def test_the_level_stays_while_an_older_member_is_reachable(self) -> None:
        first, second, third = self.three
        first.stop()
        second.stop()
        start_with(BUILD, first)
        eventually(lambda: (first.status()["cluster"] or {}).get("migrating"), "the first node runs")
        start_with(OLD_BUILD, third)
        # It lacks entries, so with Raft it leads only after the new node has waited, and has handed over.
        eventually(lambda: third.status()["role"] == "leader", "the older node leads")
        eventually(lambda: not refusal(third, "PUT", "/v1/kv/meanwhile"), "the older node serves")
        self.assertLess(level(first), 7)
        third.stop()
        start_with(BUILD, second)
        self.expect_migrated([first, second])
        start_with(OLD_BUILD, third)
        self.assertIn(third.process.wait(60), (4, 5))
        start_with(BUILD, third)
        self.expect_migrated(self.three)
        self.assertEqual(first.request("GET", "/v1/kv/meanwhile"), "x")


if __name__ == "__main__":
    tests = ["RunningClusters"] if OLD_BUILD else ["StoredClusters"]
    unittest.main(argv=[sys.argv[0], *sys.argv[4 if OLD_BUILD else 3:], *tests])
