"""New clusters of ClusterKit, etcd and Consul behind one interface."""

import abc
import json
import os
import shutil
import subprocess
import tempfile

from cluster_size import free_ports
from gray import systems
from gray.systems import query, until
from turns.cluster import Cluster, Request, send

MAX_CONNECTIONS = 100_000
OFFLINE = {"CHECKPOINT_DISABLE": "1"}  # Consul would otherwise check for updates.


def consul_program() -> str | None:
    return os.environ.get("CONSUL_PROGRAM") or shutil.which("consul")


def instance_address(number: int) -> str:
    return f"10.0.{number // 250}.{number % 250 + 1}"


class Servers(abc.ABC):
    """start() sets `port` to a follower, if there is one. stop() may follow a start() that has failed."""

    port: int
    ports: list[int]
    pids: list[int]

    @abc.abstractmethod
    def start(self, build: str, count: int) -> None: ...

    @abc.abstractmethod
    def stop(self) -> None: ...

    def metric(self, name: str) -> float:
        """Returns the sum over all servers and labels."""
        lines = (line for port in self.ports for line in send(port, "GET", "/metrics").decode().splitlines())
        return sum(float(line.split()[-1]) for line in lines if line.startswith((name + "{", name + " ")))


class Catalog(Servers):
    @abc.abstractmethod
    def registration(self, service: str, number: int) -> Request: ...

    @abc.abstractmethod
    def deregistration(self, service: str, number: int) -> Request: ...


class LockService(Servers):
    @abc.abstractmethod
    def requests(self) -> float:
        """Returns how many requests the clients have sent so far."""

    @abc.abstractmethod
    def put(self, key: str) -> systems.Request: ...


class ClusterKit(Catalog, LockService):
    def start(self, build: str, count: int) -> None:
        self._cluster, self._scrapes = Cluster(build), 0
        limits = {f"http.max_connections{each}": str(MAX_CONNECTIONS) for each in ("", "_per_source")}
        self._cluster.grow(count, limits | {"cluster.value_quota": "1GiB"})
        self._cluster.await_voters(count)
        if count > 1:
            self._cluster.rebalance()
        self.ports, self.pids = self._cluster.http, [process.pid for process in self._cluster.nodes.processes]
        self.port = self.ports[-1]

    def stop(self) -> None:
        self._cluster.nodes.stop(keep=False)

    def registration(self, service: str, number: int) -> Request:
        check = {"id": f"up-{service}-{number}", "ttl": "1h", "status": "passing"}
        return "PUT", f"/v1/services/{service}/{service}-{number}", {
            "address": instance_address(number), "port": 8000, "tags": ["v1"], "meta": {"zone": "a"}, "checks": [check]}

    def deregistration(self, service: str, number: int) -> Request:
        return "DELETE", f"/v1/services/{service}/{service}-{number}", None

    def requests(self) -> float:
        count = self.metric("clusterkit_http_requests_total") - self._scrapes
        self._scrapes += len(self.ports)
        return count

    def put(self, key: str) -> systems.Request:
        return systems.ClusterKit.put(key, bytes(256))


class Etcd(LockService):
    def start(self, build: str, count: int) -> None:
        self._etcd = systems.Etcd(count)
        self.ports, self.pids = self._etcd.ports, [process.pid for process in self._etcd.processes]
        until("etcd is healthy", self._etcd.is_healthy)
        self.port = self.ports[min(range(count), key=lambda node: self._etcd.status(node)[1])]

    def stop(self) -> None:
        self._etcd.stop(keep=False)

    def requests(self) -> float:
        return self.metric("grpc_server_msg_received_total")

    def put(self, key: str) -> systems.Request:
        return systems.Etcd.put(key, bytes(256))


class Consul(Catalog):
    def start(self, build: str, count: int) -> None:
        self._directory = tempfile.mkdtemp(prefix="clusterkit-consul-")
        self._processes: list[subprocess.Popen[bytes]] = []
        ports = free_ports(3 * count)
        self.ports, raft, gossip = ports[::3], ports[1::3], ports[2::3]
        for node in range(count):
            own = {"http": self.ports[node], "server": raft[node], "serf_lan": gossip[node]}
            self._start_server(f"{self._directory}/node-{node}", own, count, gossip[0])
        self.pids = [process.pid for process in self._processes]
        until("Consul has a leader that knows all servers",
              lambda: all(len(query(port, "/v1/catalog/nodes?consistent")) == count for port in self.ports))
        leader = str(query(self.ports[0], "/v1/status/leader"))
        self.port = self.ports[min(range(count), key=lambda node: leader == f"127.0.0.1:{raft[node]}")]

    def _start_server(self, path: str, ports: dict[str, int], count: int, seed: int) -> None:
        config = {
            "server": True, "bootstrap_expect": count, "node_name": os.path.basename(path), "data_dir": path,
            "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1", "retry_join": [f"127.0.0.1:{seed}"],
            "retry_interval": "1s", "disable_update_check": True, "disable_host_node_id": True,
            "ports": ports | {"serf_wan": -1, "dns": -1, "grpc": -1},
            "limits": {"http_max_conns_per_client": MAX_CONNECTIONS},
            # This shortens the first election. Several servers keep the default, so that the load causes no election.
            "performance": {"raft_multiplier": 1 if count == 1 else 5},
        }
        with open(f"{path}.json", "w", encoding="utf-8") as file:
            json.dump(config, file)
        with open(f"{path}.log", "wb") as log:
            command = [str(consul_program()), "agent", "-config-file", f"{path}.json"]
            self._processes.append(subprocess.Popen(command, stdout=log, stderr=log, env=os.environ | OFFLINE))

    def stop(self) -> None:
        for process in self._processes:
            process.kill()
            process.wait()
        shutil.rmtree(self._directory)

    def registration(self, service: str, number: int) -> Request:
        id = f"{service}-{number}"
        return "PUT", "/v1/catalog/register", {
            "Node": "host", "Address": "10.1.0.1",
            "Service": {"Service": service, "ID": id, "Address": instance_address(number), "Port": 8000,
                        "Tags": ["v1"], "Meta": {"zone": "a"}},
            "Check": {"CheckID": f"up-{id}", "Name": "up", "Status": "passing", "ServiceID": id}}

    def deregistration(self, service: str, number: int) -> Request:
        return "PUT", "/v1/catalog/deregister", {"Node": "host", "ServiceID": f"{service}-{number}"}


def servers_for(client: str) -> Servers:
    return Consul() if client == "consul" else Etcd() if client.startswith("etcd") else ClusterKit()
