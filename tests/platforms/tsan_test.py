"""Whole nodes run under ThreadSanitizer and client load, while an operator changes the cluster.

The first argument is the build. Any report fails the test, and is printed. run_tsan builds and runs this.
"""
import signal
import ssl
import subprocess
import time
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import ExitStack, closing

from tsan_cluster import BUILD, CHECKS, NAMES, SINKS, TIMEOUT, SanitizedCluster, eventually, name
from tsan_load import EVENT_STREAM, STREAMS, Client, Load


def wait_until(what, condition):
    return eventually(condition, TIMEOUT, what, ignoring=(KeyError, OSError), pause=0.5)


class Build(unittest.TestCase):
    def test_the_programs_and_all_plugins_are_instrumented(self):
        plugins = list(BUILD.glob("lib/clusterkit/plugins/*.so"))
        self.assertTrue(plugins)
        for file in BUILD / "bin/clusterkitd", BUILD / "lib/clusterkit/clusterkit-sink", *plugins:
            # The run-time library alone is not enough: the compiler's calls to it must be in the code.
            with subprocess.Popen(["objdump", "--disassemble", file], stdout=subprocess.PIPE) as code:
                found = any(b"<__tsan_func_entry" in line and not line.endswith(b":\n") for line in code.stdout)
                code.kill()
            self.assertTrue(found, f"{file} was not compiled with ThreadSanitizer")


