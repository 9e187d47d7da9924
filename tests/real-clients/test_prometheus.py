"""Prometheus finds services by http_sd_configs. By consul_sd_configs, which Debian's is built without, VictoriaMetrics
does, and the Prometheus that PROMETHEUS_WITH_CONSUL names."""

import os
import unittest

from cluster import Cluster, ask, eventually, free_ports

CONFIG = """
global: {{scrape_interval: 1s, scrape_timeout: 1s}}
scrape_configs:
  - job_name: app
    {discovery}
    relabel_configs:
      - {{source_labels: [__meta_clusterkit_status, __meta_consul_health], regex: ";?passing;?", action: keep}}
"""
BY_HTTP = 'http_sd_configs: [{{url: "http://127.0.0.1:{http}/v1/prometheus-targets", refresh_interval: 1s}}]'
BY_CONSUL = 'consul_sd_configs: [{{server: "127.0.0.1:{consul}", services: [app]}}]'
PROMETHEUS = ["--config.file={config}", "--storage.tsdb.path={data}", "--web.listen-address={listen}"]
VICTORIA_METRICS = [
    "-promscrape.config={config}",
    "-storageDataPath={data}",
    "-httpListenAddr={listen}",
    "-promscrape.consulSDCheckInterval=1s",
]


class Targets(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster()
        self.addCleanup(self.cluster.close)

    def start(self, program, options, discovery):
        [port] = free_ports(1)
        self.server = f"127.0.0.1:{port}"
        discovery = discovery.format(http=self.cluster.http[1], consul=self.cluster.consul[1])
        config = self.cluster.write("prometheus.yml", CONFIG.format(discovery=discovery))
        values = {"config": config, "data": f"{self.cluster.folder}/metrics", "listen": self.server}
        self.cluster.run("metrics", program, *(option.format(**values) for option in options))

    def targets(self):
        """Addresses of those that the discovery calls passing, and whether each could be scraped."""
        found = ask(f"http://{self.server}/api/v1/targets?state=active")["data"]["activeTargets"]
        return {one["discoveredLabels"]["__address__"]: one["health"] for one in found}

    def follows(self):
        node = {number: f"127.0.0.1:{port}" for number, port in self.cluster.http.items()}

        def expect(numbers, what):
            eventually(lambda: self.targets() == {node[number]: "up" for number in numbers}, 40, what)

        for number in node:
            self.cluster.register("app", f"app-{number}", self.cluster.http[number], number)
        expect({1, 2, 3}, "an instance on every node")
        self.cluster.deregister("app-2", 2)
        expect({1, 3}, "one has gone")
        self.cluster.lead(3)
        self.cluster.kill(3)
        expect({1}, "a node was killed")
        self.cluster.register("app", "app-2", self.cluster.http[2], 2)
        expect({1, 2}, "a new one after that")

    def test_prometheus_by_our_api(self):
        self.start("prometheus", PROMETHEUS, BY_HTTP)
        self.follows()

    def test_victoria_metrics_by_consul(self):
        self.start("victoria-metrics", VICTORIA_METRICS, BY_CONSUL)
        self.follows()

    @unittest.skipUnless(os.environ.get("PROMETHEUS_WITH_CONSUL"), "install micromamba, or set PROMETHEUS_WITH_CONSUL")
    def test_prometheus_by_consul(self):
        discovery = BY_CONSUL.replace("services:", "refresh_interval: 1s, services:")
        self.start(os.environ["PROMETHEUS_WITH_CONSUL"], PROMETHEUS, discovery)
        self.follows()


if __name__ == "__main__":
    unittest.main()
