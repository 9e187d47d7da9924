"""Runs a release's own CLI and client tests against the present daemon.

    released_tests.py COMMIT OLD-BUILD NEW-BUILD [CTEST-PATTERN]

The old tests have the daemon's path compiled in, so a link replaces that file while they run. A failure is
accepted only if released-differences.txt explains it.
"""

import re
import subprocess
import sys
from pathlib import Path

WITH_NODES = ("^(cli_(terminal|stories)|clients_stories.*|clients_go_.*|clients_python_.*"
              "|e2e_(work_command|workers|supervision).*)$")
# GoogleTest, unittest and Go name a failed case in these ways.
FAILED_CASE = re.compile(r"^(?:\[  FAILED  \] (?=\D)|FAIL: |ERROR: |--- FAIL: )([\w./]+)", re.MULTILINE)


def accepted_differences(commit: str) -> dict[str, str]:
    lines = Path(__file__).with_name("released-differences.txt").read_text().splitlines()
    rows = [line.split(maxsplit=2) for line in lines if line and not line.startswith("#")]
    return {case: reason for release, case, reason in rows if commit.startswith(release)}


def ctest(build: Path, *options: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["ctest", "--test-dir", str(build), *options], text=True, errors="replace",
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def passes(build: Path, test: str, accepted: dict[str, str]) -> bool:
    done = ctest(build, "--output-on-failure", "-R", f"^{test}$")
    cases = set(FAILED_CASE.findall(done.stdout)) or ({test} if done.returncode != 0 else set())
    explained = cases <= accepted.keys() and "***Failed" in done.stdout
    if done.returncode != 0 and not explained:
        print(f"{done.stdout}{test}: FAILED", flush=True)
        return False
    known = [f"  known difference in {case}: {accepted[case]}" for case in sorted(cases & accepted.keys())]
    print(f"{test}: ok", *known, sep="\n", flush=True)
    return True


def main(commit: str, old: str, new: str, pattern: str = WITH_NODES) -> None:
    tests = re.findall(r"Test +#\d+: (\S+)", ctest(Path(old), "-N", "-R", pattern).stdout)
    if not tests:
        sys.exit(f"{old} has no test that matches {pattern}")
    daemon = Path(old, "bin/clusterkitd")
    kept = daemon.rename(daemon.with_suffix(".released"))
    try:
        daemon.symlink_to(Path(new, "bin/clusterkitd").resolve(strict=True))
        failed = [test for test in tests if not passes(Path(old), test, accepted_differences(commit))]
    finally:
        kept.replace(daemon)
    if failed:
        sys.exit(f"These tests of {commit[:8]} fail with the present daemon: {', '.join(failed)}")


if __name__ == "__main__":
    if len(sys.argv) not in (4, 5):
        sys.exit(__doc__)
    main(*sys.argv[1:])
