"""A worker of the torture test: worker.py ID JOURNAL ADDRESS... SIGTERM is a graceful leave.

It appends to JOURNAL what worker_journal.hpp describes. The checkpoint of a partition is the epoch of its writer.
"""

import os
import random
import signal
import sys
import time
import uuid

import clusterkit

PARTITIONS, TTL, STOP_TIME = 8, 1.5, 0.2
RUN = uuid.uuid4().hex

worker_id, journal_path, *addresses = sys.argv[1:]
random.shuffle(addresses)
journal = os.open(journal_path, os.O_WRONLY | os.O_APPEND | os.O_CREAT)


def note(*words):
    os.write(journal, (" ".join(map(str, words)) + "\n").encode())


class Work:
    def __init__(self, client, grant):
        self.client, self.grant, self.key = client, grant, f"checkpoints/{grant.partition}"
        self.began = time.monotonic_ns()
        self.lease_lasts_until = 0  # at least

    def held_until(self, moment):
        note("held", self.grant.partition, self.grant.epoch, RUN, self.began, moment)

    def step(self):
        """The clock is read first: the process may be frozen at any line."""
        now = time.monotonic_ns()
        if self.grant.held:
            self.lease_lasts_until = now + int(STOP_TIME * 1e9)
        if now < self.lease_lasts_until:
            self.held_until(now)

    def read(self):
        try:
            if value := self.client.get(self.key):
                note("checkpoint", self.grant.partition, int(value.data), value.version)
        except clusterkit.ClusterKitError as error:
            print(self.grant, error, flush=True)

    def write(self):
        """It does not look at the lease: only the fence stops a worker that was frozen."""
        sent = time.monotonic_ns()
        try:
            version = self.client.set(self.key, str(self.grant.epoch), fence=self.grant)
        except clusterkit.Fenced:
            note("fenced", self.grant.partition, self.grant.epoch)
        except clusterkit.ClusterKitError as error:
            print(self.grant, error, flush=True)
        else:
            note("checkpoint", self.grant.partition, self.grant.epoch, version)
            self.held_until(sent)

    def run(self):
        self.step()
        self.read()
        while not self.grant.stopping.wait(0.05):
            self.step()
            if random.random() < 0.2:
                self.write()
        time.sleep(random.uniform(0, STOP_TIME / 2))  # work takes time to stop
        self.step()
        self.write()


def tell(error):
    if not isinstance(error, clusterkit.ClusterKitError):
        note("failed", worker_id, repr(error))
    print(repr(error), flush=True)


def main():
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
    with clusterkit.Client(addresses, timeout=1) as client:
        while signal.SIGTERM not in signal.sigpending():
            try:
                with client.worker(
                    "torture",
                    partitions=PARTITIONS,
                    id=worker_id,
                    ttl=TTL,
                    stop_time=STOP_TIME,
                    gained=lambda grant: Work(client, grant).run(),
                    on_error=tell,
                ):
                    signal.sigwait({signal.SIGTERM})
                    return
            except clusterkit.Unreachable as error:
                tell(error)


main()
