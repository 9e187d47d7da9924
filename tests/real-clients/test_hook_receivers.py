"""The sections in the READMEs of examples/hooks and examples/sink-postgres deliver to the real programs."""

import glob
import http.server
import json
import os
import re
import shutil
import subprocess
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import BUILD, Cluster, ask, eventually, free_ports

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"
NGINX = """
pid {folder}/nginx.pid;
error_log {folder}/nginx-error.log notice;
daemon off;
events {{}}
http {{
  access_log off;
  {temporary}
  include {folder}/web.conf;
  server {{ listen 127.0.0.1:{port}; location / {{ proxy_pass http://web; }} }}
}}
"""


def section(example, name, replacements):
    """Returns the settings of a section in the example's README."""
    text = re.search(rf"\[sink\.{name}\]\n(.*?)```", (EXAMPLES / example / "README.md").read_text(), re.S)[1]
    for old, new in {"command = ": f"command = {EXAMPLES / example}/", **replacements}.items():
        text = text.replace(old, str(new))
    assert ".example" not in text and "/etc/" not in text, text
    return dict(f"sink.{name}.{line}".split(" = ", 1) for line in text.splitlines())


class Chat(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.messages.append((self.path, "tinyproxy" in self.headers.get("Via", ""), body["text"]))
        self.send_response_only(200)
        self.end_headers()


class HookReceivers(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(prefix="clusterkit-receivers-"))
        self.addCleanup(shutil.rmtree, self.folder)
        [self.port] = free_ports(1)

    def start(self, size, settings):
        self.cluster = Cluster(size, settings)
        self.addCleanup(self.cluster.close)
        eventually(lambda: len(self.ask("status")["voters"]) == size, what="all nodes vote")
        self.cluster.lead(1)
        return self.cluster

    def ask(self, path, *request):
        return ask(f"http://127.0.0.1:{self.cluster.http[1]}/v1/{path}", *request)

    def test_alertmanager_has_an_alert_while_a_node_is_down(self):
        address = f"127.0.0.1:{self.port}"
        cluster = self.start(3, section("hooks", "alerts", {"alertmanager.example:9093": address}))
        config = cluster.write("alertmanager.yml", "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n")
        cluster.run("alertmanager", "prometheus-alertmanager", f"--config.file={config}", "--cluster.listen-address=",
                    f"--storage.path={self.folder}", f"--web.listen-address={address}")

        def alerts():
            return [alert["labels"] for alert in ask(f"http://{address}/api/v2/alerts")]

        cluster.kill(3)
        eventually(lambda: alerts() == [{"alertname": "ClusterKitNodeFailed", "node": "node-3"}], what="the alert")
        [alert] = ask(f"http://{address}/api/v2/alerts")
        self.assertLessEqual(alert["startsAt"], alert["updatedAt"])
        cluster.start(3)
        eventually(lambda: alerts() == [], what="the end of the alert")

    def test_a_chat_hears_of_a_failed_node_and_a_lost_quorum_through_a_proxy(self):
        chat = http.server.HTTPServer(("127.0.0.1", 0), Chat)
        chat.messages = []
        threading.Thread(target=chat.serve_forever, daemon=True).start()
        self.addCleanup(chat.server_close)
        self.addCleanup(chat.shutdown)
        (self.folder / "chat.url").write_text(f"http://127.0.0.1:{chat.server_port}/token\n")
        places = {"/etc/clusterkit": self.folder, "proxy.example:3128": f"127.0.0.1:{self.port}"}
        cluster = self.start(3, section("hooks", "chat", places))
        cluster.run("proxy", "tinyproxy", "-d", "-c", cluster.write("proxy", f"Listen 127.0.0.1\nPort {self.port}\n"))
        for action, node, text in [(cluster.kill, 3, "node_leave: node-3"), (cluster.kill, 2, "quorum_lost: node-1"),
                                   (cluster.start, 2, "quorum_regained: node-1")]:
            chat.messages.clear()
            action(node)
            eventually(lambda: ("/token", True, text) in chat.messages, what=text)

    def test_nginx_gets_a_first_upstream_and_one_reload_for_a_burst(self):
        config, log, upstream = (self.folder / name for name in ("nginx.conf", "nginx-error.log", "web.conf"))
        kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        temporary = " ".join(f"{kind}_temp_path {self.folder}/{kind};" for kind in kinds)
        config.write_text(NGINX.format(folder=self.folder, port=self.port, temporary=temporary))
        places = {"/etc/nginx/conf.d": self.folder, "nginx, -s": f"nginx, -c, {config}, -e, {log}, -s"}
        cluster = self.start(1, section("hooks", "nginx", places))
        eventually(upstream.exists, what="the first run")
        cluster.run("nginx", "nginx", "-c", config, "-e", log)

        def reloads():
            return log.read_text().count(": reconfiguring")

        eventually(lambda: reloads() == 1, what="the first reload")
        with ThreadPoolExecutor(20) as pool:
            list(pool.map(lambda number: cluster.register("web", f"web-{number}", cluster.http[1]), range(20)))
        eventually(lambda: ask(f"http://127.0.0.1:{self.port}/v1/status"), what="a response through nginx")
        eventually(lambda: self.ask("sinks/nginx")["lag"] == 0, what="all events are handled")
        self.assertEqual((upstream.read_text().count("server"), reloads()), (20, 2))

        accepted = upstream.read_text()
        command = [EXAMPLES / "hooks/nginx-upstream.sh", "other", upstream, "false"]
        environment = {**os.environ, "CLUSTERKIT_LOCAL_ADDRESS": f"127.0.0.1:{cluster.http[1]}"}
        refused = subprocess.run(command, env=environment)
        self.assertEqual((refused.returncode, upstream.read_text()), (1, accepted))

    def test_a_recipe_is_accepted_from_a_read_only_config_map(self):
        volume = self.folder / "hooks"
        shutil.copytree(EXAMPLES / "hooks", volume / "..data")
        (volume / "chat.sh").symlink_to("..data/chat.sh")
        volume.chmod(0o2777)
        (self.folder / "node.ini").write_text(f"[node]\nid = n\n[http]\nlisten = 127.0.0.1:{self.port}\n"
                                              "[sink.s]\nplugin = script\ncommand = hooks/chat.sh\n")
        check = 'mount --bind -o "$1" hooks hooks && "$0" --config node.ini --check-config'
        for mode, code in ("rw", 2), ("ro", 0):
            done = subprocess.run(["unshare", "--mount", "sh", "-c", check, f"{BUILD}/bin/clusterkitd", mode],
                                  cwd=self.folder, capture_output=True, text=True)
            self.assertEqual(done.returncode, code, done.stderr)

    def start_postgres(self):
        user = {}
        if os.getuid() == 0:  # PostgreSQL refuses to run as root
            shutil.chown(self.folder, "postgres", "postgres")
            user = {"user": "postgres", "group": "postgres", "extra_groups": []}
        programs = sorted(glob.glob("/usr/lib/postgresql/*/bin"))[-1]
        subprocess.run([f"{programs}/initdb", "-D", "data", "-U", "clusterkit", "-E", "UTF8", "--no-sync",
                        "--auth-local=trust", "--auth-host=scram-sha-256", "--pwfile=postgres.password"],
                       cwd=self.folder, check=True, capture_output=True, **user)
        server = self.cluster.run("postgres", f"{programs}/postgres", "-D", "data", "-h", "127.0.0.1", "-p",
                                  str(self.port), "-k", self.folder, cwd=self.folder, **user)
        eventually(lambda: self.sql("select 1"), what="PostgreSQL runs")
        return server

    def sql(self, statement):
        command = ["psql", "-h", self.folder, "-p", str(self.port), "-U", "clusterkit", "-Atc", statement, "postgres"]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.split()

    def test_postgres_gets_every_event_once_across_its_outages(self):
        (self.folder / "postgres.password").write_text("made-up\n")
        places = {"/etc/clusterkit": self.folder, "db.example": f"127.0.0.1 port={self.port}"}
        settings = section("sink-postgres", "history", places)
        plugins = f"{BUILD}/tests/examples"
        self.start(1, {**settings, "plugins.path": plugins, "events.retain": "100", "sink.history.max_backoff": "1s"})
        keys = [f"k{number}" for number in range(300)]
        for key in [*keys[:200], "forbidden", *keys[200:]]:
            self.ask(f"kv/{key}", "PUT", 1)
        server = self.start_postgres()
        table = re.search("create table.*;", (EXAMPLES / "sink-postgres/README.md").read_text())[0]
        self.sql(table + "alter table clusterkit_events add check (event->>'key' <> 'forbidden')")
        stored = "select event->>'key' from clusterkit_events order by event->'seq'"
        eventually(lambda: self.sql(stored) == keys, what="the events of the outage")
        letters = self.ask("sinks/history/dead-letters")["letters"]
        self.assertEqual([letter["event"]["key"] for letter in letters], ["forbidden"])

        self.sql("select pg_terminate_backend(pid) from pg_stat_activity where client_addr is not null")
        server.stop()
        self.ask(f"sinks/history/replay?since={self.ask('sinks/history')['newest'] - 10}", "POST")
        self.ask("kv/last", "PUT", 1)
        server.start()
        eventually(lambda: self.sql(stored) == [*keys, "last"], what="the event after the restart")

        kit = subprocess.run([f"{BUILD}/bin/clusterkit", "check-plugin", f"{plugins}/sink-postgres.so", "--set",
                              f"conninfo={settings['sink.history.conninfo']}", "--set", "password=made-up"],
                             capture_output=True, text=True)
        self.assertEqual(kit.returncode, 0, kit.stdout + kit.stderr)
        self.cluster.kill(1)  # PostgreSQL waits for its clients before it stops


if __name__ == "__main__":
    unittest.main()
