"""Plans for images in the trash."""

from __future__ import annotations

import time

from calamari_api.resources.rbd_trash import RbdPurge, RbdRestore
from calamari_api.risks import NOTHING_ACCEPTED, STILL_KEPT, Risk

from ...base.clock import from_epoch
from ...errors import Conflict, InUse
from ...requests.plan import Plan
from ..owner_risks import Unsafe
from . import snapshots, validation
from .creation import require_free
from .reports import Trash
from .targets import Target, require_writable


def restore(target: Target, arguments: RbdRestore) -> Plan:
    trash = _entry(target)
    if trash.removing or trash.source == "removing":
        raise Conflict(f"The removal of {target.spec} has begun: some of its data is gone")
    spec = target.spec._replace(name=arguments.name or target.image.name)
    # It may get its own name back, even if Calamari would not give that to a new image
    if spec != target.spec or "/" in spec.name or "@" in spec.name:
        validation.name(spec.name)
    require_free(target.view, spec)
    command = target.command("trash restore", f"--image={spec.name}", effect={"trash": None})
    unsafe = [] if spec == target.spec else [Unsafe.RENAME]
    return target.plan(f"Restoring image {spec} from the trash", [command], unsafe=unsafe)


def purge(target: Target, arguments: RbdPurge) -> Plan:
    """Everything that could prevent it is checked before the first snapshot is deleted."""
    trash = _entry(target)
    target.require("purge")
    risks = []
    if is_early := trash.kept_until > time.time():
        until = f"{from_epoch(trash.expires):%Y-%m-%d %H:%M} UTC"
        risks = [Risk.of(STILL_KEPT, f"{target.spec} must be kept until {until}", [target.spec])]
    snapshots.require_no_clones(target, None)
    own = [each for each in target.image.snapshots if each.kind == "user"]
    if own and not arguments.snapshots:
        raise Conflict(
            f"{target.spec} has {len(own)} snapshots: set `snapshots`", field="snapshots"
        )
    is_whole = not target.image.error
    if is_whole and (use := target.risk_of_use()):
        raise InUse(use.detail)  # it cannot be accepted: librbd refuses that even by force
    commands = [snapshots.protect_command(target, each, False) for each in own if each.protected]
    if commands:  # unlike deleting, that waits for room
        require_writable(target.view, target.pool)
    if own:
        effect = {"snapshots": [{"kind": "user"}]}
        commands.append(
            target.command("snap purge", effect=effect, present=False, unused=NOTHING_ACCEPTED)
        )
    is_deferred = trash.expires > trash.deleted and not trash.kept_until
    words = ["--force"] if arguments.force or is_early or is_deferred else []
    unused = NOTHING_ACCEPTED if is_whole else None
    commands.append(target.command("trash remove", *words, effect={}, present=False, unused=unused))
    headline = f"Purging image {target.spec} from the trash"
    return target.plan(
        headline, commands, unsafe=[Unsafe.PURGE], risks=risks, is_long=True, frees_space=True
    )


def _entry(target: Target) -> Trash:
    trash = target.image.trash or Trash()
    if trash.source == "migration":
        raise Conflict(f"{target.spec} is the source of a migration: commit or abort that")
    return trash
