"""Finds the events that C++ sources log, by reading the sources as text.

A call is `.debug(`, `.info(`, `.warn(`, `.error(`, `.infoBy(`, `.write(` with a LogLevel, or a plugin's `.log(`.
A call whose level, name or fields cannot be read raises Unreadable, so that no event is passed over.
"""
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

LEVELS = ("debug", "info", "warn", "error")

# Digits with separators (10'000) come before characters, whose quotes they have.
TOKEN = re.compile(r"""//[^\n]* | /\*.*?\*/ | R"(\w*)\(.*?\)\1" | "(?:\\.|[^"\\\n])*" | \d[\w']* | '(?:\\.|[^'\\\n])+'
                       | \w+ | -> | :: | \S""", re.VERBOSE | re.DOTALL)
LEVEL_NAMES = {name: level for level in LEVELS for name in (level.capitalize(), "CK_LOG_" + level.upper())}
OPENING, CLOSING = ("(", "{", "["), (")", "}", "]")

Tokens = list[str]


class Unreadable(Exception):
    pass


@dataclass(frozen=True)
class Call:
    event: str
    level: str
    fields: tuple[str, ...]


def items(tokens: Tokens, bracket: int) -> list[Tokens]:
    """The comma-separated items inside the bracket that opens at this index."""
    found: list[Tokens] = [[]]
    depth = 0
    for token in tokens[bracket + 1:]:
        depth += (token in OPENING) - (token in CLOSING)
        if depth < 0:
            break
        if token == "," and depth == 0:
            found.append([])
        else:
            found[-1].append(token)
    return [item for item in found if item]


def name_in(literal: Tokens) -> str:
    if len(literal) != 1 or not re.fullmatch(r'"[a-z][a-z0-9_]*"', literal[0]):
        raise Unreadable(f"{' '.join(literal)} is no name in quotes")
    return literal[0][1:-1]


class Source:
    def __init__(self, text: str) -> None:
        self.text = text
        self.matches = [match for match in TOKEN.finditer(text) if not match[0].startswith(("//", "/*"))]
        self.tokens = [match[0] for match in self.matches]

    def calls(self) -> Iterator[Call]:
        for at, token in enumerate(self.tokens[:-1]):
            if token in (".", "->") and self.tokens[at + 2:at + 3] == ["("]:
                try:
                    yield from self.calls_at(at + 1)
                except Unreadable as error:
                    line = self.text.count("\n", 0, self.matches[at].start()) + 1
                    raise Unreadable(f"{line}: {error}") from None

    def calls_at(self, at: int) -> Iterator[Call]:
        method = self.tokens[at]
        if method not in (*LEVELS, "infoBy", "log", "write"):
            return
        arguments = items(self.tokens, at + 1)
        if not arguments:  # result.error(), ports.log()
            return
        first: tuple[str, ...] = ()
        last: tuple[str, ...] = ()
        if method in LEVELS:
            levels = [method]
        elif method == "infoBy":
            levels, arguments, last = ["info"], arguments[1:], ("by",)
        elif method == "write" and "LogLevel" not in arguments[0]:  # a file, or the host for a plugin
            return
        elif method == "log" and arguments[0][-1] == "cx":  # the plugin interface hands a call on to the host
            return
        else:
            levels, arguments = [self.level(choice) for choice in self.choices(arguments[0], at)], arguments[1:]
            first = ("plugin",) if method == "log" else ()  # the host adds this field
        if not arguments:
            raise Unreadable("the call names no event")
        events = [name_in(choice) for choice in self.choices(arguments[0], at)]
        fields = first + (self.fields(arguments[1], at) if len(arguments) > 1 else ()) + last
        # Two choices in one call are taken to have the same condition.
        pairs = zip(events, levels) if len(events) == len(levels) else ((e, v) for e in events for v in levels)
        yield from (Call(event, level, fields) for event, level in pairs)

    @staticmethod
    def level(expression: Tokens) -> str:
        if expression[-1] not in LEVEL_NAMES:
            raise Unreadable(f"{' '.join(expression)} is no level")
        return LEVEL_NAMES[expression[-1]]

    def choices(self, expression: Tokens, at: int) -> list[Tokens]:
        """The values of `a ? b : c`, of a variable, or of a parameter at the calls of its function in this file."""
        if "?" in expression:
            question = expression.index("?")
            colon = expression.index(":", question)
            return self.choices(expression[question + 1:colon], at) + self.choices(expression[colon + 1:], at)
        if len(expression) > 1 or not expression[0].isidentifier() or expression[0] in LEVEL_NAMES:
            return [expression]
        tokens = self.tokens
        for index in self.declarations(expression[0], at):
            if tokens[index + 1] == "=":
                return self.choices(tokens[index + 2:tokens.index(";", index)], index)
            if tokens[index + 1] in (",", ")"):
                return self.arguments_for(index)
        return [expression]

    def declarations(self, name: str, before: int) -> Iterator[int]:
        """The places where the name follows a type, the nearest first."""
        for index in range(before - 1, 0, -1):
            previous = self.tokens[index - 1]
            if self.tokens[index] == name and (previous.isidentifier() or previous in ("*", "&")):
                yield index

    def arguments_for(self, parameter: int) -> list[Tokens]:
        tokens = self.tokens
        bracket = max(index for index in range(parameter) if tokens[index] == "(")
        position = tokens[bracket:parameter].count(",")
        found = [choice for index in range(1, len(tokens))
                 if index != bracket and tokens[index - 1:index + 1] == [tokens[bracket - 1], "("]
                 for argument in items(tokens, index)[position:position + 1]
                 for choice in self.choices(argument, index)]
        return found or [[tokens[parameter]]]

    def fields(self, expression: Tokens, at: int) -> tuple[str, ...]:
        if "{" not in expression:
            raise Unreadable(f"{' '.join(expression)} is no list of fields in braces")
        return tuple(self.field(item, at) for item in items(expression, expression.index("{")))

    def field(self, item: Tokens, at: int) -> str:
        if len(item) == 1:  # const LogField node{"node", id};
            for index in range(at - 1, 0, -1):
                if self.tokens[index:index + 2] == [item[0], "{"]:
                    return name_in(items(self.tokens, index + 1)[0])
        return name_in(items(item, 0)[0] if item[0] == "{" else item)


def calls_below(*directories: Path) -> list[Call]:
    calls: list[Call] = []
    for path in sorted(path for directory in directories for path in directory.rglob("*.[ch]pp")):
        try:
            calls += Source(path.read_text(encoding="utf-8")).calls()
        except Unreadable as error:
            raise Unreadable(f"{path}:{error}") from None
    return calls
