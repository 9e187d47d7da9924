"""Announces starts with a marker, and interrupts such announcements."""
import json
import socket
import subprocess
import urllib.request

from faults import kill
from local_cluster import DIRECT


def verdict(machine, marker, *flags):
    """Announces a start. Returns "complete", or the reason why the start is incomplete."""
    response = json.loads(machine.cli("service", "starting", machine.cluster.service, f"--marker={marker}", *flags))
    return "complete" if response["complete"] else response["reason"]


def interrupt(machine, marker):
    """Kills the CLI while its request is under way. Returns a function that delivers the request to the node."""
    with socket.create_server((machine.host, 0)) as listener:
        listener.settimeout(60)
        command = subprocess.Popen([machine.cluster.programs / "clusterkit", "--address",
                                    f"{machine.host}:{listener.getsockname()[1]}", "service", "starting",
                                    machine.cluster.service, f"--marker={marker}"])
        try:
            with listener.accept()[0] as connection, connection.makefile() as request:
                method, target, _ = request.readline().split()
                kill(command)
        finally:
            kill(command)
    assert method == "POST", target
    return lambda: DIRECT.open(urllib.request.Request(f"http://{machine.address}{target}", b""), timeout=60).close()
