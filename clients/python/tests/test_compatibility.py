"""What programs of earlier releases rely on, besides the documented calls."""

import pickle
import unittest

import clusterkit
import clusterkit.aio
import clusterkit.errors
import clusterkit.lock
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

    def test_a_pickled_service_names_the_module_that_every_release_has(self) -> None:
        service = clusterkit.Service("web", "a", "n1", "10.0.0.7", 80, (), {}, "passing")
        self.assertIn(b"clusterkit.services\nService\n", pickle.dumps(service, 0))
        self.assertEqual(pickle.loads(pickle.dumps(service)), service)

    def test_the_lock_module_has_the_error_of_a_lock_delay(self) -> None:
        self.assertIs(clusterkit.lock.LockDelayed, clusterkit.errors.LockDelayed)


if __name__ == "__main__":
    unittest.main()
