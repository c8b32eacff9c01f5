"""Snapshot schedules: one row for each directory, because Ceph has one retention for each."""

from __future__ import annotations

from collections import defaultdict
from typing import Annotated

import msgspec

from ..cluster.command_output import typed
from ..cluster.maps import FileSystem
from ..cluster.query_cache import Cached
from ..cluster.view import ClusterView
from ..errors import NotFound
from ..formats import Time, one_of
from . import paths
from .schedule_units import SECONDS, Letters, retention_in

LIST = "calamari cephfs schedule ls"
MAX_AGE = 10.0


class FsInterval(msgspec.Struct):
    """How often a snapshot is made."""

    every: int
    unit: Annotated[str, one_of(*SECONDS)]
    """A month is 30 days, a year 365"""
    start: Time | None
    """It runs then plus any number of intervals; null: not read"""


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
    """Ceph also pauses it when the directory is gone. null: the list was too long to read this,
    `last_run` and the counts; the object itself has them"""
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


class Entry(msgspec.Struct):
    """One interval, from `fs snap-schedule status`; or only `spec`, from the list."""

    path: str
    schedule: str
    spec: str = ""
    retention: dict[str, int] = {}
    start: str | None = None
    last: str | None = None
    active: bool | None = None
    created_count: int = 0
    pruned_count: int = 0


class Schedules(msgspec.Struct):
    enabled: bool
    can_run: bool
    version: str
    schedules: list[Entry]

    @property
    def letters(self) -> Letters:
        return Letters.of(self.version)

    def rows(self, filesystem: str) -> list[FsScheduleRow]:
        by_path = defaultdict(list)
        for entry in self.schedules:
            by_path[entry.path].append(entry)
        return [_row(filesystem, entries, self.letters) for entries in by_path.values()]

    def row(self, filesystem: str, path: str) -> FsScheduleRow:
        for row in self.rows(filesystem):
            if row.path == path:
                return row
        raise NotFound.of("fs_schedule", paths.id_of(filesystem, path))


def recent(view: ClusterView, system: FileSystem, path: str | None = None) -> Cached[Schedules]:
    cache = view.cache(f"schedules of {system.id}")
    return cache.get(path, lambda: fetch(view, system, path, resume=True), MAX_AGE)


def fetch(
    view: ClusterView, system: FileSystem, path: str | None, resume: bool = False
) -> Schedules:
    arguments = {"filesystem": system.mdsmap.fs_name} | ({"path": path} if path else {})
    return typed(view.asker.ask([(LIST, arguments)], resume=resume)[0], Schedules)


def _row(filesystem: str, entries: list[Entry], letters: Letters) -> FsScheduleRow:
    first = entries[0]
    known = first.active is not None
    return FsScheduleRow(
        id=paths.id_of(filesystem, first.path),
        filesystem=filesystem,
        path=first.path,
        subvolume=paths.subvolume_at(filesystem, first.path),
        intervals=[FsInterval(*letters.interval(it.schedule), _time(it.start)) for it in entries],
        active=any(entry.active for entry in entries) if known else None,
        last_run=_time(max(entry.last or "" for entry in entries)),
        created=sum(entry.created_count for entry in entries) if known else None,
        deleted=sum(entry.pruned_count for entry in entries) if known else None,
        **letters.kept(first.retention or retention_in(first.spec)),
    )


def _time(text: str | None) -> str | None:
    return f"{text}+00:00" if text else None
