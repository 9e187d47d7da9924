import unittest

import clusterkit
from clusterkit import Outcome
from clusterkit.addresses import checked_address
from fake_node import HANG_UP, Reply, one_by_one, refusal
from story import Story

STORED = Reply(headers={"X-ClusterKit-Version": "5"})


class ValuesTest(Story):
    def test_come_from_the_next_address_when_one_is_dead(self) -> None:
        node = self.node(one_by_one(Reply(b"hello", headers={"X-ClusterKit-Version": "5"})))
        client = self.client(self.nobody(), node.address)
        self.assertEqual(client.get("greeting"), clusterkit.Value(b"hello", 5))

    def test_come_from_the_next_address_when_another_program_answers(self) -> None:
        no_node = self.node(one_by_one(Reply(b"<html>", status=404, index=None)))
        node = self.node(one_by_one(Reply(b"hello", headers={"X-ClusterKit-Version": "5"})))
        self.assertEqual(self.client(no_node.address, node.address).get("k"), clusterkit.Value(b"hello", 5))

    def test_a_write_without_an_answer_is_repeated_as_the_same_write(self) -> None:
        dying, other = self.node(one_by_one(HANG_UP)), self.node(one_by_one(STORED))
        self.assertEqual(self.client(dying.address, other.address).set("a/b", "hello", cas=4), 5)
        first, second = dying.asked[0], other.asked[0]
        self.assertEqual((second.path, second.query, second.body), ("/v1/kv/a%2Fb", {"cas": "4"}, b"hello"))
        self.assertEqual(first.headers["Idempotency-Key"], second.headers["Idempotency-Key"])

    def test_a_repeated_write_names_the_index_that_was_known_before_its_first_attempt(self) -> None:
        node = self.node(one_by_one(Reply(index=7, headers=STORED.headers), HANG_UP, STORED))
        client = self.client(node.address)
        client.set("k", b"1")
        client.set("k", b"2")
        self.assertEqual([asked.headers.get("X-ClusterKit-Index") for asked in node.asked], ["1", "7", "7"])

    def test_each_write_is_another_one(self) -> None:
        node = self.node(one_by_one(STORED))
        client = self.client(node.address)
        client.set("k", b"1")
        client.set("k", b"1")
        self.assertEqual(len({asked.headers["Idempotency-Key"] for asked in node.asked}), 2)

    def test_a_write_waits_for_a_leader(self) -> None:
        node = self.node(one_by_one(refusal(503, "no_leader"), refusal(503, "no_leader"), STORED))
        self.assertEqual(self.client(node.address).set("k", b"1"), 5)

    def test_a_conflict_names_the_present_version(self) -> None:
        node = self.node(one_by_one(refusal(409, "version_conflict", version=9)))
        with self.assertRaises(clusterkit.VersionConflict) as raised:
            self.client(node.address).set("k", b"1", cas=4)
        self.assertEqual((raised.exception.version, raised.exception.outcome), (9, Outcome.NOT_APPLIED))

    def test_deleting_says_whether_there_was_a_value(self) -> None:
        node = self.node(one_by_one(STORED, refusal(404, "not_found")))
        client = self.client(node.address)
        self.assertEqual([client.delete("k"), client.delete("k")], [True, False])

    def test_keys_come_page_by_page(self) -> None:
        first = {"keys": [{"key": "a/1"}], "has_more": True, "next_after": "a/1"}
        node = self.node(one_by_one(Reply(first), Reply({"keys": [{"key": "a/2"}], "has_more": False})))
        self.assertEqual(list(self.client(node.address).keys("a/")), ["a/1", "a/2"])
        self.assertEqual(node.asked[1].query["after"], "a/1")


class UnreachableTest(Story):
    def test_a_call_ends_when_its_time_is_over(self) -> None:
        client = self.client(self.nobody(), self.nobody(), timeout=0.1)
        write, read = self.refused(lambda: client.set("k", b"1")), self.refused(lambda: client.get("k"))
        self.assertEqual((write.code, write.outcome), ("unreachable", Outcome.NOT_APPLIED))
        self.assertEqual((read.code, read.outcome), ("unreachable", Outcome.NONE_ASKED))


class AddressTest(unittest.TestCase):
    def test_is_read_in_each_form_of_the_manual(self) -> None:
        forms = {"node.example:1": "node.example:1", ":8080": "127.0.0.1:8080", "[::1]:8080": "[::1]:8080",
                 "::1:8080": "[::1]:8080", "[fe80::1%lo]:1": "[fe80::1%lo]:1", "http://a:": "http://a:80",
                 "HTTPS://a/b//c@/": "https://a:443/b//c@", "https://::1:8080/a": "https://[::1]:8080/a"}
        self.assertEqual({text: str(checked_address(text)) for text in forms}, forms)

    def test_shows_no_secret_in_a_refusal(self) -> None:
        for bad in ("ann:secret@a:1", "http://ann:secret/[@a", "http://a?token=secret", "http://[a#secret"):
            with self.subTest(bad), self.assertRaisesRegex(ValueError, "address: it has a") as raised:
                checked_address(bad)
            self.assertNotIn("secret", str(raised.exception))

    def test_must_be_a_host_and_a_port(self) -> None:
        for bad in ("127.0.0.1", "::1", "host:0", "host:65536", "ftp://host:1", "host:1/path", "", "http://",
                    "a:1,b:2", "a,b:2", "[::1", "[::1]x:1", "a:+1", "a\n:1", "a..b:1", "http://a:0"):
            with self.subTest(bad), self.assertRaisesRegex(ValueError, "is not an address"):
                clusterkit.Client(bad)


if __name__ == "__main__":
    unittest.main()
