"""Clients of a CallbackCluster, which also overwrite keys, and check the values that they read."""
import itertools
import random
import time

from operated_cluster import name
from callback_cluster import ask_primary
from store_load import PROBED_KEYS, REQUEST_TIMEOUT, Load
from store_machines import ask_store

KEYS_PER_AGE = 3  # These stores take one key per request, so a probe has fewer keys than that of Load.


class CallbackLoad(Load):
    """Every acknowledged write counts, however long it took. Only a primary serves reads."""

    def __init__(self, cluster):
        super().__init__(cluster)
        # The partitions take turns, which keeps await_writes() short.
        self.partitions = itertools.cycle({partition for _, partition in cluster.confirmed})

    def probe(self, machine):
        confirmed, older = self.cluster.confirmed, self.cluster.required_of_replica(machine)
        ages = confirmed[-PROBED_KEYS:], confirmed[max(older - PROBED_KEYS, 0):older], confirmed
        knows_primaries = True
        for key, _ in (entry for age in ages for entry in random.sample(age, KEYS_PER_AGE)):
            expected = self.cluster.history.acknowledged[key]
            status, body = ask_store(machine.store_address, "GET", f"/kv/{key}", REQUEST_TIMEOUT)
            if status == 0:
                return False
            knows_primaries &= self.check_read(name(machine), key, expected, status, body) or status == 307
        return knows_primaries

    def check_read(self, node, key, expected, status, body):
        """Returns whether a primary has served the read."""
        if status not in (200, 404):
            return False
        with self.lock:
            self.reads["primary"] += 1
            if not self.cluster.history.allows(key, body, expected):
                self.violations.append(f"{time.strftime('%T')}: {node} has {body!r} for {key}, not {expected}")
        return True

    def write(self, address):
        """A third of the writes have a new key, a third the partition's latest one, and a third any of its keys."""
        cluster, partition = self.cluster, next(self.partitions)
        keys = [key for key, its_partition in cluster.confirmed if its_partition == partition]
        new_keys = (key for key in iter(cluster.new_key, None) if cluster.partition_of(key) == partition)
        key = random.choice((next(new_keys), keys[-1], random.choice(keys)))
        while not (value := cluster.history.begin(key)):
            key = next(new_keys)
        return failure_of(*cluster.put(address, key, value))

    def read(self, address):
        key, _ = random.choice(self.cluster.confirmed[-PROBED_KEYS:])
        expected = self.cluster.history.acknowledged[key]
        status, body = ask_primary(address, "GET", key)
        return None if self.check_read("the primary", key, expected, status, body) else failure_of(status, body)


def failure_of(status, body):
    return None if status == 200 else "the primary has changed" if status == 307 else body[:120]
