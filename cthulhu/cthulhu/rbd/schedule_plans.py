"""What a snapshot schedule does to each image, and the requests that do it for many."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from datetime import datetime
from operator import attrgetter

from calamari_agent.rbd.commands import TEMPORARY
from calamari_agent.rbd.scheduled import TRY

from ..cluster.view import ClusterView
from ..errors import listed
from ..persistence.rbd_schedules import Schedule
from ..requests.kind import Done, Failed, Kind, Verdict
from ..requests.plan import Command, Plan
from ..requests.user_request import UserRequest
from . import snapshots
from .cache import Listed
from .reports import Image
from .specs import Spec
from .targets import Target

RESOURCE = "rbd_schedule"


class ScheduledChanges(Kind):
    """All of its commands are executed; it has failed if one of them has."""

    name = "rbd_schedule"

    def verdict(self, request: UserRequest, view: ClusterView) -> Verdict:
        errors = [f"{image}: {error}" for image, error in errors_of(request).items()]
        return Failed(listed(errors, 3)) if errors else Done()


def covers(schedule: Schedule, image: Image) -> bool:
    return (
        image.pool == schedule.pool_id
        and schedule.namespace in (None, image.namespace)
        and schedule.image_id in (None, image.id)
        and not image.trash
    )


def why_skipped(image: Image) -> str | None:
    if image.error:
        return image.error
    if not image.id or "/" in image.name or "@" in image.name:
        return "It has format 1, or `/` or `@` in its name"
    if image.migration:
        return "It is being migrated"
    if image.mirroring and image.mirroring.primary is False:
        return "It is mirrored, and not the primary"
    if image.unfinished_rollback or image.name.startswith(TEMPORARY):
        return "Its rollback or creation is unfinished"
    return None


def commands_for(
    schedule: Schedule, slot: datetime, target: Target, found: Listed
) -> list[Command]:
    """The snapshot of this slot, then the deletions. The agent skips what is done already, and
    deletes only while the image has all snapshots that are to be kept. Raises Conflict."""
    name = f"{schedule.prefix}{slot:%Y%m%dT%H%M%SZ}"
    commands = [snapshots.create_command(target, name)]
    pattern = re.compile(re.escape(schedule.prefix) + "[0-9]{8}T[0-9]{6}Z")
    # By id, which unlike the name does not depend on a clock
    own = [
        each
        for each in sorted(target.image.snapshots, key=attrgetter("id"), reverse=True)
        if each.kind == "user" and each.name != name and pattern.fullmatch(each.name)
    ]
    keeps = [name, *(each.id for each in own[: schedule.keep - 1])]
    for old in () if found.stale else reversed(own[schedule.keep - 1 :]):
        if not old.protected and not found.inventory.clones_of(target.image, old.id):
            prefix, arguments = snapshots.remove_command(target, old)
            commands.append((prefix, arguments | {"keeps": keeps}))
    return [(TRY, arguments) for _, arguments in target.plan("", commands).commands]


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
