"""The cluster-wide OSD flags, as one object of booleans."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import UPDATE, WITH_KEY, Operation, Resource
from calamari_api.inputs import UNSET, Unset
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope


class OsdConfigRow(msgspec.Struct):
    """Whether each flag of the OSD map is set."""

    pause: bool
    """Pause all client reads and writes"""
    noup: bool
    """Do not mark starting OSDs up"""
    nodown: bool
    """Do not mark unresponsive OSDs down"""
    noout: bool
    """Do not mark OSDs out when they stay down"""
    noin: bool
    """Do not mark starting OSDs in"""
    nobackfill: bool
    """Suspend backfill"""
    norecover: bool
    """Suspend recovery"""
    noscrub: bool
    """Suspend scrubbing"""
    nodeep_scrub: bool = msgspec.field(name="nodeep-scrub")
    """Suspend deep scrubbing"""


class OsdConfigUpdate(AcceptsRisks):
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
