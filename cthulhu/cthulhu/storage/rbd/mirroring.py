"""Plans that change the mirroring of an image. None: there is nothing to do."""

from __future__ import annotations

from msgspec.structs import replace

from calamari_agent.protocol.rbd import CHANGE_MANY, DEFAULT_INTERVAL, SCHEDULE, noted_interval
from calamari_api.inputs import UNSET, Unset
from calamari_api.resources.preview import Warned
from calamari_api.resources.rbd_image import (
    RbdDemote,
    RbdDisableMirroring,
    RbdEnableMirroring,
    RbdMirrorLoss,
    RbdPromote,
)
from calamari_api.risks import (
    DAMAGED_COPY,
    DATA_LOST,
    DELETES_COPY,
    MIRRORED_CLONE,
    NOT_PRIMARY,
    WRITES_LOST,
    Risk,
)

from ...errors import Conflict
from ...requests.plan import Command, Plan
from ...risk_check import RiskCheck
from ..owner_risks import Unsafe
from . import cache, changes, mirror_copies, mirror_gate
from .mirror_damage import CLONE_REPAIR, FLATTEN_FAULT
from .mirror_loss import loss_in
from .mirror_pairs import CLONE_FAULT, is_whole
from .mirror_sites import Site, Sites
from .targets import Target, WithoutMirror


def enable(target: Target, arguments: RbdEnableMirroring) -> Plan | None:
    """For an image that is mirrored already, it adds a missing schedule or changes the interval."""
    mode, interval, image = arguments.mode, arguments.interval, target.image
    if image.mirroring and image.mirroring.state == "enabled":
        if image.mirroring.mode != mode:
            raise Conflict(f"It is mirrored by {image.mirroring.mode} already", field="mode")
        if image.is_clone and arguments.flatten and mode == "snapshot":
            refusal = f"{target.spec} is mirrored already. {FLATTEN_FAULT}. {CLONE_REPAIR}"
            raise Conflict(refusal, field="flatten")
        return _reschedule(target, interval) if mode == "snapshot" else None
    if (of_namespace := namespace_mode(target)) not in ("image", None):
        raise Conflict(f"The mirroring of its namespace is `{of_namespace}`: set it to `image`")
    headline = f"Enabling mirroring of image {target.spec}"
    commands = enabling(target, mode, interval)
    flattening = changes.flatten(target) if image.is_clone and arguments.flatten else None
    risks = []
    if flattening:
        risks += flattening.risks
        headline = f"Flattening image {target.spec}, and enabling its mirroring"
        commands = [*flattening.commands, *commands]
    elif image.is_clone and mode == "snapshot":
        detail = f"{target.spec} is a clone. {CLONE_FAULT}. With `flatten`, it is flattened first"
        risks.append(Risk.of(MIRRORED_CLONE, detail, [target.spec]))
    # Ceph enables the feature by itself
    adds_journal = mode == "journal" and "journaling" not in image.features
    unsafe = [Unsafe.FEATURES] if adds_journal else []
    plan = target.plan(headline, commands, unsafe=unsafe, is_long=bool(flattening))
    plan.risks += risks
    if adds_journal:
        plan.risks += changes.risks_for_kernel(target, [*image.features, "journaling"])
    if _has_peer(target) is False:
        warning = f"pool {target.pool.name} has no peer, so nothing is copied yet"
        plan.headline += f"; {warning}"
        plan.warnings = [Warned("id", f"The {warning}")]
    return plan


def flatten(target: Target) -> Plan | None:
    """Plan `changes.flatten`, with what it does to the copy of a mirrored image."""
    plan, mirroring = changes.flatten(target), target.image.mirroring
    if plan and mirroring and mirroring.mode == "snapshot":
        # Each side must have been seen as a clone, or its damage would not be remembered
        sites = Sites.read(target.view, [target.pool.name], expects_loss=True)
        sites.own.require_read()
        detail = (
            f"{target.spec} is mirrored. {FLATTEN_FAULT}, so its copy would have zeros there until "
            f"you resync it. There is a safer way. {CLONE_REPAIR}"
        )
        plan.risks.append(Risk.of(DAMAGED_COPY, detail, [target.spec]))
    return plan


def _has_peer(target: Target) -> bool | None:
    site = Site.read(target.view, [target.pool.name], mirror_copies.TIMEOUT)
    peering = site.peering(target.pool.name)
    return None if site.error or peering is None else bool(peering.peers)


def namespace_mode(target: Target) -> str | None:
    own = target.image.pool, target.image.namespace
    places = cache.readable(target.view).inventory.namespaces
    return next((each.mirroring for each in places if (each.pool, each.name) == own), None)


def enabling(target: Target, mode: str, interval: int | None = None) -> list[Command]:
    effect = {"mirroring": {"state": "enabled"}}
    command = target.command("mirror image enable", mode, effect=effect)
    return [command, _schedule(target, interval)] if mode == "snapshot" else [command]


