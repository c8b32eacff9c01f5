"""The layout of an OSD on its disks, which its replacement keeps."""

from __future__ import annotations

from typing import Literal

import msgspec

from ..specs import DriveGroupSpec


class FastPlace(msgspec.Struct, frozen=True):
    """Where a DB or WAL is."""

    identity: str = ""
    """Of the device; empty: not known"""
    size: int | None = None
    """Bytes; None: the whole device"""


class OsdLayout(msgspec.Struct, frozen=True):
    uuid: str = ""
    method: Literal["raw", "lvm"] | None = None
    encrypted: bool = False
    slots: int | None = None
    """OSDs that share the data disk; None: not known"""
    data: str = ""
    """The identity of that disk"""
    db: FastPlace | None = None
    wal: FastPlace | None = None

    @classmethod
    def of(cls, group: DriveGroupSpec) -> OsdLayout:
        """As a drive group creates OSDs."""
        return cls(
            method=group.method,
            encrypted=group.encrypted,
            slots=group.osds_per_device,
            db=FastPlace() if group.db_devices else None,
            wal=FastPlace() if group.wal_devices else None,
        )
