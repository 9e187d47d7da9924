"""For tests/clients: a request a line from standard input, its answer a line to standard output, as JSON."""

from __future__ import annotations

import dataclasses
import json
import sys
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

import clusterkit
from driver_script import Script

Words = dict[str, Any]


def parse_ttl(asked: Words) -> float | None:
    return asked["ttl_ms"] / 1000 if "ttl_ms" in asked else None


def parse_instance(asked: Words) -> Words:
    return {name: asked[name] for name in ("id", "address", "port", "cluster_wide") if name in asked}


def state_of(leader: clusterkit.Leader | None) -> Words:
    return {"lock": leader.index, "value": leader.value.decode()} if leader else {"lock": None, "value": None}


def parse_transaction(asked: Words) -> clusterkit.Transaction:
    transaction = clusterkit.Transaction()
    for one in asked.get("if", ()):
        if "key" not in one:
            transaction.if_held(SimpleNamespace(fence=lambda: {name: str(one[name]) for name in one}))
        elif "version" in one:
            transaction.if_version(one["key"], one["version"])
        else:
            (transaction.if_exists if one["exists"] else transaction.if_absent)(one["key"])
    for one in asked["then"]:
        if "put" in one:
            transaction.put(one["put"], one["value"], ttl=parse_ttl(one))
        else:
            [(operation, key)] = one.items()
            getattr(transaction, operation)(key)
    return transaction


def result_of(operation: Words, result: clusterkit.Result) -> Words:
    if "get" in operation:
        return {"version": result.version, "value": None if result.data is None else result.data.decode()}
    return {"version": result.version} if "put" in operation else {"deleted": result.deleted}


