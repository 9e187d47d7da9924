"""A node registers what its configuration declares, follows reloads, and previews what a drain makes critical."""
import json
import socket
import unittest

from operated_cluster import OperatedCluster
from nodes import Program, eventually

WEB = {"service.web_1.name": "web", "service.web_1.address": ":7001",
       "service.web_2.name": "web", "service.web_2.address": ":7002"}


def instances(cluster):
    return {each["id"]: each for each in cluster.get(cluster.nodes[0], "/v1/services/web").get("instances", [])}


def checks(cluster):
    return {name: {check["id"]: check["status"] for check in each["checks"]}
            for name, each in instances(cluster).items()}


class DeclaringCluster(OperatedCluster):
    """One node, whose services are in a file because a reload cannot change flags."""

    def __enter__(self):
        self.declared, self.file, self.node = {}, self.folder / "services.ini", self.machine()
        self.declare(WEB)
        flags = [f"--set={key}={value}" for key, value in self.node.settings.items()]
        self.node.command += ["--config", self.file, *flags]
        self.nodes.append(self.node)
        self.start_again()
        return self

    def start_again(self):
        self.node.stop()
        Program.start(self.node)
        eventually(lambda: self.ask(self.node, "GET", "/readyz")[0] == 200)

    def declare(self, changes):
        """An empty value removes a key."""
        self.declared = {key: value for key, value in (self.declared | changes).items() if value}
        sections = {}
        for name, value in self.declared.items():
            section, key = name.rsplit(".", 1)
            sections.setdefault(section, [f"[{section}]\n"]).append(f"{key} = {value}\n")
        self.file.write_text("".join(line for lines in sections.values() for line in lines))

    def reload(self, changes):
        self.declare(changes)
        return self.run("--json", "reload")


class DeclaredServices(unittest.TestCase):
    def test_weights_follow_reloads_and_restarts_without_a_check(self):
        with DeclaringCluster() as cluster:
            def await_first(weight, meta):
                eventually(lambda: [(each["weights"]["passing"], each["meta"])
                                    for each in instances(cluster).values()] == [(weight, meta), (1, {})])

            cluster.reload({"service.web_1.weight": "5"})
            await_first(5, {})
            cluster.reload({"service.web_1.meta": "version=2"})
            self.assertEqual(instances(cluster)["web_1"]["weights"]["passing"], 5)
            await_first(5, {"version": "2"})
            cluster.declare({"service.web_1.weight": ""})
            cluster.start_again()
            await_first(1, {"version": "2"})

    def test_a_reload_adds_swaps_and_removes_checks(self):
        with DeclaringCluster() as cluster:
            cluster.reload({"check.a.service": "web_1", "check.a.check": "ttl", "check.a.interval": "1h",
                            "check.a.status": "passing", "check.b.service": "web_2", "check.b.check": "ttl"})
            eventually(lambda: checks(cluster) == {"web_1": {"a": "passing"}, "web_2": {"b": "critical"}})
            cluster.reload({"check.a.service": "web_2", "check.b.service": "web_1"})
            eventually(lambda: checks(cluster) == {"web_1": {"b": "critical"}, "web_2": {"a": "passing"}})
            third = {"service.c.name": "web", "service.c.address": ":none", "service.c.check": "ttl",
                     "service.c.interval": "0s", "service.c.check_status": "warning"}
            removed = {key: "" for key in cluster.declared if key.startswith(("check.", "service.web_2."))}
            cluster.reload(third | removed)
            eventually(lambda: checks(cluster) == {"web_1": {}, "c": {"service:c": "warning"}})

    def test_a_check_is_registered_once_its_id_is_free(self):
        with DeclaringCluster() as cluster:
            body = json.dumps({"checks": [{"id": "a", "ttl": "1h"}]})
            self.assertEqual(cluster.ask(cluster.node, "PUT", "/v1/services/old/old", body)[0], 200)
            cluster.reload({"check.a.service": "web_1", "check.a.check": "ttl", "check.a.interval": "1h"})
            eventually(lambda: "service_not_registered" in cluster.node.log.read_text())
            self.assertLess(cluster.ask(cluster.node, "DELETE", "/v1/services/old/old")[0], 300)
            eventually(lambda: checks(cluster)["web_1"] == {"a": "critical"})

    def test_a_check_sends_the_headers_of_a_changed_file_and_nothing_shows_them(self):
        with socket.create_server(("127.0.0.1", 0)) as server, DeclaringCluster() as cluster:
            server.settimeout(60)

            def await_header(header):
                def echo():
                    with server.accept()[0] as connection:
                        request = connection.recv(4096)
                        connection.sendall(b"HTTP/1.0 200 OK\r\n\r\n" + request)
                    return request.startswith(b"HEAD" if "third" in header else b"PUT") and header.encode() in request
                eventually(echo, ignoring=ConnectionError)

            file = cluster.folder / "headers"
            file.write_text("X-Key: first-s3cret, a:b\n")
            shown = cluster.reload({
                "service.web_1.check": f"http://127.0.0.1:{server.getsockname()[1]}/", "service.web_1.method": "PUT",
                "service.web_1.interval": "100ms", "service.web_1.headers_file": str(file)})
            await_header("X-Key: first-s3cret, a:b")
            eventually(lambda: "X-Key: ***" in str(instances(cluster)))
            file.write_text("X-Key: second-s3cret\n")
            shown += (changed := cluster.reload({}))
            self.assertEqual([key["key"] for key in json.loads(changed)["taken"]], ["service.web_1.headers"])
            await_header("X-Key: second-s3cret")
            file.unlink()
            shown += cluster.reload({"service.web_1.headers_file": "", "service.web_1.method": "HEAD",
                                     "service.web_1.headers": "X-Key: third-s3cret"})
            await_header("X-Key: third-s3cret")
            self.assertNotIn("s3cret", shown + cluster.node.log.read_text() + str(instances(cluster)))

    def test_a_drain_preview_lists_the_instances_that_become_critical(self):
        with OperatedCluster(WEB) as cluster:
            _, second = cluster.grow(2)
            moving = {"address": "pod", "cluster_wide": True}
            local = [{"tcp": "127.0.0.1:1", "status": "warning", "failures_before_critical": 1000}]
            for name, body in {"shop": {}, "broken": {"checks": [{"ttl": "1h"}]}, "moves": moving,
                               "stays": moving | {"checks": local}}.items():
                self.assertEqual(cluster.ask(second, "PUT", f"/v1/services/{name}/{name}", json.dumps(body))[0], 200)
            eventually(lambda: "stays" in cluster.run("service", "list"))
            preview = json.loads(cluster.run("--json", "drain", "n2", "--dry-run"))
            self.assertEqual({each["id"]: each["last_passing"] for each in preview.pop("critical_instances")},
                             {"shop": True, "stays": False, "web_1": False, "web_2": False})

            (cluster.folder / "token").write_text(cluster.run("token", "new", "operator", "nodes=write").strip())
            limited = cluster.cli("--json", "drain", "n2", "--dry-run")
            self.assertEqual((limited.returncode, json.loads(limited.stdout)), (0, preview))
            self.assertIn("cannot be listed", limited.stderr)


if __name__ == "__main__":
    unittest.main()
