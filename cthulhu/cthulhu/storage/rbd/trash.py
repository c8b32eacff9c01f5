"""Plans for images in the trash."""

from __future__ import annotations

import time

from calamari_api.resources.rbd_trash import RbdPurge, RbdRestore

from ...base.clock import from_epoch
from ...errors import Conflict
from ...requests.plan import Plan
from . import snapshots, validation
from .creation import require_free
from .reports import Trash
from .targets import Target, require_writable


def restore(target: Target, arguments: RbdRestore) -> Plan:
    trash = _entry(target)
    if trash.removing or trash.source == "removing":
        raise Conflict(f"The removal of {target.spec} has begun: some of its data is gone")
    spec = target.spec._replace(name=validation.name(arguments.name or target.image.name))
    require_free(target.view, spec)
    command = target.command("trash restore", f"--image={spec.name}", effect={"trash": None})
    return target.plan(f"Restoring image {spec} from the trash", [command])


def purge(target: Target, arguments: RbdPurge) -> Plan:
    """Everything that could prevent it is checked before the first snapshot is deleted."""
    trash, force = _entry(target), arguments.force
    target.require("purge")
    if trash.kept_until > time.time() and not force:
        until = f"{from_epoch(trash.expires):%Y-%m-%d %H:%M} UTC"
        raise Conflict(f"{target.spec} must be kept until {until}", field="force")
    snapshots.require_no_clones(target, None)
    own = [each for each in target.image.snapshots if each.kind == "user"]
    if own and not arguments.snapshots:
        raise Conflict(
            f"{target.spec} has {len(own)} snapshots: set `snapshots`", field="snapshots"
        )
    if is_whole := not target.image.error:
        target.require_unused(None)  # librbd refuses that even by force
    commands = [snapshots.protect_command(target, each, False) for each in own if each.protected]
    if commands:  # unlike deleting, that waits for room
        require_writable(target.view, target.pool)
    if own:
        effect = {"snapshots": [{"kind": "user"}]}
        commands.append(target.command("snap purge", effect=effect, present=False, unused=True))
    words = ["--force"] if force or (trash.expires > trash.deleted and not trash.kept_until) else []
    commands.append(
        target.command("trash remove", *words, effect={}, present=False, unused=is_whole)
    )
    headline = f"Purging image {target.spec} from the trash"
    return target.plan(headline, commands, is_long=True, frees_space=True)


def _entry(target: Target) -> Trash:
    trash = target.image.trash or Trash()
    if trash.source == "migration":
        raise Conflict(f"{target.spec} is the source of a migration: commit or abort that")
    return trash
