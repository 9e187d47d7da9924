"""Clients that keep writing and reading at a StoreCluster, and compare each response with what was confirmed."""
import random
import threading
import time
from collections import Counter
from typing import NamedTuple

from operated_cluster import name
from nodes import eventually
from store_machines import ask_store

WRITE_TIME = 0.5  # A write that takes more seconds is not confirmed, although it has not failed.
ROUND_PAUSE, REQUEST_TIMEOUT, MAX_DURATION = 0.2, 5, 1200  # seconds
PROBED_KEYS = 12
MAX_FAILED_SHARE = 0.02  # This applies during planned changes.


class Results(NamedTuple):
    requests: int
    failures: Counter  # It counts the failed requests by their cause.
    violations: list  # It describes each wrong response.

    def faults(self, is_planned):
        """Describes the rules that are broken."""
        faults = [f"{len(self.violations)} wrong responses: {self.violations[:20]}"] if self.violations else []
        if is_planned and self.failures.total() >= MAX_FAILED_SHARE * self.requests:
            faults.append(f"too many of {self.requests} requests have failed: {dict(self.failures)}")
        return faults


class Load:
    """A context manager with one client for each machine, including those that the cluster adds later.

    In each round, a client asks its machine for many keys, whether that machine is in service or not. If it is, the
    client also writes a new key and reads a recent one, and follows one redirection to the primary. Only these two
    count as requests.
    """

    def __init__(self, cluster):
        self.cluster, self.lock, self.done = cluster, threading.Lock(), threading.Event()
        self.clients = {}
        self.requests, self.failures, self.violations, self.reads = 0, Counter(), [], Counter()
        self.deadline = time.monotonic() + MAX_DURATION
        self.starter = threading.Thread(target=self.start_clients, daemon=True)

    def __enter__(self):
        self.starter.start()
        eventually(lambda: all(node.takes_requests for node in self.cluster.nodes), what="all stores take requests")
        return self

    def __exit__(self, *_):
        self.done.set()
        self.starter.join()
        for client in self.clients.values():
            client.join()

    def continues(self):
        return not self.done.wait(ROUND_PAUSE) and time.monotonic() < self.deadline

    def start_clients(self):
        while self.continues():
            for machine in set(self.cluster.machines) - set(self.clients):
                self.clients[machine] = threading.Thread(target=self.run_client, args=(machine,), daemon=True)
                self.clients[machine].start()

    def run_client(self, machine):
        while self.continues():
            try:
                self.run_round(machine)
            except Exception as error:  # A thread cannot fail the test by itself.
                self.violations.append(f"the client of {name(machine)} has raised {error!r}")

    def run_round(self, machine):
        if self.probe(machine):
            machine.has_served = True
        for request in self.write, self.read:
            if machine.takes_requests:
                failure = request(machine.store_address)
                with self.lock:
                    if machine.takes_requests:
                        self.requests += 1
                        self.failures.update([f"{request.__name__}: {failure}"] if failure else [])

    def probe(self, machine):
        """Checks the machine's keys against its roles. Returns whether it knows a primary for all of them."""
        confirmed, older = self.cluster.confirmed, self.cluster.required_of_replica(machine)
        required = [key for key, _ in confirmed[max(older - PROBED_KEYS, 0):older]]
        required += [confirmed[random.randrange(older)][0] for _ in range(PROBED_KEYS if older else 0)]
        keys = required + [key for key, _ in confirmed[-PROBED_KEYS:]]
        status, body = ask_store(machine.store_address, "GET", "/read/" + ",".join(keys), REQUEST_TIMEOUT)
        if status != 200:
            return False
        lines = [line.split() for line in body.splitlines()]
        for key, (role, result, _) in zip(keys, lines, strict=True):
            if role == "primary" or role == "replica" and key in required:
                self.note_read(name(machine), role, key, result)
        return all(primary != "-" for _, _, primary in lines)

    def note_read(self, node, role, key, result):
        with self.lock:
            self.reads[role] += 1
            if result != "found":
                self.violations.append(f"{time.strftime('%T')}: {node} lacks {key} as the {role}")

    def write(self, address):
        """Returns why the write has failed, or None."""
        key = self.cluster.new_key()
        for _ in range(2):
            start = time.monotonic()
            status, body = ask_store(address, "PUT", f"/write/{key}", REQUEST_TIMEOUT)
            if status != 421:
                break
            address = body
        if status == 200 and time.monotonic() - start < WRITE_TIME:
            self.cluster.confirmed.append((key, body))
        return None if status == 200 else "the primary has changed" if status == 421 else body[:120]

    def read(self, address):
        """Returns why the read has failed, or None."""
        key, _ = random.choice(self.cluster.confirmed[-PROBED_KEYS:])
        for _ in range(2):
            status, body = ask_store(address, "GET", f"/read/{key}", REQUEST_TIMEOUT)
            if status != 200:
                return body[:120]
            role, result, primary = body.split()
            if role == "primary":
                return self.note_read(address, role, key, result)
            if primary == "-":
                return "the partition has no primary"
            address = primary
        return "the primary has changed"

    def await_writes(self):
        """Waits until a further write to each partition is confirmed."""
        confirmed, start = self.cluster.confirmed, len(self.cluster.confirmed)
        wanted = {partition for _, partition in confirmed}
        eventually(lambda: {partition for _, partition in confirmed[start:]} == wanted, timeout=120,
                   what="all partitions take writes", pause=0.1)

    def take_results(self):
        """Returns the results since the last call."""
        with self.lock:
            results = Results(self.requests, self.failures, self.violations)
            self.requests, self.failures, self.violations = 0, Counter(), []
        return results
