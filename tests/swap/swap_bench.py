"""Measures how long writes pause when three nodes change their transport or consensus."""

import argparse
import os
import time
from pathlib import Path

from swap_cluster import SwapCluster
from swap_load import Writers

VALUE_BYTES = 10_000


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=Path, default=Path("build/release"))
    parser.add_argument("--megabytes", type=int, default=60)
    options = parser.parse_args()
    with SwapCluster(options.build, {"cluster.value_quota": f"{2 * options.megabytes + 1}MiB"}) as cluster:
        cluster.start_etcd()
        cluster.start()
        for number in range(options.megabytes * 1_000_000 // VALUE_BYTES):
            status, body, _ = cluster.ask(cluster.nodes[0], "PUT", f"/v1/kv/data/{number}", os.urandom(VALUE_BYTES))
            assert status == 200, body
        print("| change | longest pause, restarts included | after the last restart | errors after it |")
        print("| --- | --- | --- | --- |")
        for kind, plugin in ("transport", "tls"), ("transport", "zmq"), ("consensus", "etcd"), ("consensus", "raft"):
            with Writers(cluster) as writers:
                writers.await_progress()
                for node in cluster.nodes:
                    cluster.restart(node, {f"plugins.{kind}": plugin})
                restarted = time.monotonic()
                cluster.await_plugin(kind, plugin)
                time.sleep(3)  # The old transport stops, or the first snapshot goes to etcd.
                writers.await_progress()
            errors = sum(began > restarted for began, _ in writers.errors)
            pauses = " | ".join(f"{writers.longest_pause(since):.2f} s" for since in (0, restarted))
            print(f"| {kind} to {plugin} | {pauses} | {errors} |", flush=True)


if __name__ == "__main__":
    main()
