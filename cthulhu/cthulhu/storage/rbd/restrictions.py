"""What Calamari does not do to an image, and why. Rows show it; plans and schedules obey it."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping

from calamari_agent.protocol import rbd
from calamari_agent.protocol.rbd import TEMPORARY
from calamari_api.resources.rbd_image import RbdRestriction

from .owners import blocked_by_snapshots
from .reports import Image

OPERATIONS = {
    "change": "changed",
    "shrink": "shrunk",
    "flatten": "flattened",
    "copy": "copied",
    "clone": "cloned",
    "schedule": "given scheduled snapshots",
    "remove": "moved to the trash",
    "purge": "purged",
}
"""Each with the words for "It cannot be …"."""
_USES = ("change", "shrink", "flatten", "copy", "clone", "schedule")
UNREADABLE, POOL_DELETED, OWNED = "unreadable", "pool_deleted", "owned"
MAX_ANCESTORS = 64
"""Damaged headers could form a cycle."""


def restrictions_of(
    image: Image, pools: Container[int], images: Mapping[str, Image]
) -> Iterator[RbdRestriction]:
    """The worst first. `pools` are all that exist; its ancestors are looked up in `images`."""
    lineage = lineage_of(image, images)
    if image.error:
        yield RbdRestriction(UNREADABLE, image.error, (*_USES, "remove"))
    if lost := _lost_pool(lineage, pools):
        yield RbdRestriction(POOL_DELETED, lost, _USES)
    if why := why_unaddressable(image):
        yield RbdRestriction("unaddressable", why, (*_USES, "remove"))
    if next((it.encrypted_clone for it in lineage if it.encrypted_clone is not None), False):
        yield RbdRestriction("encrypted_clone", rbd.PASSPHRASE_REASON, rbd.NEED_PASSPHRASES)
    if why := _group(image):
        yield RbdRestriction("group", why, ("remove", "purge"))
    if image.migration:
        yield RbdRestriction("migration", "It is being migrated", ("schedule", "remove"))
    if image.mirroring and image.mirroring.primary is False:
        yield RbdRestriction("not_primary", "It is mirrored, and not the primary", ("schedule",))
    if image.unfinished_rollback or image.name.startswith(TEMPORARY):
        yield RbdRestriction("unfinished", "Its rollback or creation is unfinished", ("schedule",))
    if why := why_owned(image):
        yield RbdRestriction(OWNED, why, ("schedule",))


def why_unaddressable(image: Image) -> str | None:
    if not image.id:
        return "It has format 1: convert it with `rbd migration`"
    if not image.trash and ("/" in image.name or "@" in image.name):
        return "`rbd` cannot address it: its name contains `/` or `@`"
    return None


def why_owned(image: Image) -> str | None:
    if platform := blocked_by_snapshots(image):
        return f"It belongs to {platform}, which cannot delete it while it has scheduled snapshots"
    return None


def lineage_of(image: Image, images: Mapping[str, Image]) -> list[Image]:
    """Return the image, and those whose data it inherits, the nearest first."""
    found = [image]
    while found[-1].is_clone and len(found) <= MAX_ANCESTORS:
        if (parent := images.get(found[-1].parent_key or "")) is None:
            break
        found.append(parent)
    return found


def _lost_pool(lineage: list[Image], pools: Container[int]) -> str | None:
    for each in lineage:
        if each.data_pool is not None and each.data_pool not in pools:
            lost = f"data pool (id {each.data_pool})"
        elif each.parent and each.is_clone and each.parent.pool not in pools:
            lost = f"parent's pool (id {each.parent.pool})"
        else:
            continue
        whose = "Its" if each is lineage[0] else f"It inherits data from {each.name}, whose"
        return f"{whose} {lost} was deleted"
    return None


def _group(image: Image) -> str | None:
    first = "restore it, and " if image.trash else ""
    if group := image.group:
        name = group.name or f"with the id {group.id}"
        return f"It is in the group {name}: {first}take it out with `rbd group image remove`"
    if any(each.kind == "group" for each in image.snapshots):
        return f"It has snapshots of a group: {first}delete them with `rbd group snap remove`"
    return None
