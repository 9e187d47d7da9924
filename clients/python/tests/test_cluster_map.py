import unittest

from clusterkit.cluster_map import ClusterMap, node_of, partition_number
from clusterkit.shared_array import SharedArray


def cluster(primary: str, cluster_id: str = "c100010001") -> dict:
    """As GET /v1/map has it, with two nodes and one partition."""
    partition = {
        "id": "partition-0",
        "primary_node": primary,
        "replica_nodes": ["b"],
        "epoch": 7,
        "state": "active",
    }
    nodes = [
        {"id": node, "ip": f"10.0.0.1:{port}", "status": "active"} for node, port in (("a", 1), ("b", 2))
    ]
    partition_map = {"partitions": {"partition-0": partition}}
    return {
        "cluster": {"id": cluster_id, "nodes": nodes, "partition_map": partition_map},
        "hash_config": {"modulo": 1},
        "cursor": "one",
        "full": True,
    }


def map_of(response: dict) -> ClusterMap:
    return ClusterMap(response, [node_of(record) for record in response["cluster"]["nodes"]], index=1)


class ClusterMapTest(unittest.TestCase):
    def test_hashes_keys_as_the_nodes_do(self) -> None:
        self.assertEqual(partition_number("user:123", 64), 48)
        self.assertEqual(partition_number("ü", 64), 37)

    def test_a_new_version_of_the_partitions_names_what_has_changed(self) -> None:
        first = SharedArray(["a"] * 1000)
        last = first.replaced({255: "b", 256: "c"}).replaced({999: "d"})
        self.assertEqual(list(last.changed_since(first)), [255, 256, 999])
        self.assertEqual((first[256], last[256]), ("a", "c"))

    def test_names_the_owners_with_their_addresses(self) -> None:
        owners = map_of(cluster(primary="a")).owners("any key")
        self.assertEqual((owners.partition, owners.epoch), ("partition-0", 7))
        self.assertEqual(owners.primary and owners.primary.address, "10.0.0.1:1")
        self.assertEqual([node.id for node in owners.replicas], ["b"])

    def test_has_no_primary_while_a_partition_has_no_owner(self) -> None:
        self.assertIsNone(map_of(cluster(primary="")).owners("any key").primary)

    def test_gives_way_to_a_later_one_but_not_to_a_node_that_was_left_behind(self) -> None:
        known, recovered = map_of(cluster("a")), map_of(cluster("a", "c100020001"))
        self.assertFalse(known.is_newer_than(known))
        self.assertTrue(recovered.is_newer_than(known))
        self.assertFalse(known.is_newer_than(recovered))


if __name__ == "__main__":
    unittest.main()
