"""What a snapshot schedule does to each image, and the requests that do it for many."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from operator import attrgetter

from calamari_agent.protocol.rbd import TRY

from ...base.clock import from_epoch
from ...cluster.view import ClusterView
from ...errors import listed
from ...persistence.rbd_schedules import Schedule
from ...requests.kind import Done, Failed, Kind, Verdict
from ...requests.plan import Command, Plan
from ...requests.user_request import UserRequest
from . import snapshots
from .cache import Listed
from .inventory import RbdInventory
from .reports import Image, Snapshot
from .restrictions import OWNED, restrictions_of
from .specs import Spec
from .targets import Target

RESOURCE = "rbd_schedule"


class ScheduledChanges(Kind):
    """All of its commands are executed; it has failed if one of them has."""

    name = "rbd_schedule"

    def verdict(self, request: UserRequest, view: ClusterView) -> Verdict:
        errors = [f"{image}: {error}" for image, error in errors_of(request).items()]
        return Failed(listed(errors, 3)) if errors else Done()


def covers(schedule: Schedule, image: Image, *, in_trash: bool = False) -> bool:
    return (
        image.pool == schedule.pool_id
        and schedule.namespace in (None, image.namespace)
        and schedule.image_id in (None, image.id)
        and bool(image.trash) == in_trash
    )


def why_skipped(schedule: Schedule, image: Image, inventory: RbdInventory) -> str | None:
    for each in restrictions_of(image, inventory.pools, inventory.images):
        if "schedule" in each.refuses and not (each.code == OWNED and schedule.include_owned):
            return each.reason
    return None


def commands_for(
    schedule: Schedule, slot: datetime, target: Target, found: Listed
) -> list[Command]:
    """The snapshot of this slot, then the deletions. The agent skips what is done already, and
    deletes only while the image has all snapshots that are to be kept. Raises Conflict."""
    name = max(_name(schedule, slot), _first_name(schedule, slot, target.image))
    own = [each for each in _own(schedule, slot, target.image) if each.name != name]
    keeps = [name, *(each.id for each in own[: schedule.keep - 1])]
    deletions = _deletions(target, own[schedule.keep - 1 :], found, keeps)
    return _attempts(
        target.plan("", [snapshots.create_command(target, name), *deletions], unsafe=[])
    )


def commands_in_trash(
    schedule: Schedule, slot: datetime, target: Target, found: Listed
) -> list[Command]:
    """For a volume that its platform has deleted, and cannot purge. Each snapshot goes when the
    schedule would have deleted it anyway, since the deletion may be a mistake. Raises Conflict."""
    trash = target.image.trash
    if not trash or trash.source != "user" or trash.expires > slot.timestamp():
        return []
    last = _name(schedule, slot - timedelta(seconds=schedule.keep * schedule.interval))
    expired = [each for each in _own(schedule, slot, target.image) if each.name <= last]
    deletions = _deletions(target, expired, found, [])
    return _attempts(target.plan("", deletions, unsafe=[], frees_space=True)) if deletions else []


def _name(schedule: Schedule, time: datetime) -> str:
    return f"{schedule.prefix}{time:%Y%m%dT%H%M%SZ}"


def _first_name(schedule: Schedule, slot: datetime, image: Image) -> str:
    """No snapshot is named for a time before its image was made. That tells the schedule's own
    from those that `rbd deep cp` has copied. A time in the future comes from a wrong clock."""
    is_past = image.created < slot.timestamp() + schedule.interval
    return _name(schedule, from_epoch(image.created if is_past else 0))


def _own(schedule: Schedule, slot: datetime, image: Image) -> list[Snapshot]:
    """The newest first: by id, which unlike the name does not depend on a clock."""
    pattern = re.compile(re.escape(schedule.prefix) + "[0-9]{8}T[0-9]{6}Z")
    first = _first_name(schedule, slot, image)
    return [
        each
        for each in sorted(image.snapshots, key=attrgetter("id"), reverse=True)
        if each.kind == "user" and each.name >= first and pattern.fullmatch(each.name)
    ]


def _deletions(
    target: Target, expired: list[Snapshot], found: Listed, keeps: Sequence[object]
) -> list[Command]:
    commands = []
    for old in () if found.stale else reversed(expired):
        if not old.protected and not found.inventory.clones_of(target.image, old.id):
            prefix, arguments = snapshots.remove_command(target, old)
            commands.append((prefix, arguments | {"keeps": keeps}))
    return commands


def _attempts(plan: Plan) -> list[Command]:
    return [(TRY, arguments) for _, arguments in plan.commands]


def plan_of(schedule: Schedule, commands: Sequence[Command]) -> Plan:
    """After a crash it is repeated, which also tells the outcome for each image."""
    images = {arguments["image"]["id"]: _spec(arguments["image"]) for _, arguments in commands}
    first, *more = images.values()
    what = f"{len(images)} images of pool {schedule.pool}" if more else f"image {first}"
    return Plan(
        kind=ScheduledChanges.name,
        headline=f"Running snapshot schedule {schedule.id} on {what}",
        commands=list(commands),
        note={"images": list(images)},
        about=[RESOURCE, schedule.id],
    )


def errors_of(request: UserRequest) -> dict[str, str]:
    """The first of each image."""
    errors: dict[str, str] = {}
    for (_, arguments), result in zip(request.plan.commands, request.results, strict=False):
        if "error" in result:
            errors.setdefault(_spec(arguments["image"]), str(result["error"])[:500])
    return errors


def changes_of(request: UserRequest) -> Iterator[bool]:
    """True for each snapshot that it has made, False for each that it has deleted."""
    for (_, arguments), result in zip(request.plan.commands, request.results, strict=False):
        if result["done"]:
            yield arguments["present"]


def _spec(image: dict[str, str]) -> str:
    return str(Spec(image["pool"], image["namespace"], image["name"]))
