"""Snapshot schedules of CephFS directories and subvolumes."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH, Time, one_of
from calamari_api.inputs import (
    DELETES_DATA,
    EXACT,
    UNSET,
    InvalidInput,
    Name,
    Unset,
    at_most,
    between,
)
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

AT_LIMIT, LIMIT_AHEAD, OVERDUE = "snapshot_limit", "limit_ahead", "overdue"
DAY = 86400
UNIT_SECONDS = {
    "minutes": 60,
    "hours": 3600,
    "days": DAY,
    "weeks": 7 * DAY,
    "months": 30 * DAY,
    "years": 365 * DAY,
}
"""The length of each unit, as Ceph counts it."""
UNITS = tuple(UNIT_SECONDS)[1:]
"""The units of new intervals. Ceph has minutes only for its own tests."""
Every = Annotated[int, between(1, 1000)]
Unit = Annotated[str, one_of(*UNITS)]
Kept = Annotated[int, at_most(4096)]


class FsInterval(msgspec.Struct):
    """How often a snapshot is made."""

    every: int
    unit: Annotated[str, one_of(*UNIT_SECONDS)]
    """A month is 30 days, a year 365"""
    start: Time | None
    """Snapshots are due at this time plus any number of intervals; null: not read"""
    active: bool | None = None
    """false if this interval is paused, which `ceph` can do for a single one; null: not read"""


class FsScheduleProblem(msgspec.Struct, frozen=True):
    """Why a schedule makes no snapshots, or will stop making them."""

    code: Annotated[str, one_of(AT_LIMIT, LIMIT_AHEAD, OVERDUE)]
    message: str


class FsScheduleRow(msgspec.Struct):
    """The snapshot schedule of a directory.

    The `keep_` numbers add up. If all are 0, Ceph keeps the last 99 (`mds_max_snaps_per_dir` - 1).
    """

    id: str
    """`<file system>/<path>`, or only the name of the file system for its root"""
    filesystem: str
    """The name of the file system"""
    path: str
    """The path of the directory in the file system"""
    subvolume: str | None
    """Id of the subvolume that it makes snapshots of"""
    intervals: list[FsInterval]
    """A schedule has one interval, unless more were added with `ceph`"""
    active: bool | None
    """false if it is paused, which Ceph also does when the directory is gone; see also `state`.
    null: the list was too long to read this, `last_run` and the counts"""
    last_run: Time | None
    """When the last snapshot was made"""
    created: int | None
    """How many snapshots it has made"""
    deleted: int | None
    """How many snapshots it has deleted"""
    keep_last: int
    """The number of most recent snapshots to keep"""
    keep_minutely: int
    """The number of minutes whose last snapshot is kept. Only `ceph` can set this"""
    keep_hourly: int
    """The number of hours whose last snapshot is kept"""
    keep_daily: int
    """The number of days whose last snapshot is kept"""
    keep_weekly: int
    """The number of weeks whose last snapshot is kept"""
    keep_monthly: int
    """The number of calendar months whose last snapshot is kept"""
    keep_yearly: int
    """The number of years whose last snapshot is kept"""
    state: Annotated[str, one_of("active", "paused", "stopped", "unknown")] = "unknown"
    """stopped: it is not paused, but makes no snapshots"""
    problem: FsScheduleProblem | None = None
    """null: no problem is known, or the schedule is paused"""
    snapshots: int | None = None
    """The snapshots that count against the directory's limit; null: not counted, because counting
    needs an MDS cap"""


class FsScheduleSettings(AcceptsRisks):
    every: Every | Unset = UNSET
    """The interval between two snapshots, as a number of `unit`"""
    unit: Unit | Unset = UNSET
    """The unit of `every`. A month has 30 days, and a year 365"""
    start: Annotated[str, at_most(40)] = ""
    """A time at which a snapshot is due, in ISO 8601 with a time zone. Further ones are due at each
    interval before and after it. The default is midnight UTC"""
    active: bool | Unset = UNSET
    """Whether the schedule runs. Set it to false to pause the schedule"""
    keep_last: Kept | Unset = UNSET
    keep_hourly: Kept | Unset = UNSET
    keep_daily: Kept | Unset = UNSET
    keep_weekly: Kept | Unset = UNSET
    keep_monthly: Kept | Unset = UNSET
    keep_yearly: Kept | Unset = UNSET


class FsScheduleCreate(FsScheduleSettings, kw_only=True):
    """Give either `subvolume`, or `filesystem` and `path`."""

    filesystem: Name = ""
    path: Annotated[str, at_most(700), EXACT] = ""
    subvolume: Annotated[str, at_most(700), EXACT] = ""
    """The id of the subvolume to make snapshots of, instead of a file system and a path"""
    every: Every
    unit: Unit

    def check(self) -> None:
        super().check()
        name, *rest = self.subvolume.split("/")
        if not self.subvolume:
            if not (self.filesystem and self.path):
                missing = "path" if self.filesystem else "filesystem"
                raise InvalidInput.of(missing, "Required, unless a subvolume is given")
        elif self.path or self.filesystem not in ("", name):
            raise InvalidInput.of(
                "subvolume", "Give either a subvolume, or a file system and a path"
            )
        elif len(rest) != 2 or {"", ".", ".."} & {*rest} or not self.subvolume.isprintable():
            raise InvalidInput.of("subvolume", "Must be <file system>/<group or _nogroup>/<name>")


class FsScheduleUpdate(FsScheduleSettings):
    """`every` and `unit` replace all intervals of the schedule; `start` alone moves all of them."""

    allow_deletion: Annotated[bool, DELETES_DATA] = False
    """Allow a change that keeps fewer snapshots or makes them more often. Both make Ceph delete old
    snapshots earlier, so this needs the permission to delete"""


RESOURCE = Resource(
    name="fs_schedule",
    scope=Scope.CEPHFS,
    help="Schedules that make snapshots of a directory or subvolume and delete their old ones. "
    "The first enables the manager module snap_schedule. Deleting a schedule leaves its "
    "snapshots.",
    row=FsScheduleRow,
    in_cluster=True,
    id_pattern=PATH,
    timeout=90,
    bulk=False,
    written="intervals keep_minutely",
    create=Operation("Create a snapshot schedule", CREATE, WITH_KEY, FsScheduleCreate),
    update=Operation("Change the schedule", UPDATE, WITH_KEY, FsScheduleUpdate),
    delete=Operation(
        "Delete the schedule and keep its snapshots",
        DELETE,
        WITH_KEY,
        harmless="The directory and all its snapshots stay as they are.",
    ),
)
