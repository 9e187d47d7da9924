"""The asyncio client of a ClusterKit cluster.

It has the calls of the package clusterkit, and uses that package's results and errors.
"""

from clusterkit.aio.client import Client
from clusterkit.aio.discovery import Registration, ServiceWatch
from clusterkit.aio.election import Election, Observer
from clusterkit.aio.ephemeral import EphemeralSession
from clusterkit.aio.group import Group
from clusterkit.aio.lock import Lock
from clusterkit.aio.readers import Events, Watch
from clusterkit.aio.services import Services
from clusterkit.aio.shard import Shard
from clusterkit.aio.worker import Grant, Worker

__all__ = [
    "Client",
    "Election",
    "EphemeralSession",
    "Events",
    "Grant",
    "Group",
    "Lock",
    "Observer",
    "Registration",
    "ServiceWatch",
    "Services",
    "Shard",
    "Watch",
    "Worker",
]
