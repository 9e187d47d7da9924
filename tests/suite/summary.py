"""summary.py RESULTS [ALLOWED]: counts the test cases in ctest's JUnit file, and lists those that did not pass.

ctest knows only whole programs, so the cases are read from their output. An entry that prints no cases counts as one.
With ALLOWED, a file of reasons, a case that was skipped for another reason fails the run."""
import re
import sys
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

UNKNOWN = "no reason was printed"
UNITTEST_SKIP = r"""^(?:(\w+) .* \.\.\. )?skipped (['"])(.*)\2$"""


@dataclass
class Cases:
    passed: int = 0
    failed: list[str] = field(default_factory=list)
    skipped: list[tuple[str, str]] = field(default_factory=list)  # Each has a name and a reason.

    def add_counts(self, passed: int, failed: int, skipped: int) -> None:
        self.passed += passed
        self.failed += [""] * failed
        self.skipped += [("", UNKNOWN)] * skipped


def read_googletest(output: str, cases: Cases) -> None:
    for name, text in re.findall(r"\[ RUN      \] (\S+)(.*?)(?=\[ RUN      \]|\Z)", output, re.S):
        if f"[       OK ] {name} (" in text:
            cases.passed += 1
        elif f"[  SKIPPED ] {name} (" in text:
            reason = re.search(r": Skipped\n([^\[\n].*)", text)
            cases.skipped.append((name, reason[1] if reason else UNKNOWN))
        else:
            cases.failed.append(name)


def read_unittest(output: str, cases: Cases) -> None:
    """Only the verbose output has the reasons of skipped cases."""
    named = [(name, reason) for name, _, reason in re.findall(UNITTEST_SKIP, output, re.M)]
    for total, result in re.findall(r"^Ran (\d+) tests? in .*\n\n(.*)", output, re.M):
        counts = {name: int(count) for name, count in re.findall(r"(\w+)=(\d+)", result)}
        failed, skipped = counts.get("failures", 0) + counts.get("errors", 0), counts.get("skipped", 0)
        own, named = named[:skipped], named[skipped:]
        cases.add_counts(max(0, int(total) - failed - skipped), failed, skipped - len(own))
        cases.skipped += own


def read_node(output: str, cases: Cases) -> None:
    for counts in re.findall(r"^. pass (\d+)\n. fail (\d+)\n. cancelled \d+\n. skipped (\d+)", output, re.M):
        cases.add_counts(*map(int, counts))


def cases_of(entry: ElementTree.Element) -> Cases:
    output, cases = entry.findtext("system-out") or "", Cases()
    for read in read_googletest, read_unittest, read_node:
        read(output, cases)
    cases.skipped += [(name, UNKNOWN) for name in re.findall(r"--- SKIP: (\S+)", output)]  # Go prints these.
    cases.skipped += [("", reason) for reason in re.findall(r"^skipped: (.*)", output, re.M)]
    if any("SKIP_" in skip.get("message", "") for skip in entry.findall("skipped")):
        cases.skipped = cases.skipped or [("", UNKNOWN)]
    elif entry.get("status") != "run":
        cases.failed = cases.failed or [""]
    elif cases == Cases():
        cases.passed = 1
    return cases


def main(results: str, allowed: str = "") -> int:
    reasons = Path(allowed).read_text().splitlines() if allowed else []
    passed = failed = skipped = 0
    for entry in ElementTree.fromstring(Path(results).read_text(errors="replace")).iter("testcase"):
        cases, program = cases_of(entry), entry.get("name")
        passed += cases.passed
        for name in cases.failed:
            failed += 1
            print(f"FAILED   {program} {name}")
        for name, reason in cases.skipped:
            if allowed and reason not in reasons:
                failed += 1
                print(f"FAILED   {program} {name}: skipped for a reason that {allowed} does not list: {reason}")
            else:
                skipped += 1
                print(f"skipped  {program} {name}: {reason}")
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
