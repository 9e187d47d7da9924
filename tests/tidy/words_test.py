"""Sources that are newer than the first release use the field's names, and their comments are readable."""
import re
import subprocess
import unittest
from functools import cache
from pathlib import Path
from typing import Iterator

ROOT = Path(__file__).resolve().parents[2]
MAX_COLUMNS = 110  # clang-format's limit; it does not wrap comments
SKIPPED = 77

# Names that are refused, and what to write instead.
NAMES = {
    r"k(Most|Longest)([A-Z]\w*)?": "kMax…",
    r"k(Least|Shortest)([A-Z]\w*)?": "kMin…",
    r"k\w*Patience\w*": "k…Timeout",
    r"desk_": "requestServer_",
    r"sighting": "peer",
    r"ServiceReport": "SystemdStatus",
    r"Rehearsal": "TrialStart, TransactionPlan or DryRun",
    r"Outlook": "Forecast",
    r"Habit": "Alias",
    r"LockWish": "LockRequest",
    r"Life": "PluginSession",
    r"Station": "TransportNode",
    r"Dice": "Random",
    r"Worth": "MergeRole",
    r"EngineSight": "ReportedEngineStatus",
    r"NobodyThere": "PeerStatusFailure",
    r"(best|awaited)Heir": "…Successor",
    r"(token|check|change|duration|number|port|address|url|settings|\w+Cursor)In":
        "parse… or format…, whichever it does",
}
LITERAL = r"""R"(?P<end>\w*)\(.*?\)(?P=end)"|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\\n])'"""
TOKEN = re.compile(rf"(?P<comment>//[^\n]*|/\*.*?\*/)|{LITERAL}|(?P<name>\w+)", re.S)


def tokens_of(source: str, kind: str) -> Iterator[tuple[int, str]]:
    line, counted = 1, 0
    for token in TOKEN.finditer(source):
        if token[kind]:
            line += source.count("\n", counted, token.start())
            counted = token.start()
            yield line, token[kind]


@cache
def replacement_of(name: str) -> str | None:
    return next((advice for refused, advice in NAMES.items() if re.fullmatch(refused, name)), None)


def name_faults(source: str, released: set[str]) -> Iterator[tuple[int, str]]:
    """A name in `released` stays, because a file of the first release uses it."""
    for line, name in tokens_of(source, "name"):
        if name not in released and (advice := replacement_of(name)):
            yield line, f"{name}: write {advice}"


def comment_faults(source: str) -> Iterator[tuple[int, str]]:
    lines = source.split("\n")
    for first, comment in tokens_of(source, "comment"):
        if re.match(r"/[/*]+ *(\[\w+\] )?Of ", comment):
            yield first, 'the comment begins with "Of": write a sentence with a subject or a verb'
        for line in range(first, first + comment.count("\n") + 1):
            if len(lines[line - 1]) > MAX_COLUMNS and "NOLINT" not in comment:
                yield line, f"the comment ends after column {MAX_COLUMNS}"


def lines_from(*command: str | Path) -> list[str]:
    result = subprocess.run(command, cwd=ROOT, text=True, capture_output=True)
    if result.returncode == SKIPPED:
        raise unittest.SkipTest(result.stderr.strip())
    assert result.returncode == 0, result.stderr
    return result.stdout.splitlines()


@cache
def new_sources() -> dict[str, str]:
    return {path: (ROOT / path).read_text(encoding="utf-8") for path in lines_from(ROOT / "scripts/new-sources")}


def released_names() -> set[str]:
    new = new_sources()
    older = [ROOT / path for path in lines_from("git", "ls-files", "*.[ch]", "*.[ch]pp") if path not in new]
    return {name for file in older if file.exists() for _, name in tokens_of(file.read_text(encoding="utf-8"), "name")}


class Words(unittest.TestCase):
    def test_new_sources_use_no_replaced_name(self) -> None:
        released = released_names()
        faults = [f"{path}:{line}: {fault}"
                  for path, source in new_sources().items() for line, fault in name_faults(source, released)]
        self.assertEqual(len(faults), 0, "\n" + "\n".join(faults))

    def test_comments_of_new_sources_are_sentences_within_the_line_limit(self) -> None:
        faults = [f"{path}:{line}: {fault}"
                  for path, source in new_sources().items() for line, fault in comment_faults(source)]
        self.assertEqual(len(faults), 0, "\n" + "\n".join(faults))

    def test_finds_a_replaced_name_in_code_only(self) -> None:
        source = '// kMostKeys\nint kMostKeys = f("Outlook");\nDice kMostly;'
        self.assertEqual(list(name_faults(source, {"Dice"})), [(2, "kMostKeys: write kMax…")])

    def test_finds_a_fragment_and_a_long_comment_but_no_long_literal(self) -> None:
        source = f'int a;  // Of a node.\nf("// Of {"x" * 120}");\n/* Fine.\n{"x " * 60}*/'
        self.assertEqual([line for line, _ in comment_faults(source)], [1, 4])


if __name__ == "__main__":
    unittest.main()
