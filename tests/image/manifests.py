"""The pods of packaging/kubernetes and the services of compose.yaml, as a container runtime gets them."""

import glob
import os
import pathlib
import re
import subprocess

import yaml

NAMESPACE = "team"


def load(name):
    with open(name, encoding="utf-8") as file:
        return yaml.safe_load(file)


def compose_nodes(profile=None):
    """Returns the services of compose.yaml that are nodes and belong to this profile."""
    return {name: one for name, one in compose_services().items()
            if "hostname" in one and one.get("profiles", [None]) == [profile]}


def secret_service(node):
    """Returns the service that fills the volume with this node's secret before the node starts."""
    directory = os.path.dirname(node["environment"]["CLUSTERKIT_CLUSTER_SECRET_FILE"])
    [volume] = [one.split(":")[0] for one in node["volumes"] if one.endswith(f":{directory}:ro")]
    [(name, service)] = [one for one in compose_services().items() if one[1]["volumes"] == [f"{volume}:/data"]]
    assert node["depends_on"][name] == {"condition": "service_completed_successfully"}
    return service


def compose_services(secured=False):
    """`secured`: only those that compose.tls.yaml adds to, merged as Compose does it."""
    services = load("compose.yaml")["services"]
    if not secured:
        return services
    merged = load("packaging/image/compose.tls.yaml")["services"]
    del merged["secrets"]  # see fill_secret_volumes
    for name, more in merged.items():
        base = services[name]
        merged[name] = base | more | {"environment": base["environment"] | more["environment"]}
        merged[name]["volumes"] = base["volumes"] + more["volumes"]
    return merged


def fill_secret_volumes(directory: pathlib.Path) -> dict[str, pathlib.Path]:
    """Runs the script of the service `secrets` once on `directory`/secrets. Returns what each node sees at /secrets."""
    services = load("packaging/image/compose.tls.yaml")["services"]
    targets = dict(volume.split(":")[:2] for volume in services.pop("secrets")["volumes"])
    mounted = {}
    for name, service in services.items():
        [volume] = service["volumes"]
        mounted[name] = directory / targets[volume.removesuffix(":/secrets:ro")].lstrip("/")
        mounted[name].mkdir(parents=True, exist_ok=True)
    subprocess.run(["packaging/image/copy-secrets", directory / "secrets", directory / "nodes"], check=True)
    return mounted


def apply_patch(document, patch):
    """A JSON patch (RFC 6902) that only adds, tests and replaces."""
    for step in patch:
        *way, last = step["path"].split("/")[1:]
        place = document
        for key in way:
            place = place[int(key) if isinstance(place, list) else key]
        if step["op"] == "test":
            assert place[last] == step["value"]
        elif last == "-":
            place.append(step["value"])
        else:
            assert step["op"] == ("replace" if last in place else "add")
            place[last] = step["value"]


class PodTemplate:
    def __init__(self, secured=False):
        self.kinds = {}
        for name in glob.glob("packaging/kubernetes/*.yaml"):
            with open(name, encoding="utf-8") as file:
                for document in yaml.safe_load_all(file):
                    self.kinds.setdefault(document["kind"], []).append(document)
        [self.set] = self.kinds["StatefulSet"]
        if secured:
            apply_patch(self.set, load("packaging/kubernetes/tls/patch.yaml"))
            apply_patch(self.set, load("packaging/kubernetes/tls/qualified-names.yaml"))
        self.pod = self.set["spec"]["template"]["spec"]
        [self.container] = self.pod["containers"]
        self.group = self.pod["securityContext"]["fsGroup"]

    def names(self):
        return [f"{self.set['metadata']['name']}-{number}" for number in range(self.set["spec"]["replicas"])]

    def host(self, name):
        """The name that the headless service gives the pod, for clients in any namespace."""
        service = self.set["spec"]["serviceName"]
        headless = [one for one in self.kinds["Service"] if one["spec"].get("clusterIP") == "None"]
        assert [one["metadata"]["name"] for one in headless] == [service]
        return f"{name}.{service}.{NAMESPACE}.svc"

    def environment(self, name):
        values = {}
        for entry in self.container["env"]:
            if "value" in entry:
                value = re.sub(r"\$\((\w+)\)", lambda found: values[found[1]], entry["value"])
            else:
                fields = {"metadata.name": name, "metadata.namespace": NAMESPACE}
                value = fields[entry["valueFrom"]["fieldRef"]["fieldPath"]]
            values[entry["name"]] = value
        return values

    def options(self, name, folders):
        """Those of `podman run`; `folders` stand for the volumes, by their names."""
        pod, container = self.pod["securityContext"], self.container["securityContext"]
        options = ["--hostname", name, "--user", f"{pod['runAsUser']}:{pod['runAsGroup']}"]
        options += ["--group-add", str(self.group)]
        for mount in self.container["volumeMounts"]:
            mode = "ro" if mount.get("readOnly") else "rw"
            options += ["--volume", f"{folders[mount['name']]}:{mount['mountPath']}:{mode}"]
        options += [f"--cap-drop={capability.lower()}" for capability in container["capabilities"]["drop"]]
        options += ["--read-only", "--read-only-tmpfs=false"] if container["readOnlyRootFilesystem"] else []
        options += [] if container["allowPrivilegeEscalation"] else ["--security-opt=no-new-privileges"]
        return options

    def pre_stop(self, data: pathlib.Path) -> list[str]:
        """Returns the hook's command for a node whose volume is at `data`."""
        command = self.container["lifecycle"]["preStop"]["exec"]["command"]
        return [word.replace("/data/", f"{data}/") for word in command]

    def probe(self, kind):
        """Port and path that the orchestrator asks."""
        question = self.container[kind]["httpGet"]
        [port] = [one["containerPort"] for one in self.container["ports"] if one["name"] == question["port"]]
        return port, question["path"]
