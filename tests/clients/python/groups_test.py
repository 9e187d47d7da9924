"""Workers and routers of the Python client on real nodes; run_groups starts them."""

import os
import signal
import unittest
from collections import Counter
from pathlib import Path

import clusterkit
from clusterkit.groups.grant import lease_clock
from nodes import eventually

FOLDER = Path(os.environ["FOLDER"])
PIDS = {address: int(pid) for address, pid in (node.split("=") for node in os.environ["NODES"].split())}
NODES = list(PIDS)


def read(client, target):
    """What the client has no call for."""
    return client._calls.run(client._nodes.read(target)).json()


class Story(unittest.TestCase):
    def setUp(self):
        self.name = "app-" + self._testMethodName[5:50]
        self.root, self.router = self.client("root"), self.client("router").group(self.name)
        self.holding, self.losses, self.errors = {}, [], []

    def client(self, token, first=0):
        files = {"token_file": FOLDER / f"{token}.token", "authorities": FOLDER / "tls/authority.pem"}
        return self.enterContext(clusterkit.Client(NODES[first:] + NODES[:first], 30, **files))

    def worker(self, name, first=0, token="worker", **options):
        functions = {"gained": self.gained, "lost": self.lost, "on_error": self.errors.append}
        return self.enterContext(self.client(token, first).worker(self.name, id=name, **functions | options))

    def gained(self, grant):
        assert self.holding.setdefault(grant.partition, grant) is grant, f"two hold {grant.partition}"

    def lost(self, grant):
        self.losses.append(self.holding.pop(grant.partition))

    def eventually(self, is_so):
        try:
            eventually(is_so)
        except AssertionError as error:
            self.fail(f"{error}; the workers' errors: {self.errors}")

    def await_shares(self, **shares):
        """The router and the workers agree."""
        def is_so():
            owners = self.router.owners().values()
            routed = Counter(one.worker and one.worker.id for one in owners)
            epochs = {name: grant.epoch for name, grant in self.holding.copy().items()}
            return routed == shares and epochs == {one.partition: one.epoch for one in owners}

        self.eventually(is_so)

    def refusal(self, call):
        with self.assertRaises(clusterkit.ClusterKitError) as raised:
            call()
        return raised.exception.code


