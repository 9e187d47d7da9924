"""For applications that keep their own data, spread over the nodes of a cluster: docs/sharded-stores.md."""

from clusterkit.sharding.messages import VersionedValue, WriteVersion
from clusterkit.sharding.ports import Application
from clusterkit.sharding.store import NotPrimary, ShardedStore

__all__ = ["Application", "NotPrimary", "ShardedStore", "VersionedValue", "WriteVersion"]
