"""Scripts and documented commands also work without GNU coreutils, with a decimal comma, and with dash as /bin/sh."""
import re
import subprocess
import unittest
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DIRECTORIES = ".ci", "bench", "clients", "config", "docs", "examples", "packaging", "scripts", "tests"

# Each rule has a pattern, a line that it refuses, and the reason.
ALL_SHELLS = [
    (r"\bdate\b.*%-?\d+N", "date +%s%3N", "uutils 0.8 ignores the width of %N; use EPOCHREALTIME"),
    (r"EPOCHREALTIME(/+|%+|#+\*)\.", "t=${EPOCHREALTIME/./}", "the separator may be a comma; match [!0-9]"),
    (r"(^|[;&|]|-exec)\s*sync +[\w./\"$]", "sync file", "uutils ignores the file and syncs everything; add -d"),
    (r"\b(cp|ln)\b.* /(usr/)?bin/(sleep|true|false|cat) ", "cp /bin/sleep x", "uutils depends on the program's name"),
]
POSIX_SHELL = [
    (r"(^|\s)\[\[ ", "if [[ -e x ]]", "dash has no [["),
    (r"\[ [^]]* == ", '[ "$a" == b ]', "dash compares with ="),
    (r"&>|<<<|<\(", "a &>log", "dash lacks this redirection"),
    (r"\$\{\w+(/|:\d|\[|\^|,)", "${a/b/c}", "dash lacks this expansion"),
    (r"\$\{?(RANDOM|SECONDS|EPOCH[A-Z]+|BASH\w*)\b", "$RANDOM", "dash lacks this variable"),
    (r"(^|[;&|])\s*(source|declare|mapfile|echo -e|set .*pipefail)\b", "source x", "dash lacks this command or option"),
]


@cache
def shell_texts() -> dict[str, str]:
    """Returns the scripts, and the pages with only their code blocks, by path."""
    texts = {}
    for file in [ROOT / "README.md", *(file for name in DIRECTORIES for file in (ROOT / name).rglob("*"))]:
        path = file.relative_to(ROOT)
        if file.suffix not in ("", ".sh", ".bash", ".md") or {"corpus", "build"} & {*path.parts[:-1]} or file.is_dir():
            continue
        text = file.read_text(encoding="utf-8", errors="replace")
        if file.suffix == ".md":
            parts = text.split("```")
            texts[str(path)] = "".join(part if n % 2 else "\n" * part.count("\n") for n, part in enumerate(parts))
        elif file.suffix or re.match(r"#!.*sh\n", text):
            texts[str(path)] = text
    return texts


def faults_in(texts: dict[str, str], rules: list[tuple[str, str, str]]) -> list[str]:
    return [f"{path}:{number}: {reason}"
            for path, text in texts.items() for number, line in enumerate(text.splitlines(), 1)
            if not line.lstrip().startswith("#") for pattern, _, reason in rules if re.search(pattern, line)]


class Portability(unittest.TestCase):
    maxDiff = None

    def test_commands_work_with_uutils_and_a_decimal_comma(self) -> None:
        self.assertLessEqual({"scripts/demo", "scripts/nodes.bash", "docs/start.md"}, shell_texts().keys())
        self.assertEqual(faults_in(shell_texts(), ALL_SHELLS), [])

    def test_scripts_for_bin_sh_need_no_bash(self) -> None:
        scripts = {path: text for path, text in shell_texts().items() if text.startswith("#!/bin/sh\n")}
        self.assertIn("examples/rsync/hook.sh", scripts)
        self.assertEqual(faults_in(scripts, POSIX_SHELL), [])
        for path in scripts:
            subprocess.run(["sh", "-n", ROOT / path], check=True)

    def test_each_rule_refuses_its_example(self) -> None:
        for rule in ALL_SHELLS + POSIX_SHELL:
            _, example, reason = rule
            self.assertEqual(faults_in({"a": f"# {example}\n{example}"}, [rule]), [f"a:2: {reason}"])

    def test_the_clock_of_the_demos_counts_milliseconds_with_either_separator(self) -> None:
        # Once it is unset, EPOCHREALTIME is an ordinary variable.
        script = 'source scripts/nodes.bash; unset EPOCHREALTIME; EPOCHREALTIME=$0; now'
        for time in "1800000000.089999", "1800000000,089999":
            printed = subprocess.check_output(["bash", "-euc", script, time], cwd=ROOT, text=True)
            self.assertEqual(printed, "1800000000089\n")


if __name__ == "__main__":
    unittest.main()