class WholeNodes(unittest.TestCase):
    def test_with_the_zmq_transport(self):
        self.operate("zmq", self.join, self.fail_and_pass_checks, self.reload_by_signal, self.transfer_leadership,
                     self.replace_certificate_files, self.reload_by_request, self.control_sinks,
                     self.join_by_snapshot, self.leave, self.kill_and_restart_the_leader, self.save_a_backup)

    def test_with_the_tls_transport(self):
        self.operate("tls", self.join, self.reload_by_signal, self.replace_certificate_files, self.join_by_snapshot,
                     self.leave)

    def operate(self, transport, *steps):
        with SanitizedCluster({"plugins.transport": transport}) as self.cluster:
            self.cluster.grow(1)
            self.cluster.write(self.cluster.nodes[0])
            with Load(self.cluster) as load:
                for step in steps:
                    started = time.monotonic()
                    step()
                    load.await_progress()
                    print(f"{transport}: {step.__name__} took {time.monotonic() - started:.0f} s", flush=True)
                load.await_all_nodes()
                self.await_deliveries()
                self.cluster.expect_all_writes()
                self.stop_with_open_requests()

    def await_settled(self):
        wait_until("all nodes own partitions, and three of them vote", self.cluster.is_settled)

    def await_deliveries(self):
        """Waits until each sink of each node has delivered a further event."""
        def delivered():
            totals = Counter()
            for node in self.cluster.nodes:
                for sink in self.cluster.insist(node, "GET", "/v1/sinks")["sinks"]:
                    totals[sink["name"], name(node) if sink["scope"] == "every" else ""] += sink["delivered_total"]
            return totals

        def all_have_delivered():
            idle = before.keys() - (delivered() - before).keys()
            assert not idle, idle
            return True
        before = delivered()
        self.assertLessEqual(SINKS.keys(), {sink for sink, _ in before})
        eventually(all_have_delivered, TIMEOUT, "all sinks deliver", AssertionError, pause=0.5)

    def await_checks(self, status, services):
        def statuses(service):
            return [each["status"] for each in self.cluster.get(nodes[0], f"/v1/services/{service}")["instances"]]
        nodes = self.cluster.nodes
        for service in services:
            wait_until(f"the {service} checks are {status}", lambda: statuses(service) == [status] * len(nodes))

    def join(self):
        self.cluster.start_together(self.cluster.machine(), self.cluster.machine())
        self.await_settled()
        self.await_deliveries()
        self.assertTrue(self.cluster.receiver.events)

    def fail_and_pass_checks(self):
        self.await_checks("passing", CHECKS)
        (self.cluster.folder / "failing").touch()
        self.await_checks("critical", ["http", "script"])
        (self.cluster.folder / "failing").unlink()
        self.await_checks("passing", CHECKS)

    def issue_certificates(self, directory):
        """Issues new certificates for all nodes from the same CA, and returns their directory."""
        path = self.cluster.folder / directory
        path.mkdir()
        for file in self.cluster.folder.glob("certs/authority.*"):
            (path / file.name).hardlink_to(file)
        self.cluster.run("new", "certificates", directory, *(f"{label}=127.0.0.1" for label in NAMES))
        return path

    def await_certificates(self, directory):
        for node in self.cluster.nodes:
            wanted = ssl.PEM_cert_to_DER_cert((self.cluster.folder / directory / f"{name(node)}.pem").read_text())
            address = ("127.0.0.1", node.port)
            wait_until(f"{name(node)} presents its new certificate",
                       lambda: ssl.PEM_cert_to_DER_cert(ssl.get_server_certificate(address)) == wanted)

    def replace_certificate_files(self):
        for file in list(self.issue_certificates("renewed").glob("n*")):
            file.replace(self.cluster.folder / "certs" / file.name)
        self.await_certificates("certs")

    def reload_by_signal(self):
        self.cluster.run("new", "secret", "secret", "--add")
        for node in self.cluster.nodes:
            node.settings |= {
                "log.level": "debug", "log.format": "json", "log.file": f"{node.log}.json", "node.zone": name(node),
                "http.max_headers": "90", "http.allowed_hosts": "localhost", "http.max_writes_per_second": "10000",
                "health.threshold": "4", "service.http.interval": "1900ms", "service.script.interval": "1900ms",
                "sink.webhook.secret": "second", "sink.added.plugin": "file", "sink.added.path": "NODE.added",
                **{f"sink.{sink}.timeout": "40s" for sink in SINKS}}
            node.write_config()
            node.process.send_signal(signal.SIGHUP)
        for node in self.cluster.nodes:
            wait_until(f"{name(node)} reloads", lambda: node.logged("reloaded"))
            wait_until(f"{name(node)} replaces its sinks", lambda: node.logged("sink_replaced") >= len(SINKS) - 1)
            wait_until("the new sink delivers", lambda: node.data.with_suffix(".added").stat().st_size)
        self.await_deliveries()

    def reload_by_request(self):
        self.issue_certificates("other")
        for node in self.cluster.nodes:
            node.settings = {key: value for key, value in node.settings.items()
                             if not key.startswith(("log.", "sink.added."))}
            node.settings |= {"sink.webhook.isolation": "process", "sink.isolated.isolation": "inline",
                              "sink.script.concurrency": "2", "service.tcp.interval": "1900ms",
                              "http.tls_certificate": "other/NODE.pem", "http.tls_key": "other/NODE.key"}
            node.write_config()
            self.cluster.insist(node, "POST", "/v1/node/reload")
            wait_until(f"{name(node)} removes a sink", lambda: node.logged("sink_removed"))
        self.await_certificates("other")
        self.await_deliveries()

    def control_sinks(self):
        for node, sink in zip(self.cluster.nodes, ["stream", "webhook", "script"]):
            for verb in "pause", "resume", "reload":
                self.cluster.insist(node, "POST", f"/v1/sinks/{sink}/{verb}")
        self.await_deliveries()

    def transfer_leadership(self):
        leader = self.cluster.leader()
        successor = next(node for node in self.cluster.nodes if node is not leader)
        self.cluster.insist(leader, "POST", f"/v1/consensus/transfer?to={name(successor)}")
        wait_until("another node leads", lambda: self.cluster.leader() is not leader)

    def join_by_snapshot(self):
        for node in self.cluster.nodes:
            wait_until(f"{name(node)} compacts its log", lambda: node.logged("snapshot_written"))
        node = self.cluster.machine()
        self.cluster.start_together(node)
        wait_until("the new node installs a snapshot", lambda: node.logged("snapshot_restored"))
        self.await_settled()

    def leave(self):
        leader = self.cluster.leader()
        leader.settings["node.leave_on_stop"] = "true"
        leader.write_config()
        self.cluster.insist(leader, "POST", "/v1/node/reload")
        self.cluster.stop_cleanly(leader)
        self.await_settled()

    def kill_and_restart_the_leader(self):
        leader = self.cluster.leader()
        self.cluster.lose(leader)
        self.cluster.write(self.cluster.leader(), 1)
        self.cluster.start_together(leader)

    def save_a_backup(self):
        wait_until("a backup is saved", lambda: self.cluster.cli("snapshot", "save", "backup").returncode == 0)
        self.cluster.run("snapshot", "inspect", "backup")

    def stop_with_open_requests(self):
        """Each node has two streams, a blocking query, and a script check that runs until the node ends it."""
        nodes, key = list(self.cluster.nodes), "/v1/kv/unchanged"
        with ExitStack() as stack:
            def connect(node):
                return stack.enter_context(closing(Client(self.cluster, node, 0)))
            pool = ThreadPoolExecutor(3 * len(nodes))
            stack.callback(pool.shutdown, wait=False)
            requests = []
            writer = connect(nodes[0])
            writer.send(writer.consul, "PUT", key, "v").read()
            for node in nodes:
                client = connect(node)
                requests.append(pool.submit(client.consul_index, f"{key}?index={client.consul_index(key)}&wait=5m"))
                for path in STREAMS:
                    client = connect(node)
                    requests.append(pool.submit(client.send(client.native, "GET", path, Accept=EVENT_STREAM).read))
            (self.cluster.folder / "hanging").touch()
            wait_until("a script check runs on each node",
                       lambda: all((self.cluster.folder / f"hangs-at-{name(node)}").exists() for node in nodes))
            self.assertEqual([request for request in requests if request.done()], [])
            self.cluster.stop_cleanly(*nodes)
            self.assertFalse(wait(requests, TIMEOUT).not_done)


if __name__ == "__main__":
    unittest.main()
