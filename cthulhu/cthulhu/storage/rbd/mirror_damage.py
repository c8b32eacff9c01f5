"""Whether one side of a mirrored image has wrong content. Ceph reports such a copy as healthy.

When a mirrored clone is flattened, rbd-mirror detaches the copy from its parent and copies none of
the parent's data. Neither header shows that afterwards, so `mirror_copies` remembers it.
"""

from __future__ import annotations

from calamari_api.risks import DAMAGED_COPY, Risk

from .mirror_copies import Copy
from .mirror_pairs import Pair, has_own_writes

DIFFERS = "A drill has found that its copy differs from the primary"
FLATTEN_FAULT = "Ceph does not copy the data that a mirrored clone gets when it is flattened"
CLONE_REPAIR = (
    "Keep a duplicate of its copy with `rbd copy`. Then disable its mirroring, and enable it again "
    "with `flatten`"
)
"""No step of it leaves a wrong copy behind, as flattening the primary would."""


def why_damaged(own: Copy, other: Copy | None) -> str:
    """Return why this side cannot be trusted, without naming the image; empty if nothing is known."""
    if _has_differed(own, other) and not has_own_writes(own):
        return DIFFERS
    if _lacks_inherited_data(own, other):
        return f"It was flattened while it was mirrored. {FLATTEN_FAULT}"
    return ""


def describe(pair: Pair) -> str:
    """Return the damage of either side with its repair; empty if none is known."""
    sides = [pair, pair.reversed] if pair.other else [pair]
    for side in sides:
        if side.peer and side.other and _is_promoted_without_data(side.own, side.other):
            return (
                f"{side.here} has promoted a copy that lacks the data of its former parent. Only "
                f"{side.peer.name} has that data: keep it with `rbd copy` before any resync"
            )
    for side in sides:
        if not has_own_writes(side.own) and (why := why_damaged(side.own, side.other)):
            return f"{why}. Resync the copy in {side.here}"
    if pair.peer is None and pair.own.flattening:
        return (
            f"It was flattened while it was mirrored. {FLATTEN_FAULT}, and no connected cluster "
            "shows a new copy. Unless a resync is making one, disable mirroring and enable it again"
        )
    return ""


def risks_of_promotion(pair: Pair) -> list[Risk]:
    """Return the risk `damaged_copy`, if it applies. A copy that still has its parent has its data."""
    own = pair.own
    is_whole = has_own_writes(own) or (own.is_clone and not _has_differed(own, pair.other))
    if is_whole or not (why := why_damaged(own, pair.other)):
        return []
    return [Risk.of(DAMAGED_COPY, f"{pair.spec} in {pair.here} is damaged. {why}", [pair.spec])]


def _has_differed(own: Copy, other: Copy | None) -> bool:
    return bool(own.differs_from) and (other is None or other.id == own.differs_from)


def _lacks_inherited_data(own: Copy, other: Copy | None) -> bool:
    if own.flattening:
        return own.flattening.as_copy
    theirs = other.flattening if other else None
    if theirs is None or theirs.as_copy:
        return False
    # This side loses its parent with the next mirror snapshot, or has lost it between two readings
    return own.is_clone or own.created < theirs.clone_at


def _is_promoted_without_data(own: Copy, other: Copy) -> bool:
    """Return whether the side that was flattened itself still exists beside its damaged copy."""
    return (
        has_own_writes(own) and other.flattening is not None and _lacks_inherited_data(own, other)
    )
