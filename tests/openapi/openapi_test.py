"""docs/openapi.yaml against the product: openapi_test.py API ADDRESS...

API is a file with what openapi_list_api says; the addresses are those of node-1 to node-3, one cluster.
"""

import sys
import unittest
import uuid

import yaml

from client import ask, filled
from description import NAME, Description
from nodes import eventually

API, *ADDRESSES = sys.argv[1:]
DESCRIPTION = Description()


def product(kind):
    """The lines of this kind, without it."""
    with open(API, encoding="utf-8") as file:
        lines = [line.split() for line in file]
    return {" ".join(words) for first, *words in lines if first == kind}


def expect_none(faults):
    """Of equal ones, such as those of all elements of a list, one is told."""
    if faults:
        raise AssertionError("\n" + "\n".join(dict.fromkeys(faults)))


def expect_same(what, described, existing):
    missing = [f"{NAME} lacks {what} {one}, which the product has" for one in sorted(existing - described)]
    stale = [f"{NAME} has {what} {one}, which the product lacks" for one in sorted(described - existing)]
    expect_none(missing + stale)


class DescribedApi(unittest.TestCase):
    def test_has_no_more_aliases_than_snakeyaml_accepts_by_default(self):
        with open(NAME, encoding="utf-8") as file:
            aliases = sum(isinstance(event, yaml.AliasEvent) for event in yaml.parse(file))
        self.assertLessEqual(aliases, 50, "use $ref instead")

    def test_has_the_routes_of_the_product(self):
        existing = {route.replace("...}", "}") for route in product("route")}
        expect_same("the route", set(DESCRIPTION.operations), existing)

    def test_has_the_query_parameters_of_the_product(self):
        existing = set()
        for line in product("refusal"):
            route, _, refusal = line.replace("...}", "}").partition(" unknown query parameter ")
            self.assertTrue(refusal, f"{line}: a route must refuse unknown parameters")
            names = refusal.partition("allowed: ")[2]
            if route in DESCRIPTION.operations:
                existing |= {f"'{name}' of {route}" for name in names.split(", ") if name}
        described = {
            f"'{name}' of {one.name}" for one in DESCRIPTION.operations.values() for name in one.query_parameters()
        }
        expect_same("the query parameter", described, existing)

    def test_has_the_error_codes_of_the_product(self):
        existing = product("error")
        described = set()
        for operation in DESCRIPTION.operations.values():
            for status, response in operation.responses.items():
                described |= {f"{status} {code}" for code in error_codes_of(response)}
        # "409 conflict" is described by "409 conflict" or "4XX conflict".
        ranges = {f"{error[0]}XX{error[3:]}": error for error in existing}
        expect_same("the error", {ranges.get(error, error) for error in described}, existing)

    def test_has_the_types_of_events_of_the_product(self):
        schemas = DESCRIPTION.document["components"]["schemas"]
        expect_same("the type of event", set(schemas["EventType"]["enum"]), product("event"))
        expect_same("the mapping of event", set(schemas["Event"]["discriminator"]["mapping"]), product("event"))


def error_codes_of(response):
    schema = response.get("content", {}).get("application/json", {}).get("schema", {})
    return schema.get("properties", {}).get("error", {}).get("properties", {}).get("code", {}).get("enum", [])


