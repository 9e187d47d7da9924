"""Replicates and shards an application's own data over the nodes of a cluster.

Implement the four functions of Application, and pass that object to a ShardedStore. The manual explains the
design in docs/develop/sharded-store.md.
"""

from clusterkit.sharding.messages import VersionedValue, WriteVersion
from clusterkit.sharding.ports import Application
from clusterkit.sharding.store import NotPrimary, ShardedStore

__all__ = ["Application", "NotPrimary", "ShardedStore", "VersionedValue", "WriteVersion"]
