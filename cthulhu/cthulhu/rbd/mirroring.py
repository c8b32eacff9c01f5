"""Plans that change the mirroring of an image. None: there is nothing to do."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..errors import Conflict, Invalid
from ..requests.plan import Plan
from . import cache
from .reports import RbdMirroring
from .targets import Target

MODES = ("snapshot", "journal")


def enable(target: Target, arguments: Mapping[str, Any]) -> Plan | None:
    mode, image = arguments.get("mode") or MODES[0], target.image
    if mode not in MODES:
        raise Invalid(f"Must be {' or '.join(MODES)}", field="mode")
    if image.mirroring and image.mirroring.state == "enabled":
        if image.mirroring.mode != mode:
            raise Conflict(f"It is mirrored by {image.mirroring.mode} already", field="mode")
        return None
    for place in cache.readable(target.view).inventory.namespaces:
        is_its_own = (place.pool, place.name) == (image.pool, image.namespace)
        if is_its_own and place.mirroring not in ("image", None):
            raise Conflict(
                f"The mirroring of its namespace is `{place.mirroring}`: set it to `image`"
            )
    command = target.command(
        "mirror image enable", mode, effect={"mirroring": {"state": "enabled"}}
    )
    return target.plan(f"Enabling mirroring of image {target.spec}", [command])


def disable(target: Target, arguments: Mapping[str, Any]) -> Plan | None:
    """The other cluster deletes its copy."""
    if target.image.mirroring is None:
        return None
    force = ["--force"] if arguments.get("force") else []
    if not target.image.mirroring.primary and not force:
        raise Conflict(f"{target.spec} is not the primary: disable it there", field="force")
    command = target.command("mirror image disable", *force, effect={"mirroring": None})
    return target.plan(f"Disabling mirroring of image {target.spec}", [command])


def promote(target: Target, arguments: Mapping[str, Any]) -> Plan | None:
    if _mirroring(target).primary:
        return None
    force = ["--force"] if arguments.get("force") else []
    command = target.command(
        "mirror image promote", *force, effect={"mirroring": {"primary": True}}
    )
    return target.plan(f"Promoting image {target.spec}", [command])


def demote(target: Target, arguments: Mapping[str, Any]) -> Plan | None:
    if _mirroring(target).primary is False:
        return None
    if unused := not arguments.get("force"):
        target.require_unused()
    effect = {"mirroring": {"primary": False}}
    command = target.command("mirror image demote", effect=effect, unused=unused)
    return target.plan(f"Demoting image {target.spec}", [command])


def resync(target: Target, _: Mapping[str, Any]) -> Plan:
    """rbd-mirror deletes this copy, and fetches the primary again."""
    if _mirroring(target).primary is not False:
        raise Conflict(f"Only a demoted copy can be resynced, and {target.spec} may be the primary")
    # It only sets a flag, so it can be repeated
    return target.plan(f"Resyncing image {target.spec}", [target.command("mirror image resync")])


def _mirroring(target: Target) -> RbdMirroring:
    if target.image.mirroring is None:
        raise Conflict(f"{target.spec} is not mirrored")
    return target.image.mirroring
