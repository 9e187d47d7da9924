"""The largest operations that the default limits allow. Each case gets a cluster without nodes."""

import base64
import json
import os
from collections.abc import Callable
from typing import Any

from gray.systems import query, until
from turns.cluster import Cluster, send, send_all
from turns.large_map import large_map, large_service, large_stores
from turns.recorder import Recorder

KIB, MIB = 1024, 1024 * 1024
OPERATIONS = 128  # in one transaction
GROUP_PARTITIONS = 16_384


def consul_operation(verb: str, key: str, **fields: str) -> dict[str, Any]:
    return {"KV": {"Verb": verb, "Key": key, **fields}}


def locks(cluster: Cluster, recorder: Recorder) -> None:
    cluster.grow(3)
    cluster.await_voters(3)
    port = cluster.consul[0]
    sessions = [json.loads(send(port, "PUT", "/v1/session/create", {"Node": "node-3"}))["ID"] for _ in range(90)]
    transactions = (
        [consul_operation("lock", f"l/{number}/{first + key}", Session=session) for key in range(125)]
        for number, session in enumerate(sessions)
        for first in range(0, 1000, 125)
    )
    send_all(port, (("PUT", "/v1/txn", transaction) for transaction in transactions))
    cluster.settle()
    with recorder.row("a node dies whose sessions hold 90,000 locks"):
        cluster.kill(3)
        until("the locks are released", lambda: query(cluster.http[1], "/v1/locks").get("locks") == [])
        cluster.settle()


def keys(cluster: Cluster, recorder: Recorder) -> None:
    cluster.grow(1)
    port = cluster.consul[0]
    transactions = (
        [consul_operation("set", f"t/{number}/{key}", Value="eA==") for key in range(OPERATIONS)]
        for number in range(3200)
    )
    with recorder.row("409,600 keys are written, with snapshots"):
        send_all(port, (("PUT", "/v1/txn", transaction) for transaction in transactions))
        cluster.settle()
    with recorder.row("Consul's lists of 409,600 keys"):
        for parameters in "keys", "keys&separator=/", "recurse":
            send(port, "GET", f"/v1/kv/t/?{parameters}")
    with recorder.row("Consul's transaction reads 9,984 keys"):
        send(port, "PUT", "/v1/txn", [consul_operation("get-tree", f"t/{number}/") for number in range(78)])
    with recorder.row("a backup of 409,600 keys"):
        send(cluster.http[0], "GET", "/v1/snapshot")
    with recorder.row("a new node takes 409,600 keys"):
        cluster.grow(2)
        cluster.settle()
    with recorder.row("Consul's `DELETE ?recurse`, 409,600 keys"):
        send(port, "DELETE", "/v1/kv/t/?recurse")
        cluster.settle()


def services(cluster: Cluster, recorder: Recorder) -> None:
    cluster.grow(3)
    cluster.await_voters(3)
    instances = ({"Name": "web", "ID": f"web-{number}", "Port": 80} for number in range(30_000))
    send_all(cluster.consul[2], (("PUT", "/v1/agent/service/register", instance) for instance in instances))
    cluster.settle()
    with recorder.row("lists of 30,000 services"):
        for target in "/v1/services", "/v1/services/web", "/v1/prometheus-targets", "/metrics", "/v1/status":
            send(cluster.http[2], "GET", target)
    with recorder.row("Consul's lists of 30,000 services"):
        for target in "health/service/web", "catalog/services", "catalog/node/node-3", "agent/services", "agent/checks":
            send(cluster.consul[2], "GET", f"/v1/{target}")
    with recorder.row("a node with 30,000 services dies and is removed"):
        cluster.kill(3)
        send(cluster.http[0], "DELETE", "/v1/nodes/node-3")
        cluster.settle()


def partitions(cluster: Cluster, recorder: Recorder) -> None:
    manual = {"rebalance.delay": "1h", "rebalance.grace": "1h", "rebalance.max_moves": "10000"}
    cluster.grow(5, {"cluster.partition_count": "4096", **manual})
    cluster.rebalance()
    cluster.settle()
    with recorder.row("a node of 5 dies: promotions, 4,096 partitions"):
        cluster.kill(5)
        cluster.settle()
    cluster.grow(10)
    cluster.settle()
    port = cluster.http[0]
    with recorder.row("a plan from 5 to 10 nodes, 4,096 partitions"):
        send(port, "GET", "/v1/rebalance?dry_run=true")
    with recorder.row("that rebalance, with all moves at once"):
        cluster.rebalance()
        cluster.settle()
    with recorder.row("the topology view, 4,096 partitions"):
        for target in "/cluster", "/partitions", "/v1/nodes/node-1/partitions", "/health/detailed", "/metrics":
            send(cluster.http[8], "GET", target)


