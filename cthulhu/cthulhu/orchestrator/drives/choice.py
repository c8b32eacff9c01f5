"""The choice of disks: which ones of a host a drive group turns into OSDs, and why not the others."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from itertools import chain, repeat
from typing import Any, Literal, NamedTuple

import msgspec

from ..specs import DriveGroupSpec
from .devices import Device
from .disk import has_slot, is_divisible
from .fast import Fast
from .selecting import Role, Selecting


class NewOsd(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """An OSD to create, in the arguments of `ceph_daemon.create_osd`.

    Paths are those of disks; sizes are in bytes, and None is the whole disk.
    """

    data: str
    db: str | None = None
    wal: str | None = None
    slots: int = 1
    """OSDs that share the data disk"""
    db_size: int | None = None
    wal_size: int | None = None
    id: int | None = None
    """The id of a destroyed OSD that the new one takes over"""
    encrypted: bool = False
    device_class: str | None = None
    method: Literal["raw", "lvm"] | None = None

    def arguments(self) -> dict[str, Any]:
        """The arguments, without those that have their defaults."""
        arguments: dict[str, Any] = msgspec.to_builtins(self)
        return arguments


class Choice(NamedTuple):
    osds: tuple[NewOsd, ...]
    notes: tuple[str, ...]
    """Why each other disk gets no new OSD: `<path>: <why>`"""


def choose(
    group: DriveGroupSpec,
    disks: Iterable[Device],
    *,
    osds: Collection[int] = (),
    claims: Iterable[int] = (),
) -> Choice:
    """Choose the new OSDs for the disks of one host.

    `osds` are those that the group has on this host already: they count towards its limits, and
    new ones join them on their disks. `claims` are ids of destroyed OSDs, for the first new ones.
    An OSD that should have a fast disk, and for which none has room, is not created at all: one cannot
    be added without recreating the OSD.
    """
    host = Selecting(group, disks, osds)
    each = group.osds_per_device or 1
    data = [(disk, each if is_divisible(disk) else 1) for disk in host.pick("data_devices")]
    begun = [(disk, host.parts(disk, "data_devices")) for disk in host.disks]
    data += [
        (disk, each - there) for disk, there in begun if 0 < there < each and has_slot(disk, each)
    ]
    new = sum(count for _, count in data)
    wal, db = Fast(host, "wal", new), Fast(host, "db", new)
    made: list[NewOsd] = []
    ids = chain(claims, repeat(None))
    for disk, count in sorted(data, key=lambda item: item[0].path):
        lacking = next((fast for fast in (db, wal) if fast.left < count), None)
        if lacking is not None:
            host.refuse(disk, "data_devices", _why_no_room(host, lacking.name))
            continue
        made += [
            NewOsd(
                data=disk.path,
                db=db.take(),
                wal=wal.take(),
                slots=each if is_divisible(disk) else 1,
                db_size=db.size,
                wal_size=wal.size,
                id=next(ids),
                encrypted=group.encrypted,
                device_class=host.class_of(disk),
                method=group.method,
            )
            for _ in range(count)
        ]
    used = {path for osd in made for path in (osd.data, osd.db, osd.wal)}
    return Choice(tuple(made), tuple(host.notes(used)))


def _why_no_room(host: Selecting, role: Role) -> str:
    why, taken = f"no room for it on a disk of {role}", host.taken_from(role)
    for other, cure in (
        ("wal_devices", "Leave `wal_devices` out: the WAL is then with the DB"),
        ("data_devices", "Narrow `data_devices` with filters"),
    ):
        if paths := [path for path in taken if taken[path] == other]:
            return f"{why}, since {other} has taken {', '.join(paths)}. {cure}"
    return why
