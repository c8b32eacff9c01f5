"""SubvolumeRow, from what the agent reports."""

from __future__ import annotations

import re
from typing import Annotated

import msgspec

from ...formats import Time, one_of
from .names import Place

_UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_NAMES = re.compile(rf"csi-vol-(?P<kubernetes>{_UUID})|(?P<manila>{_UUID})")


class Details(msgspec.Struct):
    """`calamari_agent.subvolumes.reading.details_of`."""

    state: str
    path: str | None = None
    quota_bytes: int | None = None
    used_bytes: int | None = None
    mode: str | None = None
    uid: int | None = None
    gid: int | None = None
    data_pool: str | None = None
    pool_namespace: str | None = None
    clone_of: str | None = None
    clone_percent: float | None = None
    error: str | None = None
    never_written: bool = False
    csi: dict[str, str] | None = None
    """None: not read."""
    snapshots: list[str] = []
    """Only from the command `contents`."""


class SubvolumeOwner(msgspec.Struct, frozen=True, gc=False):
    """What a subvolume belongs to, as its name and metadata say."""

    kind: Annotated[str, one_of("kubernetes", "manila")]
    name: str
    """The PVC, or else CSI's id; the UUID of the share's instance"""
    namespace: str | None = None
    """In Kubernetes"""


class SubvolumeRow(msgspec.Struct, frozen=True, gc=False):
    """A directory of a file system with a quota, snapshots and users of its own. Its details are
    null until `measured_at` is set."""

    id: str
    """`<file system>/<group>/<name>`"""
    filesystem: str
    """Name of its file system"""
    group: str
    """Name of its group; `_nogroup`: none"""
    name: str
    """Unique in its group"""
    owner: SubvolumeOwner | None = None
    """null: not recognised"""
    state: str | None = None
    """`complete`; of a clone `pending`, `in-progress`, `canceled` or `failed`; `snapshot-retained`
    if only its snapshots are left; `unreadable`"""
    path: str | None = None
    """What clients mount; null unless it is complete"""
    quota_bytes: int | None = None
    """0 or null: none"""
    used_bytes: int | None = None
    """The sum of the sizes of its files, without snapshots"""
    used_percent: float | None = None
    """Of the quota"""
    mode: str | None = None
    """Of its top directory, in octal, such as 755"""
    uid: int | None = None
    """Owner of its top directory"""
    gid: int | None = None
    """Group of its top directory"""
    data_pool: str | None = None
    """The pool that holds its files"""
    namespace_isolated: bool | None = None
    """Its objects have a RADOS namespace, to which the keys of its users are limited"""
    clone_of: str | None = None
    """Id of the snapshot that it is a clone of. Before Ceph 20, only until it is complete"""
    clone_percent: float | None = None
    """How much of a clone is copied; null before Ceph 20"""
    error: str | None = None
    """Why a clone has failed, or why it is unreadable"""
    measured_at: Time | None = None
    """When its details were read; null: not yet"""


def named(identifier: str) -> SubvolumeRow:
    """The row without details."""
    place = Place.of(identifier)
    found = _NAMES.fullmatch(place.name)
    kind = found.lastgroup if found else None
    owner = SubvolumeOwner(kind, found[kind]) if found and kind else None
    return SubvolumeRow(identifier, place.filesystem, place.group, place.name, owner)


def detailed(last: SubvolumeRow, details: Details, when: str) -> SubvolumeRow:
    owner = last.owner if details.csi is None else named(last.id).owner
    if details.csi and (claim := details.csi.get("pvc/name")):
        owner = SubvolumeOwner("kubernetes", claim, details.csi.get("pvc/namespace"))
    used, quota = details.used_bytes, details.quota_bytes
    return msgspec.structs.replace(
        last,
        owner=owner,
        used_percent=round(100 * used / quota, 1) if quota and used is not None else None,
        namespace_isolated=bool(details.pool_namespace) if details.path else None,
        measured_at=when,
        **{name: getattr(details, name) for name in _COPIED},
    )


_COPIED = set(Details.__struct_fields__) & set(SubvolumeRow.__struct_fields__)
