"""SubvolumeRow, from what the agent reports."""

from __future__ import annotations

import re

import msgspec

from calamari_api.resources.subvolume import SubvolumeOwner, SubvolumeRow

from .names import SubvolumeId

_UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
_NAMES = re.compile(rf"csi-vol-(?P<kubernetes>{_UUID})|(?P<manila>{_UUID})")
_TYPES = {"kubernetes": "volume", "manila": "share"}


class SubvolumeDetails(msgspec.Struct):
    """The result of `calamari_agent.subvolumes.reading.details_of`."""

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
    created: str | None = None
    earmark: str | None = None
    never_written: bool = False
    csi: dict[str, str] | None = None
    """CSI's metadata; None if it was not read."""
    snapshots: list[str] = []
    """Only the command `contents` reports them."""


def named(identifier: str) -> SubvolumeRow:
    """The row without details."""
    place = SubvolumeId.of(identifier)
    found = _NAMES.fullmatch(place.name)
    kind = found.lastgroup if found else None
    owner = SubvolumeOwner.of(kind, _TYPES[kind], found[kind]) if found and kind else None
    return SubvolumeRow(identifier, place.filesystem, place.group, place.name, owner)


def is_owners_snapshot(name: str) -> bool:
    """The names that ceph-csi and Manila give to snapshots contain a UUID."""
    return re.search(_UUID, name) is not None


def detailed(last: SubvolumeRow, details: SubvolumeDetails, when: str) -> SubvolumeRow:
    owner = last.owner if details.csi is None else named(last.id).owner
    if details.csi and (claim := details.csi.get("pvc/name")):
        owner = SubvolumeOwner.of("kubernetes", "claim", claim, details.csi.get("pvc/namespace"))
    used, quota = details.used_bytes, details.quota_bytes
    return msgspec.structs.replace(
        last,
        owner=owner,
        used_percent=round(100 * used / quota, 1) if quota and used is not None else None,
        namespace_isolated=bool(details.pool_namespace) if details.path else None,
        measured_at=when,
        **{name: getattr(details, name) for name in _COPIED},
    )


_COPIED = set(SubvolumeDetails.__struct_fields__) & set(SubvolumeRow.__struct_fields__)
