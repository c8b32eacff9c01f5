"""The cluster-wide OSD flags, as one object of booleans."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.inputs import UNSET, Input, Unset
from calamari_api.scopes import Scope


class OsdConfigRow(msgspec.Struct):
    """Each flag of the OSD map, set or not."""

    pause: bool
    """Client reads and writes are paused"""
    noup: bool
    """OSDs are not marked up"""
    nodown: bool
    """OSDs are not marked down"""
    noout: bool
    """OSDs that are down are not marked out"""
    noin: bool
    """OSDs are not marked in"""
    nobackfill: bool
    """No backfill"""
    norecover: bool
    """No recovery"""
    noscrub: bool
    """No scrubbing"""
    nodeep_scrub: bool = msgspec.field(name="nodeep-scrub")
    """No deep scrubbing"""


class OsdConfigUpdate(Input):
    pause: bool | Unset = UNSET
    noup: bool | Unset = UNSET
    nodown: bool | Unset = UNSET
    noout: bool | Unset = UNSET
    noin: bool | Unset = UNSET
    nobackfill: bool | Unset = UNSET
    norecover: bool | Unset = UNSET
    noscrub: bool | Unset = UNSET
    nodeep_scrub: bool | Unset = msgspec.field(name="nodeep-scrub", default=UNSET)


RESOURCE = Resource(
    name="osd_config",
    scope=Scope.CONFIG,
    help="Cluster-wide flags of the OSD map.",
    row=OsdConfigRow,
    in_cluster=True,
    singleton=True,
    update=Operation("Set or unset flags of the OSD map", UPDATE, WITH_KEY, OsdConfigUpdate),
)
