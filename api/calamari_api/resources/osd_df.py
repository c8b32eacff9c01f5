"""How full each OSD is (`ceph osd df`)."""

from __future__ import annotations

import msgspec

from calamari_api.declaration import Resource
from calamari_api.scopes import Scope


class OsdDfRow(msgspec.Struct, gc=False):
    """How full an OSD is."""

    id: int
    name: str
    device_class: str | None
    crush_weight: float
    reweight: float
    """Override weight, 0 to 1"""
    size: int
    """Bytes"""
    used: int
    """Bytes"""
    used_data: int
    """Bytes"""
    used_omap: int
    """Bytes"""
    used_meta: int
    """Bytes"""
    avail: int
    """Bytes"""
    utilization: float
    """Percent"""
    var: float
    """Utilization divided by the average"""
    pgs: int
    """Placement groups on it"""
    status: str | None
    """up or down"""


RESOURCE = Resource(
    name="osd_df",
    scope=Scope.OSD,
    help="Utilization of each OSD (`ceph osd df`).",
    row=OsdDfRow,
    in_cluster=True,
    timeout=90,
)
