"""leader.py NAME [NODE-ADDRESS...]: one of the programs that run this leads, and all print who that is."""

from __future__ import annotations

import contextlib
import signal
import sys
import threading
import time

import clusterkit

TTL = 5.0  # After a crash, the leadership expires within this many seconds. The lock delay is as long.


def say(line: str) -> None:
    print(line + "\n", end="", flush=True)  # With one write, the lines of two threads do not mix.


def print_leaders(observer: clusterkit.Observer) -> None:
    for leader in observer:
        say(f"the leader is {leader.value.decode()}" if leader else "there is no leader")


def lead(cluster: clusterkit.Client, election: clusterkit.Election, name: str) -> None:
    """Waits for the leadership, works until it is lost, and resigns."""
    with election.leading(name):
        say(f"{name} leads")
        while election.leads:
            # The fence makes the cluster refuse this write if the program was paused and has been replaced.
            cluster.set("report", f"{name} at {time.ctime()}", fence=election)
            time.sleep(1)


def main() -> None:
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    name, *addresses = sys.argv[1:]
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # The leader resigns, so another leads at once.
    with clusterkit.Client(addresses or ["127.0.0.1:8080", "127.0.0.1:8081", "127.0.0.1:8082"]) as cluster:
        election = cluster.election("leader", ttl=TTL, name=name)
        threading.Thread(target=print_leaders, args=[election.observe()], daemon=True).start()
        while True:
            try:
                lead(cluster, election, name)
            except clusterkit.ClusterKitError as error:
                print(f"{name}: {error}", file=sys.stderr)
                time.sleep(1)
            say(f"{name} does not lead")


if __name__ == "__main__":
    with contextlib.suppress(KeyboardInterrupt):
        main()
