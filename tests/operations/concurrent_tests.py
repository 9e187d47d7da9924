"""Runs the tests of a file several at a time. Import load_tests into a file whose tests mostly wait."""
import unittest
from concurrent.futures import ThreadPoolExecutor


class ConcurrentSuite(unittest.TestSuite):
    """It calls no setUpClass or setUpModule."""

    def run(self, result, debug=False):
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda test: test(result), self))
        return result


def load_tests(loader, suites, pattern):
    return ConcurrentSuite(test for suite in suites for test in suite)
