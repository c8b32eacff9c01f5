"""Owner: the object of Kubernetes, Proxmox or OpenStack that a volume belongs to."""

from __future__ import annotations

from typing import Self

import msgspec

PLATFORMS = {
    "kubernetes": "Kubernetes",
    "proxmox": "Proxmox",
    "cinder": "Cinder",
    "nova": "Nova",
    "glance": "Glance",
    "manila": "Manila",
}
"""The kinds of owners, with their names."""

LABELS = {
    ("kubernetes", "claim"): "the claim {}",
    ("kubernetes", "snapshot"): "the VolumeSnapshot {}",
    ("kubernetes", "persistent_volume"): "the PersistentVolume {}",
    ("kubernetes", "snapshot_content"): "the VolumeSnapshotContent {}",
    ("kubernetes", "volume"): "the Kubernetes volume {}",
    ("proxmox", "vm"): "the Proxmox VM {}",
    ("cinder", "volume"): "the Cinder volume {}",
    ("nova", "instance"): "the Nova instance {}",
    ("glance", "image"): "the Glance image {}",
    ("manila", "share"): "the Manila share instance {}",
}
"""By the kind and the type of an owner."""


class Owner(msgspec.Struct, frozen=True, gc=False):
    """The base of the owners of images and of subvolumes."""

    kind: str
    name: str
    namespace: str | None = None
    type: str = "volume"
    """What it is in its platform: `claim`, `snapshot`, `persistent_volume`, `snapshot_content`,
    `volume`, `vm`, `instance`, `image` or `share`"""
    label: str = ""
    """How messages name it, such as `the claim shop/postgres`"""

    @classmethod
    def of(cls, kind: str, type_: str, name: str, namespace: str | None = None) -> Self:
        # A PersistentVolume has no namespace: that is the one of its claim
        is_namespaced = namespace and type_ in ("claim", "snapshot")
        label = LABELS[kind, type_].format(f"{namespace}/{name}" if is_namespaced else name)
        if namespace and not is_namespaced:
            label += f" of the namespace {namespace}"
        return cls(kind, name, namespace or None, type_, label)