class Driver:
    def __init__(self, package: Any, script_type: type[Script]) -> None:
        """`package` has Client and Services, and `script_type` has the callbacks that suit them."""
        self.package, self.script_type = package, script_type
        self.changes: clusterkit.Watch
        self.client: clusterkit.Client
        self.services: clusterkit.Services
        self.events: clusterkit.Events
        self.last_lock: clusterkit.Lock
        self.session: clusterkit.EphemeralSession | None = None
        self.stale_calls: list[bool] = []
        self.registrations: dict[str, clusterkit.Registration] = {}
        self.is_well = True
        self.elections: dict[str, clusterkit.Election] = {}

    def connect(self, asked: Words) -> Words:
        known = ("do", "addresses", "timeout_ms", "max_age_ms")
        access = {name: value for name, value in asked.items() if name not in known}
        timeout = asked.get("timeout_ms", 10_000) / 1000
        if "max_age_ms" in asked:
            access |= {"max_age": asked["max_age_ms"] / 1000, "on_stale": self.stale_calls.append}
        try:
            self.client = self.package.Client(asked["addresses"], timeout, **access)
            self.services = self.package.Services(asked["addresses"], **access)
        except (ValueError, OSError) as error:
            raise clusterkit.ClusterKitError("bad_option", str(error)) from None
        return {"ok": True}

    def set(self, asked: Words) -> Words:
        version = self.client.set(asked["key"], asked["value"], cas=asked.get("cas"), ttl=parse_ttl(asked))
        return {"version": version}

    def get(self, asked: Words) -> Words:
        value = self.client.get(asked["key"], local=asked.get("local", False))
        return {"value": value.data.decode(), "version": value.version} if value else {"value": None}

    def delete(self, asked: Words) -> Words:
        return {"deleted": self.client.delete(asked["key"], cas=asked.get("cas"))}

    def list(self, asked: Words) -> Words:
        return {"keys": list(self.client.keys(asked["prefix"]))}

    def values(self, asked: Words) -> Words:
        return {"values": {key: value.data.decode() for key, value in self.client.items(asked["prefix"])}}

    def delete_prefix(self, asked: Words) -> Words:
        return {"deleted": self.client.delete_prefix(asked["prefix"])}

    def transact(self, asked: Words) -> Words:
        done = self.client.transact(parse_transaction(asked))
        return {"index": done.index, "results": [*map(result_of, asked["then"], done.results)]}

    def watch(self, asked: Words) -> Words:
        self.changes = self.client.watch(
            asked.get("key"), prefix=asked.get("prefix"), cursor=asked.get("cursor")
        )
        return {"ok": True}

    def change(self, asked: Words) -> Words:
        change = self.changes.next(asked["wait_ms"] / 1000)
        self.last_cursor = change.cursor if change else ""
        if change is None or not change.key:
            return {"change": change and change.kind}
        fields: Words = {"change": change.kind, "key": change.key, "version": change.version}
        fields |= {} if change.data is None else {"value": change.data.decode()}
        return fields | ({"expired": True} if change.expired else {})

    def cursor(self, _: Words) -> Words:
        return {"cursor": self.last_cursor}

    def keep(self, asked: Words) -> Words:
        self.session = self.session or self.client.ephemeral_session()
        return {"version": self.session.set(asked["key"], asked["value"])}

    def end_session(self, _: Words) -> Words:
        assert self.session is not None
        self.session.close()
        self.session = None
        return {"ok": True}

    def lookup(self, asked: Words) -> Words:
        found = self.client.lookup(asked["key"])
        return {**vars(found), "owners": [vars(owner) for owner in found.owners]}

    def owners(self, asked: Words) -> Words:
        owners = self.client.owners(asked["key"])
        return {
            "partition": owners.partition,
            "epoch": owners.epoch,
            "primary": owners.primary.id if owners.primary else None,
            "primary_address": owners.primary.address if owners.primary else None,
            "replicas": [node.id for node in owners.replicas],
        }

    def nodes(self, _: Words) -> Words:
        return {"nodes": sorted(node.id for node in self.client.nodes())}

    def follow(self, asked: Words) -> Words:
        self.events = self.client.events(asked.get("since"), asked.get("types", ()))
        return {"ok": True}

    def next(self, asked: Words) -> Words:
        event = self.events.next(asked["wait_ms"] / 1000)
        if event is None:
            return {"type": None}
        return {"type": event.type, "seq": event.seq, "data": event.data}

    def offer(self, asked: Words) -> Words:
        checks = [{"ttl": f"{asked['ttl_s']}s"}]
        tags = asked.get("tags", ())
        self.services.add(asked["service"], tags=tags, checks=checks, **parse_instance(asked))
        return {"ok": True}

    def report(self, asked: Words) -> Words:
        self.services.report(asked["service"], "passing" if asked["well"] else "critical", id=asked.get("id"))
        return {"ok": True}

    def find(self, asked: Words) -> Words:
        found = self.services.find(asked["service"], tags=asked.get("tags", ()))
        return {"found": [f"{service.node} {service.address}:{service.port}" for service in found]}

    def withdraw(self, asked: Words) -> Words:
        return {"removed": self.services.remove(asked["service"], id=asked.get("id"))}

    def register(self, asked: Words) -> Words:
        after = asked["deregister_after_ms"] / 1000 if "deregister_after_ms" in asked else None
        options = {"ttl": parse_ttl(asked) or 15, "deregister_after": after, "health": lambda: self.is_well}
        registration = self.services.register(asked["service"], **parse_instance(asked), **options)
        self.registrations[asked.get("id", asked["service"])] = registration
        return {"ok": True}

    def health(self, asked: Words) -> Words:
        self.is_well = asked["well"]
        return {"ok": True}

    def deregister(self, asked: Words) -> Words:
        self.registrations[asked["id"]].close()
        return {"ok": True}

    def track(self, asked: Words) -> Words:
        self.peers = self.services.watch(asked["service"])
        self.known = self.peers.instances
        return {"ok": True}

    def tracked(self, asked: Words) -> Words:
        self.known = self.peers.wait(self.known, asked.get("wait_ms", 0) / 1000)
        found = sorted(f"{instance.id}:{instance.port}" for instance in self.known)
        return {"found": found, "age_ms": int(min(self.peers.age * 1000, 1e9))}

    def lock(self, asked: Words) -> Words:
        self.last_lock = self.client.lock(asked["key"], parse_ttl(asked) or 15)
        return {"lock": self.last_lock.index if self.last_lock.acquire(asked["wait_ms"] / 1000) else None}

    def held(self, _: Words) -> Words:
        return {"held": self.last_lock.held}

    def release(self, _: Words) -> Words:
        self.last_lock.release()
        return {"ok": True}

    def campaign(self, asked: Words) -> Words:
        key = asked["key"]
        self.election = self.elections.get(key) or self.client.election(key, parse_ttl(asked) or 15)
        self.elections[key] = self.election
        try:
            if not self.election.campaign(asked["value"], asked["wait_ms"] / 1000):
                return {"lock": None}
        except (ValueError, RuntimeError) as error:
            raise clusterkit.ClusterKitError("invalid", str(error), clusterkit.Outcome.NOT_APPLIED) from None
        self.last_fence = self.election.fence()
        return {"lock": self.election.index}

    def leads(self, _: Words) -> Words:
        return {"leads": self.election.leads}

    def resign(self, _: Words) -> Words:
        self.election.resign()
        return {"ok": True}

    def fenced(self, asked: Words) -> Words:
        fence = SimpleNamespace(fence=lambda: self.last_fence)
        return {"version": self.client.set(asked["key"], asked["value"], fence=fence)}

    def leader(self, asked: Words) -> Words:
        return state_of(self.client.election(asked["key"]).leader())

    def observe(self, asked: Words) -> Words:
        self.observer = self.client.election(asked["key"]).observe()
        return {"ok": True}

    def observed(self, asked: Words) -> Words:
        try:
            return state_of(self.observer.next(asked["wait_ms"] / 1000))
        except TimeoutError:
            return {"timeout": True}

    def work(self, asked: Words) -> Words:
        self.worker = self.client.worker(asked["group"], id=asked["id"])
        self.worker.join()
        return {"ok": True}

    def grants(self, _: Words) -> Words:
        return {"grants": sorted(f"{name}/{g.partition_count}" for name, g in self.worker.grants().items())}

    def route(self, asked: Words) -> Words:
        owner = self.client.group(asked["group"]).owner(asked["key"])
        return {"owner": f"{owner.partition} {owner.worker.id}" if owner.worker else ""}

    def shard(self, asked: Words) -> Words:
        self.connect({"addresses": asked["addresses"]})
        script = self.script_type(asked["id"], asked["journal"], asked["rules"])
        self.instance = self.client.shard(asked["service"], **script.callbacks())
        self.instance.start()
        return {"ok": True}

    def shard_route(self, asked: Words) -> Words:
        route = self.instance.route(asked["key"])
        if asked.get("keep"):
            self.kept = route
        return dataclasses.asdict(route)

    def confirm(self, _: Words) -> Words:
        self.kept.confirm()
        return {"ok": True}

    def close_shard(self, _: Words) -> Words:
        self.instance.close()
        return {"ok": True}

    def stale(self, _: Words) -> Words:
        return {"calls": list(self.stale_calls)}

    def quit(self, _: Words) -> Words:
        if hasattr(self, "services"):
            self.services.close()
            self.client.close()
        return {"ok": True}


def answer(do: Callable[[Words], Words], asked: Words) -> Words:
    try:
        return do(asked)
    except clusterkit.ClusterKitError as error:
        fields: Words = {"error": error.code, "outcome": error.outcome, "message": error.message}
        return fields | ({} if error.condition is None else {"condition": error.condition})


def main(package: Any, script_type: type[Script]) -> None:
    driver = Driver(package, script_type)
    for line in sys.stdin:
        asked = json.loads(line)
        print(json.dumps(answer(getattr(driver, asked["do"]), asked)), flush=True)
        if asked["do"] == "quit":
            return


if __name__ == "__main__":
    main(clusterkit, Script)