def groups(cluster: Cluster, recorder: Recorder) -> None:
    cluster.grow(1)
    port, group = cluster.http[0], "/v1/groups/large"
    tasks = [f"{number:0128}" for number in range(GROUP_PARTITIONS)]
    settings, worker = {"tasks": tasks, "max_ttl": "60s", "delay": "0s"}, {"run": "1", "ttl": "60s"}

    def grants() -> list[dict[str, Any]]:
        return list(json.loads(send(port, "POST", f"{group}/workers/first", worker))["grants"])

    with recorder.row("a group gets 16,384 tasks with names of 128 bytes"):
        send(port, "PUT", group, settings)
    with recorder.row("plans grant all of them to one worker"):
        until("the worker has all tasks", lambda: len(grants()) == len(tasks))
    with recorder.row("the worker reports 16,384 loads; the group's map and loads are read"):
        send(port, "POST", f"{group}/workers/first", {**worker, "load": dict.fromkeys(tasks, 1.5)})
        send(port, "GET", group)
        send(port, "GET", f"{group}/load")
    with recorder.row("1,000 more workers join, and plans move the tasks"):
        send_all(port, (("POST", f"{group}/workers/w{number}", worker) for number in range(1000)))
        until("the moves are ordered", lambda: sum("release" in grant for grant in grants()) > 16_000)
    with recorder.row("the worker releases 16,000 grants in one request"):
        released = [grant for grant in grants() if "release" in grant]
        send(port, "POST", f"{group}/workers/first", {**worker, "released": released})
    group = "/v1/groups/other"
    send(port, "PUT", group, settings)
    until("the worker has all tasks", lambda: len(grants()) == len(tasks))
    with recorder.row("a worker with 16,384 grants leaves; its group is deleted"):
        send(port, "DELETE", f"{group}/workers/first?run=1")
        send(port, "DELETE", f"{group}?force=true")
        cluster.settle()


def bodies(cluster: Cluster, recorder: Recorder) -> None:
    cluster.grow(1)
    port, consul = cluster.http[0], cluster.consul[0]

    def random_base64(size: int) -> str:
        return base64.b64encode(os.urandom(size)).decode()

    with recorder.row("a transaction writes 2 MiB as base64"):
        puts = [{"put": f"k{number}", "value_base64": random_base64(16 * KIB - 8)} for number in range(OPERATIONS)]
        send(port, "POST", "/v1/kv", {"then": puts})
    with recorder.row("a transaction writes 2 MiB as 4 MiB of escapes"):
        puts = [{"put": f"e{number}", "value": "\n" * (16 * KIB - 32)} for number in range(OPERATIONS)]
        send(port, "POST", "/v1/kv", {"then": puts})
    with recorder.row("a transaction and a list read 4 MiB"):
        send(port, "POST", "/v1/kv", {"then": [{"get": f"e{number}"} for number in range(OPERATIONS)]})
        send(port, "GET", "/v1/kv?limit=1000&values=true")
    with recorder.row("Consul's transaction with a body of 2 MiB"):
        sets = [consul_operation("set", f"c{number}", Value=random_base64(12_200)) for number in range(OPERATIONS)]
        send(consul, "PUT", "/v1/txn", sets)
    with recorder.row("a transaction of 4 MiB is refused: too many operations"):
        send(port, "POST", "/v1/kv", {"then": [{"get": "k"}] * (4 * MIB // 12 - 1)}, 400)
    with recorder.row("Consul's transaction of 2 MiB is refused: too many operations"):
        send(consul, "PUT", "/v1/txn", [consul_operation("get", "k")] * (2 * MIB // 32 - 1), 413)


CASES: dict[str, Callable[[Cluster, Recorder], None]] = {
    case.__name__: case
    for case in (locks, keys, services, partitions, large_map, large_service, large_stores, groups, bodies)
}
