"""Whose an image is, by the names and metadata that its platform gives it."""

from __future__ import annotations

import re

from calamari_api.resources.rbd_image import RbdOwner

from .reports import Image

_UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_NAMES = re.compile(
    r"(?:vm|base)-(?P<proxmox>\d+)-.+"
    rf"|volume-(?P<cinder>{_UUID})(?:\..+)?"
    rf"|(?P<nova>{_UUID})_disk(?:\..+)?"
    rf"|csi-(?:vol|snap)-(?P<kubernetes>{_UUID})(?:-temp)?"
    rf"|(?P<glance>{_UUID})"
)
_CSI = "csi.storage.k8s.io"
_BLOCKED = {"kubernetes": "Kubernetes", "cinder": "Cinder", "nova": "Nova", "glance": "Glance"}
"""Proxmox deletes all snapshots with a disk; these delete only their own."""


def owner_of(image: Image) -> RbdOwner | None:
    for kind in ("pvc", "volumesnapshot") if image.metadata else ():
        if name := image.metadata.get(f"{_CSI}/{kind}/name"):
            return RbdOwner("kubernetes", name, image.metadata.get(f"{_CSI}/{kind}/namespace"))
    if image.csi and image.csi[0]:
        return RbdOwner("kubernetes", image.csi[0], image.csi[1] or None)
    found = _NAMES.fullmatch(image.name)
    if not found or not found.lastgroup:
        return None
    # Others name images by a UUID, too. Glance deletes its snapshot before it uses the trash
    if found.lastgroup == "glance" and not (image.snapshot("snap") or image.trash):
        return None
    return RbdOwner(found.lastgroup, found[found.lastgroup])


def blocked_by_snapshots(image: Image) -> str | None:
    """The name of its platform, if that cannot delete an image with somebody else's snapshots."""
    owner = owner_of(image)
    return _BLOCKED.get(owner.kind) if owner else None
