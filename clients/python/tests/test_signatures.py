"""Each call is declared twice, with and without `async`. The two declarations must agree."""

import inspect
import unittest

import clusterkit
import clusterkit.aio


def calls_of(kind: type) -> dict[str, list[inspect.Parameter]]:
    """Leaves the annotations out, because callbacks and grants have other types on asyncio."""
    return {
        name: [one.replace(annotation=one.empty) for one in inspect.signature(function).parameters.values()]
        for name, function in inspect.getmembers(kind, inspect.isfunction)
        if not name.startswith("_")
    }


class SignaturesTest(unittest.TestCase):
    def test_both_clients_have_the_same_calls_parameters_and_defaults(self) -> None:
        for name in clusterkit.aio.__all__:
            with self.subTest(name):
                self.assertEqual(calls_of(getattr(clusterkit.aio, name)), calls_of(getattr(clusterkit, name)))


if __name__ == "__main__":
    unittest.main()
