"""The reader of log calls and the table that is made from them, on small sources."""
import unittest

from log_table import HEAD, renewed
from logged_events import Call, Source, Unreadable


def calls_in(text: str) -> list[Call]:
    return list(Source(text).calls())


class Reader(unittest.TestCase):
    def test_reads_fields_whatever_their_values_are(self) -> None:
        text = """log_.warn(
            "slow", {{"ms", f(10'000, ',', {1, 2})}, {"why", "a // b }"}}); log->info("left");"""
        self.assertEqual(calls_in(text), [Call("slow", "warn", ("ms", "why")), Call("left", "info", ())])

    def test_passes_over_comments_texts_and_other_calls(self) -> None:
        text = '// log.info("a");\n/* log.info("b"); */ s = R"x(" log.info("c"))x"; r.error(); file.write(a, b);'
        self.assertEqual(calls_in(text), [])

    def test_adds_the_fields_that_the_log_adds(self) -> None:
        text = 'host_.log(CK_LOG_ERROR, "full", {{"why", w}}); log.infoBy(who, "done", {{"n", 1}});'
        self.assertEqual(calls_in(text), [Call("full", "error", ("plugin", "why")), Call("done", "info", ("n", "by"))])

    def test_pairs_the_choices_of_level_and_name(self) -> None:
        text = 'const auto level = ok ? CK_LOG_INFO : CK_LOG_WARN; host.log(level, ok ? "up" : "down");'
        self.assertEqual(calls_in(text), [Call("up", "info", ("plugin",)), Call("down", "warn", ("plugin",))])

    def test_follows_parameters_and_named_fields(self) -> None:
        text = """void A::pause() { tell(1, "paused"); }
                  void A::tell(int n, std::string_view what) { const LogField f{"n", n}; log.info(what, {f}); }"""
        self.assertEqual(calls_in(text), [Call("paused", "info", ("n",))])

    def test_refuses_a_call_that_it_cannot_read(self) -> None:
        for call in ("log.info(nameOf(x));", "log.info(unknown);", 'log.info("a", fields);', 'host.log(f(), "a");',
                     'log.info("a", {{key, 1}});'):
            with self.subTest(call), self.assertRaisesRegex(Unreadable, "^2: "):
                calls_in("\n" + call)


class Table(unittest.TestCase):
    PAGE = f"before\n{HEAD}| `b` | info | `x` | means b |\n\nafter\n"

    def test_stays_when_the_sources_agree(self) -> None:
        self.assertEqual(renewed(self.PAGE, [Call("b", "info", ("x",))]), (self.PAGE, []))

    def test_marks_several_forms_and_keeps_the_meaning(self) -> None:
        page, problems = renewed(self.PAGE, [Call("b", "error", ("x",)), Call("b", "info", ("x", "y"))])
        self.assertIn("| `b` † | info, error | `x`, (`y`) | means b |\n", page)
        self.assertEqual(problems, [])

    def test_wants_a_meaning_for_a_new_event(self) -> None:
        page, problems = renewed(self.PAGE, [Call("b", "info", ("x",)), Call("a", "warn", ())])
        self.assertIn(HEAD + "| `a` | warn | | |\n| `b` |", page)
        self.assertRegex(problems[0], "^a has no meaning")

    def test_keeps_an_event_or_field_that_the_sources_have_lost(self) -> None:
        cases: dict[str, list[Call]] = {"b": [], "b.x": [Call("b", "info", ("y",))]}
        for lost, calls in cases.items():
            page, problems = renewed(self.PAGE, calls)
            self.assertEqual(page, self.PAGE)
            self.assertRegex(problems[0], f"^no source logs {lost} any more")


if __name__ == "__main__":
    unittest.main()
