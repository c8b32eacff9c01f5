"""Plans for snapshot schedules. The agent makes each of them safe to repeat."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

from calamari_agent.protocol import cephfs as agent
from calamari_api.inputs import TEN_YEARS, UNSET
from calamari_api.resources.fs_schedule import (
    UNIT_SECONDS,
    UNITS,
    FsScheduleCreate,
    FsScheduleRow,
    FsScheduleSettings,
    FsScheduleUpdate,
)
from calamari_api.resources.preview import Warned
from calamari_api.risks import DATA_LOST, Risk

from ...base.clock import now
from ...cluster.command_output import read_reply
from ...cluster.maps import FileSystem
from ...errors import CalamariError, Conflict, Invalid, NotFound
from ...requests.factory import RequestFactory
from ...requests.plan import Command, Plan
from . import directories, paths, ranks, schedule_room, schedules
from .kinds import FilesystemChange
from .schedule_units import KEEP_FIELDS, Letters, spec_of

Interval = tuple[str, str]
"""An interval in Ceph's notation, and its start."""


class FsScheduleRequestFactory(RequestFactory):
    def create(self, new: FsScheduleCreate) -> Plan:
        midnight = now().replace(hour=0, minute=0, second=0, microsecond=0)
        interval = _interval(new.every, new.unit, _moment(new.start) if new.start else midnight)
        field = "subvolume" if new.subvolume else "path"
        system, path, snapshots = self._target(new, field)
        held = schedules.fetch(self.view, system, path)
        if held.schedules:
            raise Conflict(f"{path} already has a schedule: change that one", field=field)
        if not held.can_run:
            raise Conflict(
                f"No manager has the module {agent.SCHEDULE_MODULE}, or it cannot run there"
            )
        retention = self._retention(held.letters, {}, new)
        if snapshots and retention:
            raise Conflict(
                f"{path} has {snapshots} snapshots of an earlier schedule, which this retention "
                "could delete. Create the schedule without one, then change it",
                field=field,
            )
        commands = _setting(system, path, [interval], [], retention, new.active is not False)
        name = system.mdsmap.fs_name
        plan = _plan(f"Creating a snapshot schedule for {path} in {name}", commands)
        plan.about = ["fs_schedule", paths.id_of(name, path)]
        if snapshots:
            why = f"{path} has {snapshots} snapshots of an earlier schedule"
            plan.risks = [_risk_to_snapshots(paths.id_of(name, path), why)]
        self._warn_of_limit(plan, system, path, retention)
        if not held.enabled:
            plan.commands.insert(0, ("mgr module enable", {"module": agent.SCHEDULE_MODULE}))
            plan.headline += f", and enabling the manager module {agent.SCHEDULE_MODULE}"
            plan.warnings += [
                Warned(field, f"Enabling {agent.SCHEDULE_MODULE} restarts the manager")
            ]
        return plan

    def update(self, identifier: str, change: FsScheduleUpdate) -> Plan | None:
        system, path, held = self._existing(identifier)
        row, letters = held.row(system.mdsmap.fs_name, path), held.letters
        before = held.schedules[0].retention
        retention = self._retention(letters, before, change)
        intervals = _new_intervals(held, row, change)
        active = row.active if change.active is UNSET else change.active
        if (intervals, retention, active) == (None, before, row.active):
            return None
        commands = _setting(system, path, intervals, held.schedules, retention, bool(active))
        plan = _plan(f"Changing the snapshot schedule of {path} in {row.filesystem}", commands)
        why = _why_deleted_sooner(letters, row, retention, intervals)
        if why and not change.allow_deletion and self._may_have_snapshots(row):
            plan.risks = [_risk_to_snapshots(row.id, why)]
        if active:
            self._warn_of_limit(plan, system, path, retention)
        return plan

    def delete(self, identifier: str) -> Plan:
        system, path, held = self._existing(identifier)
        name = held.row(system.mdsmap.fs_name, path).filesystem
        words = _words(system, path, "remove")
        command = "calamari cephfs schedule rm", {**_which(system, path), "__words__": words}
        return _plan(f"Deleting the snapshot schedule of {path} in {name}", [command])

    def _may_have_snapshots(self, row: FsScheduleRow) -> bool:
        """Tell whether the directory may have snapshots of this or an earlier schedule."""
        if row.created != 0:
            return True
        try:
            ranks.require_serving(ranks.named(ranks.mirrored(self.view), row.filesystem))
            where = {"filesystem": row.filesystem, "path": row.path}
            return bool(directories.ask(self.view, "schedule target", **where)["snapshots"] != 0)
        except CalamariError:
            return True

    def _warn_of_limit(
        self, plan: Plan, system: FileSystem, path: str, retention: dict[str, int]
    ) -> None:
        """The warning goes into the headline too, for callers that make no dry run."""
        room = schedule_room.fetch(self.view, system, path)
        if problems := room.problems_with({path: agent.spec_of(retention)}):
            plan.warnings += [Warned("keep_last", each.message) for each in problems[:5]]
            plan.headline += f" (warning: snapshots stop at Ceph's limit of {room.limit})"

    def _existing(self, identifier: str) -> tuple[FileSystem, str, schedules.Schedules]:
        name, path = paths.split(identifier)
        system = ranks.named(ranks.mirrored(self.view), name)
        return system, path, schedules.fetch(self.view, system, path)

    def _target(self, new: FsScheduleCreate, field: str) -> tuple[FileSystem, str, int]:
        """The file system, the path, and the number of scheduled snapshots in it. Ceph itself
        would accept a path that does not exist."""
        if new.subvolume:
            name, group, subvolume = new.subvolume.split("/")
            where = {"group": group, "subvolume": subvolume}
        else:
            name, where = new.filesystem, {"path": paths.checked(new.path, field)}
            if inside := paths.subvolume_at(name, where["path"]):
                raise Invalid(
                    f"This path is in a subvolume: give {inside} as `subvolume`", field=field
                )
            if ".snap" in where["path"].split("/"):
                raise Invalid("This path is in a snapshot", field=field)
        mds_map = ranks.mirrored(self.view)
        system = ranks.named(mds_map, name, field if new.subvolume else "filesystem")
        ranks.require_serving(system)
        try:
            found = directories.ask(self.view, "schedule target", filesystem=name, **where)
        except NotFound as error:
            raise Invalid(error.detail, field=field) from error
        return system, found["path"], found["snapshots"]

    def _retention(
        self, letters: Letters, before: dict[str, int], given: FsScheduleSettings
    ) -> dict[str, int]:
        kept = {field: it for field in KEEP_FIELDS if (it := getattr(given, field)) is not UNSET}
        retention = letters.changed(before, kept)
        if retention != before:
            limit = read_reply(self.view, "config get", int, who="mds", key="mds_max_snaps_per_dir")
            most, total = limit - 1, sum(retention.values())
            if total > most:
                twice = " (this release counts months twice)" if {*"mM"} <= {*retention} else ""
                raise Invalid(
                    f"This keeps {total} snapshots{twice}, but Ceph deletes the oldest beyond "
                    f"{most} (mds_max_snaps_per_dir - 1)",
                    field=max(kept, key=kept.__getitem__),
                )
        return retention


