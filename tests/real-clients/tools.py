"""Programs that Debian does not have. A variable names each; without it, the tests that need it are skipped."""

import json
import os
import subprocess
import unittest

from cluster import ask, eventually, free_ports

CONSUL, VAULT, TOFU, TRAEFIK = (f"{name}_PROGRAM" for name in ("CONSUL", "VAULT", "TOFU", "TRAEFIK"))


def needs(variable):
    return unittest.skipUnless(os.environ.get(variable), f"install micromamba, or set {variable}")


def environment(cluster, **more):
    """No update checks and no reports; no tokens, addresses or files of the user."""
    silent = {"CHECKPOINT_DISABLE": "1", "OPTOUT_LICENSE_REPORTING": "true"}
    return {"PATH": os.environ["PATH"], "HOME": cluster.folder, **silent, **more}


def start(cluster, name, variable, *arguments, **variables):
    """It ends with the cluster."""
    options = {"env": environment(cluster, **variables), "cwd": cluster.folder}
    return cluster.run(name, os.environ[variable], *arguments, **options)


def run(cluster, variable, *arguments, code=0, **variables):
    """What it has printed, when it has ended with this exit code."""
    done = subprocess.run([os.environ[variable], *arguments], env=environment(cluster, **variables), cwd=cluster.folder,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
    assert done.returncode == code, f"{arguments} ended with {done.returncode}: {done.stdout[-2000:]}"
    return done.stdout


def start_traefik(cluster, address, providers):
    """Traefik ignores its flags if it finds a configuration file, as in /etc/traefik. So it gets a file of its own."""
    settings = {
        "global": {"checkNewVersion": False, "sendAnonymousUsage": False},
        "entryPoints": {"web": {"address": address}},
        "providers": {"providersThrottleDuration": "100ms", **providers},
    }
    start(cluster, "traefik", TRAEFIK, "--configFile=" + str(cluster.write("traefik.yaml", json.dumps(settings))))


def start_consul(cluster, name):
    """A real server on loopback. Returns its HTTP port."""
    http, lan, wan, server = free_ports(4)
    settings = {
        "node_name": name,
        "bind_addr": "127.0.0.1",
        "ports": {"http": http, "serf_lan": lan, "serf_wan": wan, "server": server, "dns": -1, "grpc": -1},
        "disable_update_check": True,
        "disable_anonymous_signature": True,
        "check_update_interval": "0s",
        "connect": {"enabled": False},
        "log_level": "warn",
    }
    config = cluster.write("consul.json", json.dumps(settings))
    start(cluster, "consul", CONSUL, "agent", "-dev", "-config-file", config)
    nodes = f"http://127.0.0.1:{http}/v1/catalog/nodes"
    eventually(lambda: ask(nodes)[0]["TaggedAddresses"], 60, "Consul has registered itself")
    return http
