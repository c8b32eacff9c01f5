"""Plans for the snapshots of an image. None: there is nothing to do."""

from __future__ import annotations

from uuid import uuid4

from calamari_agent.protocol import rbd as agent
from calamari_api.inputs import UNSET
from calamari_api.resources.rbd_snapshot import RbdSnapshotUpdate
from calamari_api.risks import UNMAPPABLE, Override, Risk

from ...errors import Conflict, listed
from ...requests.plan import Command, Plan
from ..owner_risks import Unsafe
from . import cache, validation
from .owners import blocked_by_snapshots, owner_of_snapshot
from .reports import Snapshot
from .targets import Target

MOST_FOR_KERNELS = 510
"""Linux refuses an image with more snapshots (`RBD_MAX_SNAP_COUNT`)."""


def create_command(target: Target, name: str) -> Command:
    return target.command("snap create", f"--snap={name}", effect={"snapshots": [{"name": name}]})


def remove_command(target: Target, snapshot: Snapshot) -> Command:
    """One with clones keeps its id, and gets another name."""
    effect = {"snapshots": [{"id": snapshot.id, "kind": "user"}]}
    return target.command("snap remove", snapshot=snapshot, effect=effect, present=False)


def protect_command(target: Target, snapshot: Snapshot, protected: bool) -> Command:
    effect = {"snapshots": [{"id": snapshot.id, "protected": True}]}
    verb = "snap protect" if protected else "snap unprotect"
    return target.command(verb, snapshot=snapshot, effect=effect, present=protected)


def create(target: Target, name: str) -> Plan:
    _require_free(target, validation.name(name))
    spec = target.spec._replace(snapshot=name)
    headline = f"Creating snapshot {spec}"
    unsafe = [Unsafe.SNAPSHOT] if blocked_by_snapshots(target.image) else []
    risks = risks_of_one_more(target)
    plan = target.plan(headline, [create_command(target, name)], unsafe=unsafe, risks=risks)
    plan.about = ["rbd_snapshot", str(spec)]
    plan.asks = []  # a listed snapshot may be unfinished, so the agent looks again after a crash
    return plan


def risks_of_one_more(target: Target) -> list[Risk]:
    """Return the risk of the first snapshot that is too many. Later ones make nothing worse."""
    if len(target.image.snapshots) != MOST_FOR_KERNELS:
        return []
    detail = (
        f"{target.spec} has {MOST_FOR_KERNELS} snapshots. With one more, the kernel's client could "
        "no longer map it"
    )
    return [Risk.of(UNMAPPABLE, detail, [target.spec])]


def update(target: Target, snapshot: Snapshot, change: RbdSnapshotUpdate) -> Plan | None:
    commands, protected = [], snapshot.protected if change.protected is UNSET else change.protected
    if protected and not snapshot.protected and "layering" not in target.image.features:
        raise Conflict(f"{target.spec} lacks the feature layering", field="protected")
    if snapshot.protected and not protected:
        require_no_clones(target, snapshot, "protected")
    if protected != snapshot.protected:
        commands.append(protect_command(target, snapshot, protected))
    if (name := change.name) is not UNSET and name != snapshot.name:
        _require_free(target, validation.name(name))
        effect = {"snapshots": [{"id": snapshot.id, "name": name}]}
        words = f"--dest-snap={name}", f"--dest={target.image.name}"
        commands.append(target.command("snap rename", *words, snapshot=snapshot, effect=effect))
    headline = f"Changing snapshot {target.spec._replace(snapshot=snapshot.name)}"
    return target.plan(headline, commands, unsafe=_unsafe(target, snapshot)) if commands else None


def remove(target: Target, snapshot: Snapshot) -> Plan:
    spec = target.spec._replace(snapshot=snapshot.name)
    if snapshot.protected:
        raise Conflict(f"Snapshot {spec} is protected", field="protected")
    return target.plan(
        f"Deleting snapshot {spec}",
        [remove_command(target, snapshot)],
        unsafe=_unsafe(target, snapshot),
        frees_space=True,
    )


def rollback(target: Target, snapshot: Snapshot, override: Override) -> Plan:
    if target.image.mirroring and target.image.mirroring.primary is False:
        raise Conflict(f"{target.spec} is not the primary, so it cannot be written")
    uses, unused = target.judge_use(override)
    _, arguments = target.command("snap rollback", snapshot=snapshot, unused=unused)
    headline = f"Rolling image {target.spec} back to snapshot {snapshot.name}"
    # The agent's command tells by its token whether it is done, and removes its mark even then
    commands = [(agent.ROLLBACK, {**arguments, "token": uuid4().hex})]
    return target.plan(headline, commands, unsafe=[Unsafe.ROLLBACK], risks=uses, is_long=True)


def require_no_clones(target: Target, snapshot: Snapshot | None, field: str | None = None) -> None:
    """For a clear message, from the cached list: librbd checks it again. Raises Conflict."""
    inventory = cache.readable(target.view).inventory
    if clones := inventory.clones_of(target.image, snapshot.id if snapshot else None):
        names = [f"{each.name} (in the trash)" if each.trash else each.name for each in clones]
        raise Conflict(
            f"These clones need it: {listed(names, 5)}. Flatten or purge them", field=field
        )


def _unsafe(target: Target, snapshot: Snapshot) -> list[Unsafe]:
    return [Unsafe.CHANGE_SNAPSHOT] if owner_of_snapshot(target.image, snapshot) else []


def _require_free(target: Target, name: str) -> None:
    if target.image.snapshot(name):
        raise Conflict(f"Image {target.spec} has a snapshot {name} already", field="name")
