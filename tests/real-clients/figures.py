"""figures.py NAME...: measures what bench/components.md says of services, Consul's clients and DNS.

Names: killed, dead, many, watchers, dns. CLUSTERKIT_BUILD is a release build. dnsperf is Debian's.
"""

import http.client
import itertools
import json
import os
import re
import socket
import subprocess
import sys
import threading
import time

from cluster import Cluster, eventually


def processor_seconds(pid):
    with open(f"/proc/{pid}/stat", encoding="utf-8") as file:
        fields = file.read().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def status(pid, name):
    with open(f"/proc/{pid}/status", encoding="utf-8") as file:
        return int(re.search(rf"^{name}:\s+(\d+)", file.read(), re.MULTILINE)[1])


def pid_of(cluster, node):
    return cluster.nodes[node].process.pid


def seconds_until(condition):
    start = time.monotonic()
    eventually(condition, 60)
    return round(time.monotonic() - start, 2)


def killed(cluster):
    """Until the instances of a killed node are gone: a follower, then the leader."""
    for leader in (1, 3):
        times = []
        for _ in range(5):
            for node in (1, 2, 3):
                cluster.register("web", f"web-{node}", 80 + node, node)
            cluster.lead(leader)
            eventually(lambda: len(cluster.ask("health/service/web?passing")) == 3)
            cluster.kill(3)
            times.append(seconds_until(lambda: len(cluster.ask("health/service/web?passing")) == 2))
            cluster.start(3)
            eventually(lambda: len(cluster.ask("health/service/web?passing")) == 3)
        print("killed", "leader" if leader == 3 else "follower", "seconds", times)


def dead(cluster):
    """Until another node says that a process is gone; its TCP check has an interval and a timeout of 1 s."""

    def ports():
        return {one["Service"]["Port"] for one in cluster.ask("health/service/tcp?passing", node=3)}

    times = []
    for number in range(8):
        with socket.socket() as server:
            server.bind(("127.0.0.1", 0))
            server.listen(50)
            port = server.getsockname()[1]
            check = {"TCP": f"127.0.0.1:{port}", "Interval": "1s", "Timeout": "1s"}
            cluster.register("tcp", f"tcp-{number}", port, 2, Check=check)
            eventually(lambda: port in ports())
            time.sleep(number / 8)  # another moment between two checks
        times.append(seconds_until(lambda: port not in ports()))
    print("dead process, seconds", times)


def many(cluster):
    """10,000 instances, each with a check."""

    def register(node):
        connection = http.client.HTTPConnection("127.0.0.1", cluster.consul[node])
        for number in range(node, 10_001, 3):
            check = {"TTL": "10m", "Status": "passing"}
            service = {"Name": f"service-{number % 100}", "ID": str(number), "Port": 80, "Tags": ["eu"], "Check": check}
            connection.request("PUT", "/v1/agent/service/register", json.dumps(service))
            assert connection.getresponse().read() == b""

    start = time.monotonic()
    threads = [threading.Thread(target=register, args=(node,)) for node in (1, 2, 3)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    took = time.monotonic() - start
    before = {node: processor_seconds(pid_of(cluster, node)) for node in (1, 2, 3)}
    time.sleep(10)
    idle = {node: round(10 * (processor_seconds(pid_of(cluster, node)) - before[node]), 1) for node in before}
    memory = {node: status(pid_of(cluster, node), "VmRSS") // 1024 for node in before}
    print(f"10,000 instances: registered in {took:.1f} s, MiB of each node {memory}, idle % of a core {idle}")


def watchers(cluster):
    """1,000 blocking queries at one node, each for a key of its own."""
    pid, waiting = pid_of(cluster, 1), []
    for number in range(1000):
        cluster.ask(f"kv/key-{number}", "PUT", "a")
    threads, memory = status(pid, "Threads"), status(pid, "VmRSS")
    for number in range(1000):
        connection = http.client.HTTPConnection("127.0.0.1", cluster.consul[1])
        connection.request("GET", f"/v1/kv/key-{number}")
        response = connection.getresponse()
        response.read()
        connection.request("GET", f"/v1/kv/key-{number}?wait=5m&index={response.getheader('X-Consul-Index')}")
        waiting.append(connection)
    more = status(pid, "Threads") - threads, (status(pid, "VmRSS") - memory) // 1024
    times = []
    for number in range(0, 1000, 20):
        start = time.monotonic()
        cluster.ask(f"kv/key-{number}", "PUT", "b")
        waiting[number].getresponse().read()
        times.append(1000 * (time.monotonic() - start))
    times.sort()
    print(f"1,000 blocking queries: {more[0]} threads and {more[1]} MiB more; from a write to its answer "
          f"{times[len(times) // 2]:.1f} ms median, {times[-1]:.1f} ms at most")


def dnsperf(cluster, questions):
    """Microseconds of a core that node 1 takes for an answer."""
    pid, file = pid_of(cluster, 1), cluster.write("questions", "\n".join(questions) + "\n")
    before = processor_seconds(pid)
    command = ["taskset", "-c", "1", "dnsperf", "-s", "127.0.0.1", "-p", str(cluster.dns[1]), "-d", file]
    said = subprocess.run([*command, "-l", "5", "-e"], check=True, capture_output=True, text=True).stdout
    return 1e6 * (processor_seconds(pid) - before) / int(re.search(r"Queries completed:\s+(\d+)", said)[1])


def dns(cluster):
    """Processor time of an answer; the node has one core, dnsperf the other."""
    for number in range(10):
        cluster.register("web", f"web-{number}", 8000 + number, 1 + number % 3, Address=f"10.0.0.{number + 1}")
    for number in range(1000):
        cluster.register("many", f"many-{number}", 80, 1 + number % 3, Address=f"10.1.{number // 250}.{number % 250}")
        cluster.register("weighted", f"weighted-{number}", 80, 1 + number % 3, Weights={"Passing": 1 + number},
                         Address=f"10.2.{number // 250}.{number % 250}")
    pid = pid_of(cluster, 1)
    for thread in os.listdir(f"/proc/{pid}/task"):
        os.sched_setaffinity(int(thread), {0})
    names = "web.service.consul SRV", "web.service.consul A", "primary.p7.partition.consul A"
    for question in *names, "many.service.consul SRV", "many.service.consul A", "weighted.service.consul A":
        name, kind = question.split()
        # A node keeps its answers. Each spelling is a new question, and there are more of them than it keeps.
        spellings = itertools.islice(itertools.product(*({c, c.upper()} for c in name)), 50_000)
        again = dnsperf(cluster, [question])
        anew = dnsperf(cluster, ["".join(letters) + " " + kind for letters in spellings])
        print(f"{question}: {again:.1f} us of a core for a repeated answer, {anew:.1f} us for a new one")


for name in sys.argv[1:] or ["killed", "dead", "many", "watchers", "dns"]:
    nodes = Cluster()
    try:
        globals()[name](nodes)
    finally:
        nodes.close()
