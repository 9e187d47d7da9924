#!/usr/bin/env python3
"""Opens the archives that plugin_data.py wrote with released versions: plugin_data_test.py BUILD VARIANT"""

import contextlib
import json
import pathlib
import sys
import tarfile
import tempfile
import unittest
from typing import Any

from plugin_data import Node, eventually, running_etcd

BUILD, VARIANT = sys.argv[1:]


def known_part(new: Any, old: Any) -> Any:
    """Returns `new` without the fields that later versions have added."""
    if isinstance(new, dict) and isinstance(old, dict):
        return {name: known_part(value, old[name]) for name, value in new.items() if name in old}
    if isinstance(new, list) and isinstance(old, list) and len(new) == len(old):
        return [known_part(*pair) for pair in zip(new, old)]
    return new


class ReleasedData(unittest.TestCase):
    maxDiff = None

    def expect_responses(self, node: Node, responses: dict[str, Any]) -> None:
        for target, old in responses.items():
            self.assertEqual(known_part(node.request("GET", target), old), old, target)

    def check_archive(self, directory: pathlib.Path) -> None:
        responses = json.loads((directory / "responses.json").read_text())
        del responses["/v1/services/search"]["changed_at"]  # the index for watches, which rises when the node restarts
        responses["/v1/services/search"].pop("cursor", None)  # It contains that index.
        node = Node(BUILD, VARIANT, directory / "data")
        with node.started():
            self.expect_responses(node, responses)
            # A new node gets the old snapshot and log: from the first node, or from the keys in etcd.
            joiner = Node(BUILD, VARIANT, directory / "joiner", node.address)
            with joiner.started():
                self.expect_responses(joiner, responses)
                eventually(lambda: joiner.request("PUT", "/v1/kv/upgraded", "yes"), "a write")
            self.assertEqual(node.request("GET", "/v1/kv/upgraded"), "yes")

    def test_every_resource_survives_the_upgrade_and_reaches_a_new_node(self) -> None:
        archives = sorted(pathlib.Path(__file__).parent.glob(f"*/with-{VARIANT}.tar.gz"))
        self.assertTrue(archives)
        for archive in archives:
            with self.subTest(archive.parent.name), tempfile.TemporaryDirectory() as scratch:
                directory = pathlib.Path(scratch)
                with tarfile.open(archive) as tar:
                    tar.extractall(directory)
                with running_etcd(directory) if VARIANT == "etcd" else contextlib.nullcontext():
                    self.check_archive(directory)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
