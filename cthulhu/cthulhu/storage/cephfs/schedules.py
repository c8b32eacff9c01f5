"""Snapshot schedules: one row for each directory, because Ceph has one retention for each."""

from __future__ import annotations

from collections import defaultdict
from datetime import datetime, timedelta

import msgspec

from calamari_agent.protocol.cephfs import retention_in
from calamari_api.resources.fs_schedule import (
    AT_LIMIT,
    LIMIT_AHEAD,
    OVERDUE,
    UNIT_SECONDS,
    FsInterval,
    FsScheduleProblem,
    FsScheduleRow,
)

from ...base.clock import now
from ...cluster.command_output import typed
from ...cluster.maps import FileSystem
from ...cluster.query_cache import Cached
from ...cluster.view import ClusterView
from ...errors import NotFound
from . import paths
from .schedule_room import Room
from .schedule_units import Letters

LIST = "calamari cephfs schedule ls"
MAX_AGE = 10.0
GRACE = timedelta(minutes=15)
"""A run that has made no snapshot after this time counts as missed."""


class _PausedAt(dict[tuple[int, str, str], str]):
    """When each interval was last seen paused, by file system id, path and interval."""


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
    created: str | None = None
    paused_at: str | None = None
    """When we last saw it paused: Ceph does not record when it was resumed."""


class Schedules(msgspec.Struct):
    enabled: bool
    can_run: bool
    version: str
    schedules: list[Entry]

    @property
    def letters(self) -> Letters:
        return Letters.of(self.version)

    def rows(self, filesystem: str, room: Room | None = None) -> list[FsScheduleRow]:
        by_path = defaultdict(list)
        for entry in self.schedules:
            by_path[entry.path].append(entry)
        return [
            _row(filesystem, entries, self.letters, room or Room()) for entries in by_path.values()
        ]

    def row(self, filesystem: str, path: str, room: Room | None = None) -> FsScheduleRow:
        for row in self.rows(filesystem, room):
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
    found = typed(view.asker.ask([(LIST, arguments)], resume=resume)[0], Schedules)
    paused_at = view.state(_PausedAt)
    for entry in found.schedules:
        key = system.id, entry.path, entry.schedule
        if entry.active is False:
            paused_at[key] = now().strftime("%Y-%m-%dT%H:%M:%S")
        entry.paused_at = paused_at.get(key)
    return found


def _row(filesystem: str, entries: list[Entry], letters: Letters, room: Room) -> FsScheduleRow:
    first = entries[0]
    known = first.active is not None
    active = any(entry.active for entry in entries) if known else None
    problem = None if active is False else _problem(entries, letters, room)
    state = {True: "active", False: "paused", None: "unknown"}[active]
    return FsScheduleRow(
        id=paths.id_of(filesystem, first.path),
        filesystem=filesystem,
        path=first.path,
        subvolume=paths.subvolume_at(filesystem, first.path),
        intervals=[
            FsInterval(*letters.interval(it.schedule), _time(it.start), it.active) for it in entries
        ],
        active=active,
        state="stopped" if problem and problem.code != LIMIT_AHEAD else state,
        problem=problem,
        snapshots=room.count(first.path),
        last_run=_time(max(entry.last or "" for entry in entries)),
        created=sum(entry.created_count for entry in entries) if known else None,
        deleted=sum(entry.pruned_count for entry in entries) if known else None,
        **letters.kept(first.retention or retention_in(first.spec)),
    )


def _problem(entries: list[Entry], letters: Letters, room: Room) -> FsScheduleProblem | None:
    """A missed run reveals a problem of any cause, even if the snapshots cannot be counted."""
    found, last = room.problem(entries[0].path), max(entry.last or "" for entry in entries)
    runs = [_next_run(it, last, letters) for it in entries if it.active and it.start]
    if (found and found.code == AT_LIMIT) or not runs or now() < min(runs) + GRACE:
        return found
    return FsScheduleProblem(
        OVERDUE,
        f"The snapshot of {entries[0].path} that was due at {min(runs):%Y-%m-%d %H:%M} UTC was not "
        "made. The manager's log has the cause, such as the limit mds_max_snaps_per_dir",
    )


def _next_run(entry: Entry, last: str, letters: Letters) -> datetime:
    every, unit = letters.interval(entry.schedule)
    step = timedelta(seconds=max(every, 1) * UNIT_SECONDS[unit])
    latest = max(last, entry.created or "", entry.paused_at or "", entry.start or "")
    start, since = (datetime.fromisoformat(f"{it}+00:00") for it in (entry.start, latest))
    # The manager's timer can end a moment early
    return start + ((since + timedelta(seconds=30) - start) // step + 1) * step


def _time(text: str | None) -> str | None:
    return f"{text}+00:00" if text else None
