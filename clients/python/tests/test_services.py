import json
import unittest

from fake_node import Reply
from story import Story

import clusterkit


class ServicesTest(Story):
    def test_one_tag_or_check_needs_no_list(self) -> None:
        node = self.node(lambda asked: Reply({"instances": []}))
        with clusterkit.Services(node.address) as services:
            services.add("job", tags="eu", checks={"ttl": "30s"})
            services.find("job", tags="eu")
        added, found = node.asked
        self.assertEqual(json.loads(added.body)["tags"], ["eu"])
        self.assertEqual(json.loads(added.body)["checks"], [{"ttl": "30s"}])
        self.assertEqual(found.query["tag"], "eu")

    def test_names_a_status_that_there_is_not(self) -> None:
        node = self.node(lambda asked: Reply({}))
        with clusterkit.Services(node.address) as services:
            with self.assertRaisesRegex(ValueError, "status 'ok': expected 'passing'"):
                services.report("job", "ok")
        self.assertEqual(node.asked, [])


if __name__ == "__main__":
    unittest.main()
