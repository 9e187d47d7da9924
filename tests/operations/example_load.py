"""Clients of a Go store that behaves like the library's server-side example (kvstore/example.go)."""

from store_load import REQUEST_TIMEOUT, Load
from nodes import eventually
from operated_cluster import name
from store_machines import ask_store

LOOP_ROUNDS = 50  # This many rounds of a client take longer than a write needs to count as circulating.


class ExampleLoad(Load):
    """The example confirms no write, so reads ask only for the keys that the cluster was filled with."""

    def __init__(self, cluster):
        super().__init__(cluster)
        self.rounds = 0

    def run_round(self, machine):
        super().run_round(machine)
        if machine is self.cluster.nodes[0]:
            self.rounds += 1

    def write(self, address):
        """Sends two writes, because a loop may need a partition in a certain step of its move."""
        statuses = {ask_store(address, "PUT", f"/set/{self.cluster.new_key()}", REQUEST_TIMEOUT)[0] for _ in range(2)}
        return None if statuses == {200} else "it is not acknowledged"

    def await_writes(self):
        """Waits until a write that circulates now has been noticed."""
        end = self.rounds + LOOP_ROUNDS
        eventually(lambda: self.rounds >= end, timeout=300, what="the clients continue", pause=0.1)

    def loops(self):
        return [f"{name(machine)}: {line}" for machine in self.cluster.machines
                for line in machine.store.log.read_text().splitlines() if line.endswith(" circulates")]