def _reschedule(target: Target, interval: int | None) -> Plan | None:
    if target.require_mirrored().primary is False:
        if interval:
            raise Conflict(f"{target.spec} is not the primary: set it there", field="interval")
        return None
    copy = mirror_copies.current(target.view, target.pool.name, target.image)
    noted = noted_interval({"metadata": target.image.metadata})
    if copy and copy.is_scheduled and copy.interval == noted and interval in (None, noted):
        return None
    headline = f"Scheduling mirror snapshots of image {target.spec}"
    return target.plan(headline, [_schedule(target, interval)], unsafe=[])


def _schedule(target: Target, interval: int | None) -> Command:
    """Without an interval, the agent keeps a schedule that applies to the image."""
    shown = interval or noted_interval({"metadata": target.image.metadata}) or DEFAULT_INTERVAL
    words = ["rbd", "mirror", "snapshot", "schedule", "add", *target.args, f"{shown // 60}m"]
    return SCHEDULE, {"image": target.reference, "interval": interval, "__words__": words}


def disable(target: Target, arguments: RbdDisableMirroring) -> Plan | None:
    """Plan the end of an image's mirroring. A copy stays as an image of its own only if it is disabled itself."""
    if target.image.mirroring is None:
        return None
    primary = target.image.mirroring.primary
    risks = []
    if primary is not False:
        detail = f"The other cluster would delete its copy of {target.spec}"
        risks.append(Risk.of(DELETES_COPY, detail, [target.spec]))
    if not primary:
        detail = f"{target.spec} is not the primary: disable it there, or it gets no more updates"
        risks.append(Risk.of(NOT_PRIMARY, detail, [target.spec]))
    force = [] if primary else ["--force"]
    command = target.command("mirror image disable", *force, effect={"mirroring": None})
    headline = f"Disabling mirroring of image {target.spec}"
    plan = target.plan(headline, [command], unsafe=target.unsafe_for_replication)
    plan.risks += risks
    return plan


def promote(target: Target, arguments: RbdPromote) -> Plan | None:
    if target.require_mirrored().primary and "non-primary" not in target.image.features:
        return None
    pair = mirror_gate.pair_of(target, mirror_gate.accepts_loss(arguments.override))
    if pair.own.primary:
        return _finish_promotion(target) if pair.own.is_read_only else None
    if not is_whole(pair.own) and pair.own.mode == "snapshot":
        raise Conflict(f"{target.spec} cannot be promoted: it has no complete copy")
    risks = mirror_gate.risks_of_promotion(target.view, pair)
    if pair.own.resync_requested:
        detail = (
            f"A resync is replacing {target.spec}: wait for the new copy. Its request would stay, "
            "and rbd-mirror would delete the image after its next demotion"
        )
        risks.append(Risk.of(DATA_LOST, detail, [target.spec]))
    loses_writes = any(risk.code == WRITES_LOST for risk in risks)
    effect = {"mirroring": {"primary": True}}
    orderly = target.command("mirror image promote", effect=effect)
    commands = [_forced_promotion(target) if loses_writes else orderly]
    # Schedules are not mirrored: without one here, the other cluster would get no more updates
    if pair.own.mode == "snapshot":
        commands.append(_schedule(target, None))
    images = {pair.own.global_id: pair.own.id}
    checked = mirror_gate.Checked([target.pool.name], images, arguments.override)
    plan = target.plan(
        f"Promoting image {target.spec}", commands, unsafe=target.unsafe_for_replication
    )
    plan = replace(plan, kind=mirror_gate.PROMOTION, note=checked.as_note())
    plan.risks += risks
    return _with_loss(plan, loss_in(pair), arguments.max_loss) if loses_writes else plan


def _finish_promotion(target: Target) -> Plan:
    headline = f"Finishing the interrupted promotion of image {target.spec}"
    return target.plan(headline, [_forced_promotion(target)], unsafe=[])


def _forced_promotion(target: Target) -> Command:
    """Return the agent's command. Unlike `rbd`, it restores the last complete copy, and always ends."""
    return CHANGE_MANY, {
        "action": "promote",
        "images": [target.reference | {"force": True}],
        "__words__": ["rbd", "mirror", "image", "promote", *target.args, "--force"],
    }


def _with_loss(plan: Plan, loss: RbdMirrorLoss, most: int | Unset) -> Plan:
    if most is not UNSET and (loss.seconds is None or loss.seconds > most):
        raise Conflict(loss.message, field="max_loss")
    headline = f"{plan.headline} by force. {loss.message}"
    return replace(plan, headline=headline)


def demote(target: Target, arguments: RbdDemote) -> Plan | None:
    if target.require_mirrored().primary is False:
        return None
    target = WithoutMirror.of(target)
    target.require_unused(RiskCheck(arguments.override))
    effect = {"mirroring": {"primary": False}}
    command = target.command("mirror image demote", effect=effect, unused=arguments.override)
    return target.plan(f"Demoting image {target.spec}", [command], unsafe=[Unsafe.DEMOTE])
