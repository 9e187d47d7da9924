import json
import queue
import threading
import unittest

from clusterkit import Holder, Owner
from fake_node import Asked, Reply, one_by_one, refusal
from story import TIMEOUT, Story

CLUSTER, RECOVERED, OTHER = "00000007000100aa", "00000007000200bb", "00000003000000cc"


def map_of(version: int, worker: str, cluster: str = CLUSTER) -> Reply:
    """The task `a` is held, `b` waits for its worker, and `c` was removed."""
    partitions = [
        {"partition": "a", "state": "held", "worker": worker, "epoch": version},
        {"partition": "b", "state": "reserved", "worker": worker, "epoch": 1},
        {"partition": "c", "state": "releasing", "worker": worker, "epoch": 1, "removed": True},
    ]
    body = {"name": "g", "kind": "tasks", "version": version, "partition_count": 2, "partitions": partitions}
    workers = [{"id": worker, "address": "h:1", "zone": "z"}]
    return Reply(body | {"workers": workers, "cluster_id": cluster, "cursor": f"at-{version}", "full": True})


class GroupTest(Story):
    def setUp(self) -> None:
        self.replies: queue.SimpleQueue[Reply | None] = queue.SimpleQueue()
        self.polls: list[Asked] = []
        self.fake = self.node(self.answer)
        self.addCleanup(self.replies.put, None)
        self.cluster = self.client(self.fake.address)
        self.group = self.cluster.group("g")
        self.replies.put(map_of(10, "ann"))
        self.group.owners()

    def answer(self, asked: Asked) -> Reply | None:
        self.polls.append(asked)
        return self.replies.get(timeout=TIMEOUT)

    def epoch_after(self, reply: Reply) -> int:
        self.eventually(self.replies.empty)
        self.eventually(lambda: len(self.polls) > 1)
        seen = len(self.polls)
        self.replies.put(reply)
        self.eventually(lambda: len(self.polls) > seen)
        return self.group.owner("a").epoch

    def test_finds_the_worker_of_a_task_without_a_request(self) -> None:
        owner = self.cluster.group("g").owner("a")
        self.assertEqual(owner, Owner("a", 10, "held", Holder("ann", "h:1", "z")))
        self.assertIsNone(self.group.owner("b").worker)
        self.assertEqual(self.refused(lambda: self.group.owner("c")).code, "not_found")
        self.eventually(lambda: len(self.polls) == 2)
        self.assertEqual(self.polls[1].query, {"since": "at-10", "wait": "5s"})

    def test_applies_changes(self) -> None:
        whole = map_of(10, "ann").body
        change = {"full": False, "version": 11, "partitions": [], "removed_partitions": ["b"]}
        self.epoch_after(Reply(whole | change | {"workers": [{"id": "ann", "address": "h:2", "zone": "z"}]}))
        self.assertEqual(self.group.owners(), {"a": Owner("a", 10, "held", Holder("ann", "h:2", "z"))})

    def test_never_goes_back_to_an_older_map_of_its_cluster(self) -> None:
        maps = [map_of(12, "bob"), map_of(11, "ann"), map_of(5, "cat", RECOVERED), map_of(13, "bob")]
        self.assertEqual([self.epoch_after(one) for one in maps], [12, 12, 5, 5])
        self.assertEqual(self.epoch_after(map_of(2, "dan", OTHER)), 2)

    def test_keeps_the_last_map_and_says_why(self) -> None:
        with self.assertLogs("clusterkit"):
            self.assertEqual(self.epoch_after(refusal(401, "unauthorized")), 10)
        self.assertEqual(self.group.problem and self.group.problem.code, "unauthorized")
        self.epoch_after(map_of(10, "ann"))
        self.assertIsNone(self.group.problem)

    def test_knows_no_owner_while_the_group_is_deleted(self) -> None:
        self.assertEqual(self.refused(lambda: self.epoch_after(refusal(404, "not_found"))).code, "not_found")
        self.assertEqual(self.epoch_after(map_of(20, "bob")), 20)

    def test_ends_with_the_client(self) -> None:
        self.cluster.close()
        self.assertNotIn("clusterkit-group", [thread.name for thread in threading.enumerate()])
        self.assertEqual(self.refused(self.group.owners).code, "closed")

    def test_is_changed_only_in_what_is_given(self) -> None:
        node = self.node(one_by_one(Reply({"created": False})))
        self.assertFalse(self.client(node.address).group("g").set(tasks=[], add_tasks="ab", grace=0))
        self.assertEqual(json.loads(node.asked[0].body), {"tasks": [], "add_tasks": ["ab"], "grace": "0ms"})


if __name__ == "__main__":
    unittest.main()
