"""log_table.py [--write]: compares the table of events in docs/reference/logs.md with what the C++ sources log.

--write renews names, levels and fields. The meanings are written in the page, and stay.
"""
import difflib
import re
import sys
from pathlib import Path

from logged_events import LEVELS, Call, Unreadable, calls_below

ROOT = Path(__file__).resolve().parents[2]
PAGE = "docs/reference/logs.md"
HEAD = "| Event | Level | Fields | Meaning |\n| --- | --- | --- | --- |\n"
RENEW = "python3 -B tests/docs/log_table.py --write"


def row_of(event: str, calls: list[Call], meaning: str) -> str:
    """An event with several forms gets a †. e2e_log holds a real run to the rows without it."""
    levels = [level for level in LEVELS if any(call.level == level for call in calls)]
    forms = sorted({call.fields for call in calls}, key=lambda form: (-len(form), form))  # not by the names of files
    fields = [f"`{field}`" if all(field in form for form in forms) else f"(`{field}`)"
              for field in dict.fromkeys(field for form in forms for field in form)]
    mark = " †" if len(levels) > 1 or len({frozenset(form) for form in forms}) > 1 else ""
    cells = [f"`{event}`{mark}", ", ".join(levels), ", ".join(fields), meaning]
    return "|" + "".join(f" {cell} |" if cell else " |" for cell in cells) + "\n"


def renewed(page: str, calls: list[Call]) -> tuple[str, list[str]]:
    """The page with the table that the calls make, and what only a person can mend."""
    table = re.search(re.escape(HEAD) + r"((?:\|.*\n)*)", page)
    if not table:
        return page, [f"there is no table with the head {HEAD.splitlines()[0]}"]
    by_event: dict[str, list[Call]] = {}
    for call in calls:
        by_event.setdefault(call.event, []).append(call)
    rows: dict[str, str] = {}
    meanings: dict[str, str] = {}
    problems = []
    for row in table[1].splitlines(keepends=True):
        name, _, fields, meaning = (cell.strip() for cell in row.strip()[1:-1].split("|", 3))
        event = name.strip("` †")
        meanings[event] = meaning
        logged = {field for call in by_event.get(event, []) for field in call.fields}
        lost = [f"{event}.{field}" for field in re.findall(r"\w+", fields) if field not in logged]
        if lost or event not in by_event:
            rows[event] = row
            problems.append(f"no source logs {', '.join(lost) if event in by_event else event} any more. Users rely on "
                            "released names: keep the name in the sources. If it was never released, delete it here")
    for event, its_calls in by_event.items():
        rows.setdefault(event, row_of(event, its_calls, meanings.get(event, "")))
        if not meanings.get(event):
            problems.append(f"{event} has no meaning: write one into the last column")
    return page[:table.start(1)] + "".join(rows[event] for event in sorted(rows)) + page[table.end(1):], problems


def main(arguments: list[str]) -> int:
    if arguments not in ([], ["--write"]):
        print(__doc__, file=sys.stderr)
        return 2
    try:
        calls = calls_below(ROOT / "core", ROOT / "cli", ROOT / "clients/cpp", ROOT / "plugins")
    except Unreadable as error:
        print(f"{error}. Write level, event and fields into the call, or extend logged_events.py", file=sys.stderr)
        return 1
    page = (ROOT / PAGE).read_text(encoding="utf-8")
    wanted, problems = renewed(page, calls)
    if wanted != page and arguments:
        (ROOT / PAGE).write_text(wanted, encoding="utf-8")
    elif wanted != page:
        before, after = page.splitlines(keepends=True), wanted.splitlines(keepends=True)
        sys.stderr.writelines(difflib.unified_diff(before, after, PAGE, "the sources", n=0))
        problems.insert(0, f"the table of events differs from the sources. To renew it: {RENEW}")
    for problem in problems:
        print(f"{PAGE}: {problem}", file=sys.stderr)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
