"""A cluster whose application copies in a partition_change handler: embedded, behind a script hook, or in Go."""
import itertools
import re
import subprocess

from operated_cluster import OperatedCluster, name
from nodes import eventually
from store_machines import EmbeddedMachine, GoMachine, ScriptMachine, ask_store

FIRST_KEYS = 300
# Other tests share the CPUs, and a busy machine must not look like a failure.
BUSY_MACHINE = {"health.timeout": "2s", "consensus.election_timeout": "2s", "consensus.heartbeat": "200ms"}
FEW_PARTITIONS = {"cluster.partition_count": "16"}
EVEN_SOON = {"rebalance.even_after": "1s"}  # `check` fails while the primaries are uneven.


class StoreCluster(OperatedCluster):
    """`program` is embedded, script or go. `handler` is manual or library.

    The script of the library's handlers needs node_rejoin too. Its sink names no events, so it is not a data hook.
    `confirmed` has each confirmed key with its partition, the oldest first.
    """
    MACHINES = {"embedded": EmbeddedMachine, "script": ScriptMachine, "go": GoMachine}

    def __init__(self, program, handler, settings):
        is_named = program == "script" and handler == "manual"
        super().__init__(({"sink.kv.events": "partition_change"} if is_named else {}) | settings)
        self.program, self.machines, self.confirmed = program, [], []
        self.confirmed_at_step, self.confirmed_at_start = 0, {}
        self.key_numbers = itertools.count()
        if handler == "manual":
            (self.folder / "manual").touch()

    def __exit__(self, failure, *details):
        if failure and self.nodes:
            print(self.cli("check").stdout)
        for machine in self.machines:
            for link in machine.links.values():
                link.close()
        super().__exit__(failure, *details)

    def machine(self):
        machine = self.programs[-1] = self.MACHINES[self.program](super().machine(), self.note_start)
        machine.outlives_daemon = len(self.programs) % 2 == 0
        self.machines.append(machine)
        return machine

    def node(self, node_id):
        return next(machine for machine in self.machines if name(machine) == node_id)

    def add(self, has_store=True, has_links=False, is_awaited=True):
        """Starts a machine. Set `is_awaited` to False while a partition is offline, since no node is ready then."""
        machine = self.machine()
        machine.has_store = has_store
        if has_links:
            machine.add_links()
        self.restart(machine, {}) if is_awaited else machine.start()
        self.nodes.append(machine)
        return machine

    def fill(self, size, copy_ms, has_links=False):
        """Starts the nodes, and writes the first keys. `has_links` applies to the last node."""
        for number in range(1, size + 1):
            self.add(has_links=has_links and number == size)
        self.await_copies()
        self.write_first_keys(copy_ms)

    def write_first_key(self, key):
        """Returns whether the write is confirmed."""
        status, body = ask_store(self.nodes[0].store_address, "PUT", f"/write/{key}")
        if status == 421:
            status, body = ask_store(body, "PUT", f"/write/{key}")
        if status == 200:
            self.confirmed.append((key, body))
        return status == 200

    def write_first_keys(self, copy_ms):
        for key in (f"first-{number}" for number in range(FIRST_KEYS)):
            eventually(lambda: self.write_first_key(key), what=f"a write of {key}")
        self.begin_step()
        (self.folder / "copy-ms").write_text(str(copy_ms))

    def new_key(self):
        return f"key-{next(self.key_numbers)}"

    def begin_step(self):
        """Call it while no move is running and all owners are up."""
        self.confirmed_at_step = len(self.confirmed)

    def note_start(self, machine):
        self.confirmed_at_start[machine] = len(self.confirmed)

    def required_of_replica(self, machine):
        """Returns how many writes were confirmed before the machine's moves or its restart began."""
        return max(self.confirmed_at_step, self.confirmed_at_start.get(machine, 0))

    def run_slowly(self, *words):
        """Runs a command that may wait for many copies."""
        result = subprocess.run([*self.cli_words(), *words], cwd=self.folder, capture_output=True, text=True,
                                timeout=400)
        assert result.returncode == 0, f"{words}: {result.stdout}{result.stderr}"

    def await_refusal(self, pattern, *words):
        """Repeats a command until it fails with a line that matches the regular expression. Returns that line."""
        def refusal():
            result = self.cli(*words)
            found = re.search(f".*{pattern}.*", result.stdout + result.stderr)
            assert found and result.returncode != 0, result.stdout + result.stderr
            return found[0]
        return eventually(refusal, timeout=90, what=f"{words} says '{pattern}'", ignoring=AssertionError, pause=0.2)

    def await_clean_check(self):
        """Waits until `clusterkit check` has no finding and no warning."""
        def is_clean():
            result = self.cli("check")
            assert result.returncode == 0 and not re.search("^warn", result.stdout, re.M), result.stdout
            return True
        eventually(is_clean, timeout=120, what="check is clean", ignoring=AssertionError, pause=0.5)

    def await_status(self, node, status):
        eventually(lambda: self.get(self.nodes[0], f"/v1/nodes/{name(node)}").get("status") == status,
                   what=f"{name(node)} is {status}")

    def events_since(self, seq, kind):
        return self.get(self.nodes[0], f"/v1/events?since={seq}&types={kind}&limit=1000")["events"]

    def partitions(self):
        return self.get(self.nodes[0], "/partitions")["partitions"]

    def owners(self):
        """Returns the IDs of each partition's listed owners, the primary first."""
        return {each["id"]: [each["primary_node"], *each["replica_nodes"]] for each in self.partitions()}

    def all_owners(self):
        """Is like owners(), but requires that no partition lacks one."""
        owners = self.owners()
        copies = min(int(self.settings.get("cluster.replication_factor", 3)), len(self.nodes))
        assert all(len(names) >= copies for names in owners.values()), owners
        return owners

    def is_primary(self, node):
        return any(owners[0] == name(node) for owners in self.owners().values())

    def is_listed(self, node):
        return any(name(node) in owners for owners in self.owners().values())

    def is_involved(self, node):
        """Returns whether the node owns a partition, or is expected to copy one."""
        return any(name(node) in (each["primary_node"], *each["replica_nodes"], *each.get("unlisted", ()))
                   for each in self.partitions())

    def has_handled(self, node, seq):
        if self.get(node, "/v1/events")["last_seq"] < seq:
            return False
        hooks = self.get(node, "/v1/sinks")
        if self.program in ("embedded", "script"):
            return hooks["sinks"][0]["delivered"] >= seq
        return [(each["runs"], each["lag"], each["pending_calls"]) for each in hooks["programs"]] == [(1, 0, 0)]

    def await_copies(self):
        def is_quiet():
            if self.get(self.nodes[0], "/v1/rebalance")["state"] != "idle" or not self.is_settled():
                return False
            leader = self.leader()
            newest = self.get(leader, "/v1/events")["last_seq"]
            return (all(self.has_handled(node, newest) for node in self.nodes)
                    and not any("in_sync" in each for each in self.get(leader, "/partitions")["partitions"])
                    and all(set(move["from"]) == set(move["to"])
                            for move in self.get(leader, "/v1/rebalance?dry_run=true")["moves"])
                    and self.get(leader, "/v1/events")["last_seq"] == newest)
        eventually(is_quiet, timeout=400, what="all copies are made", ignoring=KeyError, pause=0.2)

    def missing_keys(self, since=0):
        """Returns each owner with a confirmed key that it lacks. `since` is an index of `confirmed`."""
        confirmed, owners = self.confirmed[since:], self.all_owners()
        stored = {name(node): node.keys() for node in self.nodes}
        return [(owner, partition, key) for key, partition in confirmed for owner in owners[partition]
                if key not in stored[owner]]

    def expect_all_keys(self):
        self.await_copies()
        missing = self.missing_keys()
        assert not missing, f"{len(missing)} keys are missing at their owners: {missing[:20]}"

    def drain_and_kill(self, nodes):
        """Kills each node as soon as it is reported as drained."""
        remaining = len(self.nodes) - len(nodes)
        for node in nodes:
            eventually(lambda: self.cli("drain", name(node)).returncode == 0, what=f"the drain of {name(node)}")

        def kill_drained():
            left = {each["id"] for each in self.get(self.nodes[-1], "/v1/nodes")["nodes"] if each["status"] == "left"}
            self.lose(*(node for node in self.nodes if name(node) in left))
            return len(self.nodes) == remaining
        eventually(kill_drained, timeout=400, what="all drains end", ignoring=KeyError, pause=0.1)
