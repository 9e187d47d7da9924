"""The image, run as packaging/kubernetes and compose.yaml say: image_test.py IMAGE FOLDER."""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from client import ask
from containers import HERE, Containers
from manifests import PodTemplate, compose_nodes, compose_services, fill_secret_volumes, secret_service
from nodes import eventually

IMAGE, FOLDER = sys.argv[1:]


def answers(address, path):
    try:
        return ask(address, "GET", path).status == 200
    except OSError:
        return False


class Image(unittest.TestCase):
    def setUp(self):
        self.containers = Containers(IMAGE, FOLDER)
        self.addCleanup(self.containers.remove_all)

    def eventually(self, what, condition):
        try:
            return eventually(condition, what=what)
        except AssertionError as error:
            self.fail(f"{error}\n{self.containers.logs()}")

    def expect_value_everywhere(self, addresses):
        self.assertEqual(ask(addresses[0], "PUT", "/v1/kv/greeting", body=b"hello").status, 200)
        for address in addresses:
            self.assertEqual(ask(address, "GET", "/v1/kv/greeting").text(), "hello")

    def make_secrets(self, holders, group, mode):
        """Returns a folder with the folder `secrets`, made by the command in the image."""
        directory = tempfile.mkdtemp(dir=FOLDER)
        script = f"cd /mnt && clusterkit new certificates secrets {' '.join(holders)}"
        script += " && clusterkit new secret secrets/cluster.secret"
        self.containers.call("run", "--rm", *HERE, "--user=0", f"--volume={directory}:/mnt", IMAGE, "sh", "-c", script)
        os.chmod(f"{directory}/secrets", 0o755)
        for file in pathlib.Path(directory, "secrets").iterdir():
            os.chown(file, 0, group)
            file.chmod(mode)
        return directory

    def close_access(self, name):
        def succeeds(*words):
            return self.containers.succeeds(name, "entrypoint", "clusterkit", *words)

        operator = ("--token-file", "/data/operator.token")
        self.eventually("there is a token", lambda: succeeds("token", "new", "root", "admin=write", "--replace"))
        self.eventually("access is closed", lambda: succeeds(*operator, "access", "close"))
        self.assertFalse(succeeds("nodes"))
        self.assertTrue(succeeds(*operator, "nodes"))


class Pods(Image):
    """Each has an address of its own on the loopback, where a pod would listen on all of its addresses."""

    def setUp(self):
        super().setUp()
        self.template = PodTemplate()
        self.names = self.template.names()
        self.addresses = {}
        self.volumes = tempfile.mkdtemp(dir=FOLDER)
        [volume] = self.template.pod["volumes"]
        holders = [f"{name}={self.template.host(name)}" for name in self.names]
        self.secrets = self.make_secrets(holders, self.template.group, volume["secret"]["defaultMode"]) + "/secrets"

    def start(self, name, address):
        data = f"{self.volumes}/data-{name}"
        if not os.path.exists(data):  # as the orchestrator prepares a volume for fsGroup
            os.mkdir(data)
            os.chown(data, 0, self.template.group)
            os.chmod(data, 0o2775)
        port, _ = self.template.probe("readinessProbe")
        self.addresses[name] = f"{address}:{port}"
        environment = {**self.template.environment(name), "CLUSTERKIT_HTTP_LISTEN": self.addresses[name]}
        host = self.template.host(name)
        options = self.template.options(name, {"data": data, "secrets": self.secrets})
        self.containers.start(name, host, address, environment, options)

    def expect_ready(self):
        for kind in ("startupProbe", "livenessProbe", "readinessProbe"):
            _, path = self.template.probe(kind)
            for name, address in self.addresses.items():
                self.eventually(f"the {kind} of {name} succeeds", lambda: answers(address, path))

    def place_of(self, name):
        """Its member id, and the partitions that it owns a copy of."""
        status = ask(self.addresses[name], "GET", "/v1/status").json()
        owned = ask(self.addresses[name], "GET", f"/v1/nodes/{name}/partitions").json()
        return status["node"]["member"], sorted(partition["id"] for partition in owned["partitions"])

    def has_all_copies(self):
        partitions = ask(self.addresses[self.names[0]], "GET", "/partitions").json()["partitions"]
        return all(len(one["replica_nodes"]) == 2 and one["state"] == "active" for one in partitions)

    def test_pass_their_probes_with_tls_and_closed_access(self):
        self.template = PodTemplate(secured=True)
        for number, name in enumerate(self.names, 1):
            self.start(name, f"127.0.5.{number}")
        self.expect_ready()
        self.close_access(self.names[0])
        self.expect_ready()
        self.assertFalse(answers(self.addresses[self.names[0]], "/nodes"))

    def test_keep_their_place_when_their_addresses_change(self):
        for number, name in enumerate(self.names, 1):
            self.start(name, f"127.0.1.{number}")
        self.expect_ready()
        self.eventually("all partitions have three owners", self.has_all_copies)
        self.expect_value_everywhere(list(self.addresses.values()))
        places = {name: self.place_of(name) for name in self.names}

        self.containers.stop(self.names[0])
        self.start(self.names[0], "127.0.2.1")
        self.expect_ready()
        self.assertEqual({name: self.place_of(name) for name in self.names}, places)

        for name in self.names:
            self.containers.stop(name)
        for number, name in enumerate(self.names, 1):
            self.start(name, f"127.0.3.{number}")
        self.expect_ready()
        self.assertEqual({name: self.place_of(name) for name in self.names}, places)
        self.assertEqual(ask(self.addresses[self.names[0]], "GET", "/v1/kv/greeting").text(), "hello")


