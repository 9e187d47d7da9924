import tempfile
import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

from fake_node import Asked, Reply, one_by_one, refusal
from story import Story

REFUSED = refusal(401, "unauthorized")
LIMITED = replace(refusal(429, "too_many_requests"), headers={"Retry-After": "59"})
PAGE = Reply({"changes": [{"change": "synced"}], "cursor": "c"})


class TokenRenewalTest(Story):
    def setUp(self) -> None:
        self.file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "token"
        self.file.write_text("old")

    def test_repeats_a_refused_poll_with_the_new_token_and_without_its_wait(self) -> None:
        def respond(asked: Asked) -> Reply:
            if asked.query["wait"] == "0ms":
                return PAGE
            self.file.write_text("new")
            return REFUSED

        node = self.node(respond)
        watch = self.client(node.address, token_file=self.file).watch("k")
        self.assertTrue(watch.next() and watch.next())
        self.assertIsNone(watch.problem)
        tokens = [asked.headers["Authorization"] for asked in node.asked]
        self.assertEqual(tokens, ["Bearer old", "Bearer old", "Bearer new"])

    def test_an_empty_file_and_a_login_limit_do_not_delay_the_next_token(self) -> None:
        replies = one_by_one(Reply(), LIMITED, REFUSED, LIMITED, Reply())

        def respond(asked: Asked) -> Reply | None:
            self.file.write_text("" if len(node.asked) < 4 else "new")
            return replies(asked)

        node = self.node(respond)
        client = self.client(node.address, token_file=self.file)
        client.get("k")
        client.get("k")
        tokens = [asked.headers["Authorization"] for asked in node.asked]
        self.assertEqual(tokens, ["Bearer old"] * 4 + ["Bearer new"])

    def test_a_revoked_token_keeps_its_error_under_a_login_limit(self) -> None:
        client = self.client(self.node(one_by_one(Reply(), REFUSED, LIMITED)).address, token_file=self.file)
        client.get("k")
        with mock.patch("clusterkit.token_file.RENEWAL_GAP", 0.0):
            for _ in range(2):
                self.assertEqual(self.refused(lambda: client.get("k")).code, "unauthorized")

    def test_a_token_that_was_never_accepted_fails_at_once(self) -> None:
        node = self.node(one_by_one(REFUSED))
        client = self.client(node.address, token_file=self.file)
        self.assertEqual(self.refused(lambda: client.get("k")).code, "unauthorized")
        self.assertEqual(len(node.asked), 1)


if __name__ == "__main__":
    unittest.main()
