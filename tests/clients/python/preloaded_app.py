"""For gunicorn --preload: the master has used all of these before it forks its workers."""

import atexit
import os
import queue

import clusterkit

cluster = clusterkit.Client(os.environ["NODE"], 30, authorities=os.environ["AUTHORITIES"])
atexit.register(cluster.close)  # each worker runs it, too
cluster.owners("k")
lock = cluster.lock("master", ttl=600)
lock.acquire()
atexit.register(lock.release)
grants = queue.SimpleQueue()
cluster.worker("master", partitions=1, ttl=60, gained=grants.put).join()
grants.get(timeout=30)  # join() returns before the first grant, which follows after the group's delay.


def app(request, start_response):
    key = request["PATH_INFO"][1:]
    body = b"%s %s %d" % (cluster.get(key).data, cluster.owners(key).partition.encode(), os.getpid())
    start_response("200 OK", [("Content-Length", str(len(body)))])
    return [body]
