"""The dashboard and the alerts against a real Prometheus with healthy nodes: dashboard_test.py ADDRESS."""

import json
import math
import re
import sys
import time
import unittest
import urllib.parse
import urllib.request

ADDRESS = sys.argv.pop()
VARIABLES = {"$job": "clusterkit", "$instance": ".*", "$__rate_interval": "10s"}
PATIENCE = 30  # seconds
# They judge the machine that runs this test.
OF_THE_MACHINE = {"ClusterKitDiskAlmostFull", "ClusterKitDiskSlow", "ClusterKitLeaderChanges"}
# These nodes are not stalled, and have no engine, certificate or token.
ABSENT_METRICS = (
    "clusterkit_requests_wait",
    "clusterkit_engine_",  # see tests/api/admin/engine_test.cpp
    "clusterkit_certificate_",  # see tests/secured/expiry_test.py
    "clusterkit_admin_token_",  # see tests/secured/expiry_test.py
)


def ask(path, **parameters):
    url = f"http://{ADDRESS}/api/v1/{path}?{urllib.parse.urlencode(parameters)}"
    with urllib.request.urlopen(url, timeout=10) as response:
        return json.load(response)["data"]


def with_values(query):
    for name, value in VARIABLES.items():
        query = query.replace(name, value)
    return query


def has_numbers(query):
    samples = ask("query", query=query)["result"]
    return any(math.isfinite(float(sample["value"][1])) for sample in samples)


def expect_answers(queries):
    """Soon: what was just started has no rates yet."""
    end = time.monotonic() + PATIENCE
    while queries := [query for query in queries if not has_numbers(query)]:
        if time.monotonic() > end:
            raise AssertionError("without a response:\n" + "\n".join(queries))
        time.sleep(0.2)


class Dashboard(unittest.TestCase):
    def setUp(self):
        with open("packaging/monitoring/dashboard.json", encoding="utf-8") as file:
            self.dashboard = json.load(file)

    def test_every_query_has_an_answer(self):
        targets = [target for panel in self.dashboard["panels"] for target in panel.get("targets", [])]
        self.assertNotEqual(targets, [])
        expect_answers([with_values(target["expr"]) for target in targets])

    def test_every_variable_has_values(self):
        for variable in self.dashboard["templating"]["list"]:
            if variable["type"] == "query":
                series, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]["query"]).groups()
                values = ask(f"label/{label}/values", **{"match[]": with_values(series)})
                self.assertNotEqual(values, [], variable["name"])


class Alerts(unittest.TestCase):
    def setUp(self):
        [group] = ask("rules")["groups"]
        self.rules = group["rules"]

    def test_every_metric_is_there(self):
        names = {name for rule in self.rules for name in re.findall(r"\b(?:up|clusterkit_\w+)\b", rule["query"])}
        expect_answers(sorted(name for name in names if not name.startswith(ABSENT_METRICS)))

    def test_none_fires_in_a_healthy_cluster(self):
        active = {rule["name"] for rule in self.rules if rule["state"] != "inactive"}
        self.assertEqual(active - OF_THE_MACHINE, set())


if __name__ == "__main__":
    unittest.main()
