"""Whose an image is, by the names and metadata that its platform gives it."""

from __future__ import annotations

import re

from calamari_agent.protocol.rbd import INTERVAL
from calamari_api.owners import PLATFORMS
from calamari_api.resources.rbd_image import RbdOwner

from .reports import Image, Snapshot

UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
CSI = "csi.storage.k8s.io"
_NAMES = re.compile(
    r"(?:vm|base)-(?P<proxmox>\d+)-.+"
    rf"|volume-(?P<cinder>{UUID})(?:\..+)?"
    rf"|(?P<nova>{UUID})_disk(?:\..+)?"
    rf"|csi-(?:vol|snap)-(?P<kubernetes>{UUID})(?:-temp)?"
    rf"|(?P<glance>{UUID})"
)
_TYPES = {"proxmox": "vm", "nova": "instance", "glance": "image"}
_SCHEDULED = "calamari-|scheduled-"
_OWN_SNAPSHOTS = {
    "cinder": re.compile(rf"snapshot-{UUID}|.*\.clone_snap|backup\..*"),
    "glance": re.compile("snap"),
    "nova": re.compile("snap|nova-resize|[0-9a-f]{32}"),
    "kubernetes": re.compile(rf".*{UUID}(?:-temp)?"),
    # Its users choose the names
    "proxmox": re.compile(f"(?!{_SCHEDULED}).*"),
}
_OWN_METADATA = "csi.", "rbd.csi.", ".rbd."
_DELETE_ONLY_OWN_SNAPSHOTS = "kubernetes", "cinder", "nova", "glance"
_RESIZE_FROM_ACTUAL_SIZE = "kubernetes", "proxmox"
"""They read the image's size before a resize, and never shrink it."""
_REPLICATING = {"kubernetes": "ceph-csi", "cinder": "Cinder"}


def owner_of(image: Image) -> RbdOwner | None:
    for key, type_ in (("pvc", "claim"), ("volumesnapshot", "snapshot")) if image.metadata else ():
        if name := image.metadata.get(f"{CSI}/{key}/name"):
            namespace = image.metadata.get(f"{CSI}/{key}/namespace")
            return RbdOwner.of("kubernetes", type_, name, namespace)
    if image.csi and image.csi[0]:
        type_ = "snapshot_content" if image.csi_snapshot else "persistent_volume"
        return RbdOwner.of("kubernetes", type_, name_in_kubernetes(image), image.csi[1])
    found = _NAMES.fullmatch(image.name)
    if not found or not (kind := found.lastgroup):
        return None
    # Others name images by a UUID, too. Glance deletes its snapshot before it uses the trash
    if kind == "glance" and not (image.snapshot("snap") or image.trash):
        return None
    return RbdOwner.of(kind, _TYPES.get(kind, "volume"), found[kind])


def name_in_kubernetes(image: Image) -> str:
    """Return the name of its PersistentVolume or VolumeSnapshotContent; empty if it is not known."""
    requested = image.csi[0] if image.csi else ""
    if requested and image.csi_snapshot:
        # Both names end with the uid of the VolumeSnapshot
        uid = re.search(f"{UUID}$", requested)
        return f"snapcontent-{uid[0]}" if uid else requested
    named = (image.metadata.get(f"{CSI}/{key}/name") for key in ("volumesnapshotcontent", "pv"))
    return requested or next(filter(None, named), "")


def blocked_by_snapshots(image: Image) -> str | None:
    """The name of its platform, if that cannot delete an image with somebody else's snapshots."""
    owner = owner_of(image)
    return PLATFORMS[owner.kind] if owner and owner.kind in _DELETE_ONLY_OWN_SNAPSHOTS else None


def is_harmed_by_growth(image: Image) -> bool:
    """Return whether its platform relies on the size that it has recorded."""
    owner = owner_of(image)
    return owner is not None and owner.kind not in _RESIZE_FROM_ACTUAL_SIZE


def owner_of_snapshot(image: Image, snapshot: Snapshot) -> RbdOwner | None:
    """Return the image's owner if that has made the snapshot, or may have."""
    owner = owner_of(image)
    return owner if owner and _OWN_SNAPSHOTS[owner.kind].fullmatch(snapshot.name) else None


def is_foreign_snapshot(image: Image, snapshot: Snapshot) -> bool:
    """Return whether somebody other than the owner, Ceph or a schedule has made the snapshot."""
    is_routine = snapshot.kind != "user" or re.match(_SCHEDULED, snapshot.name)
    return not is_routine and owner_of_snapshot(image, snapshot) is None


def is_owners_metadata(key: str) -> bool:
    return key.startswith(_OWN_METADATA)


def replicating_platform(owner: RbdOwner | None) -> str | None:
    """Return the name of the owner's software, if that can mirror its images itself."""
    return _REPLICATING.get(owner.kind) if owner else None


def is_mirrored_by_owner(image: Image) -> bool:
    return INTERVAL not in image.metadata and replicating_platform(owner_of(image)) is not None
