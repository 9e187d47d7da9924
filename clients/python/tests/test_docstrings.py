"""help() explains every exported name. Unlike ruff, this test follows imports and inheritance."""

import inspect
import re
import unittest
from collections.abc import Iterator

import clusterkit
import clusterkit.aio
import clusterkit.sharding


def members_of(kind: type) -> Iterator[tuple[str, str | None]]:
    """Yields the public methods and properties that this package defines, including inherited ones.

    Constructors are left to ruff, whose configuration says which of them users call.
    """
    for name in dir(kind):
        member = inspect.getattr_static(kind, name, None)
        function = getattr(member, "fget", getattr(member, "__func__", member))
        is_public = not name.startswith("_") or (name.endswith("__") and name != "__init__")
        # The methods that dataclasses and protocols generate have no source file in the package.
        if is_public and inspect.isfunction(function):
            if inspect.unwrap(function).__code__.co_filename.startswith(clusterkit.__path__[0]):
                yield name, member.__doc__


def exported_docstrings() -> Iterator[tuple[str, str | None]]:
    for module in (clusterkit, clusterkit.aio, clusterkit.sharding):
        yield module.__name__, module.__doc__
        for name in module.__all__:
            exported, path = getattr(module, name), f"{module.__name__}.{name}"
            yield path, exported.__doc__
            if inspect.isclass(exported):
                yield from ((f"{path}.{member}", text) for member, text in members_of(exported))


class DocstringsTest(unittest.TestCase):
    def test_every_exported_name_has_a_summary_sentence(self) -> None:
        docstrings = dict(exported_docstrings())
        self.assertIn("clusterkit.aio.Grant.held", docstrings, "inherited properties must be found")
        summary = re.compile(r"[A-Z].*\.(\n\n|$)")
        faulty = [name for name, text in docstrings.items() if not summary.match(text or "")]
        self.assertFalse(faulty, "these need a docstring whose first line is a whole sentence")


if __name__ == "__main__":
    unittest.main()
