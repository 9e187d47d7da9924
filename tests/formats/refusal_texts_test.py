"""Below feature level 6, the state hash covers the wording of refusals, so the released texts must stay.

level-5-texts has the phrases in the sources of the state machine of 0.6.0, each with its number of uses.
A phrase may move to another file, and new ones may be added.
"""
import re
import unittest
from collections import Counter
from pathlib import Path

HERE = Path(__file__).resolve().parent
SOURCES = ["cluster/apply/**/*", "cluster/codec/upgrade", "cluster/consul/*", "cluster/fields/*",
           "cluster/groups/*", "cluster/model/*", "cluster/quota/*", "cluster/settings/*", "cluster/swap/*",
           "cluster/values/*", "services/spec/*", "base/text"]
LITERAL = r'"(?:[^"\\\n]|\\.)*"'
# Comments, characters and exceptions are matched only to skip them.
TOKEN = re.compile(rf"""//.*|'(?:[^'\\]|\\.)'|\bthrow (?:{LITERAL}|[^";])*;|((?:{LITERAL}\s*)+)""")


def phrases_in(source: str) -> list[str]:
    """Returns the string literals that contain a space. Adjacent literals count as one."""
    texts = ("".join(part[1:-1] for part in re.findall(LITERAL, run)) for run in TOKEN.findall(source))
    return [f'"{text}"' for text in texts if " " in text]


def phrases_of(core: Path) -> Counter[str]:
    files = (file for pattern in SOURCES for file in core.glob(pattern + ".[ch]pp"))
    return Counter(phrase for file in files for phrase in phrases_in(file.read_text(encoding="utf-8")))


class RefusalTexts(unittest.TestCase):
    def test_released_texts_are_unchanged(self) -> None:
        rows = (line.split(" ", 1) for line in (HERE / "level-5-texts").read_text(encoding="utf-8").splitlines())
        released = Counter({phrase: int(uses) for uses, phrase in rows})
        self.assertTrue(released)
        missing = released - phrases_of(HERE.parents[1] / "core")
        self.assertFalse(list(missing), "keep these texts below feature level 6; see tests/formats/README.md")

    def test_messages_that_released_programs_compare_are_unchanged(self) -> None:
        header = (HERE.parents[1] / "core/base/released_messages.hpp").read_text(encoding="utf-8")
        for text in ("there is no such path", "there is no node", "a partition is named like partition-7",
                     "this node is not yet part of a cluster", "copies start over"):
            self.assertIn(f'"{text}"', phrases_in(header))

    def test_line_breaks_and_comments_do_not_count(self) -> None:
        self.assertEqual(phrases_in('f("no such "\n  "key", "id");  // "old text"'), ['"no such key"'])


if __name__ == "__main__":
    unittest.main()
