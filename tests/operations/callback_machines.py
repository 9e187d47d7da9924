"""A node together with the store of docs/develop/shard-service.md: as printed in Go or Python, or embedded."""
import base64
import json
import os
import subprocess
import sys

from operated_cluster import BUILD, name
from copy_relay import CopyRelay
from nodes import eventually
from store_machines import HERE, ClientMachine, EmbeddedMachine, Machine, ask_store

SOURCE = HERE.parents[1]


class CallbackMachine(Machine):
    """The service's address is that of `relay`. The machine declares it, or registers it if the cluster follows it."""
    ALWAYS_FOUND = "/partitions/partition-0"

    def __init__(self, node, on_store_start):
        super().__init__(node, on_store_start)
        self.relay = self.links["copies"] = CopyRelay(self.store_address, self.data.with_name("copy-ms"))
        self.settings["service.kv.address"] = self.relay.address
        if self.settings.get("rebalance.follow"):
            del self.settings["service.kv.address"]

    @staticmethod
    def install(directory):
        """Puts what the machines need into the cluster's directory."""

    def parse_values(self, body):
        raise NotImplementedError

    def entry(self, key, epoch):
        """Returns the body with which a primary would replicate a write."""
        raise NotImplementedError

    def start_daemon(self):
        super().start_daemon()
        if "service.kv.address" not in self.settings:
            instance = json.dumps({"address": "127.0.0.1", "port": self.relay.server_port})
            path = f"/v1/services/kv/{name(self)}"
            eventually(lambda: ask_store(self.address, "PUT", path, body=instance)[0] == 200, what=f"PUT {path}")

    def values(self, partition):
        status, body = ask_store(self.store_address, "GET", f"/partitions/{partition}")
        assert status == 200, f"{name(self)}: {body}"
        return self.parse_values(body)


class PageMachine(CallbackMachine, ClientMachine):
    def make_page_program(self, *command):
        program = self.make_program(*command, self.store_address)
        program.options["env"] = os.environ | {"CLUSTERKIT_ADDRESS": self.address,
                                               "PYTHONPATH": str(SOURCE / "clients/python/src")}
        return program

    @staticmethod
    def install(directory):
        subprocess.run([SOURCE / "tests/docs/code_blocks", SOURCE / "docs/develop/shard-service.md", directory],
                       check=True)

    def point_store_at(self, daemon_address):
        self.store.options["env"]["CLUSTERKIT_ADDRESS"] = daemon_address


class PageGoMachine(PageMachine):
    @staticmethod
    def install(directory):
        PageMachine.install(directory)
        build = [SOURCE / "tests/clients/go/go", BUILD, "build", "-o", directory / "store"]
        subprocess.run([*build, directory / "main.go", directory / "store.go"], cwd=SOURCE / "clients/go", check=True)

    def make_store(self):
        return self.make_page_program("./store")

    def parse_values(self, body):
        return {key: base64.b64decode(entry["Value"]).decode() for key, entry in (json.loads(body) or {}).items()}

    def entry(self, key, epoch):
        return json.dumps({key: {"Value": "", "Epoch": epoch}})


class PagePythonMachine(PageMachine):
    def make_store(self):
        return self.make_page_program(sys.executable, "-B", "main.py")

    def parse_values(self, body):
        return {key: bytes.fromhex(value).decode() for key, (_, _, value) in json.loads(body).items()}

    def entry(self, key, epoch):
        return json.dumps({key: [epoch, 0, ""]})


class EmbeddedCallbackMachine(CallbackMachine, EmbeddedMachine):
    def make_store(self):
        self.options["env"] = os.environ | {"CALLBACK_STORE_ADDRESS": self.store_address}
        return self

    def start(self):
        super().start()
        if self.has_store:
            self.await_store()

    def parse_values(self, body):
        return {key: value for key, _, _, value in map(str.split, body.splitlines())}

    def entry(self, key, epoch):
        return f"{key} {epoch} 0 -"
