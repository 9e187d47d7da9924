"""The Python client in programs that fork; run_forks starts the node."""

import asyncio
import http.client
import multiprocessing
import os
import socket
import subprocess
import sys
import textwrap
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import clusterkit
import clusterkit.aio
from clusterkit.sharding import ShardedStore
from nodes import TIMEOUT, eventually

NODE, ACCESS = os.environ["NODE"], {"authorities": os.environ["AUTHORITIES"]}
FORK = multiprocessing.get_context("fork")
KEYS = [f"key-{number}" for number in range(8)]

cluster = clusterkit.Client(NODE, TIMEOUT, **ACCESS)


def setUpModule():
    for key in KEYS:
        cluster.set(key, key)


def tearDownModule():
    cluster.close()


def read(key):
    return cluster.get(key).data.decode()


def create(key):
    return cluster.set(key, "x", cas=0)


class Story(unittest.TestCase):
    def start_child(self, work):
        child = FORK.Process(target=work, daemon=True)
        child.start()
        return child

    def await_child(self, child):
        child.join(TIMEOUT)
        self.assertEqual(child.exitcode, 0)

    def in_child(self, work):
        self.await_child(self.start_child(work))

    def assert_forked(self, *calls):
        for call in calls:
            self.assertRaisesRegex(clusterkit.Forked, "make a new one after the fork", call)


class MultiprocessingTest(Story):
    def test_each_process_gets_its_own_values_while_threads_of_the_parent_read(self):
        has_ended, wrong = threading.Event(), []

        def keep_reading():
            while not has_ended.is_set():
                wrong.extend(key for key in KEYS if read(key) != key)

        with ThreadPoolExecutor(1) as threads:
            reading = threads.submit(keep_reading)
            try:
                with FORK.Pool(3, maxtasksperchild=1) as pool:
                    self.assertEqual(pool.map_async(read, KEYS * 10, 8).get(TIMEOUT), KEYS * 10)
            finally:
                has_ended.set()
        self.assertEqual((wrong, reading.result()), ([], None))

    def test_an_error_of_a_child_reaches_the_parent(self):
        with FORK.Pool(1) as pool, self.assertRaises(clusterkit.VersionConflict) as raised:
            pool.apply_async(create, [KEYS[0]]).get(TIMEOUT)
        error = raised.exception
        self.assertEqual((error.code, error.version), ("version_conflict", cluster.get(KEYS[0]).version))

    def test_the_lock_stays_with_the_parent(self):
        with cluster.lock("job", ttl=600) as lock:
            def contend():
                self.assertFalse(lock.held)
                lock.release()
                self.assertFalse(lock.acquire(0))
                cluster.set("done", "x", fence=lock)
                cluster.close()

            self.in_child(contend)
            self.assertTrue(lock.held)
            cluster.set("done", "y", fence=lock)
            waiting = self.start_child(lambda: (self.assertTrue(lock.acquire(TIMEOUT)), lock.release()))
        self.await_child(waiting)

    def test_the_worker_stays_with_the_parent_and_routers_follow_in_both(self):
        router, unjoined = cluster.group("mail"), cluster.worker("mail")
        with cluster.worker("mail", partitions=1, ttl=60) as worker:
            eventually(lambda: worker.grants() and router.owner("k").worker)
            [grant] = worker.grants().values()

            def meddle():
                self.assert_forked(worker.grants, worker.wait, unjoined.join, lambda: worker.holds("partition-0"))
                self.assert_forked(lambda: grant.held, lambda: grant.stopping)
                worker.__exit__(None, None, None)
                self.assertEqual(router.owner("k").worker.id, worker.id)
                router.set(partitions=2)
                eventually(lambda: len(router.owners()) == 2)
                cluster.close()

            self.in_child(meddle)
            eventually(lambda: len(worker.grants()) == len(router.owners()) == 2)

    def test_readers_and_services_go_on_in_both(self):
        events, watch = cluster.events(types="value_change"), cluster.watch("news")
        services = self.enterContext(clusterkit.Services(NODE, **ACCESS))
        services.add("web", port=80)
        partition = cluster.owners("k").partition
        cluster.set("news", "x")

        def read_all():
            self.assertEqual(events.next(TIMEOUT).data["key"], "news")
            self.assertEqual([watch.next(TIMEOUT).kind for _ in range(3)], ["reset", "synced", "set"])
            self.assertEqual((len(services.find("web")), cluster.owners("k").partition), (1, partition))
            services.close()

        self.in_child(read_all)
        read_all()

    def test_the_sharded_store_stays_with_the_parent(self):
        store = ShardedStore(NODE, mock.Mock(**{"read.return_value": None}), service="store", **ACCESS)
        self.addCleanup(store.close)

        def meddle():
            self.assert_forked(lambda: store.start(complete=False), lambda: store.primary_of("k"))
            self.assert_forked(lambda: store.get("k"), lambda: store.set("k", b""), lambda: store.answer(b""))
            store.close()

        self.in_child(meddle)
        store.start(complete=False)


