"""Every page of the manual that a message, an alert or the web UI names exists, and so does its anchor."""
import re
import unittest

import user_text

PAGE = re.compile(r"\b(docs/[\w/-]+\.md)(?:#([\w-]+))?")


def anchors_of(page: str) -> set[str]:
    headings = re.findall(r"^#+ (.*)$", page, re.M)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


class NamedPages(unittest.TestCase):
    def test_exist_with_their_anchors(self) -> None:
        named = [(text, *found) for text in user_text.texts_of(user_text.PRODUCT) for found in PAGE.findall(text.text)]
        self.assertGreater(len(named), 40, "the messages and alerts that name pages were not found")
        faults = []
        for text, page, anchor in named:
            path = user_text.ROOT / page
            if not path.is_file():
                faults.append(f"{text.path}:{text.line}: {page} does not exist")
            elif anchor and anchor not in anchors_of(path.read_text(encoding="utf-8")):
                faults.append(f"{text.path}:{text.line}: {page} has no heading #{anchor}")
        self.assertFalse(faults, "\n" + "\n".join(faults))


if __name__ == "__main__":
    unittest.main()
