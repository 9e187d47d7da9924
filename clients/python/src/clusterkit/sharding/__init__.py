"""For applications that spread their own data over the nodes of a cluster: docs/develop/sharded-store.md."""

from clusterkit.sharding.messages import VersionedValue, WriteVersion
from clusterkit.sharding.ports import Application
from clusterkit.sharding.store import NotPrimary, ShardedStore

__all__ = ["Application", "NotPrimary", "ShardedStore", "VersionedValue", "WriteVersion"]
