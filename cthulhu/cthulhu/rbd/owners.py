"""Whose an image is, by the names and metadata that its platform gives it."""

from __future__ import annotations

import re
from typing import Annotated

import msgspec

from ..formats import one_of
from .reports import Image

_UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_NAMES = re.compile(
    r"(?:vm|base)-(?P<proxmox>\d+)-.+"
    rf"|volume-(?P<cinder>{_UUID})(?:\..+)?"
    rf"|(?P<nova>{_UUID})_disk(?:\..+)?"
    rf"|csi-(?:vol|snap)-(?P<kubernetes>{_UUID})(?:-temp)?"
)
_CSI = "csi.storage.k8s.io"


class RbdOwner(msgspec.Struct, frozen=True, gc=False):
    """What an image belongs to, as its name and metadata say."""

    kind: Annotated[str, one_of("kubernetes", "proxmox", "cinder", "nova")]
    name: str
    """The PVC or VolumeSnapshot, or else the PersistentVolume or CSI's id; the VM's id; the
    volume's or instance's UUID"""
    namespace: str | None = None
    """In Kubernetes"""


def owner_of(image: Image) -> RbdOwner | None:
    for kind in ("pvc", "volumesnapshot") if image.metadata else ():
        if name := image.metadata.get(f"{_CSI}/{kind}/name"):
            return RbdOwner("kubernetes", name, image.metadata.get(f"{_CSI}/{kind}/namespace"))
    if image.csi and image.csi[0]:
        return RbdOwner("kubernetes", image.csi[0], image.csi[1] or None)
    found = _NAMES.fullmatch(image.name)
    return RbdOwner(found.lastgroup, found[found.lastgroup]) if found and found.lastgroup else None
