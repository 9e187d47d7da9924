import unittest

from clusterkit.sharding.marks import mark_key, mark_text, parse_mark
from clusterkit.sharding.reports import Holding, Mark, Start

MARK = Mark(7, 0x1122334400010001, 64, 12, Holding.COMPLETE, "node-1", ("a/b", "ü,1"), ("c",))


class StoreMarksTest(unittest.TestCase):
    def test_a_mark_has_the_text_that_the_cpp_library_writes(self) -> None:
        self.assertEqual(mark_key(7), "clusterkit.mark.7")
        self.assertEqual(mark_text(MARK), b"1122334400010001/64/12/complete/node-1/a%2Fb,%C3%BC%2C1/c")
        self.assertEqual(parse_mark(7, mark_text(MARK)), MARK)

    def test_other_texts_are_no_marks(self) -> None:
        for text in (b"", b"@12.5.", b"1/64/x/complete/a//", b"1/64/1/all/a//", b"\xff/1/1/partial/a//"):
            self.assertIsNone(parse_mark(0, text), text)

    def test_a_start_names_each_node_once(self) -> None:
        _, body = Start(True, run=5, cluster=1, marks=[MARK, MARK]).post("node-1")
        self.assertEqual(body["nodes"], ["a/b", "ü,1", "c"])
        self.assertEqual([(mark["whole"], mark["filling"]) for mark in body["marks"]], [([0, 1], [2])] * 2)


if __name__ == "__main__":
    unittest.main()
