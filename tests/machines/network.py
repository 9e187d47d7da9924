"""Machines on one bridge. Each has its own network, host name, /etc, /var/lib and /var/log. It needs `isolate`."""
from __future__ import annotations

import json
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

from nodes import TIMEOUT, eventually

T = TypeVar("T")

SOURCE = Path("/run/source")
PATH = f"/run/build/bin:{SOURCE}/tests/machines/bin:/usr/sbin:/usr/bin:/sbin:/bin"
SHARED_FILES = ("alternatives", "group", "ld.so.cache", "passwd")
DEBIAN_HOSTS = "127.0.0.1 localhost\n127.0.1.1 {name}\n::1 localhost ip6-localhost ip6-loopback\n"


class CommandFailed(AssertionError):
    pass


class Machine:
    """A machine with the interfaces lo and eth0. It is switched on until `power_off`."""

    def __init__(self, name: str, root: Path, bridge: str) -> None:
        self.name, self.root = name, root
        for directory in "etc", "var/lib", "var/log":
            (root / directory).mkdir(parents=True)
        subprocess.run(["cp", "-a", *(f"/etc/{file}" for file in SHARED_FILES), root / "etc"], check=True)
        self.write("/etc/hosts", DEBIAN_HOSTS.format(name=name))
        self.write("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n")
        # The first process of a PID namespace takes all others with it. Bash also reaps them until then.
        boot = f"""hostname {name}
            for directory in etc var/lib var/log; do mount --bind {root}/$directory /$directory; done
            ip link set lo up; echo up; read -r"""
        self.unshare = subprocess.Popen(
            ["unshare", "--net", "--uts", "--mount", "--pid", "--fork", "--mount-proc", "bash", "-ec", boot],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, env={"PATH": PATH})
        assert self.unshare.stdout and self.unshare.stdout.readline() == b"up\n", f"{name} did not boot"
        pid = str(self.unshare.pid)
        self.enter = ["nsenter", "--target", pid, "--net", "--uts", "--mount", f"--pid=/proc/{pid}/ns/pid_for_children"]
        ip(f"link add veth{pid} up master {bridge} type veth peer name eth0 netns {pid}")
        self.run("ip link set eth0 up")

    def path(self, path: str) -> Path:
        """Returns where the test finds a file of the machine."""
        return self.root / path.lstrip("/")

    def write(self, path: str, text: str) -> None:
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.path(path).write_text(text)

    def add_address(self, address: str) -> None:
        self.run(f"ip address add {address}/64 dev eth0 nodad" if ":" in address else
                 f"ip address add {address}/24 dev eth0")

    def attempt(self, command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*self.enter, "bash", "-eo", "pipefail", "-c", command], env={"PATH": PATH, **variables},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=2 * TIMEOUT)

    def run(self, command: str, **variables: str) -> str:
        """Returns the standard output of a shell command, or raises CommandFailed."""
        done = self.attempt(command, **variables)
        if done.returncode != 0:
            raise CommandFailed(f"{self.name}: {command}: exit code {done.returncode}\n{done.stdout}{done.stderr}")
        return done.stdout

    def json(self, command: str) -> Any:
        return json.loads(self.run(command))

    def start(self, command: str, log: str, **variables: str) -> None:
        """Runs a command in the background, and appends its output to /var/log/`log`.log."""
        self.run(f"{command} >>/var/log/{log}.log 2>&1 &", **variables)

    def logs(self) -> str:
        return "".join(f"\n-- {self.name}: {log.name}\n" + "\n".join(log.read_text().splitlines()[-25:])
                       for log in sorted(self.path("/var/log").glob("*.log")))


def ip(arguments: str) -> None:
    subprocess.run(["ip", *arguments.split()], check=True, env={"PATH": PATH})


def power_off(*machines: Machine) -> None:
    """Kills all processes of the machines at the same time."""
    running = [machine.unshare for machine in machines if machine.unshare.poll() is None]
    for process in running:
        assert process.stdin and process.stdout
        process.stdin.close()
        process.stdout.close()
    for process in running:
        process.wait(TIMEOUT)


class NetworkTest(unittest.TestCase):
    """Gives each test an empty network."""

    def setUp(self) -> None:
        self.machines: list[Machine] = []
        self.directory = Path(tempfile.mkdtemp(dir="/run"))
        self.directory.chmod(0o755)
        ip("link add bridge0 up type bridge mcast_snooping 0")
        self.addCleanup(shutil.rmtree, self.directory)
        self.addCleanup(ip, "link delete bridge0")
        self.addCleanup(lambda: power_off(*self.machines))

    def machine(self, name: str, *addresses: str) -> Machine:
        self.machines.append(machine := Machine(name, self.directory / name, "bridge0"))
        for address in addresses:
            machine.add_address(address)
        return machine

    def eventually(self, what: str, condition: Callable[[], T]) -> T:
        """Waits for a true result. A command that fails counts as false. A timeout prints all machines' logs."""
        try:
            return eventually(condition, what=what, ignoring=CommandFailed, pause=0.2)
        except AssertionError as error:
            raise AssertionError(f"{error}{''.join(machine.logs() for machine in self.machines)}") from None

    def succeeds(self, machine: Machine, command: str, **variables: str) -> str:
        """Repeats a command until it succeeds, and returns its output."""
        return self.eventually(command, lambda: [machine.run(command, **variables)])[0]
