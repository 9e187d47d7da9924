"""Client of a ClusterKit cluster: who owns which key, replicated values, and events."""

from clusterkit.client import Client, Value
from clusterkit.cluster_map import Node, Owners
from clusterkit.errors import Closed, ClusterKitError, Fenced, Outcome, Unreachable, VersionConflict
from clusterkit.events import Event, Events
from clusterkit.groups.grant import Grant
from clusterkit.groups.group import Group
from clusterkit.groups.group_map import Holder, Owner
from clusterkit.groups.worker import Worker
from clusterkit.lock import Lock
from clusterkit.services import Service, Services

__all__ = [
    "Client",
    "Closed",
    "ClusterKitError",
    "Event",
    "Events",
    "Fenced",
    "Grant",
    "Group",
    "Holder",
    "Lock",
    "Node",
    "Outcome",
    "Owner",
    "Owners",
    "Service",
    "Services",
    "Unreachable",
    "Value",
    "VersionConflict",
    "Worker",
]
