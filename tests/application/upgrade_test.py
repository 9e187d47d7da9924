"""upgrade_test.py OLD-BUILD NEW-BUILD: upgrades a sharded Redis whose sinks have backlogs, back and forward again.

OLD-BUILD is build/release in the source tree of 0.8.0 or newer. That tree supplies the old configuration and hooks."""
import http.server
import json
import shutil
import sys
import threading
import unittest
import urllib.request
from collections import defaultdict
from pathlib import Path

import confirming_client
from load import DIRECT, Cluster, Writers, server, wait_for

OLD, NEW = (Path(sys.argv.pop(1)).resolve() for _ in range(2))
RETAINED = 100  # Older events exist only in the backlogs.
# A busy test machine is no failure.
SETTINGS = ["cluster.partition_count=12", "cluster.replication_factor=2", f"events.retain={RETAINED}",
            "health.timeout=3s", "service.kv.timeout=10s"]


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        events, status = json.loads(self.rfile.read(int(self.headers["Content-Length"]))), self.server.status
        if status == 200:
            self.server.keys[self.path] += [event.get("key", event["type"]) for event in events]
        self.send_response_only(status)
        self.end_headers()


class Receiver(http.server.HTTPServer):
    """Responds with `status`, and records the keys of the accepted events by the request's path."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Webhook)
        self.status, self.keys = 200, defaultdict(list)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_close(self):
        self.shutdown()
        super().server_close()

    def sink_settings(self, scope, path):
        options = ("plugin=webhook", f"url=http://127.0.0.1:{self.server_port}/{path}", f"scope={scope}",
                   "events=value_change", "batch=1000", "max_backoff=1s")
        return [f"sink.{scope}.{option}" for option in options]


class ReleasedCluster(Cluster):
    """Its nodes start with the old daemon, and its CLI is the new one."""
    files = [OLD.parents[1] / "examples/redis" / file.name for file in Cluster.files]

    def __init__(self, *settings):
        super().__init__(NEW, *settings)
        self.programs = self.directory
        (self.programs / "clusterkit").symlink_to(NEW / "bin/clusterkit")
        self.install_daemon(OLD)

    def install_daemon(self, build):
        (self.programs / "clusterkitd").unlink(missing_ok=True)
        (self.programs / "clusterkitd").symlink_to(build / "bin/clusterkitd")

    def client(self, timeout=30):
        return confirming_client.Client(self.seeds, timeout)


def holds_exactly_its_partitions(machine):
    owned = {partition["id"] for partition in machine.get(f"/v1/nodes/{machine.name}/partitions")["partitions"]}
    return owned == {key.decode() for key in server(f"{machine.host}:6379").keys("partition-*")}


class Upgrade(unittest.TestCase):
    def setUp(self):
        self.receiver, self.keys = self.enterContext(Receiver()), []
        sinks = self.receiver.sink_settings("every", "{host}") + self.receiver.sink_settings("leader", "leader")
        self.cluster = self.enterContext(ReleasedCluster(*SETTINGS, *sinks))
        self.cluster.add(3)
        self.machines, self.first = self.cluster.machines, self.cluster.machines[0]

    def emit_events(self):
        for _ in range(RETAINED // 20 + 1):
            self.keys += [f"event-{len(self.keys) + number}" for number in range(20)]
            body = json.dumps({"then": [{"put": key, "value": "v"} for key in self.keys[-20:]]}).encode()
            url, headers = f"http://{self.first.address}/v1/kv", {"Content-Type": "application/json"}
            DIRECT.open(urllib.request.Request(url, body, headers), timeout=60).close()

    def dead_letters(self):
        return [(machine, file.stem) for machine in self.machines
                for file in machine.directory.glob("data/dead-letters/*.jsonl") if file.read_text()]

    def roll(self, build, machines, files=()):
        self.cluster.install_daemon(build)
        for machine in machines:
            machine.cli("can-stop", machine.name, "--wait", "2m")
            machine.node.terminate()
            self.assertEqual(machine.node.wait(60), 0)
            for file in files:
                shutil.copyfile(file, machine.directory / file.name)
            machine.start_node()
            self.cluster.settle()
            self.emit_events()

    def move_away_and_back(self, machine):
        self.first.cli("drain", machine.name, "--wait")
        wait_for("the drained server is empty", lambda: not server(f"{machine.host}:6379").keys("partition-*"))
        self.first.cli("undrain", machine.name)
        self.cluster.settle()

    def expect_all_events(self):
        self.receiver.status = 200
        paths = ["/leader", *(f"/{machine.host}" for machine in self.machines)]
        wait_for("the backlogs are delivered", lambda: all(self.keys[-1] in self.receiver.keys[path] for path in paths))
        for machine, sink in self.dead_letters():
            machine.cli("sink", "send", sink, "--all")
        for path in paths:
            self.assertEqual(list(dict.fromkeys(self.receiver.keys[path])), [*self.keys, "rejected"], path)

    def test_keeps_events_and_data_through_a_rollback_and_a_finished_upgrade(self):
        first, second, third = self.machines
        data, client = {f"key-{number}": b"%d" % number for number in range(100)}, self.cluster.client()
        for key, value in data.items():
            client.set(key, value)
        self.receiver.status = 400
        first.cli("kv", "put", "rejected", "v")
        wait_for("each sink has a dead letter", lambda: len(self.dead_letters()) == len(self.machines) + 1)
        self.receiver.status = 503
        self.emit_events()

        with Writers(self.cluster, 1, timeout=60) as writers:
            self.roll(NEW, [first])
            self.move_away_and_back(second)
            self.roll(NEW, [second, third])
            self.roll(OLD, [third, second, first])
            self.move_away_and_back(third)
            for machine in self.machines:  # The changelog asks for this before the hook is copied.
                server(f"{machine.host}:6379").set("owner", machine.name)
            self.roll(NEW, [first, second], Cluster.files)
            self.move_away_and_back(second)
            self.roll(NEW, [third], Cluster.files)
            first.cli("rebalance", "--wait")
            first.cli("upgrade", "finish")
            self.move_away_and_back(third)
            self.roll(NEW, self.machines)

        self.assertEqual((writers.failures, writers.wrong_keys()), ([], set()))
        self.assertGreater(writers.acknowledged, 10)
        for reader in client, Cluster.client(self.cluster):
            self.assertEqual({key: reader.get(key) for key in data}, data)
        wait_for("the drops are done", lambda: all(map(holds_exactly_its_partitions, self.machines)))
        self.expect_all_events()
        wait_for("check is clean", lambda: json.loads(first.cli("--json", "check", check=False))["well"])


if __name__ == "__main__":
    unittest.main()
