"""The patterns of volumes that a platform's list is known to cover completely.

A name shows whose a volume seems to be, but other programs use the same names, and a platform keeps
some volumes without listing them. So only a volume that fits one of these patterns can be an orphan.
"""

from __future__ import annotations

import re

from calamari_api.owners import PLATFORMS
from calamari_api.resources.subvolume import SubvolumeRow

from ..rbd.owners import CSI, UUID, is_foreign_snapshot
from ..rbd.reports import Image

PROXMOX_CSI_NAME = re.compile(rf"vm-\d+-(?P<pv>pvc-{UUID})")
"""The CSI driver for Proxmox names a volume after a guest that need not exist."""
_COVERED_NAMES = {
    "kubernetes": re.compile(rf"csi-vol-{UUID}(?:-temp)?"),
    "proxmox": re.compile(r"(?:vm|base)-\d+-(?:disk-\d+|cloudinit|fleece-\d+|state-.+)"),
    "cinder": re.compile(rf"volume-{UUID}(?:\.deleted)?"),
    "nova": re.compile(rf"{UUID}_disk(?:\.(?:config|local|swap|eph\d+))?(?:\.rescue)?"),
    "glance": re.compile(UUID),
}
_REQUESTED_BY_KUBERNETES = re.compile(rf".+-{UUID}")


def is_csi_snapshot(image: Image) -> bool:
    has_metadata = any(key.startswith(f"{CSI}/volumesnapshot") for key in image.metadata)
    return image.csi_snapshot or has_metadata or image.name.startswith("csi-snap-")


def why_image_is_not_covered(image: Image, kind: str) -> str:
    """Return why a complete list of that platform may lack the image; empty if it would have it."""
    if kind == "kubernetes" and is_csi_snapshot(image):
        return (
            "It is a snapshot. Backup programs such as Velero keep snapshots that have no "
            "VolumeSnapshotContent"
        )
    if PROXMOX_CSI_NAME.fullmatch(image.name):
        return (
            "The CSI driver for Proxmox has made it, and it belongs to no guest. Add the "
            "PersistentVolumes of each Kubernetes cluster that runs on Proxmox"
        )
    if kind == "kubernetes" and image.csi and image.csi[0]:
        # ceph-csi's record vouches for a name with any prefix, but Nomad uses ceph-csi too
        if not _REQUESTED_BY_KUBERNETES.fullmatch(image.csi[0]):
            return f"ceph-csi has made it as {image.csi[0]}, which is no name that Kubernetes gives"
    elif not _COVERED_NAMES[kind].fullmatch(image.name):
        return f"{PLATFORMS[kind]} does not name its volumes this way, so its list may not cover it"
    for snapshot in image.snapshots:
        if is_foreign_snapshot(image, snapshot):
            return f"It has the snapshot {snapshot.name}, which {PLATFORMS[kind]} has not made"
    return ""


def why_subvolume_is_not_covered(row: SubvolumeRow) -> str:
    """Return why a complete list of Kubernetes may lack the subvolume; empty if it would have it."""
    if row.state == "snapshot-retained":
        return "Only its snapshots are left, and backup programs such as Velero may need them"
    if row.state != "complete":
        return f"Its state is {row.state or 'not known'}"
    if row.earmark:
        return f"It has the earmark {row.earmark}, so a file server may share it"
    return ""
