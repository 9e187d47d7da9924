"""Closes Python stores without stop(), beside the three real nodes that run_closing starts."""

import json
import os
import threading
import unittest
import urllib.request

from clusterkit.sharding import NotPrimary, ShardedStore
from clusterkit.sharding.messages import Kind, StoreRequest
from nodes import TIMEOUT, eventually
from store import Handler, Server, Table

KEYS = [f"key-{number}" for number in range(8)]


class Subclass(ShardedStore):
    """Uses the names that version 0.7 added for its own purposes, as a program for 0.6 may."""

    def stop(self):
        self.close()

    def update(self):
        raise AssertionError("the library has called the subclass")

    wait_in_sync = update


class Site:
    """Serves a store in memory beside a node."""

    def __init__(self, addresses):
        self.node, own = addresses.split(",")
        self.handler = type("SiteHandler", (Handler,), {})
        host, port = own.split(":")
        self.server = Server((host, int(port)), self.handler)
        self.server.handle_error = lambda *_: None  # A closed store raises Closed.
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def start(self):
        self.handler.table = Table()
        self.store = self.handler.store = Subclass(self.node, self.handler.table, service="store")
        self.store.start(complete=False)

    def get(self, path):
        with urllib.request.urlopen(f"http://{self.node}{path}", timeout=TIMEOUT) as response:
            return json.load(response)

    def partitions(self):
        return self.get("/partitions")["partitions"]


class ClosingTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = [Site(addresses) for addresses in os.environ["SITES"].split()]
        for site in cls.sites:
            site.start()

    def setUp(self):
        eventually(lambda: all(len(now["whole"]) == 3 for now in self.sites[0].partitions()))
        for site in self.sites:
            self.assertTrue(ShardedStore.wait_in_sync(site.store, TIMEOUT))

    def at_primary(self, sites, call):
        def attempt():
            for site in sites:
                try:
                    return [call(site.store)]
                except NotPrimary:
                    continue

        return eventually(attempt)[0]

    def are_asked_without(self, closed):
        """Reads at the owners as a ShardedStoreClient does, and returns whether `closed` is none of them."""
        partitions = closed.partitions()
        for number, now in enumerate(partitions):
            for site in self.sites:
                if site is not closed:
                    site.store.answer(StoreRequest(Kind.READ, number, now["epoch"], "key").encode())
        return all(len(now["whole"]) == 2 for now in partitions)

    def test_a_rolling_restart_loses_nothing_and_waits_for_no_timeout(self):
        for number, site in enumerate(self.sites[:2], 1):
            others, value = [other for other in self.sites if other is not site], b"%d" % number
            site.store.stop()
            for now in site.partitions():
                self.assertNotEqual(now["primary_node"], f"node-{number}")
                self.assertIn(f"node-{number}", now["whole"])
            if number == 1:
                eventually(lambda: self.are_asked_without(site))
            for key in KEYS:
                self.at_primary(others, lambda store: store.set(key, value))
            self.assertEqual(site.get("/v1/stores")["stores"][number - 1]["state"], "failing", "not silent")
            site.start()
            self.setUp()
        for key in KEYS:
            self.assertEqual(self.at_primary(self.sites, lambda store: store.get(key)), b"2")

    def test_stores_that_close_one_after_another_all_stay_in_sync(self):
        """This test comes last, because the data is gone after it."""
        for site in self.sites:
            site.store.close()
        self.assertEqual({len(now["whole"]) for now in self.sites[-1].partitions()}, {3})


if __name__ == "__main__":
    unittest.main()