def _interval(every: int, unit: str, start: datetime) -> Interval:
    if unit not in UNITS:  # An update can inherit it from a schedule that was made with `ceph`.
        raise Invalid(f"Must be one of {', '.join(UNITS)}", field="unit")
    if not 0 < every * UNIT_SECONDS[unit] <= TEN_YEARS:
        raise Invalid("Must be at most 10 years", field="every")
    return spec_of(every, unit), _begun(start, every * UNIT_SECONDS[unit])


def _begun(start: datetime, seconds: int) -> str:
    """Ceph sets no timer for a schedule that starts in the future, so it would never run."""
    step, ahead = timedelta(seconds=seconds), start - now() + timedelta(minutes=1)
    return (start - max(0, ahead // step + 1) * step).strftime("%Y-%m-%dT%H:%M:%S")


def _moment(text: str) -> datetime:
    try:
        moment = datetime.fromisoformat(text)
        if moment.tzinfo and 1990 <= moment.year < 2200:
            return moment.astimezone(UTC)
    except ValueError:
        pass
    raise Invalid("Must be a time with a time zone, such as 2030-01-31T02:00Z", field="start")


def _new_intervals(
    held: schedules.Schedules, row: FsScheduleRow, change: FsScheduleUpdate
) -> list[Interval] | None:
    """None: they stay as they are."""
    if not (change.every or change.unit or change.start):
        return None
    if len(held.schedules) > 1 and not (change.every or change.unit):
        moment = _moment(change.start)
        moved = [
            (it.schedule, _begun(moment, held.letters.seconds(it.schedule)))
            for it in held.schedules
        ]
        if len(set(moved)) < len(moved):
            raise Conflict("Two of its intervals differ only in their start", field="start")
        return None if moved == [(it.schedule, it.start) for it in held.schedules] else moved
    first = row.intervals[0]
    moment = _moment(change.start) if change.start else datetime.fromisoformat(first.start or "")
    spec, start = _interval(change.every or first.every, change.unit or first.unit, moment)
    step = held.letters.seconds(spec)
    for entry in held.schedules:
        apart = datetime.fromisoformat(start) - datetime.fromisoformat(entry.start or "")
        if held.letters.seconds(entry.schedule) == step and not apart.total_seconds() % step:
            return None if len(held.schedules) == 1 else [(entry.schedule, entry.start or "")]
    return [(spec, start)]


def _why_deleted_sooner(
    letters: Letters,
    row: FsScheduleRow,
    retention: dict[str, int],
    intervals: list[Interval] | None,
) -> str:
    kept = letters.kept(retention)
    shortest = min(each.every * UNIT_SECONDS[each.unit] for each in row.intervals)
    if any(count < getattr(row, field) for field, count in kept.items()):
        return "The schedule would keep fewer snapshots"
    if retention and not any(getattr(row, field) for field in kept):
        return "Without a retention, the schedule has kept as many snapshots as Ceph allows"
    if intervals and letters.seconds(intervals[0][0]) < shortest:
        return "The schedule would make snapshots more often"
    return ""


def _risk_to_snapshots(identifier: str, why: str) -> Risk:
    detail = f"{why}: older ones may be deleted at its next runs"
    return Risk.of(DATA_LOST, detail, [f"snapshots of {identifier}"])


def _setting(
    system: FileSystem,
    path: str,
    intervals: list[Interval] | None,
    held: list[schedules.Entry],
    retention: dict[str, int],
    active: bool,
) -> list[Command]:
    """All steps are one command, so that the agent can continue wherever it was interrupted."""
    before, old = held[0].retention if held else {}, [(it.schedule, it.start or "") for it in held]
    new = intervals or old
    lines = [_words(system, path, "add", *each) for each in new if each not in old]
    lines += [_words(system, path, "remove", *each) for each in old if each not in new]
    for verb, spec in (("remove", before), ("add", retention)):
        if spec and retention != before:
            lines.append(_words(system, path, f"retention {verb}", agent.spec_of(spec)))
    paused = []
    if active and len(new) == len(held) and any(it.active for it in held):
        paused = [each for each, entry in zip(new, held, strict=True) if not entry.active]
    lines.append(_words(system, path, "activate" if active else "deactivate"))
    lines += [_words(system, path, "deactivate", *each) for each in paused]
    wanted = {"intervals": intervals, "before": before, "retention": retention, "active": active}
    wanted |= {"paused": paused} if paused else {}
    return [
        ("calamari cephfs schedule set", {**_which(system, path), **wanted, "__lines__": lines})
    ]


def _which(system: FileSystem, path: str) -> dict[str, Any]:
    return {"filesystem": system.mdsmap.fs_name, "fscid": system.id, "path": path}


def _words(system: FileSystem, path: str, verb: str, *more: str) -> list[str]:
    name = system.mdsmap.fs_name
    return ["ceph", "fs", "snap-schedule", *verb.split(), path, *more, "--fs", name]


def _plan(headline: str, commands: list[Command]) -> Plan:
    return Plan(kind=FilesystemChange.name, headline=headline, commands=commands)
