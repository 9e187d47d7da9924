"""Runs a release's own CLI and client tests against the present daemon.

    released_tests.py COMMIT OLD-BUILD NEW-BUILD [CTEST-PATTERN]

The old tests have the paths of the daemon and the CLI compiled in, so links replace those files while they run.
A failure is accepted only if released-differences.txt names its case, and the test program has run to its end.
"""

import re
import shlex
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

WITH_NODES = ("^(cli_(terminal|stories)|clients_stories.*|clients_go_.*|clients_python_.*"
              "|e2e_(work_command|workers|supervision).*)$")
# GoogleTest, unittest and Go name a failed case in these ways.
FAILED_CASE = re.compile(r"^(?:\[  FAILED  \] (?=\D)|FAIL: |ERROR: |--- FAIL: )([\w./]+)", re.MULTILINE)
RAN_TO_END = re.compile(r"^(?:\[==========\] .* ran\.|Ran \d+ tests? in |FAIL$)", re.MULTILINE)
# These commands read or write data directories and backups, so the manual says to run them with the new CLI.
OFFLINE_COMMANDS = ["recover", "snapshot inspect", "snapshot restore", "store dump", "store inspect", "store verify"]


def accepted_differences(commit: str) -> dict[str, str]:
    lines = Path(__file__).with_name("released-differences.txt").read_text().splitlines()
    rows = [line.split(maxsplit=2) for line in lines if line and not line.startswith("#")]
    return {case: reason for release, case, reason in rows if commit.startswith(release)}


def ctest(build: Path, *options: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["ctest", "--test-dir", str(build), *options], text=True, errors="replace",
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)


def passes(build: Path, test: str, accepted: dict[str, str]) -> bool:
    done = ctest(build, "--output-on-failure", "-R", f"^{test}$")
    cases = set(FAILED_CASE.findall(done.stdout))
    explained = cases and cases <= accepted.keys() and RAN_TO_END.search(done.stdout) and "***Failed" in done.stdout
    if done.returncode != 0 and not explained:
        print(f"{done.stdout}{test}: FAILED", flush=True)
        return False
    known = [f"  known difference in {case}: {accepted[case]}" for case in sorted(cases & accepted.keys())]
    print(f"{test}: ok", *known, sep="\n", flush=True)
    return True


def cli_script(old: Path, new: Path) -> str:
    patterns = "|".join(f'*" {command} "*' for command in OFFLINE_COMMANDS)
    return f"""#!/bin/bash
case " $* " in
  " help "*|*" --help "*|*" -- "*) ;;
  {patterns}) exec {shlex.quote(str(new))} "$@" ;;
esac
exec -a "$0" {shlex.quote(str(old))} "$@"
"""


@contextmanager
def replaced(program: Path, by: Path, aside: Path) -> Iterator[None]:
    kept = program.rename(aside / program.name)
    try:
        program.symlink_to(by.resolve(strict=True))
        yield
    finally:
        kept.replace(program)


def main(commit: str, old: str, new: str, pattern: str = WITH_NODES) -> None:
    tests = re.findall(r"Test +#\d+: (\S+)", ctest(Path(old), "-N", "-R", pattern).stdout)
    if not tests:
        sys.exit(f"{old} has no test that matches {pattern}")
    aside = Path(old, "released").resolve()  # From here, the old CLI still finds ../lib.
    aside.mkdir(exist_ok=True)
    script = aside / "choose-cli"
    script.write_text(cli_script(aside / "clusterkit", Path(new, "bin/clusterkit").resolve(strict=True)))
    script.chmod(0o755)
    with replaced(Path(old, "bin/clusterkitd"), Path(new, "bin/clusterkitd"), aside), \
            replaced(Path(old, "bin/clusterkit"), script, aside):
        failed = [test for test in tests if not passes(Path(old), test, accepted_differences(commit))]
    if failed:
        sys.exit(f"These tests of {commit[:8]} fail with the present daemon: {', '.join(failed)}")


if __name__ == "__main__":
    if len(sys.argv) not in (4, 5):
        sys.exit(__doc__)
    main(*sys.argv[1:])
