"""A node together with the key-value store of script_kv.py: embedded, behind a script hook, or in Go."""
import http.client
import signal
import sys
from pathlib import Path

from operated_cluster import BUILD, name
from cuttable_link import CuttableLink
from nodes import Node, Program, eventually, free_port

HERE = Path(__file__).resolve().parent


def ask_store(address, method, path, timeout=30, body=None):
    """Returns the status, and the body or the URL of a redirection. The status is 0 if there is no response."""
    connection = http.client.HTTPConnection(address, timeout=timeout)
    try:
        connection.request(method, path, body)
        response = connection.getresponse()
        text = response.read().decode()
        return response.status, response.getheader("Location", text)
    except (OSError, http.client.HTTPException) as error:
        return 0, repr(error)
    finally:
        connection.close()


class Machine(Node):
    """start(), stop() and kill() apply to the daemon and the store. Other methods name their part.

    `on_store_start` is called with the machine just before the store starts, and so while it has no data.
    """
    ALWAYS_FOUND = "/keys"  # A store that listens responds to this path with 200.

    def __init__(self, node, on_store_start):
        vars(self).update(vars(node))
        self.on_store_start, self.store_address = on_store_start, f"127.0.0.1:{free_port()}"
        self.settings["service.kv.address"] = self.store_address
        self.store = self.make_store()
        self.has_store = True  # Without it, start() starts only the daemon.
        self.is_in_service = self.has_served = False
        self.links = {}

    @property
    def takes_requests(self):
        """Says whether a load balancer with a health check would send requests here."""
        return self.is_in_service and self.has_served

    def enter_service(self):
        self.has_served, self.is_in_service = False, True

    def make_store(self):
        raise NotImplementedError

    def make_program(self, *command):
        return Program(self.log.with_suffix(".store.log"), list(command), **self.options)

    def add_links(self):
        """Lets the test cut what the other nodes send to this one. Call it before start()."""
        self.links["peers"] = CuttableLink(self.settings["transport.listen"])
        self.settings["transport.advertise"] = self.links["peers"].address

    def start(self):
        if self.has_store:
            self.start_store()
        self.start_daemon()

    def stop(self):
        self.is_in_service = False
        self.stop_daemon()
        self.stop_store()

    def kill(self):
        self.kill_store()
        self.kill_daemon()

    def start_daemon(self):
        Node.start(self)

    def stop_daemon(self):
        Node.stop(self)

    def kill_daemon(self):
        Node.kill(self)

    def start_store(self):
        self.has_store = True
        self.on_store_start(self)
        self.store.start()
        self.enter_service()
        self.await_store()

    def await_store(self):
        eventually(lambda: ask_store(self.store_address, "GET", self.ALWAYS_FOUND)[0] == 200, what="the store listens")

    def stop_store(self):
        self.is_in_service = False
        self.store.stop()

    def kill_store(self):
        self.is_in_service = False
        self.store.kill()

    def freeze_store(self):
        self.is_in_service = False
        self.store.process.send_signal(signal.SIGSTOP)

    def thaw_store(self):
        self.store.process.send_signal(signal.SIGCONT)
        self.enter_service()

    def keys(self):
        status, body = ask_store(self.store_address, "GET", "/keys")
        assert status == 200, f"{name(self)}: {body}"
        return set(body.split())


class EmbeddedMachine(Machine):
    """The store is the node's process. Without the store, the machine runs the plain daemon."""

    def make_store(self):
        return self

    def start(self):
        if self.has_store:
            self.on_store_start(self)
            self.enter_service()
        self.command = [BUILD / ("tests/embedded_kv" if self.has_store else "bin/clusterkitd")]
        self.start_daemon()

    def start_store(self):
        self.stop_daemon()
        self.has_store = True
        self.start()

    def stop_store(self):
        self.is_in_service = False
        self.stop_daemon()

    def kill_store(self):
        self.is_in_service = False
        self.kill_daemon()


class ScriptMachine(Machine):
    """The cluster notices a failure of the store only if it follows the service kv."""

    def make_store(self):
        sink = {"plugin": "script", "command": HERE / "script_hook.sh", "args": self.store_address, "timeout": "2m"}
        self.settings = {f"sink.kv.{key}": str(value) for key, value in sink.items()} | self.settings
        if self.settings.get("rebalance.follow"):
            check = {"check": f"http://{self.store_address}/keys", "interval": "250ms",
                     "timeout": self.settings.get("health.timeout", "1s"), "output_bytes": "1"}
            self.settings |= {f"service.kv.{key}": value for key, value in check.items()}
        return self.make_program(sys.executable, "-B", HERE / "script_kv.py", self.address, self.store_address,
                                 name(self))


class ClientMachine(Machine):
    """The store uses a client library. A supervisor may stop the two processes in either order, so `outlives_daemon`
    selects one.
    """
    outlives_daemon = False

    def point_store_at(self, daemon_address):
        raise NotImplementedError

    def add_links(self):
        """Also lets the test cut the program off from its daemon."""
        super().add_links()
        self.links["daemon"] = CuttableLink(self.address)
        self.point_store_at(self.links["daemon"].address)

    def stop(self):
        if not self.outlives_daemon:
            self.stop_store()
        super().stop()


class GoMachine(ClientMachine):
    def make_store(self):
        return self.make_program(BUILD / "tests/go_kv", self.address, self.store_address)

    def point_store_at(self, daemon_address):
        self.store.command[1] = daemon_address

    def fetch_count(self):
        return self.store.log.read_text().count(" fetching partition-")
