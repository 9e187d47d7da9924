"""What programs of earlier releases rely on, besides the documented calls."""

import unittest

import clusterkit
import clusterkit.aio
from story import Story

# A subclass in a program may use any other private name, so a new one must be mangled.
LOCK_NAMES = {"_calls", "_on_lost", "_changing"}
SERVICES_NAMES = {"_calls", "_map_age", "_nodes", "_plans", "_prepare", "_abc_impl"}


def plain_private_names(instance: object) -> set[str]:
    return {name for name in dir(instance) if name.startswith("_") and "__" not in name}


class CompatibilityTest(Story):
    def test_released_classes_leave_other_private_names_to_their_subclasses(self) -> None:
        for module in (clusterkit, clusterkit.aio):
            self.assertEqual(plain_private_names(module.Services(self.nobody())) - SERVICES_NAMES, set())
            self.assertEqual(plain_private_names(module.Client(self.nobody()).lock("a")) - LOCK_NAMES, set())


if __name__ == "__main__":
    unittest.main()
