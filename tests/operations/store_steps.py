"""The steps of the scenarios in handlers_test.py. Each takes a StoreCluster at rest, and its Load or None.

A step that causes a failure waits until all partitions take writes again, and only then ends the failure.
"""
from operated_cluster import name
from nodes import eventually
from store_machines import ask_store

PLANNED = set()  # During these steps, almost all requests must succeed.


def planned(step):
    PLANNED.add(step)
    return step


@planned
def grow_by_two(cluster, load):
    cluster.add()
    cluster.add()


@planned
def grow_to_ten_without_waiting(cluster, load):
    for _ in range(7):
        cluster.add()


@planned
def drain_to_three(cluster, load):
    cluster.drain_and_kill(cluster.nodes[:-3])


@planned
def leave_on_stop(cluster, load):
    node = cluster.nodes.pop(0)
    node.is_in_service = False
    node.process.terminate()
    assert node.process.wait(400) == 0
    node.stop()


def stop_before_the_copies_are_made(cluster, load):
    """The default leave_timeout is too short for these copies."""
    cluster.nodes.pop(0).stop()


@planned
def restart_as_in_the_manual(cluster, load):
    for node in cluster.nodes:
        cluster.run_slowly("can-stop", name(node), "--wait", "5m")
        cluster.restart(node, {})
        cluster.run_slowly("rebalance", "--wait")


@planned
def start_daemons_before_their_stores(cluster, load):
    late = [cluster.add(has_store=False) for _ in range(2)]
    if cluster.program == "script":
        cluster.await_refusal("service kv, which partitions follow, fails at " + ", ".join(map(name, late)), "check")
    else:
        for node in late:
            cluster.await_refusal(f"{name(node)} has no data hook.*start your application", "check")
    load.await_writes()
    assert not any(map(cluster.is_involved, late)), cluster.partitions()
    for node in late:
        node.start_store()


def fail_and_rejoin_during_the_repair(cluster, load):
    node = cluster.nodes[-1]
    node.kill()
    eventually(lambda: any(each.get("unlisted") for each in cluster.partitions()) or not cluster.is_listed(node),
               what="its copies are reassigned", ignoring=KeyError, timeout=120, pause=0.1)
    cluster.restart(node, {})


def restart_a_source_during_a_join(cluster, load):
    new = cluster.add()
    eventually(lambda: cluster.is_involved(new), ignoring=KeyError, pause=0.1)
    cluster.nodes[1].kill()
    cluster.restart(cluster.nodes[1], {})


def restart_a_sources_program_during_a_copy(cluster, load):
    """Some of its copies break off, and the others reach the new program, which has no data."""
    source = cluster.nodes[1]
    with source.relay.holding_copies():
        cluster.add()
        eventually(lambda: source.relay.held >= 2, what="two copies from the source are under way")
        source.kill_store()
        source.start_store()
    eventually(lambda: source.takes_requests, what="the source serves again")


def write_below_a_stored_epoch(cluster, load):
    """Only a replica has the later epoch, as if the write came from an old primary. An adoption lifts the refusal."""
    key, epoch = "fenced", 987654321
    partition = cluster.partition_of(key)
    replica = cluster.node(cluster.owners()[partition][-1])
    status, body = ask_store(replica.store_address, "POST", f"/partitions/{partition}", body=replica.entry(key, epoch))
    assert status == 200, body
    eventually(lambda: f"later epoch {epoch}" in cluster.put_unrecorded(key)[1], what="the write is refused")
    cluster.run("adopt", "--above", str(epoch))
    eventually(lambda: cluster.put_unrecorded(key)[0] == 200, what="the write succeeds")


def await_failover(cluster, load, node):
    eventually(lambda: not cluster.is_primary(node), what="it loses its primaries", ignoring=KeyError, pause=0.1)
    load.await_writes()
    result = cluster.cli("check")
    assert result.returncode == 1 and name(node) in result.stdout, result.stdout


def kill_a_store_until_its_copies_move(cluster, load):
    node = cluster.nodes[1]
    node.kill_store()
    await_failover(cluster, load, node)
    eventually(lambda: not cluster.is_involved(node), what="its copies move", ignoring=KeyError, timeout=120, pause=0.2)
    node.start_store()


def freeze_a_store(cluster, load):
    node = cluster.nodes[2]
    node.freeze_store()
    await_failover(cluster, load, node)
    node.thaw_store()


def restart_a_store_at_once(cluster, load):
    """Nothing but its node tells of so short an outage of a script's store, so that node restarts too."""
    node = cluster.nodes[0]
    if cluster.program == "script":
        node.kill()
        node.start()
    else:
        node.kill_store()
        node.start_store()
    eventually(lambda: node.takes_requests, what="the store serves again")


def cut_link(cluster, load, link):
    node = cluster.nodes[-1]
    node.is_in_service = False
    node.links[link].cut()
    await_failover(cluster, load, node)
    node.links[link].heal()
    node.enter_service()


def cut_a_node_off(cluster, load):
    """Clients still reach its store, and so do the other stores."""
    cut_link(cluster, load, "peers")


def cut_a_store_off_from_its_daemon(cluster, load):
    cut_link(cluster, load, "daemon")


def cut_a_new_owner_off(cluster, load):
    """The cut comes when the node is listed for some partitions, and is still copying others."""
    node = cluster.add(has_links=True)
    eventually(lambda: cluster.is_listed(node), what="the new node is listed", ignoring=KeyError, pause=0.1)
    cut_a_node_off(cluster, load)
