import unittest
from unittest import mock

from clusterkit.sharding.marks import Marks, mark_key, mark_text, parse_mark
from clusterkit.sharding.ownership import OwnershipMap
from clusterkit.sharding.reports import Holding, Mark, Start
from clusterkit.sharding.shards import Shards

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
        _, body = Start(True, run=5, cluster=1, after=0, marks=[MARK, MARK]).post("node-1")
        self.assertEqual(body["nodes"], ["a/b", "ü,1", "c"])
        self.assertEqual([(mark["whole"], mark["filling"]) for mark in body["marks"]], [([0, 1], [2])] * 2)

    def test_marks_become_partial_later_when_an_incomplete_store_cannot_read_them_at_its_start(self) -> None:
        data, shards = mock.Mock(), Shards("node-1", run=1)
        shards.map = OwnershipMap(1, [mock.Mock()])
        marks = Marks(data, shards)
        data.unwatched.read.side_effect = OSError("the disk fails")
        marks.read_all()
        marks.mark_all_partial()

        old = mock.Mock(version=mock.Mock(epoch=12, number=1, writer=mark_text(MARK)))
        data.unwatched.read = mock.Mock(return_value=old)
        marks.read_all()
        kept = data.unwatched.keep.call_args.args[2]
        self.assertEqual(parse_mark(0, kept.version.writer).holding, Holding.PARTIAL)


if __name__ == "__main__":
    unittest.main()
