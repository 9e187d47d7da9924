"""Extracts the text that users read from the source tree: the manual, messages, help, the web UI and the alerts."""
import ast
import re
from pathlib import Path
from typing import Callable, Iterator, NamedTuple

ROOT = Path(__file__).resolve().parents[2]


class Text(NamedTuple):
    path: str  # relative to the root
    line: int
    text: str


Found = Iterator[tuple[int, str]]
Reader = Callable[[str], Found]

STRING = r'"(?:\\.|[^"\\\n])*"'
COMMENT = r"//[^\n]*|/\*.*?\*/"
CPP_TOKEN = re.compile(
    rf"""{COMMENT}|#include[^\n]*|R"(\w*)\((?P<raw>.*?)\)\1"|(?<!\w)'(?:\\.|[^'\\\n])'|(?P<run>(?:{STRING}\s*)+)""",
    re.S)
SCRIPT_TOKEN = re.compile(rf"""{COMMENT}|(?P<text>{STRING}|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`)""", re.S)


def cpp_literals(source: str) -> Found:
    """Adjacent literals are joined, so a term is found even where the formatter has split it."""
    for token in CPP_TOKEN.finditer(source):
        text = token["raw"] or "".join(part[1:-1] for part in re.findall(STRING, token["run"] or ""))
        if text:
            yield source.count("\n", 0, token.start()) + 1, text


def script_literals(source: str) -> Found:
    """Reads JavaScript and Go. The expressions inside a template are left out."""
    for token in SCRIPT_TOKEN.finditer(source):
        if token["text"]:
            yield source.count("\n", 0, token.start()) + 1, re.sub(r"\$\{[^{}]*\}", "_", token["text"][1:-1])


def python_literals(source: str) -> Found:
    """Docstrings are comments, and are left out."""
    tree = ast.parse(source)
    docstrings = {node.value for node in ast.walk(tree) if isinstance(node, ast.Expr)}
    for node in ast.walk(tree):
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings:
            yield node.lineno, node.value


def shell_literals(source: str) -> Found:
    for number, line in enumerate(source.splitlines(), 1):
        if not line.lstrip().startswith("#"):
            for literal in re.findall(STRING, line):
                yield number, re.sub(r"\$\(.*\)|\$\{[^}]*\}|\$\w+", "_", literal[1:-1])


def markdown_prose(source: str) -> Found:
    """Code blocks and link targets are left out: they hold released names."""
    in_block = False
    for number, line in enumerate(source.splitlines(), 1):
        if line.lstrip().startswith("```"):
            in_block = not in_block
        elif not in_block:
            yield number, re.sub(r"\]\([^)]*\)", "]", line)


def yaml_prose(source: str) -> Found:
    for number, line in enumerate(source.splitlines(), 1):
        if found := re.search(r"(?:description|summary|title|remedy|runbook):(.*)", line):
            yield number, found[1].split(", schema:")[0]
        elif not re.match(r"\s*(- )?[{\[]?[\w$'/{}.-]+:", line):
            yield number, line


def all_lines(source: str) -> Found:
    yield from enumerate(source.splitlines(), 1)


MANUAL: dict[str, Reader] = {"README.md": markdown_prose, "docs/**/*.md": markdown_prose}
PRODUCT: dict[str, Reader] = {
    "core/**/*.[ch]pp": cpp_literals,
    "cli/**/*.[ch]pp": cpp_literals,
    "cli/**/*.in": cpp_literals,
    "clients/cpp/**/*.[ch]pp": cpp_literals,
    "plugins/**/*.[ch]pp": cpp_literals,
    "ui/**/*.js": script_literals,
    "clients/go/*.go": script_literals,
    "clients/python/src/**/*.py": python_literals,
    "scripts/*": shell_literals,
    "config/*.ini": all_lines,
    "config/*.xml": all_lines,
    "docs/openapi.yaml": yaml_prose,
    "packaging/monitoring/alerts.yml": yaml_prose,
    "packaging/monitoring/dashboard.json": all_lines,
}


def texts_of(sources: dict[str, Reader]) -> Iterator[Text]:
    for pattern, reader in sources.items():
        files = [path for path in sorted(ROOT.glob(pattern)) if path.is_file()]
        if not files:
            raise FileNotFoundError(f"no file matches {pattern}")
        for path in files:
            if path.name.endswith("_test.go") or (path.suffix == ".md" and reader is not markdown_prose):
                continue
            for line, text in reader(path.read_text(encoding="utf-8")):
                yield Text(str(path.relative_to(ROOT)), line, text)
