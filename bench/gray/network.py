"""A network namespace for the benchmark, in which packets can be dropped without any effect on the machine."""

import contextlib
import ctypes
import os
import shutil
import subprocess
from collections.abc import Iterator

CLONE_NEWNET = 0x40000000


def enter_namespace(purpose: str, packages: dict[str, str]) -> None:
    """Moves this process into a new network namespace. Call it before the first thread starts.

    `packages` names the package of each further program that the purpose needs.
    """
    for program, package in ({"ip": "iproute2"} | packages).items():
        if not shutil.which(program):
            raise SystemExit(f"{purpose} needs the program {program}: install {package}")
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise SystemExit(f"{purpose} needs root for a network namespace: {os.strerror(ctypes.get_errno())}")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


@contextlib.contextmanager
def packet_loss(ports: list[int], percent: int) -> Iterator[None]:
    """Drops packets to and from these TCP ports on arrival, so the sender is not told. Needs enter_namespace()."""
    listed = ", ".join(map(str, ports))
    rules = [f"tcp {end} {{ {listed} }} numgen random mod 100 < {percent} drop" for end in ("dport", "sport")]
    table = ["table inet loss {", "chain input {", "type filter hook input priority 0;", *rules, "}", "}", ""]
    subprocess.run(["nft", "-f", "-"], input="\n".join(table), text=True, check=True)
    try:
        yield
    finally:
        subprocess.run(["nft", "delete", "table", "inet", "loss"], check=True)
