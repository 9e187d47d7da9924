"""Checks the structure of the manual: its links, index, tables, routes and size."""
import os
import re
import subprocess
import tempfile
import unittest
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MANUAL = sorted((ROOT / "docs").rglob("*.md"))
GENERATED = [ROOT / "docs/reference/configuration.md", ROOT / "docs/reference/logs.md"]
MAX_WORDS = 63_000
MAX_GUIDE_WORDS = 31_000  # This limit excludes docs/reference, which readers search rather than read.


def markdown_files() -> list[Path]:
    files = []
    for directory, children, names in os.walk(ROOT):
        children[:] = [child for child in children if child not in (".git", "build", "install", "node_modules")]
        files += [Path(directory, name) for name in names if name.endswith(".md")]
    return files


@cache
def prose_of(file: Path) -> str:
    return re.sub(r"^ *```.*?^ *```$|<!--.*?-->", "", file.read_text(encoding="utf-8"), flags=re.M | re.S)


def links_of(file: Path) -> list[str]:
    text = re.sub(r"`[^`\n]*`", "", prose_of(file))
    return re.findall(r"\]\(([^):\s]+)\)", text)


def anchors_of(file: Path) -> set[str]:
    """Derives an anchor from each heading in the way that GitHub does."""
    headings = re.findall(r"^#+ (.*)$", prose_of(file), re.M)
    return {re.sub(r"[^\w\- ]", "", heading).lower().replace(" ", "-") for heading in headings}


def is_broken(file: Path, link: str) -> bool:
    path, _, anchor = link.partition("#")
    target = (file.parent / path).resolve() if path else file
    if not target.exists():
        return True
    return bool(anchor) and anchor not in anchors_of(target / "README.md" if target.is_dir() else target)


def specified_routes() -> dict[str, set[str]]:
    """Returns the methods of each path in openapi.yaml. It goes by indentation, so it needs no YAML library."""
    text = (ROOT / "docs/openapi.yaml").read_text(encoding="utf-8")
    return {path: {method.upper() for method in re.findall(r"^    (get|put|post|patch|delete):", body, re.M)}
            for path, body in re.findall(r"^  (/\S*):\n((?:    .*\n|\n)+)", text, re.M)}


def listed_routes() -> dict[str, set[str]]:
    """Returns the methods of each path in the tables of the HTTP reference."""
    section = prose_of(ROOT / "docs/reference/http.md").split("\n## Routes\n")[1].split("\n## ")[0]
    return {path.strip("`"): set(methods.split(", "))
            for paths, methods in re.findall(r"^\| (?!Path|---)(.*?) \| (.*?) \|", section, re.M)
            for path in paths.split(", ")}


class Manual(unittest.TestCase):
    maxDiff = None

    def test_every_link_leads_to_an_existing_file_and_heading(self) -> None:
        broken = [f"{file.relative_to(ROOT)}: {link}"
                  for file in markdown_files() for link in links_of(file) if is_broken(file, link)]
        self.assertEqual(broken, [])

    def test_the_installed_manual_is_unchanged_and_has_no_dead_links(self) -> None:
        with tempfile.TemporaryDirectory(prefix="installed manual ") as directory:
            subprocess.run([ROOT / "packaging/install-docs", directory], check=True, stdout=subprocess.DEVNULL)
            for page in [ROOT / "README.md", *MANUAL]:
                self.assertEqual(Path(directory, page.relative_to(ROOT)).read_bytes(), page.read_bytes(), page)
            broken = [f"{file.relative_to(directory)}: {link}"
                      for file in Path(directory).rglob("*.md") for link in links_of(file) if is_broken(file, link)]
            self.assertEqual(broken, [])

    def test_the_index_lists_every_page(self) -> None:
        index = ROOT / "docs/README.md"
        listed = {(index.parent / link).resolve() for link in links_of(index)}
        self.assertEqual(set(MANUAL) - listed, {index})

    def test_every_table_column_has_a_heading(self) -> None:
        for page in [ROOT / "README.md", *MANUAL]:
            for headings in re.findall(r"^(\|.*)\n\| ---", prose_of(page), re.M):
                self.assertNotRegex(headings, r"\|\s*\|", page)

    def test_every_listed_route_has_the_methods_that_openapi_specifies(self) -> None:
        listed, specified = listed_routes(), specified_routes()
        self.assertIn("/v1/lookup", listed)
        self.assertEqual(listed, {path: specified.get(path) for path in listed})

    def test_only_the_upgrade_page_mentions_feature_levels_and_old_versions(self) -> None:
        for page in set(MANUAL) - {*GENERATED, ROOT / "docs/operate/upgrade.md"}:
            self.assertEqual(re.findall(r"(?i)feature\s+level|\b0\.[1-8]\.0\b", prose_of(page)), [], page)

    def test_the_guide_prints_the_go_example_and_needs_at_most_30_lines_for_clusterkit(self) -> None:
        page = (ROOT / "docs/develop/shard-service.md").read_text(encoding="utf-8")
        blocks = dict(re.findall(r"^```\w+ (\S+)\n(.*?)^```$", page, re.M | re.S))
        for name in "main.go", "store.go":
            self.assertEqual(blocks[name], (ROOT / "clients/go/examples/store" / name).read_text(encoding="utf-8"))
        for code in blocks["main.go"].partition("\n)\n")[2], blocks["main.py"]:  # Go's imports do not count.
            self.assertIn(len([line for line in code.splitlines() if line]), range(1, 31))
        self.assertNotIn("clusterkit", blocks["store.go"] + blocks["store.py"])

    def test_the_manual_stays_within_its_size_limit(self) -> None:
        guides = [page for page in MANUAL if not page.is_relative_to(ROOT / "docs/reference")]
        for pages, limit in (guides, MAX_GUIDE_WORDS), (MANUAL, MAX_WORDS):
            self.assertLess(sum(len(page.read_text(encoding="utf-8").split()) for page in pages), limit)


if __name__ == "__main__":
    unittest.main()
