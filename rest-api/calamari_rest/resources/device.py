from __future__ import annotations

from calamari_rest.faces import ResourceFace, Scope
from cthulhu.resources.device import DeviceHealthRow, DeviceRow

FACE = ResourceFace(
    name="device",
    scope=Scope.OSD,
    help="Devices that the cluster's daemons use (`ceph device ls`), and their health (SMART). "
    "Virtual disks without a serial number are not listed.",
    row=DeviceRow,
    in_cluster=True,
    id_pattern=r"[A-Za-z0-9_.+:-]{1,255}",
    details={"health": DeviceHealthRow},
)