class RealNodes(unittest.TestCase):
    def setUp(self):
        self.asked = set()
        self.made = {}  # the {…} parts of paths whose example does not exist: what a test has made

    def ask(self, name, status=200, path=None, node=0, **request):
        """Asks a node, and compares the answer with the description of the operation `name`."""
        operation = DESCRIPTION.operations[name]
        target = filled(operation.path, operation.example_of("path") | (path or {}))
        if operation.method in ("POST", "PUT"):
            request.setdefault("body", b"")
        # A 5xx says: try again, a change with its key. The busy machine of a test may well change the leader.
        key = {"Idempotency-Key": str(uuid.uuid4())} if operation.method != "GET" else {}
        request["headers"] = key | request.get("headers", {})

        def answer_of_the_cluster():
            response = ask(ADDRESSES[node], operation.method, target, **request)
            return response if response.status < 500 else None

        response = eventually(answer_of_the_cluster, what=f"{name} is answered")
        self.assertEqual(response.status, status, f"{name}: {response.text()}")
        expect_none(operation.faults_of(response))
        self.asked.add(name)
        return response

    def read_everything(self):
        for name, operation in DESCRIPTION.operations.items():
            if operation.method == "GET":
                one_of_several = {"/v1/watch": {"key": "greeting"}, "/v1/explain": {"partition": "partition-7"}}
                query = one_of_several.get(operation.path) or operation.example_of("query")
                self.ask(name, path=self.made.get(operation.path), query=query)

    def test_answers_as_described(self):
        """Each route is asked, with all fields that its answer can have in a healthy cluster."""
        self.write_values()
        self.close_and_open_access()
        self.offer_services()
        self.hold_locks()
        self.work_in_a_group()
        self.read_everything()
        self.ask("GET /metrics", headers={"Accept": "application/json"})
        self.ask("GET /v1/events", query={"since": 0, "limit": 1000})
        self.ask("GET /cluster", 304, headers={"If-None-Match": "*"})
        self.ask("POST /v1/simulate", body={"add": [{"id": "node-9", "zone": "b"}], "fail": ["node-2"]})
        self.control_the_sink()
        self.change_the_leader()
        self.ask("PATCH /v1/cluster/settings", body={"max_voters": 3, "events.retain": 20000})
        self.hand_partitions_over()
        self.report_of_a_store()
        self.change_members()
        unasked = sorted(DESCRIPTION.operations.keys() - self.asked)
        expect_none([f"tests/openapi/openapi_test.py lacks a request for {name}" for name in unasked])

    def write_values(self):
        self.ask("PUT /v1/kv/{key}", path={"key": "short-lived"}, body=b"1")
        self.ask("DELETE /v1/kv/{key}", path={"key": "short-lived"})
        self.ask("GET /v1/kv/{key}", 404, path={"key": "short-lived"})
        self.ask("PUT /v1/kv/{key}", body=b"hello")
        self.ask("PUT /v1/kv/{key}", 409, body=b"hello", query={"cas": 0})
        self.ask("GET /v1/kv/{key}", query={"consistency": "local"})
        self.ask("GET /v1/kv", query={"limit": 1, "consistency": "local"})
        lease = {"put": "a/lease", "value_base64": "/w==", "ttl": "1h"}
        operations = [lease, {"get": "a/lease"}, {"get": "greeting"}, {"get": "none"}, {"delete_prefix": "none/"}]
        self.ask("POST /v1/kv", body={"if": [{"key": "a/lease", "version": 0}], "then": operations})
        self.ask("POST /v1/kv", 409, body={"if": [{"key": "a/lease", "exists": False}]})
        self.ask("GET /v1/kv/{key}", path={"key": "a/lease"})
        self.ask("GET /v1/kv", query={"values": "true"})
        cursor = self.ask("GET /v1/watch", query={"prefix": "a/"}).json()["cursor"]
        self.ask("DELETE /v1/kv", query={"prefix": "a/", "limit": 10})
        self.ask("GET /v1/watch", query={"prefix": "a/", "cursor": cursor})

    def close_and_open_access(self):
        rules = {"rules": ["admin=write", "values:app/=read"], "expires_in": "90d"}
        token = self.ask("PUT /v1/tokens/{name}", body=rules).json()["token"]
        login = {"Authorization": f"Bearer {token}"}
        self.ask("POST /v1/access/close")
        self.ask("GET /v1/plugins", 401)
        self.ask("GET /v1/tokens", headers=login)
        self.ask("GET /v1/kv/{key}", 403, headers=login)
        self.ask("PUT /v1/tokens/{name}", path={"name": "certificate:Alice"}, headers=login, body=rules)
        self.ask("DELETE /v1/tokens/{name}", path={"name": "certificate:Alice"}, headers=login)
        self.ask("DELETE /v1/tokens/{name}", 409, headers=login)
        self.ask("POST /v1/access/open", headers=login)

    def offer_services(self):
        checks = [{"ttl": "1h", "deregister_after": "1h"}, {"id": "mine", "ttl": "1h", "output_bytes": 100}]
        service = {"port": 80, "tags": ["eu"], "meta": {"rack": "7"}, "checks": checks}
        self.ask("PUT /v1/services/{name}/{id}", body=service)
        self.ask("PUT /v1/services/{name}/{id}/maintenance", query={"reason": "deploy"})
        self.ask("POST /v1/services/{name}/{id}/starting", query={"complete": "true"})
        self.ask("POST /v1/services/{name}/{id}/starting", query={"marker": "1", "next_marker": "2"})
        self.ask("DELETE /v1/services/{name}/{id}/maintenance")
        self.ask("GET /v1/lookup", query={"key": "k", "consistency": "linearizable"})
        for name in ("warn", "fail", "pass"):
            self.ask("POST /v1/services/{name}/{id}/" + name, query={"check": "mine", "note": name})
        self.ask("PUT /v1/services/{name}/{id}", path={"id": "short-lived"},
                 body={"address": "pod", "cluster_wide": True})
        self.ask("PUT /v1/services/{name}/{id}", 409, path={"id": "other"}, body={"checks": checks[1:]})
        watch = {"changes": "true"}
        watch["since"] = self.ask("GET /v1/services/{name}", query=watch).json()["cursor"]
        self.ask("GET /v1/services/{name}", 204, query=watch)
        self.ask("DELETE /v1/services/{name}/{id}", path={"id": "short-lived"})
        self.assertEqual(len(self.ask("GET /v1/services/{name}", query=watch).json()["removed"]), 1)

    def hold_locks(self):
        body = {"ttl": "1h", "lock_delay": "1h"}
        first, second = (self.ask("POST /v1/sessions", body=body | {"name": name}).json()["id"]
                         for name in ("first", "second"))
        self.made["/v1/sessions/{id}"] = {"id": second}
        self.ask("PUT /v1/kv/{key}", path={"key": "locked"}, query={"acquire": first})
        self.ask("PUT /v1/kv/{key}", 409, path={"key": "locked"}, query={"acquire": second})
        self.ask("GET /v1/kv/{key}", path={"key": "locked"})
        self.ask("DELETE /v1/sessions/{id}", path={"id": first})
        self.ask("PUT /v1/kv/{key}", 409, path={"key": "locked"}, query={"acquire": second})
        self.ask("PUT /v1/kv/{key}", path={"key": "mine"}, query={"acquire": second})
        self.ask("DELETE /v1/kv/{key}", 409, query={"lock": "mine", "lock_index": 1})
        self.ask("POST /v1/sessions/{id}/renew", path={"id": second})
        self.ask("GET /v1/sessions/{id}", 404, path={"id": first})
        self.ask("POST /v1/locks/resume")

    def work_in_a_group(self):
        group, worker = "/v1/groups/{group}", "/v1/groups/{group}/workers/{worker}"
        pin, other, jobs = group + "/partitions/{partition}/pin", {"worker": "pod-2"}, {"group": "jobs"}
        self.ask("PUT " + group, body={"partitions": 2, "delay": "0s", "max_ttl": "1h", "release_timeout": "1h"})
        self.ask("GET /v1/lookup", query={"group": "mail", "key": "nobody holds it"})
        report = {"run": "1", "ttl": "1h", "address": "127.0.0.1:9000", "load": {"partition-0": 0.5}}
        grant = eventually(lambda: self.ask("POST " + worker, body=report).json()["grants"], what="a grant")[0]
        self.ask("GET /v1/lookup", query={"group": "mail", "key": "user:123"})
        self.ask("PUT /v1/kv/{key}", body=b"hello", query=grant | {"group": "mail"})
        self.ask("PUT /v1/kv/{key}", 409, body=b"hello", query=grant | {"group": "mail", "epoch": 1})
        self.ask("POST " + worker, 409, body={"run": "2"})
        self.ask("POST " + worker, 409, body={"run": "1", "partitions": 3})
        self.ask("POST " + worker, path=other, body=report)
        self.ask("PUT " + pin, body=other)
        eventually(lambda: "release" in self.ask("POST " + worker, body=report).text(), what="an order to release")
        self.ask("GET " + group)
        self.ask("GET " + group, 304, headers={"If-None-Match": "*"})
        cursor = self.ask(f"GET {group}/map").json()["cursor"]
        self.ask("DELETE " + pin)
        self.ask(f"GET {group}/map", query={"since": cursor, "wait": "1s"})
        for name in ("drain", "undrain", "evict"):
            self.ask(f"POST {worker}/{name}", path=other)
        self.ask("POST " + worker, 410, path=other, body=report)
        self.ask("DELETE " + worker, path=other, query={"run": "1"})
        self.ask(f"POST {group}/resume")
        self.ask("DELETE " + group, 409)
        self.ask("PUT " + group, path=jobs, body={"tasks": ["a"]})
        self.ask("GET /v1/groups", query={"limit": 1, "consistency": "local"})
        self.ask("DELETE " + group, path=jobs)

    def control_the_sink(self):
        for name in ("pause", "resume", "reload"):
            self.ask("POST /v1/sinks/{name}/" + name)
        self.ask("POST /v1/sinks/{name}/replay", query={"since": 1})
        self.ask("POST /v1/sinks/{name}/skip", 409)
        self.ask("POST /v1/sinks/{name}/retire", 404)
        self.ask("POST /v1/sinks/{name}/dead-letters/{seq}/send", 404)
        self.ask("POST /v1/dead-letters/{name}/send")
        self.ask("POST /v1/dead-letters/{name}/send", 404, query={"seq": 7})
        self.ask("POST /v1/node/reload")
        report = {"handled": 1, "pending_calls": 2, "failed_partitions": ["partition-3"], "failed_count": 20}
        self.ask("PUT /v1/programs/{name}", query={"run": "1"}, body=report)
        self.assertIn("programs", self.ask("GET /v1/sinks").json())
        self.ask("DELETE /v1/programs/{name}", query={"run": "1"})
        self.ask("POST /v1/programs/{name}/retire", 404)

    def change_the_leader(self):
        def roles():
            return [node.get("role") for node in self.ask("GET /nodes").json()["nodes"]]

        eventually(lambda: "voter" in roles(), what="another node could lead")
        self.ask("POST /v1/consensus/transfer")

    def hand_partitions_over(self):
        """With `safe`, a rebalance waits for reports, so it stays under way. With this delay none begins by itself."""
        self.ask("PATCH /v1/rebalance/settings", body={"handoff": "safe", "delay": "1h"})
        self.ask("POST /v1/nodes/{id}/store", query={"complete": "true"})
        self.ask("POST /v1/partitions/{id}/promote", 409, query={"lose_writes": "true"})
        self.ask("POST /v1/partitions/promote", 409, query={"lose_writes": "true"})
        self.ask("PUT /v1/partitions/{id}/pin", body={"node": "node-1"})
        self.ask("PUT /v1/partitions/{id}/pin", 404, body={"node": "node-9"})
        self.ask("DELETE /v1/partitions/{id}/pin")
        self.ask("POST /v1/nodes/{id}/drain", path={"id": "node-3"})
        self.ask("GET /v1/rebalance", query={"dry_run": "true"})
        self.ask("POST /v1/rebalance", 202)
        self.read_everything()
        copier = self.ask("GET /v1/partitions/{id}").json()["filling"][0]
        cursor = self.ask("GET /v1/map").json()["cursor"]
        self.ask("POST /v1/partitions/{id}/ready", body=copier)
        self.ask("GET /v1/map", query={"since": cursor, "wait": "1s"})
        self.ask("POST /v1/partitions/ready", body={"reports": [{"partition": 0, "handoff": 1}]})
        for name in ("pause", "resume", "cancel"):
            self.ask("POST /v1/rebalance/" + name)

    def report_of_a_store(self):
        run = {"run": "5f3a"}
        mark = {"partition": 0, "cluster": "0123456789abcdef", "epoch": 5, "holding": "complete", "whole": [0]}
        marks = {"partition_count": self.ask("GET /partitions").json()["count"], "nodes": ["node-1"], "marks": [mark]}
        self.ask("POST /v1/nodes/{id}/store/sync", path={"id": "node-2"}, body={"primary": "node-1", "in_sync": False})
        self.ask("POST /v1/nodes/{id}/store", body=run)
        self.ask("POST /v1/nodes/{id}/store/heartbeat", body=run)
        self.ask("POST /v1/nodes/{id}/store/failure", body=run | {"problem": "the disk is full"})
        self.ask("POST /v1/stores/adopt", 409)
        self.ask("POST /v1/nodes/{id}/store", 409, body=run | marks)
        self.read_everything()
        self.ask("POST /v1/stores/adopt")

    def change_members(self):
        self.ask("POST /v1/nodes/{id}/undrain", path={"id": "node-3"})
        self.ask("GET /v1/nodes/{id}/can-stop", path={"id": "node-3"}, query={"wait": "1s"})
        self.ask("DELETE /v1/nodes/{id}", path={"id": "node-3"}, query={"lose_last_copies": "true"})
        self.ask("POST /v1/upgrade/finish")
        status = self.ask("GET /v1/status", node=1).json()
        version = self.ask("GET /v1/nodes/{id}", path={"id": "node-2"}).json()["version"]
        self.assertEqual(DESCRIPTION.document["info"]["version"], version.partition("+")[0], f"info.version of {NAME}")
        names = {"id": "node-2", "ip": ADDRESSES[1], "version": version}
        run = {"member": status["node"]["member"], "boot": status["peer"]["boot"]}
        self.ask("POST /join/grace", body={"node": "node-2"})
        self.ask("POST /join", body={"node": names | run, "transport_address": status["peer"]["transport_address"]})


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], failfast=True)
