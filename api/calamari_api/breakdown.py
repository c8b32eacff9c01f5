"""Where the space has gone: rows that do not overlap, and add up to what `ceph df` says."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.formats import Time, one_of
from calamari_api.unclean_pgs import StepFix

LIVE_KINDS = ("rbd", "cephfs", "s3", "nfs", "mgr")
KINDS = (*LIVE_KINDS, "snapshots", "trash", "garbage", "uploads", "old_versions", "unexplained")
RAW_KINDS = ("stored", "redundancy", "padding", "saved", "osd_metadata", "free")
ACCURACIES = ("exact", "at_most", "at_least", "estimate")
HOLDERS = (
    *("rbd_image", "rbd_trash", "filesystem", "fs_directory", "subvolume"),
    *("bucket", "pool", "prefix"),
)
LARGEST = 10
"""How many objects a row names."""


class LargeObject(msgspec.Struct, kw_only=True):
    """An image, subvolume, bucket or group of RADOS objects that holds part of a row."""

    resource: Annotated[str, one_of(*HOLDERS)]
    """`prefix`: the RADOS objects whose names begin alike"""
    id: str
    """Its id in that resource, or the prefix"""
    name: str
    bytes: int | None
    """Its part of the row, which may include holes; null if that has not been measured"""
    owner: str | None = None
    """The volume claim, guest or S3 user that it belongs to"""
    message: str | None = None
    """What keeps it from being freed, or what else is known of it"""
    fix: StepFix | None = None
    """The API call that frees its part. Calamari never sends it by itself"""


class BreakdownRow(msgspec.Struct, kw_only=True):
    """The stored bytes of one kind."""

    kind: Annotated[str, one_of(*KINDS)]
    """`rbd`, `cephfs`, `s3`, `nfs`, `mgr`: the live data and the metadata of that service.
    `snapshots`: what only snapshots hold. `trash`: images in RBD's trash, with their snapshots.
    `garbage`: deleted S3 objects that wait for the garbage collection. `uploads`: unfinished
    multipart uploads. `old_versions`: S3 versions that are not current. `unexplained`: the rest"""
    bytes: int
    """Before replication"""
    accuracy: Annotated[str, one_of(*ACCURACIES)]
    measured_at: Time
    """When the oldest figure in it was read"""
    message: str | None = None
    """Why it is not exact, and what it includes"""
    due_at: Time | None = None
    """`garbage`: when the last of it is due for collection"""
    largest: list[LargeObject] = []
    """At most ten, the largest first. Those that the caller may not read are left out"""
    step: str | None = None
    """How to free it"""
    fix: StepFix | None = None
    """The API call that frees all of it, if there is one. Calamari never sends it by itself"""


class RawRow(msgspec.Struct, kw_only=True):
    """A part of the raw space."""

    kind: Annotated[str, one_of(*RAW_KINDS)]
    """`stored`: what the breakdown adds up to. `redundancy`: further replicas and parity.
    `padding`: the unused rest of BlueStore's allocation units. `saved`: what compression saves, and
    what snapshots share with live data; it is negative. `osd_metadata`: what the OSDs use outside
    of all pools. `free`: what is not used"""
    bytes: int
    message: str | None = None
    """Set if the row is unusually large"""


class Measurement(msgspec.Struct, kw_only=True):
    """A closer look at a pool, which somebody has asked for. It only reads, and is not stored."""

    id: int
    """That of the pool"""
    state: Annotated[str, one_of("running", "complete", "out_of_time", "cancelled", "failed")]
    """`out_of_time`: it has used up its `seconds`. What was measured until the end is used"""
    started_at: Time
    ended_at: Time | None = None
    seconds: int
    """Its budget"""
    progress: float = 0.0
    """0 to 1"""
    message: str | None = None
    """What it is reading, or what it could not read"""


class PoolBreakdown(msgspec.Struct, kw_only=True):
    """The space of one pool."""

    id: int
    name: str
    stored_bytes: int
    """`stored` of `ceph df`"""
    breakdown: list[BreakdownRow]
    """These add up to `stored_bytes`"""
    raw: list[RawRow]
    """These add up to `bytes_used` of `ceph df`"""
    measurement: Measurement | None = None
    """The last one since the server was started"""
