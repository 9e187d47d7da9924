"""shop_service.py TOKEN_FILE CA_FILE ADDRESS...: writes, reads and watches a counter while it holds a lock.

It prints each value that has passed all three, and "stopped" after SIGTERM. Any failure ends it with a traceback.
"""
import signal
import sys
import threading

import clusterkit

MAX_ROUNDS = 20_000
token_file, authorities, *addresses = sys.argv[1:]
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())

with clusterkit.Client(addresses, token_file=token_file, authorities=authorities) as cluster:
    with cluster.lock("shop/leader", ttl=10) as lock:
        changes = (change for change in cluster.watch("shop/counter") if change.kind in ("present", "set"))
        for number in range(MAX_ROUNDS):
            text = str(number).encode()
            cluster.set("shop/counter", text, fence=lock)
            value = cluster.get("shop/counter")
            assert value and value.data == text and next(changes).data == text and lock.held
            print(number, flush=True)
            if stopping.wait(0.01):
                break
print("stopped")
