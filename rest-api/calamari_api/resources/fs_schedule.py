"""Snapshot schedules of CephFS directories and subvolumes."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import PATH, Time, one_of
from calamari_api.inputs import DELETES_DATA, EXACT, UNSET, Input, Name, Unset, at_most
from calamari_api.scopes import Scope

AT_LIMIT, LIMIT_AHEAD, OVERDUE = "snapshot_limit", "limit_ahead", "overdue"


class FsInterval(msgspec.Struct):
    """How often a snapshot is made."""

    every: int
    unit: Annotated[str, one_of("minutes", "hours", "days", "weeks", "months", "years")]
    """A month is 30 days, a year 365"""
    start: Time | None
    """It runs then plus any number of intervals; null: not read"""
    active: bool | None = None
    """`ceph` can pause one interval alone; null: not read"""


class FsScheduleProblem(msgspec.Struct, frozen=True):
    """Why a schedule makes no snapshots, or will stop making them."""

    code: Annotated[str, one_of(AT_LIMIT, LIMIT_AHEAD, OVERDUE)]
    message: str


class FsScheduleRow(msgspec.Struct):
    """The snapshot schedule of a directory.

    The `keep_` numbers add up. If all are 0, Ceph keeps the last 99 (`mds_max_snaps_per_dir` - 1).
    """

    id: str
    """`<file system>/<path>`; for the root the name of the file system"""
    filesystem: str
    path: str
    subvolume: str | None
    """Id of the subvolume that it makes snapshots of"""
    intervals: list[FsInterval]
    """One, unless more were added with `ceph`"""
    active: bool | None
    """It is not paused; `state` says whether it works. Ceph also pauses it when the directory is
    gone. null: the list was too long to read this, `last_run` and the counts"""
    last_run: Time | None
    """When the last snapshot was made"""
    created: int | None
    """How many snapshots it has made"""
    deleted: int | None
    """How many it has deleted"""
    keep_last: int
    """The most recent snapshots"""
    keep_minutely: int
    """Only set with `ceph`"""
    keep_hourly: int
    """The last snapshot of so many hours"""
    keep_daily: int
    """The last snapshot of so many days"""
    keep_weekly: int
    """The last snapshot of so many weeks"""
    keep_monthly: int
    """The last snapshot of so many calendar months"""
    keep_yearly: int
    """The last snapshot of so many years"""
    state: Annotated[str, one_of("active", "paused", "stopped", "unknown")] = "unknown"
    """stopped: it is not paused, but makes no snapshots"""
    problem: FsScheduleProblem | None = None
    """null: none is known, or it is paused"""
    snapshots: int | None = None
    """All that count against the directory's limit; null: not counted, which needs an MDS cap"""


class _Settings(Input):
    start: Annotated[str, at_most(40)] | Unset = UNSET
    """ISO 8601 with a zone; it runs any number of intervals before and after it. By default
    midnight UTC"""
    active: bool | Unset = UNSET
    """false pauses it"""
    keep_last: int | Unset = UNSET
    keep_hourly: int | Unset = UNSET
    keep_daily: int | Unset = UNSET
    keep_weekly: int | Unset = UNSET
    keep_monthly: int | Unset = UNSET
    keep_yearly: int | Unset = UNSET


class FsScheduleCreate(_Settings, kw_only=True):
    """Needs either `subvolume`, or `filesystem` and `path`."""

    filesystem: Name | Unset = UNSET
    path: Annotated[str, at_most(700), EXACT] | Unset = UNSET
    subvolume: Annotated[str, at_most(700), EXACT] | Unset = UNSET
    every: int
    """A snapshot is made every so many units"""
    unit: Annotated[str, at_most(10)]
    """hours, days, weeks, months (30 days) or years (365 days)"""


class FsScheduleUpdate(_Settings):
    """`every` and `unit` replace all of its intervals; `start` alone moves all of them."""

    every: int | Unset = UNSET
    """A snapshot is made every so many units"""
    unit: Annotated[str, at_most(10)] | Unset = UNSET
    """hours, days, weeks, months (30 days) or years (365 days)"""
    allow_deletion: Annotated[bool, DELETES_DATA] = False
    """It may keep fewer snapshots or run more often, both of which delete old snapshots earlier.
    Needs the permission to delete"""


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
    delete=Operation("Delete the schedule and keep its snapshots", DELETE, WITH_KEY),
)
