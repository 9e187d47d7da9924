"""A real Consul and a node get the same requests, and answer alike but for the differences that the manual lists."""

import copy
import functools
import json
import pathlib
import re
import time
import unittest

import tools
from cluster import Cluster
from differences import OF_MANY_REQUESTS, OF_SINGLE_REQUESTS
from exchanges import Server, requests_in

HERE = pathlib.Path(__file__).resolve().parent
GROUPS = sorted((HERE / "requests").glob("*.txt"))


def comparable(request, responses, but=None):
    consul, node = copy.deepcopy(responses)
    for name, rule in OF_MANY_REQUESTS.items():
        if name != but:
            rule(request, consul, node)
    return consul, node


def alike(request, responses, but=None):
    consul, node = comparable(request, responses, but)
    return consul == node


@functools.cache
def exchanges_of(group):
    """Each request with both answers. Every group has two new servers."""
    cluster = Cluster(size=1)
    try:
        servers = Server(tools.start_consul(cluster, "node-1")), Server(cluster.consul[1])
        return [(request, settled(request, servers)) for request in requests_in(group)]
    finally:
        cluster.close()


def settled(request, servers):
    """Consul answers some changes before they can be read."""
    end = time.monotonic() + 2
    while True:
        responses = [server.answer(request) for server in servers]
        if request.method != "GET" or request.difference or alike(request, responses) or time.monotonic() > end:
            return responses
        time.sleep(0.05)


def fault_of(request, responses):
    consul, node = comparable(request, responses)
    if request.difference and consul == node:
        return f"the difference '{request.difference}' is gone"
    if node["status"] == int(request.status) if request.difference else consul == node:
        return None
    return "".join(f"\n  {name}: {json.dumps(response, sort_keys=True)[:1500]}"
                   for name, response in (("Consul", consul), ("node  ", node)))


class Lists(unittest.TestCase):
    def test_the_manual_lists_the_same_differences(self):
        page = (HERE / "../../core/consul/compatibility.md").read_text(encoding="utf-8")
        section = page.split("\n## Differences from Consul\n")[1]
        rows = re.findall(r"^\| \*\*(.+?)\*\* \|", section.split("\n## ")[0], re.MULTILINE)
        self.assertCountEqual(rows, [*OF_SINGLE_REQUESTS, *OF_MANY_REQUESTS])

    def test_requests_show_the_listed_differences_and_no_others(self):
        shown = {request.difference for group in GROUPS for request in requests_in(group)}
        self.assertCountEqual(shown - {""}, OF_SINGLE_REQUESTS)


@tools.needs(tools.CONSUL)
class Comparison(unittest.TestCase):
    def test_both_answer_alike(self):
        for group in GROUPS:
            with self.subTest(group.stem):
                faults = [f"{request.place}: {request.method} {request.target}: {fault}"
                          for request, responses in exchanges_of(group) if (fault := fault_of(request, responses))]
                if faults:
                    self.fail("\n" + "\n".join(faults))

    def test_every_rule_is_still_needed(self):
        same = [exchange for group in GROUPS for exchange in exchanges_of(group) if alike(*exchange)]
        gone = [name for name in OF_MANY_REQUESTS if all(alike(*exchange, but=name) for exchange in same)]
        self.assertEqual(gone, [], "these differences are gone")


if __name__ == "__main__":
    unittest.main()
