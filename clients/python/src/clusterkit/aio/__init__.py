"""The client for asyncio. Its calls are those of `clusterkit`, and so are its results and errors."""

from clusterkit.aio.client import Client
from clusterkit.aio.ephemeral import EphemeralSession
from clusterkit.aio.group import Group
from clusterkit.aio.lock import Lock
from clusterkit.aio.readers import Events, Watch
from clusterkit.aio.services import Services
from clusterkit.aio.worker import Grant, Worker

__all__ = ["Client", "EphemeralSession", "Events", "Grant", "Group", "Lock", "Services", "Watch", "Worker"]
