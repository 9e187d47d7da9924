"""Kills a node in the middle of a change of consensus."""

import itertools
import os
import shutil
import signal

from swap_cluster import SwapCluster, eventually, faulty_disk

STRIDE = int(os.environ.get("CLUSTERKIT_SWAP_KILL_STRIDE", 17))


def change_to_etcd_with_kills(cluster: SwapCluster, read_timeout: float = 0) -> None:
    """Repeats the change on a cluster of one node, and kills the node STRIDE disk calls later each time.

    After each kill, a restart must finish the change and keep the data. The last round is the first one that the node
    survives. A failed read is retried for `read_timeout` seconds.
    """
    node, orders, original = cluster.nodes[0], cluster.folder / "orders", cluster.folder / "original"
    assert cluster.ask(node, "PUT", "/v1/kv/kept", b"yes")[0] == 200
    node.stop()
    node.data.rename(original)
    kills = 0
    for call in itertools.count(STRIDE, STRIDE):
        shutil.copytree(original, node.data)
        orders.write_text(f"kill {call}")
        node.options["env"] = faulty_disk(cluster.build, node.data, orders)
        node.settings |= {"plugins.consensus": "etcd", "consensus.etcd.prefix": f"/{call}"}
        node.start()
        eventually(lambda: node.process.poll() is not None or cluster.runs(node, "consensus", "etcd"))
        status = node.process.poll()
        assert status in (None, -signal.SIGKILL), f"the node exited with {status} before disk call {call}"
        node.options["env"] = None
        cluster.change("consensus", "etcd")
        eventually(lambda: cluster.ask(node, "GET", "/v1/kv/kept")[1] == b"yes", timeout=read_timeout,
                   what=f"the key is readable after a kill at disk call {call}")
        node.kill()
        shutil.rmtree(node.data)
        if status is None:
            break
        kills += 1
    assert kills > 0, "the node was never killed"
    print(f"{kills} kills, {STRIDE} disk calls apart")
