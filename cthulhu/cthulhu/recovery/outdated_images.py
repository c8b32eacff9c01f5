"""Remembers which side of an image a failover has left behind.

If the newer side is deleted later, nothing in Ceph shows that the remaining one is outdated.
"""

from __future__ import annotations

from collections.abc import Iterable

from ..storage.rbd.mirror_copies import Copy
from ..storage.rbd.mirror_pairs import has_all_of, has_own_writes
from .plan import RecoveryPlan
from .reading import PlanImage, Reading


def have_diverged(first: Copy, second: Copy) -> bool:
    """Return whether both sides have writes that the other lacks."""
    if not (has_own_writes(first) and has_own_writes(second)):
        return False
    return not has_all_of(first, second) and not has_all_of(second, first)


def note(reading: Reading) -> None:
    """Bring the plan's `outdated_images` up to date."""
    plan = reading.plan
    is_read = not any(site.why_unread for site in reading.sites.values())
    found = {} if is_read else dict(plan.outdated_images)
    for image in reading.mirrored.values():
        if fsid := _outdated_side(reading, image):
            found[image.global_id] = fsid, image.copies[fsid].id
    plan.outdated_images = found


def _outdated_side(reading: Reading, image: PlanImage) -> str:
    """Return its fsid; empty if there is none."""
    if image.left_out:
        return ""
    primaries = [fsid for fsid, copy in image.copies.items() if copy.primary]
    is_split = len(image.copies) == 2 and have_diverged(*image.copies.values())
    noted = [fsid for fsid in primaries if is_outdated_in(reading.plan, fsid, image)]
    if noted and (len(primaries) == 2 or not is_split):
        return noted[0]
    return reading.plan.other(reading.leading(image)) if is_split else ""


def is_outdated_in(plan: RecoveryPlan, fsid: str, image: PlanImage) -> bool:
    """Return whether this cluster still has the side that a failover has left behind."""
    copy = image.copies.get(fsid)
    return copy is not None and plan.outdated_images.get(image.global_id) == (fsid, copy.id)


def failover_target(plan: RecoveryPlan, active: str) -> str:
    """Return the fsid of the cluster that is not active, unless a failover has left that behind.

    A repeated failover then goes on in the direction of the first, and not back to outdated images.
    """
    standby = plan.other(active)
    is_left_behind = any(fsid == standby for fsid, _ in plan.outdated_images.values())
    return active if is_left_behind else standby


def forget(plan: RecoveryPlan, global_ids: Iterable[str]) -> None:
    """Take these images as current, because a user has accepted their content."""
    dropped = set(global_ids)
    plan.outdated_images = {
        global_id: side
        for global_id, side in plan.outdated_images.items()
        if global_id not in dropped
    }
