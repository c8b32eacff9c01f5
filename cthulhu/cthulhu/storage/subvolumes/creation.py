"""Plans for new subvolumes, empty or as the clone of a snapshot."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid, NotFound
from ...requests.plan import Plan
from . import groups, snapshots
from .kinds import answers, line, plan
from .names import NO_GROUP, SubvolumeId, new_name, place_of

_SETTINGS = ("quota_bytes", "mode", "uid", "gid", "data_pool", "namespace_isolated")


def quota_of(attributes: Mapping[str, Any]) -> int | None:
    """Raises Invalid."""
    quota = attributes.get("quota_bytes")
    if quota is not None and (type(quota) is not int or not 0 <= quota < 2**63):
        raise Invalid("Must be a number of bytes; 0 or null: none", field="quota_bytes")
    return quota or None


def plan_creation(view: ClusterView, attributes: Mapping[str, Any]) -> Plan:
    group = attributes.get("group") or NO_GROUP
    place = SubvolumeId(attributes.get("filesystem", ""), group, new_name(attributes))
    members = groups.of_filesystem(view, place.filesystem).get(group)
    if members is None:
        raise Invalid(f"{place.filesystem} has no subvolume group {group}", field="group")
    if place.name in members:
        raise Conflict(f"{place} exists already", field="name")
    if attributes.get("clone_of"):
        return _plan_clone(view, place, attributes)
    settings = _settings(view, place, attributes)
    isolated = attributes.get("namespace_isolated") is not False
    options = {
        "size": settings["quota_bytes"],
        "pool_layout": settings.get("data_pool"),
        **{name: settings.get(name) for name in ("uid", "gid", "mode")},
    }
    return plan(
        f"Creating the subvolume {place}",
        "create",
        place,
        {"settings": settings, "namespace_isolated": isolated},
        line("subvolume create", place, **options, namespace_isolated=isolated),
        [answers("contents", place, settings)],
        ["subvolume", str(place)],
    )


def _settings(
    view: ClusterView, place: SubvolumeId, attributes: Mapping[str, Any]
) -> dict[str, Any]:
    mode = attributes.get("mode") or "755"
    if not isinstance(mode, str) or not re.fullmatch(r"[0-7]{3,4}", mode):
        raise Invalid("Must be three or four octal digits, such as 755", field="mode")
    settings = {"quota_bytes": quota_of(attributes), "mode": f"{int(mode, 8):o}"}
    for name in ("uid", "gid", "data_pool"):
        if attributes.get(name) is not None:
            settings[name] = attributes[name]
    if place.group == NO_GROUP and settings.keys() & {"uid", "gid"}:
        # Ceph ignores one without the other for the first subvolume outside a group
        settings = {"uid": 0, "gid": 0, **settings}
    if "data_pool" in settings:
        pools = _data_pools(view, place.filesystem)
        if settings["data_pool"] not in pools:
            raise Invalid(f"Must be one of {', '.join(pools)}", field="data_pool")
    return settings


def _data_pools(view: ClusterView, filesystem: str) -> list[str]:
    listed = view.ask([("fs ls", {})])[0]
    return [pool for each in listed if each["name"] == filesystem for pool in each["data_pools"]]


def _plan_clone(view: ClusterView, place: SubvolumeId, attributes: Mapping[str, Any]) -> Plan:
    for name in _SETTINGS:
        if attributes.get(name) is not None:
            raise Invalid("A clone has that of its snapshot", field=name)
    try:
        snapshot = snapshots.one(view, attributes["clone_of"])
    except NotFound as error:
        raise Invalid(error.detail, field="clone_of") from None
    source = place_of(snapshot.subvolume)
    if source.filesystem != place.filesystem:
        raise Invalid(f"Must be that of the snapshot, {source.filesystem}", field="filesystem")
    group = place.group != NO_GROUP and place.group
    return plan(
        f"Starting to clone {snapshot.id} as the subvolume {place}",
        "clone",
        place,
        {"clone_of": snapshot.id, "created": snapshot.created},
        line(
            "subvolume snapshot clone", source, snapshot.name, place.name, target_group_name=group
        ),
        [answers("contents", place, {"clone_of": snapshot.id})],
        ["subvolume", str(place)],
    )
