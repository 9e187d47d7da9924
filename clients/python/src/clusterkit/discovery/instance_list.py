"""The instances of a watched service, and the changes that a node sends for them. It does no I/O."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, NoReturn

from clusterkit.discovery.requests import Service, parse_service
from clusterkit.errors import ClusterKitError
from clusterkit.messages import Answer

Key = tuple[str, str]  # The node and the ID identify an instance, and give the order.


class _ReadOnlyMeta(dict[str, str]):
    """Unlike a MappingProxyType, it works with json, pickle and dataclasses.asdict()."""

    def _refuse(self, *_: object, **__: object) -> NoReturn:
        raise TypeError("the meta of a watched instance is shared: copy it with dict() to change it")

    __setitem__ = __delitem__ = clear = popitem = _refuse
    __ior__ = pop = setdefault = update = _refuse  # type: ignore[assignment]

    def __reduce__(self) -> tuple[object, ...]:
        return dict, (dict(self),)


@dataclass(frozen=True)
class Changes:
    """One response of a node. If it `is_full`, its instances replace the list."""

    cursor: str
    is_full: bool
    instances: list[Service]
    removed: list[Key]


def _parse_shared(instance: Mapping[str, Any]) -> Service:
    return parse_service({**instance, "meta": _ReadOnlyMeta(instance["meta"])})


def parse_changes(response: Answer) -> Changes:
    """Raises ClusterKitError for any other body."""
    try:
        body = response.json()
        removed = [(one["node"], one["id"]) for one in body["removed"]]
        return Changes(body["cursor"], body["full"], list(map(_parse_shared, body["instances"])), removed)
    except (ValueError, KeyError, TypeError) as error:
        message = "the response is no list of instances with a cursor"
        raise ClusterKitError("unexpected_answer", message) from error


def _key_of(instance: Service) -> Key:
    return instance.node, instance.id


def _replace(known: tuple[Service, ...], instances: list[Service]) -> tuple[Service, ...]:
    former = {_key_of(one): one for one in known}
    listed = tuple(old if (old := former.get(_key_of(new), new)) == new else new for new in instances)
    return known if listed == known else listed


def apply_changes(known: tuple[Service, ...], changes: Changes) -> tuple[Service, ...]:
    """Returns the new list, which is `known` itself if nothing differs.

    Unchanged instances stay the same objects, so two lists are compared without reading their fields.
    """
    if changes.is_full:
        return _replace(known, changes.instances)
    updates: dict[Key, Service | None] = dict.fromkeys(changes.removed)
    updates.update((_key_of(one), one) for one in changes.instances)
    instances: list[Service] | None = None
    # The last place is changed first, so that the earlier ones stay where they are in `known`.
    for key in sorted(updates, reverse=True):
        new, place = updates[key], bisect_left(known, key, key=_key_of)
        old = known[place] if place < len(known) and _key_of(known[place]) == key else None
        if new != old:
            instances = list(known) if instances is None else instances
            instances[place:place + (old is not None)] = [] if new is None else [new]
    return known if instances is None else tuple(instances)
