"""Mirrored images and the trash.

Ceph disables mirroring when it moves an image there, so the peer deletes its copy. A restore
enables it again only in the mode `pool`.
"""

from __future__ import annotations

import dataclasses

from msgspec.structs import replace

from calamari_api.resources.rbd_image import MIRROR_MODES, RbdImageRemove
from calamari_api.resources.rbd_trash import RbdRestore
from calamari_api.risks import DELETES_COPY, Risk

from ...errors import Conflict
from ...requests.plan import Command, Plan
from . import changes, mirroring, trash
from .targets import Target, WithoutMirror

WAS_MIRRORED = "calamari.mirrored"
"""Metadata of an image in the trash: `<image id>:<mode>`. Clones inherit metadata."""


def remove(target: Target, arguments: RbdImageRemove) -> Plan:
    """`changes.remove`, which also notes how the image was mirrored."""
    image = target.image
    if image.mirroring is None:
        plan = changes.remove(target, arguments)
        unmark = [] if arguments.skip_trash else _unmark(target)
        return replace(plan, commands=[*unmark, *plan.commands])
    if image.mirroring.primary is False:
        raise Conflict(f"{target.spec} is a copy: remove the primary, or disable mirroring first")
    damage = "the other cluster deletes its copy"
    detail = f"{target.spec} is mirrored: {damage}, regardless of keep_days"
    # rbd-mirror keeps a primary open, which is no further risk
    in_use = WithoutMirror.of(target)
    plan = changes.remove(in_use, arguments, Risk.of(DELETES_COPY, detail, [target.spec]))
    value = f"{image.id}:{image.mirroring.mode}"
    mark = target.command(
        "image-meta set", WAS_MIRRORED, value, effect={"metadata": {WAS_MIRRORED: value}}
    )
    return replace(
        plan,
        headline=f"{plan.headline}; {damage}",
        commands=plan.commands if arguments.skip_trash else [mark, *plan.commands],
    )


def restore(target: Target, arguments: RbdRestore) -> Plan:
    """`trash.restore`, which also mirrors the image as before."""
    plan, image = trash.restore(target, arguments), target.image
    image_id, _, mode = image.metadata.get(WAS_MIRRORED, "").partition(":")
    if image_id != image.id or mode not in MIRROR_MODES:
        return plan
    name = arguments.name or image.name
    restored = dataclasses.replace(target, image=replace(image, name=name, trash=None))
    of_namespace, commands, outcome = mirroring.namespace_mode(target), [], "it is mirrored again"
    if of_namespace in ("image", None):
        commands = mirroring.enabling(restored, mode)
    elif (of_namespace, mode) != ("pool", "journal"):
        outcome = f"it is no longer mirrored, because its namespace has the mode `{of_namespace}`"
    return replace(
        plan,
        headline=f"{plan.headline}; {outcome}",
        commands=[*plan.commands, *commands, *_unmark(restored)],
        asks=[],
    )


def _unmark(target: Target) -> list[Command]:
    if WAS_MIRRORED not in target.image.metadata:
        return []
    effect = {"metadata": {WAS_MIRRORED: target.image.metadata[WAS_MIRRORED]}}
    return [target.command("image-meta remove", WAS_MIRRORED, effect=effect, present=False)]
