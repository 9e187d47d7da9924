"""A running cluster enables TLS node by node."""

from fixture import NodeTest, run
from nodes import eventually


class Enabling(NodeTest):
    def configure(self, node, **settings):
        lines = [f"{key.removeprefix('http_')} = {value}\n" for key, value in settings.items()]
        node.data.with_suffix(".ini").write_text("[http]\n" + "".join(lines))

    def reload(self, node, **settings):
        self.configure(node, **settings)
        done = run("clusterkit", "--address", node.address, "reload")
        self.assertEqual(done.returncode, 0, done.stderr)

    def await_check(self, node, condition):
        eventually(lambda: condition(node.ask("/v1/check").text()), what="the check's view of the other node")

    def test_a_node_does_not_return_to_plain_http_with_a_peer_until_it_is_reloaded(self):
        first = self.node(1)
        second = self.node(2, cluster_seeds=first.address)
        both = self.tls_settings() | {"http_also_plain": "true"}
        for node, settings in ((first, {}), (second, both)):  # The second node joins one that has no TLS yet.
            self.configure(node, **settings)
            node.spawn("clusterkitd", "--config", node.data.with_suffix(".ini"))
            node.await_ready()
        self.reload(first, **both)
        self.assertNotIn("TLS", first.ask("/v1/check").text())

        self.reload(second)
        self.await_check(first, lambda text: "has stopped using TLS" in text)
        self.reload(first, **both)
        self.await_check(first, lambda text: "TLS" not in text)

        self.reload(second, **both)
        self.reload(first, **self.tls_settings())
        self.assertNotIn("TLS", second.ask("/v1/check").text())
