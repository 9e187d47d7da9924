"""A StoreCluster whose application has merge and drop callbacks, and keeps a value for each key."""
import sys
import time
from urllib.parse import urlsplit

from operated_cluster import name
from callback_machines import SOURCE, EmbeddedCallbackMachine, PageGoMachine, PagePythonMachine
from store_cluster import StoreCluster
from store_load import REQUEST_TIMEOUT
from store_machines import ask_store
from write_history import WriteHistory

sys.path.insert(0, str(SOURCE / "clients/python/src"))
from clusterkit.cluster_map import partition_number  # noqa: E402

DROP_TIMEOUT = 10  # seconds


def ask_primary(address, method, key, value=None):
    """Is like ask_store(), but follows one redirection."""
    status, body = ask_store(address, method, f"/kv/{key}", REQUEST_TIMEOUT, value)
    if status != 307:
        return status, body
    target = urlsplit(body)
    return ask_store(target.netloc, method, target.path, REQUEST_TIMEOUT, value)


class CallbackCluster(StoreCluster):
    """`confirmed` has a key again after each overwrite."""
    MACHINES = {"page-go": PageGoMachine, "page-python": PagePythonMachine,
                "embedded-callbacks": EmbeddedCallbackMachine}

    def __init__(self, program, handler, settings):
        super().__init__(program, handler, settings)
        self.history, self.partition_count = WriteHistory(), int(settings.get("cluster.partition_count", 64))

    def fill(self, size, copy_ms, has_links=False):
        self.MACHINES[self.program].install(self.folder)
        (self.folder / "copy-ms").write_text("0")
        super().fill(size, copy_ms, has_links)

    def partition_of(self, key):
        return f"partition-{partition_number(key, self.partition_count)}"

    def write_first_key(self, key):
        return self.put(self.nodes[0].store_address, key, self.history.begin(key))[0] == 200

    def put(self, address, key, value):
        """Writes a value that `history` has begun. Returns the status and the body."""
        status, body = ask_primary(address, "PUT", key, value)
        self.history.end(key, value, status)
        if status == 200:
            self.confirmed.append((key, self.partition_of(key)))
        return status, body

    def put_unrecorded(self, key):
        return ask_primary(self.nodes[0].store_address, "PUT", key, "value")

    def missing_keys(self, since=0):
        """Returns each owner with a confirmed key that it lacks, or of which it has a wrong value."""
        partitions = dict(self.confirmed[since:])
        expected, owners = dict(self.history.acknowledged), self.all_owners()
        stored = {(owner, partition): self.node(owner).values(partition)
                  for partition, names in owners.items() for owner in names}
        return [(owner, partition, key) for key, partition in partitions.items() for owner in owners[partition]
                if not self.history.allows(key, stored[owner, partition].get(key), expected[key])]

    def kept_partitions(self):
        """Returns each node with a partition that it does not own, and has not dropped within DROP_TIMEOUT."""
        deadline = time.monotonic() + DROP_TIMEOUT
        kept = [(name(node), partition) for partition, names in self.owners().items() for node in self.nodes
                if name(node) not in names]
        while (kept := [each for each in kept if self.node(each[0]).values(each[1])]) and time.monotonic() < deadline:
            time.sleep(0.2)
        return kept