class ComposeFile(Image):
    def setUp(self):
        super().setUp()
        self.services = compose_services()

    def test_builds_each_image_once(self):
        built = [one["image"] for one in self.services.values() if "build" in one]
        self.assertEqual(sorted(built), ["clusterkit", "clusterkit-etcd"])

    def test_starts_healthy_nodes_with_tls_and_closed_access(self):
        services = compose_services(secured=True)
        volumes = fill_secret_volumes(pathlib.Path(self.make_secrets(services, 0, 0o600)))
        subprocess.run(["chgrp", "--recursive", "10001", *volumes.values()], check=True)
        self.start(services, lambda service: [f"--volume={volumes[service['hostname']]}:/secrets:ro"])
        self.expect_healthy(services)
        self.close_access("node-1")
        self.expect_healthy(services)

    def test_starts_three_nodes_that_are_one_cluster(self):
        self.expect_one_cluster(compose_nodes())

    def test_starts_three_nodes_on_etcd_in_its_profile(self):
        """Debian's etcd stands in for the image of etcd, with the same flags."""
        flags = [*self.services.pop("etcd")["command"][1:], f"--data-dir={FOLDER}/etcd"]
        etcd = subprocess.Popen(["scripts/etcd", "etcd", *flags], stderr=subprocess.DEVNULL)
        self.addCleanup(etcd.wait)
        self.addCleanup(etcd.kill)
        self.containers.image = f"{IMAGE}-etcd"
        self.containers.addresses["etcd"] = "127.0.0.1"
        self.expect_one_cluster(compose_nodes("etcd"))
        self.assertEqual(ask("127.0.4.1:8080", "GET", "/v1/status").json()["engine"]["name"], "etcd")

    def start(self, services, options_of=lambda _: []):
        addresses = []
        for number, (name, service) in enumerate(services.items(), 1):
            addresses.append(f"127.0.4.{number}:8080")
            environment = {**service["environment"], "CLUSTERKIT_HTTP_LISTEN": addresses[-1]}
            options = ["--hostname", service["hostname"], *options_of(service)]
            self.containers.start(name, service["hostname"], f"127.0.4.{number}", environment, options)
        return addresses

    def expect_healthy(self, services):
        for name, service in services.items():
            test = service["healthcheck"]["test"]
            self.assertEqual(test[0], "CMD")
            self.eventually(f"{name} is healthy", lambda: self.containers.succeeds(name, *test[1:]))
            self.containers.call("healthcheck", "run", name)  # that of the image

    def expect_one_cluster(self, services):
        [node, *_] = services.values()
        volume = os.path.basename(tempfile.mkdtemp(dir=FOLDER))
        self.containers.call("run", "--rm", *HERE, f"--volume={volume}:/data", self.containers.image,
                             *secret_service(node)["command"])
        addresses = self.start(services, lambda _: [f"--volume={volume}:/cluster:ro"])
        self.expect_healthy(services)
        self.assertEqual(len(ask(addresses[0], "GET", "/nodes").json()["nodes"]), 3)
        self.expect_value_everywhere(addresses)


class Programs(Image):
    def test_have_all_their_libraries(self):
        private = "/usr/local/lib/clusterkit"
        programs = f"/usr/local/bin/clusterkit /usr/local/bin/clusterkitd {private}/clusterkit-sink"
        # A plugin uses the C++ runtime that its program has loaded.
        listing = f"ldd {programs}; LD_LIBRARY_PATH={private}/bundled ldd {private}/plugins/*"
        libraries = self.containers.call("run", "--rm", *HERE, IMAGE, "sh", "-c", listing)
        self.assertNotIn("not found", libraries)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], verbosity=2)
