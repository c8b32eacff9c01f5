"""Plans for new subvolumes, empty or as the clone of a snapshot."""

from __future__ import annotations

from typing import Any

import msgspec

from calamari_api.inputs import UNSET
from calamari_api.resources.subvolume import SubvolumeCreate

from ...cluster.command_output import read_reply
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid, NotFound
from ...requests.plan import Plan
from ..room import risks_of_writing
from . import groups, inventory, snapshots
from .command_lines import line
from .names import NO_GROUP, SubvolumeId, parse_subvolume
from .plans import answers, plan


def plan_creation(view: ClusterView, new: SubvolumeCreate) -> Plan:
    group = new.group or NO_GROUP
    place = SubvolumeId(new.filesystem, group, new.name)
    members = groups.of_filesystem(view, place.filesystem).get(group)
    if members is None:
        raise Invalid(f"{place.filesystem} has no subvolume group {group}", field="group")
    if place.name in members:
        raise Conflict(f"{place} exists already", field="name")
    if new.clone_of:
        return _plan_clone(view, place, new.clone_of)
    settings, isolated = _settings(view, place, new), new.namespace_isolated is not False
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


def _settings(view: ClusterView, place: SubvolumeId, new: SubvolumeCreate) -> dict[str, Any]:
    """What the agent sets, and then compares with the subvolume's details."""
    settings = {"quota_bytes": new.quota_bytes or None, "mode": f"{int(new.mode or '755', 8):o}"}
    settings |= {name: it for name, it in (("uid", new.uid), ("gid", new.gid)) if it is not UNSET}
    if place.group == NO_GROUP and settings.keys() & {"uid", "gid"}:
        # Ceph ignores one without the other for the first subvolume outside a group
        settings = {"uid": 0, "gid": 0, **settings}
    if new.data_pool:
        pools = _data_pools(view, place.filesystem)
        if new.data_pool not in pools:
            raise Invalid(f"Must be one of {', '.join(pools)}", field="data_pool")
        settings["data_pool"] = new.data_pool
    return settings


class _Listed(msgspec.Struct):
    name: str
    data_pools: list[str]


def _data_pools(view: ClusterView, filesystem: str) -> list[str]:
    listed = read_reply(view, "fs ls", list[_Listed])
    return [pool for each in listed if each.name == filesystem for pool in each.data_pools]


def _plan_clone(view: ClusterView, place: SubvolumeId, clone_of: str) -> Plan:
    try:
        snapshot = snapshots.one(view, clone_of)
    except NotFound as error:
        raise Invalid(error.detail, field="clone_of") from None
    source = parse_subvolume(snapshot.subvolume)
    if source.filesystem != place.filesystem:
        raise Invalid(
            f"Must be the snapshot's file system, {source.filesystem}", field="filesystem"
        )
    group = place.group != NO_GROUP and place.group
    planned = plan(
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
    # Ceph does not tell the size of a snapshot, so that of its subvolume stands for it
    row = inventory.one(view, snapshot.subvolume)
    if pool := view.osd_map.pool_by_name.get(row.data_pool or ""):
        planned.risks += risks_of_writing(view, pool, row.used_bytes or 0)
    return planned
