"""nginx finds the address of a service for each request."""

import unittest

from cluster import Cluster, ask, eventually, free_ports

CONFIG = """
pid {folder}/nginx.pid;
error_log {folder}/nginx-error.log;
daemon off;
events {{}}
http {{
  access_log off;
  client_body_temp_path {folder}/body;
  proxy_temp_path {folder}/proxy;
  fastcgi_temp_path {folder}/fastcgi;
  uwsgi_temp_path {folder}/uwsgi;
  scgi_temp_path {folder}/scgi;
  resolver 127.0.0.1:{one} 127.0.0.1:{two} valid=1s ipv6=off;
  server {{
    listen 127.0.0.1:{port};
    set $backend api.service.consul;
    location / {{ proxy_pass http://$backend:{api}; }}
  }}
}}
"""


class Nginx(unittest.TestCase):
    def test_reaches_a_service_by_its_name(self):
        cluster = Cluster()
        self.addCleanup(cluster.close)
        [port] = free_ports(1)
        cluster.register("api", "api", cluster.http[1], Address="127.0.0.1")
        dns = cluster.dns
        config = CONFIG.format(folder=cluster.folder, port=port, one=dns[2], two=dns[3], api=cluster.http[1])
        log = f"{cluster.folder}/nginx-error.log"
        cluster.run("nginx", "nginx", "-c", cluster.write("nginx.conf", config), "-e", log)

        def answers():
            return ask(f"http://127.0.0.1:{port}/v1/status")["node"]["id"] == "node-1"

        eventually(answers, what="an answer through nginx")
        cluster.lead(3)
        cluster.kill(3)
        eventually(answers, what="an answer after a name server has died")


if __name__ == "__main__":
    unittest.main()