class Groups(Story):
    def test_failed_partitions_move_with_their_reasons(self):
        def failing(grant):
            if grant.partition == "partition-0":
                grant.fail("bad input")
            elif grant.partition == "partition-1":
                raise OSError("disk full")

        def reasons():
            partitions = read(self.root, f"/v1/groups/{self.name}")["partitions"]
            return [one.get("failure", {}).get("reason") for one in partitions]

        self.worker("bad", partitions=3, gained=failing, lost=None, progress_timeout=2)
        self.eventually(lambda: reasons() == ["bad input", "OSError: disk full", "no progress for 2s"])
        self.worker("good", max_partitions=3)
        self.await_shares(good=3)

    def test_workers_share_by_weight_and_hand_over_at_a_leave(self):
        self.worker("ann", partitions=12, address="10.0.0.7:9000", zone="a")
        self.await_shares(ann=12)
        bob = self.worker("bob", first=1, partitions=12, weight=2)
        self.await_shares(ann=4, bob=8)
        bob.leave()
        self.await_shares(ann=12)
        self.assertEqual((len(self.losses), self.errors), (16, []))
        for key in ("user:123", "ä", "partition-1"):
            query = f"/v1/lookup?group={self.name}&key={key.replace('ä', '%C3%A4')}"
            looked_up, owner = read(self.root, query)["keys"][0], self.router.owner(key)
            self.assertEqual(owner.partition, looked_up["partition"])
            self.assertEqual(owner.worker, clusterkit.Holder("ann", "10.0.0.7:9000", "a"))

    def test_a_grant_fences_writes_until_lost_has_returned(self):
        cluster = self.client("worker")
        ann = self.worker("ann", partitions=1, lost=lambda grant: cluster.set("app/k", "last", fence=grant))
        self.await_shares(ann=1)
        grant = self.holding["partition-0"]
        cluster.set("app/k", "first", fence=grant)
        ann.leave()
        self.assertEqual(self.refusal(lambda: cluster.set("app/k", "late", fence=grant)), "fenced")
        self.assertEqual(self.refusal(lambda: cluster.delete("app/k", fence=grant)), "fenced")
        self.assertEqual((cluster.get("app/k").data, self.errors), (b"last", []))

    def test_a_lock_fences_writes_while_it_is_held(self):
        with self.root.lock("app/lock") as lock:
            self.root.set("app/locked", "mine", fence=lock)
            self.assertTrue(self.root.delete("app/locked", fence=lock))
        self.assertEqual(self.refusal(lambda: self.root.set("app/locked", "late", fence=lock)), "fenced")

    def test_tasks_come_and_go(self):
        group = self.root.group(self.name)
        self.assertTrue(group.set(tasks=["acme", "grüne/wiese"], delay=0))
        ann = self.worker("ann")
        self.await_shares(ann=2)
        self.assertFalse(group.set(add_tasks=["b", "c"], remove_tasks=["acme"]))
        self.await_shares(ann=3)
        self.assertEqual(self.router.owner("grüne/wiese").worker.id, "ann")
        self.assertEqual(self.refusal(lambda: self.router.owner("acme")), "not_found")
        self.assertEqual(self.refusal(group.delete), "group_in_use")
        ann.leave()
        self.assertEqual([group.delete(), group.delete()], [True, False])
        self.eventually(lambda: self.router.problem)
        self.assertEqual(self.refusal(self.router.owners), "not_found")

    def test_the_start_raises_what_the_cluster_will_never_allow(self):
        self.assertEqual(self.refusal(lambda: self.worker("ann")), "not_found")
        self.root.group(self.name).set(partitions=4)
        self.assertEqual(self.refusal(lambda: self.worker("ann", partitions=5)), "partitions_differ")
        self.assertEqual(self.refusal(lambda: self.worker("ann", token="router")), "forbidden")
        self.assertEqual(self.refusal(lambda: self.worker("a n n")), "invalid_argument")

    def test_a_worker_recreates_its_group_after_a_forced_deletion(self):
        self.worker("ann", partitions=2, ttl=2)
        self.await_shares(ann=2)
        before = self.holding["partition-0"]
        self.root.group(self.name).delete(force=True)
        self.eventually(lambda: self.holding.get("partition-0", before).epoch > before.epoch)
        self.assertIn("worker_ended", [error.code for error in self.errors])


class LeaderFaults(Story):
    """After the others, by its name: it leaves two nodes."""

    def test_nothing_is_lost_when_it_freezes_or_dies(self):
        workers = [self.worker(name, first, partitions=6) for first, name in enumerate(("ann", "bob", "cat"))]
        self.await_shares(ann=2, bob=2, cat=2)
        self.losses.clear()
        for fault in (signal.SIGSTOP, signal.SIGKILL):
            self.eventually(lambda: len({self.leader_at(node) for node in range(3)}) == 1 and self.leader_at(0))
            leader = PIDS[NODES[int(self.leader_at(0).removeprefix("node-")) - 1]]
            os.kill(leader, fault)
            renewed = lease_clock() + 10  # a later end comes from a request after the fault
            self.eventually(lambda: all(worker._renewals._state.lease_end > renewed for worker in workers))
            if fault == signal.SIGSTOP:
                os.kill(leader, signal.SIGCONT)
        self.assertEqual((self.losses, self.errors), ([], []))
        workers[2].leave()
        self.await_shares(ann=3, bob=3)

    def leader_at(self, node):
        try:
            return read(self.client("root", node), "/consensus/leader")["leader_id"]
        except clusterkit.ClusterKitError:
            return None


if __name__ == "__main__":
    unittest.main()
