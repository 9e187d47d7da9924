"""Runs `clusterkit check-plugin` of the build in CLUSTERKIT_BUILD on the plugins of faulty/."""
import json
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

BUILD = Path(os.environ["CLUSTERKIT_BUILD"])
COMMAND = [str(BUILD / "bin/clusterkit"), "check-plugin"]


def of_tree(name: str) -> str:
    return str(BUILD / "lib/clusterkit/plugins" / f"{name}.so")


def run(*arguments: str, **environment: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([*COMMAND, *arguments], env=os.environ | environment, capture_output=True, text=True,
                          check=False)


def rules_of(output: str) -> dict[str, dict]:
    return {rule["name"]: rule for component in json.loads(output)["components"] for rule in component["rules"]}


@dataclass(frozen=True)
class Wrapper:
    """A file of faulty/ around a plugin of the tree."""
    name: str
    base: str
    options: tuple[str, ...] = ()

    @property
    def file(self) -> str:
        return str(BUILD / "tests/cli/kit" / f"{self.name}.so")

    def environment(self, fault: str) -> dict[str, str]:
        return {"KIT_BASE": of_tree(self.base), "KIT_FAULT": fault}

    def run(self, fault: str, *arguments: str) -> subprocess.CompletedProcess[str]:
        return run(self.file, *self.options, *arguments, **self.environment(fault))


ANY = Wrapper("any", "store-memory")
MEMORY = Wrapper("store-simulated", "store-memory")
SQLITE = Wrapper("store", "store-sqlite")
INPROC = Wrapper("transport", "transport-inproc", ("--set", "max_message=1MiB", "--set", "queue=4MiB"))
RAFT = Wrapper("consensus", "consensus-raft")
SIMPLE_SINK = Wrapper("sink-simple", "hooks-webhook", ("--set", "url={url}"))
SINK = Wrapper("sink", "hooks-webhook", ("--set", "url={url}"))
