"""Options from the environment, and credentials that a client shares with its other objects."""

import os
import ssl
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import clusterkit
import clusterkit.aio
from clusterkit.environment import options_from
from clusterkit.sharding import ShardedStore
from fake_node import Reply, refusal
from story import Story
from test_asyncio import AsyncStory

CLUSTER = "00000000c1000001"
NO_INSTANCES = Reply({"instances": [], "node": "a"}, headers={"X-ClusterKit-Cluster": CLUSTER})


def options(given: dict | None = None, **variables: str) -> dict:
    return options_from({f"CLUSTERKIT_{name}": value for name, value in variables.items()}, given or {})


class EnvironmentTest(Story):
    def file(self, text: str) -> str:
        path = Path(self.enterContext(tempfile.TemporaryDirectory())) / "file"
        path.write_text(text)
        return str(path)

    def test_empty_variables_give_the_defaults(self) -> None:
        self.assertEqual(options(ADDRESS=" , ", TOKEN="", KEY=""), {"addresses": ["127.0.0.1:8080"]})

    def test_commas_and_spaces_separate_addresses(self) -> None:
        self.assertEqual(options(ADDRESS="a:1, b:2\tc:3,")["addresses"], ["a:1", "b:2", "c:3"])

    def test_the_token_precedes_its_file(self) -> None:
        file = self.file("secret\n")
        self.assertEqual(options(TOKEN_FILE=file)["token_file"], file)
        self.assertNotIn("token_file", options(TOKEN="word", TOKEN_FILE=file))

    def test_a_token_may_come_from_a_pipe(self) -> None:
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        os.write(writer, b"secret\n")
        os.close(writer)
        found = options(TOKEN_FILE=f"/dev/fd/{reader}")
        self.assertEqual((found["token"], found["token_file"]), ("secret", None))

    def test_arguments_replace_even_bad_variables(self) -> None:
        given = {"addresses": "a:1", "token_file": "f", "cluster_id": None, "timeout": 3}
        given["context"] = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        bad = dict.fromkeys(("ADDRESS", "TOKEN", "AUTHORITIES", "CERTIFICATE", "KEY", "CLUSTER_ID"), "? ?")
        self.assertEqual(options(given, **bad), given)

    def test_a_bad_value_gives_one_line_that_names_its_variable_and_no_secret(self) -> None:
        junk = self.file("top secret")
        for variables in (
            {"ADDRESS": "a:1,nonsense"},
            {"TOKEN": "top secret"},
            {"TOKEN_FILE": junk},
            {"TOKEN_FILE": junk + ".missing"},
            {"AUTHORITIES": junk},
            {"CERTIFICATE": junk},
            {"CERTIFICATE": junk, "KEY": junk},
            {"KEY": junk},
            {"CLUSTER_ID": "mine"},
        ):
            with self.subTest(variables), self.assertRaises(ValueError) as raised:
                options(**variables)
            self.assertRegex(str(raised.exception), rf"\A[A-Z_ and]*_{next(iter(variables))}\b.*\Z")
            self.assertNotIn("secret", str(raised.exception))

    def test_only_from_env_reads_the_environment(self) -> None:
        node = self.node(lambda _: NO_INSTANCES)
        variables = {"ADDRESS": node.address, "TOKEN": "word", "CLUSTER_ID": CLUSTER}
        variables = {f"CLUSTERKIT_{name}": value for name, value in variables.items()}
        self.enterContext(mock.patch.dict(os.environ, variables, clear=True))
        for services in (clusterkit.Services.from_env(), clusterkit.Services(node.address)):
            with services:
                services.find("web")
        self.assertEqual([one.headers.get("Authorization") for one in node.asked], ["Bearer word", None])
        for kind in (clusterkit.Client, clusterkit.aio.Client, clusterkit.aio.Services):
            self.assertEqual((type(kind.from_env()), kind.from_env().cluster_id), (kind, CLUSTER))


class SharingTest(AsyncStory):
    def test_services_share_the_token_and_cluster_and_end_with_the_client(self) -> None:
        node = self.node(lambda _: NO_INSTANCES)
        client = self.client(node.address, token="word")
        client.services().close()
        services = client.services()
        services.register("web", port=80)
        self.assertEqual(client.cluster_id, CLUSTER)
        client.close()
        self.assertEqual({one.headers["Authorization"] for one in node.asked}, {"Bearer word"})
        self.assertEqual((node.asked[-1].method, node.asked[-1].path), ("DELETE", "/v1/services/web/web"))
        self.assertRaises(clusterkit.Closed, services.find, "web")
        self.assertRaises(clusterkit.Closed, client.services)

    async def test_asyncio_services_end_with_the_client(self) -> None:
        node = self.node(lambda _: NO_INSTANCES)
        async with clusterkit.aio.Client(node.address, token="word") as client:
            await client.services().register("web", port=80)
        last = node.asked[-1]
        self.assertEqual((last.method, last.headers["Authorization"]), ("DELETE", "Bearer word"))

    def test_a_store_takes_the_first_node_the_token_and_the_cluster_of_a_client(self) -> None:
        node = self.node(lambda _: refusal(403, "forbidden"))
        client = self.client(node.address, self.nobody(), token="word", cluster_id=CLUSTER)
        self.assertEqual(self.refused(lambda: ShardedStore(client, None, service="kv")).code, "forbidden")
        sent = node.asked[0].headers
        self.assertEqual((sent["Authorization"], sent["X-ClusterKit-Cluster"]), ("Bearer word", CLUSTER))
        with self.assertRaisesRegex(ValueError, "its own credentials"):
            ShardedStore(client, None, service="kv", token="other")


if __name__ == "__main__":
    unittest.main()
