"""The image's scripts in pods with their own networks, without an image. tests/machines/isolate runs this."""

import shutil
import unittest

from manifests import PodTemplate
from network import PATH, SOURCE, NetworkTest

IMAGE_PATH = f"{SOURCE}/packaging/image:{PATH}"
SECRET = "/etc/cluster.secret"
KUBELET_HOSTS = "# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n"


class PodNetwork(NetworkTest):
    def test_listens_on_ipv6_only_if_the_primary_address_is_ipv6(self):
        cases = [  # Each has the pod's addresses, those that /etc/hosts lists, and the wildcard.
            (["10.0.0.1"], ["10.0.0.1"], "0.0.0.0"),
            (["10.0.0.2", "fd00::2"], ["10.0.0.2", "fd00::2"], "0.0.0.0"),
            (["10.0.0.3", "fd00::3"], ["fd00::3", "10.0.0.3"], "[::]"),
            (["169.254.172.4", "fd00::4"], ["fd00::4"], "[::]"),
            (["10.0.0.5", "fd00::5"], ["127.0.1.1"], "0.0.0.0"),
            (["fd00::6"], ["127.0.1.1"], "[::]"),
            (["10.0.0.7", "fd00::7"], ["127.0.1.1", "fd00::7"], "0.0.0.0"),
            ([], [], "0.0.0.0"),
        ]
        for number, (addresses, listed, wildcard) in enumerate(cases):
            with self.subTest(addresses=addresses, listed=listed):
                pod = self.machine(f"pod-{number}", *addresses)
                lines = "".join(f"{address}\t{pod.name}.example\t{pod.name}\n" for address in listed)
                pod.write("/etc/hosts", KUBELET_HOSTS + lines)
                listen = pod.run("entrypoint printenv CLUSTERKIT_HTTP_LISTEN", PATH=IMAGE_PATH)
                self.assertEqual(listen, f"{wildcard}:8080\n")

    def test_listens_only_on_ipv4_if_it_advertises_an_ipv4_address(self):
        pod = self.machine("pod", "10.0.0.1", "fd00::1")
        pod.write("/etc/hosts", KUBELET_HOSTS + "fd00::1\tpod\n")
        for host, wildcard in ("10.0.0.1", "0.0.0.0"), ("10.example", "[::]"):
            listen = pod.run("entrypoint printenv CLUSTERKIT_HTTP_LISTEN", PATH=IMAGE_PATH,
                             CLUSTERKIT_HTTP_ADVERTISE=f"{host}:8080")
            self.assertEqual(listen, f"{wildcard}:8080\n")

    def test_the_pods_of_the_manifest_form_a_cluster_with_only_ipv6(self):
        template = PodTemplate()
        addresses = {name: f"fd00::{number}" for number, name in enumerate(template.names(), 1)}
        # The hosts file also does the work of the cluster's DNS.
        hosts = "".join(f"{address}\t{template.host(name)}\t{name}\n" for name, address in addresses.items())
        pods = [self.machine(name, address) for name, address in addresses.items()]
        variables = {name: {**template.environment(name), "PATH": IMAGE_PATH, "DATA_DIR": "/var/lib/data",
                            "CLUSTER_SECRET_FILE": SECRET} for name in addresses}
        pods[0].run(f"clusterkit new secret {SECRET}")
        for pod in pods[1:]:
            shutil.copy(pods[0].path(SECRET), pod.path(SECRET))
        for pod in pods:
            pod.write("/etc/hosts", KUBELET_HOSTS + hosts)
            pod.start("entrypoint", "node", **variables[pod.name])
        kubelet = self.machine("kubelet", "fd00::100")
        for pod in pods:
            for kind in "startupProbe", "livenessProbe", "readinessProbe":
                port, path = template.probe(kind)
                self.succeeds(kubelet, f"curl --fail 'http://[{addresses[pod.name]}]:{port}{path}'")
            self.succeeds(pod, "entrypoint clusterkit-probe /readyz", **variables[pod.name])
        for pod in pods:
            self.succeeds(pod, f"entrypoint clusterkit kv put {pod.name} here", **variables[pod.name])
        self.succeeds(pods[0], "entrypoint clusterkit can-stop", **variables[pods[0].name])

        # The guide's command gives other pods more than discovery.
        write = f"curl --fail --request PUT --data 1 'http://[{addresses[pods[1].name]}]:8080/v1/kv/outside'"
        self.assertIn("401", kubelet.attempt(write).stderr)
        self.succeeds(pods[0], "clusterkit access open")
        self.succeeds(kubelet, write)


if __name__ == "__main__":
    unittest.main()
