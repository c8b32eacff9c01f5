"""What drills have proved: the check `drill`, and the content of one image."""

from __future__ import annotations

import time
from collections.abc import Sequence

from calamari_api.verdict import Verdict

from ..cluster.confirmation import rounded_size
from ..errors import listed
from ..storage.rbd import mirror_damage
from ..storage.rbd.mirror_pairs import has_own_writes, moment
from .named_verdicts import worst_of
from .plan import BLOCK
from .reading import PlanImage, Reading
from .run import count_images

MAX_DRILL_AGE_SECONDS = 90 * 86400
"""For a plan without a schedule of drills."""
NAMED = 5


def of_content(reading: Reading, image: PlanImage) -> Verdict:
    """Return an error if a drill has found that the image's copy differs, or a warning for discards."""
    verified = reading.verified(image)
    if verified and verified.differs_at:
        return Verdict.error(describe_difference(verified.differs_at))
    if verified and verified.discarded_at:
        return Verdict.warning(describe_discards(verified.discarded_at))
    return Verdict.ok()


def why_damaged(reading: Reading, fsid: str, image: PlanImage) -> str:
    """Return why this cluster's copy has wrong content; empty if nothing is known, or it is no copy."""
    pair = reading.pair_in(fsid, image)
    if pair is None or has_own_writes(pair.own):
        return ""
    verified = reading.verified(image)
    if verified and verified.differs_at:
        return mirror_damage.DIFFERS
    return mirror_damage.why_damaged(pair.own, pair.other)


def of_drills(reading: Reading) -> Verdict:
    plan = reading.plan
    images = _images(reading)
    contents = [(image.spec, of_content(reading, image)) for image in images]
    content = worst_of(contents)
    if content.state == "error" or not images:
        return content
    if plan.drilled_at is None:
        return Verdict.warning(f"No drill has compared the {count_images(len(images))} yet")
    limit = 2 * plan.drill_every if plan.drill_every else MAX_DRILL_AGE_SECONDS
    reason = f"The last drill was at {moment(plan.drilled_at)}. {coverage(reading)}"
    # Every guest that trims causes them, and a failover works, so they raise no alert
    if discarded := sorted(spec for spec, verdict in contents if not verdict.is_ok):
        reason += f". The copy of {listed(discarded, NAMED)} still has data that was discarded"
    is_overdue = time.time() - plan.drilled_at > limit
    missed = _never_compared(reading)
    # The next drill begins with the images that are newer than the last. If all of them are, as after
    # a failback, no drill has proved anything.
    if plan.drill_every and len(missed) < len(images):
        missed = [image for image in missed if _created(image) < (plan.drill_began_at or 0)]
    return Verdict.warning(reason) if is_overdue or missed else Verdict.ok(reason)


def coverage(reading: Reading) -> str:
    """Return in words which share of the plan's bytes drills have compared, and what they never did."""
    total = compared = 0
    for image in _images(reading):
        verified = reading.verified(image)
        size = max(copy.size for copy in image.copies.values())
        total += size
        compared += min(size, verified.compared_bytes) if verified else 0
    # Rounding up would call an incomplete comparison complete
    percent = 1000 * compared // total / 10 if total else 100
    share = "less than 0.1" if compared and not percent else f"{percent:g}"
    text = f"Drills have compared {share} % of {rounded_size(total)}"
    if specs := sorted(image.spec for image in _never_compared(reading)):
        text += f", and nothing of {count_images(len(specs))}: {listed(specs, NAMED)}"
    return text


def _images(reading: Reading) -> list[PlanImage]:
    return [image for image in reading.mirrored.values() if not image.left_out]


def _never_compared(reading: Reading) -> list[PlanImage]:
    return [image for image in _images(reading) if not reading.verified(image)]


def _created(image: PlanImage) -> int:
    """Return when its newer side was created. A resync creates the copy again."""
    return max(copy.created for copy in image.copies.values())


def describe_difference(offsets: Sequence[int]) -> str:
    return f"The copy differs from the primary in {_blocks(offsets)}"


def describe_discards(offsets: Sequence[int]) -> str:
    return (
        "The copy has all data of the primary. Ceph does not mirror every discard, so it also has "
        f"data where the primary has none, in {_blocks(offsets)}"
    )


def _blocks(offsets: Sequence[int]) -> str:
    starts = listed([f"{offset >> 20} MiB" for offset in offsets], NAMED)
    return f"the blocks of {BLOCK >> 20} MiB at {starts}"
