"""The manual and all user-visible text use the standard terms of the field, so that a search finds them."""
import re
import unittest
from typing import Iterable

import user_text
from user_text import Text

# What is refused, and what to write instead.
TERMS = {
    r"folders?": "directory",
    r"anew": "again",
    r"mend(s|ed|ing)?": "fix",
    r"(stands?|stood|standing) still": "hangs, is paused",
    r"parted": "partitioned",
    r"(go|goes|went|going) on(?! to)": "continues",
    r"processors?": "CPU",
    r"strangers?": "unauthenticated client",
    r"(?<!DNS )answer(s|ed|ing)?": "response, respond, acknowledge",
    r"questions?": "request",
    r"asked node": "the node you connect to",
    r"(?<!certificate )authorit(y|ies)": "CA",
    r"the page": "web UI",
    r"closed (cluster|access)|close (the cluster|access)|access (is|was) closed": "enable authentication",
    r"whole (owner|copy|replica)s?|(is|are|and|became) whole(?! \w)": "in sync, intact",
    r"found(s|ed)? (a|the) (new )?cluster|founder": "bootstrap",
    r"room": "space",
    r"a blank(?! line)|blanks": "space",
    r"so (long|many)": "this long, this many",
    r"behind --": "after --",
    r"(is|are) well(?! \w)|well again": "healthy",
    r"lives": "is up",
    r"takes? up": "enable",
}
# A term that is part of a flag, a key, a path or a quoted name does not match.
REFUSED = re.compile(r"(?<![\w/.:;<'-])(?:" + "|".join(f"(?P<t{i}>{term})" for i, term in enumerate(TERMS))
                     + r")(?![\w/=-]|\.\w)", re.I)

# Refusals made by `apply` are kept in the replicated state, so nodes of all versions must word them alike.
# Consul's API keeps its released texts.
FROZEN_DIRECTORIES = ("core/cluster/apply/", "core/cluster/model/", "core/consul/")
# Texts that begin like this are data, or are not shown to users.
DATA = (
    "clusterkit answer",  # the label under which nodes sign a response
    "clusterkit question",  # likewise, a request
    "ClusterKit authority",  # the subject of the generated CA certificate
    "The node's store is not here",  # the content of a marker file
    " answer",  # "3 of 3 answer" in the output of `check`, which scripts match
    "a head is stored as it is in memory",  # a static_assert
)


def faults_in(texts: Iterable[Text]) -> list[str]:
    faults = []
    for path, line, text in texts:
        if path.startswith(FROZEN_DIRECTORIES) or text.startswith(DATA) or " " not in text:
            continue  # a literal without a space is a field, a key or a keyword
        for found in REFUSED.finditer(re.sub(r"`[^`]*`", "_", text.replace("`--`", "--"))):
            advice = next(advice for i, advice in enumerate(TERMS.values()) if found[f"t{i}"])
            faults.append(f"{path}:{line}: '{found[0]}': write {advice}")
    return faults


class Terms(unittest.TestCase):
    def assert_none(self, faults: list[str]) -> None:
        self.assertFalse(faults, "\n" + "\n".join(faults))

    def test_the_product_uses_the_standard_terms(self) -> None:
        self.assert_none(faults_in(user_text.texts_of(user_text.PRODUCT)))

    def test_the_manual_uses_the_standard_terms(self) -> None:
        self.assert_none(faults_in(user_text.texts_of(user_text.MANUAL)))

    def test_finds_a_term_in_prose_but_not_in_a_name_or_a_comment(self) -> None:
        source = '// a folder\nf("the node stands "\n  "still", "folder", "see folder.json or --authorities");'
        texts = [Text("a.cpp", line, text) for line, text in user_text.cpp_literals(source)]
        self.assertEqual(faults_in(texts), ["a.cpp:2: 'stands still': write hangs, is paused"])


if __name__ == "__main__":
    unittest.main()
