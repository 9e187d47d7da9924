"""Compares SharedDict with a plain dictionary."""

import random
import unittest

from clusterkit.groups.shared_dict import SharedDict


class SharedDictTest(unittest.TestCase):
    def test_every_version_keeps_its_entries(self) -> None:
        choices = random.Random(1)
        versions: list[tuple[SharedDict[int], dict[str, int]]] = [(SharedDict(), {})]
        for step in range(300):
            shared, plain = versions[-1]
            changes = {str(choices.randrange(100)): choices.choice([step, 0, None]) for _ in range(3)}
            expected = {key: value for key, value in {**plain, **changes}.items() if value is not None}
            versions.append((shared.replaced(changes), expected))
        for shared, plain in versions:
            self.assertEqual(dict(shared), plain)
            self.assertEqual((len(shared), shared.get("7")), (len(plain), plain.get("7")))
