import json
import unittest
from unittest import mock

from fake_node import Asked, Reply, refusal
from story import Gate, Story

ENDED = refusal(404, "not_found")


class Cluster:
    """Answers as a node whose lock is held by others until `free` is opened."""

    def __init__(self) -> None:
        self.free, self.renewed, self.gone = Gate(), Gate(), False

    def __call__(self, asked: Asked) -> Reply:
        if "acquire" in asked.query and not self.free.is_open:
            return refusal(409, "locked")
        if asked.path.endswith("/renew"):
            self.renewed.open()
            return ENDED if self.gone else Reply({"locks": [{"key": "job", "index": 52}]})
        return Reply({"id": "s1"}, headers={"X-ClusterKit-Lock-Index": "52"})


class LockTest(Story):
    def test_is_acquired_and_released_under_one_session(self) -> None:
        cluster = Cluster()
        cluster.free.open()
        node = self.node(cluster)
        with self.client(node.address).lock("a/job", name="me") as lock:
            self.assertEqual((lock.held, lock.index), (True, 52))
        self.assertFalse(lock.held)
        created, acquired, released, ended = node.asked
        self.assertEqual(json.loads(created.body), {"name": "me", "ttl": "15000ms", "lock_delay": "15000ms"})
        self.assertEqual((acquired.path, acquired.query["acquire"]), ("/v1/kv/a%2Fjob", "s1"))
        self.assertEqual(set(acquired.query), {"acquire", "wait"})
        self.assertEqual(released.query, {"release": "s1"})
        self.assertEqual((ended.method, ended.path), ("DELETE", "/v1/sessions/s1"))

    def test_fences_a_write_once_it_was_acquired(self) -> None:
        cluster = Cluster()
        cluster.free.open()
        node = self.node(cluster)
        client = self.client(node.address)
        lock = client.lock("a/job")
        with self.assertRaisesRegex(ValueError, "never acquired"):
            client.set("k", "v", fence=lock)
        with lock:
            client.delete("k", cas=3, fence=lock)
            self.assertEqual(node.asked[-1].query, {"cas": "3", "lock": "a/job", "lock_index": "52"})

    def test_names_a_ttl_that_is_no_number(self) -> None:
        with self.assertRaisesRegex(TypeError, "ttl '15s': expected a number of seconds"):
            self.client(self.node(Cluster()).address).lock("job", ttl="15s")

    def test_is_given_up_when_others_keep_it(self) -> None:
        self.assertFalse(self.client(self.node(Cluster()).address).lock("job").acquire(timeout=0))

    def test_is_waited_for_while_the_cluster_has_no_leader(self) -> None:
        cluster = Cluster()
        cluster.free.open()
        with self.assertLogs("clusterkit") as log:  # it has a line once a call's time is over
            node = self.node(lambda asked: cluster(asked) if log.output else refusal(503, "no_leader"))
            self.assertTrue(self.client(node.address, timeout=0.2).lock("job", ttl=3600).acquire())
        self.assertIn("still waiting for the lock 'job'", log.output[0])

    def test_raises_an_outage_that_outlasts_the_wait_and_a_refusal_at_once(self) -> None:
        away = self.client(self.nobody(), timeout=0.05).lock("job")
        with mock.patch("clusterkit.lock._log"):
            self.assertEqual(self.refused(lambda: away.acquire(0.2)).code, "unreachable")
        closed = self.client(self.node(lambda _: refusal(403, "forbidden")).address).lock("job")
        self.assertEqual(self.refused(closed.acquire).code, "forbidden")

    def test_is_lost_after_a_suspend_that_is_longer_than_its_ttl(self) -> None:
        cluster, lost = Cluster(), Gate()
        cluster.free.open()
        self.allow_suspends()
        lock = self.client(self.node(cluster).address).lock("job", ttl=3600, on_lost=lost.open)
        self.assertTrue(lock.acquire())
        self.skipped += 3600
        self.assertFalse(lock.held)
        lost.wait()

    def test_stays_held_while_it_is_renewed(self) -> None:
        cluster = Cluster()
        cluster.free.open()
        lock = self.client(self.node(cluster).address).lock("job", ttl=3)
        self.assertTrue(lock.acquire())
        cluster.renewed.wait()
        self.assertTrue(lock.held)
        lock.release()

    def test_reports_when_it_is_lost(self) -> None:
        cluster, lost = Cluster(), Gate()
        cluster.free.open()
        cluster.gone = True
        lock = self.client(self.node(cluster).address).lock("job", ttl=1, on_lost=lost.open)
        self.assertTrue(lock.acquire())
        lost.wait()
        self.assertFalse(lock.held)


if __name__ == "__main__":
    unittest.main()