class AsyncioTest(Story, unittest.IsolatedAsyncioTestCase):
    async def test_the_child_goes_on_with_a_loop_of_its_own(self):
        async with clusterkit.aio.Client(NODE, TIMEOUT, **ACCESS) as client:
            grants = asyncio.Queue()
            worker = client.worker("async", partitions=1, ttl=60, gained=grants.put)
            async with worker, client.lock("async", ttl=600) as lock:
                grant, watch = await grants.get(), await client.watch("async/k")
                await client.owners("k")
                self.assertEqual([(await watch.next()).kind for _ in range(2)], ["reset", "synced"])
                waiting = asyncio.create_task(watch.next())
                await client.get("k")

                async def meddle():
                    self.assert_forked(worker.grants, lambda: grant.held)
                    await worker.leave()
                    await lock.release()
                    self.assertEqual((await client.group("async").owner("k")).epoch, grant.epoch)
                    self.assertIsNotNone((await client.owners("k")).primary)
                    await client.set("async/k", b"\xff", fence=grant)
                    self.assertEqual((await watch.next(TIMEOUT)).data, b"\xff")
                    await client.close()

                child = self.start_child(lambda: asyncio.run(meddle()))
                await asyncio.to_thread(self.await_child, child)
                self.assertEqual((await waiting).data, b"\xff")
                await client.transact(clusterkit.Transaction().if_held(lock).if_held(grant).put("k", b"\xfe"))
                self.assertEqual((await client.get("k")).data, b"\xfe")
            self.assertTrue(grant.stopping.is_set())


class ExitTest(Story):
    """The child unwinds the parent's `with` blocks, and the interpreter collects all objects."""

    def run_program(self, text):
        head = f"import asyncio, os, sys, clusterkit, clusterkit.aio\nNODE, ACCESS = {NODE!r}, {ACCESS!r}\n"
        quiet = "-Wignore:This process"  # Python 3.12 warns of each fork beside threads
        command = [sys.executable, quiet, "-c", head + textwrap.dedent(text)]
        done = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
        self.assertEqual((done.returncode, done.stderr), (0, ""), done.stderr)

    def test_of_a_child_ends_nothing_of_the_parent(self):
        self.run_program("""
            import queue
            grants = queue.Queue()
            with clusterkit.Client(NODE, 30, **ACCESS) as cluster, cluster.lock("exit", ttl=600) as lock:
                with cluster.worker("exit", partitions=1, ttl=60, gained=grants.put):
                    grant = grants.get()
                    if os.fork() == 0:
                        sys.exit()
                    assert os.wait()[1] == 0
                    cluster.transact(clusterkit.Transaction().if_held(lock).if_held(grant).put("exit/k", ""))
        """)

    def test_of_a_child_leaves_the_connections_of_a_waiting_loop_alone(self):
        self.run_program("""
            loop, client = asyncio.new_event_loop(), clusterkit.aio.Client(NODE, 30, **ACCESS)
            watch = loop.run_until_complete(client.watch("exit/news"))
            loop.run_until_complete(client.get("k"))
            if os.fork() == 0:
                async def write():
                    async with client:
                        await client.set("exit/news", "x")
                sys.exit(asyncio.run(write()))
            assert os.wait()[1] == 0
            kinds = [loop.run_until_complete(watch.next(0)).kind for _ in range(3)]
            assert kinds == ["reset", "synced", "set"] and watch.problem is None
            loop.run_until_complete(client.close())
        """)


class GunicornTest(Story):
    def test_workers_of_a_preloaded_application_come_and_go(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        words = "gunicorn --preload --workers 2 --max-requests 20 --graceful-timeout 2 --log-level error".split()
        words += ["--bind", f"fd://{listener.fileno()}", "preloaded_app:app"]
        server = subprocess.Popen(words, pass_fds=[listener.fileno()])
        self.addCleanup(server.wait)
        self.addCleanup(server.terminate)

        def fetch(key):
            connection = http.client.HTTPConnection(*listener.getsockname(), timeout=TIMEOUT)
            connection.request("GET", "/" + key)
            value, partition, process = connection.getresponse().read().decode().split()
            connection.close()
            self.assertEqual((value, partition), (key, cluster.owners(key).partition))
            return process

        with ThreadPoolExecutor(4) as threads:
            self.assertGreater(len(set(threads.map(fetch, KEYS * 10))), 2)
        self.assertFalse(cluster.lock("master").acquire(0), "the workers that have ended have not released it")
        self.assertIsNotNone(cluster.group("master").owner("k").worker)


if __name__ == "__main__":
    unittest.main()
