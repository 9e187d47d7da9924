"""The blocking client of a ClusterKit cluster.

Client provides key ownership, the key-value store, locks, elections, workers, shards and events. Services
registers and finds services. The package clusterkit.aio has both for asyncio.
"""

from clusterkit.client import Client
from clusterkit.cluster_map import Node, Owners
from clusterkit.discovery.registration import Registration
from clusterkit.discovery.service_watch import ServiceWatch
from clusterkit.election import Election
from clusterkit.ephemeral import EphemeralSession
from clusterkit.errors import (
    Closed,
    ClusterKitError,
    Fenced,
    Forked,
    NoRoute,
    Outcome,
    Unreachable,
    VersionConflict,
)
from clusterkit.events import Event, Events
from clusterkit.groups.grant import Grant
from clusterkit.groups.group import Group
from clusterkit.groups.group_map import Holder, Owner
from clusterkit.groups.worker import Worker
from clusterkit.lock import Lock
from clusterkit.lookup import KeyOwner, KeyOwners
from clusterkit.moves.route import Route
from clusterkit.moves.shard import Shard
from clusterkit.observer import Leader, Observer
from clusterkit.services import Service, Services
from clusterkit.transaction import Committed, Result, Transaction
from clusterkit.values import Value
from clusterkit.watch import Change, Watch

__all__ = [
    "Change",
    "Client",
    "Closed",
    "ClusterKitError",
    "Committed",
    "Election",
    "EphemeralSession",
    "Event",
    "Events",
    "Fenced",
    "Forked",
    "Grant",
    "Group",
    "Holder",
    "KeyOwner",
    "KeyOwners",
    "Leader",
    "Lock",
    "NoRoute",
    "Node",
    "Observer",
    "Outcome",
    "Owner",
    "Owners",
    "Registration",
    "Result",
    "Route",
    "Service",
    "ServiceWatch",
    "Services",
    "Shard",
    "Transaction",
    "Unreachable",
    "Value",
    "VersionConflict",
    "Watch",
    "Worker",
]
