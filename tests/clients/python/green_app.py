"""Uses the blocking classes in green threads. It is a program, or an application for gunicorn.

GREEN names the library that this module patches with, and is empty if gunicorn's worker does that.
"""

import os

if os.environ["GREEN"] == "eventlet":
    __import__("eventlet").monkey_patch()
elif os.environ["GREEN"] == "gevent":
    __import__("gevent.monkey").monkey.patch_all()

import _thread
import queue
import resource
import ssl
import threading
import time

import clusterkit

TIMEOUT = 30
NODE = os.environ["NODE"].replace("127.0.0.1", "localhost")  # A name needs the thread for lookups.
CONTEXT = ssl.create_default_context(cafile=os.environ["AUTHORITIES"])

# With --preload, the master has these and their threads when it forks.
cluster = clusterkit.Client(NODE, TIMEOUT, context=CONTEXT)
cluster.owners("k")
watched = cluster.services().watch("web")
cluster.lock(f"import/{os.getpid()}", ttl=3).acquire()
cluster.group(f"import-{os.getpid()}").set(partitions=1, delay=0)
cluster.worker(f"import-{os.getpid()}", ttl=3).join()
cluster.group(f"import-{os.getpid()}").owners()


def eventually(is_so):
    deadline = time.monotonic() + TIMEOUT
    while not is_so():
        assert time.monotonic() < deadline, "it has not come true"
        time.sleep(0.01)


def spawn(work):
    """Starts a bare green thread, as a server does for a request. Returns a function that gets its result."""
    results = queue.Queue()
    _thread.start_new_thread(lambda: results.put(work()), ())
    return lambda: results.get(timeout=TIMEOUT)


def use_keys(name):
    watch = cluster.watch(name)
    assert [watch.next(TIMEOUT).kind for _ in range(2)] == ["reset", "synced"]
    change, data = spawn(watch.next), os.urandom(200_000)
    cluster.set(name, data)
    assert change().data == cluster.get(name).data == data
    assert cluster.owners(name).primary is not None


def use_services(name):
    reports = []
    with cluster.services() as services:
        services.register("web", id=name, port=80, ttl=0.3, health=lambda: reports.append(1) or True)
        eventually(lambda: len(reports) > 2 and name in [one.id for one in watched.instances])


def use_locks(name):
    def hold():
        with lock:
            inside.append(1)
            cluster.set(f"{name}/data", "x", fence=lock)
            return inside.pop() and not inside

    lock, inside = cluster.lock(f"{name}/lock"), []
    assert all([result() for result in [spawn(hold) for _ in range(3)]]), "the blocks have overlapped"
    first, second = (cluster.election(f"{name}/boss") for _ in range(2))
    with first.leading("first"):
        wins = spawn(lambda: second.campaign("second"))
        assert first.observe().next(TIMEOUT).value == b"first"
    assert wins()
    second.resign()


def use_worker(name):
    grants, lost = queue.Queue(), []
    cluster.group(name).set(partitions=2, delay=0)
    with cluster.worker(name, gained=lambda grant: (grants.put(grant), grant.stopping.wait()), lost=lost.append):
        assert all(grants.get(timeout=TIMEOUT).held for _ in range(2))
    assert len(lost) == 2


def close_during_a_poll(name):
    lost = threading.Event()
    with clusterkit.Client(NODE, TIMEOUT, authorities=os.environ["AUTHORITIES"]) as other:
        other.ephemeral_session(ttl=1, on_lost=lost.set)
        events = other.events(types="node_leave")
        ended = spawn(lambda: list(events))
        eventually(lambda: other._calls._connections._pool.get().busy)
    assert ended() == [] and lost.wait(TIMEOUT)


def use_all():
    resource.setrlimit(resource.RLIMIT_NOFILE, (2048, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    while os.open(os.devnull, os.O_RDONLY) < 1024:  # select() cannot wait for the later descriptors.
        pass
    for use in (use_keys, use_services, use_locks, use_worker, close_during_a_poll):
        use(f"green-{os.getpid()}")


def app(request, start_response):
    use_all()
    start_response("200 OK", [("Content-Length", "0")])
    return []


if __name__ == "__main__":
    use_all()
    with cluster.shard("kv", merge=lambda partition, source, _: None, drop=lambda partition, _: None) as shard:
        assert shard.route("k").is_local
