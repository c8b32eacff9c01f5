"""What drills have proved: the check `drill`, and the content of one image."""

from __future__ import annotations

import time
from collections.abc import Sequence

from calamari_api.verdict import Verdict

from ..cluster.confirmation import rounded_size
from ..errors import listed
from ..storage.rbd.mirror_pairs import moment
from .named_verdicts import worst_of
from .plan import BLOCK
from .reading import PlanImage, Reading
from .run import count_images

MAX_DRILL_AGE_SECONDS = 90 * 86400
"""For a plan without a schedule of drills."""
NAMED = 5


def of_content(reading: Reading, image: PlanImage) -> Verdict:
    """Return an error if a drill has found that the image's copy differs."""
    verified = reading.verified(image)
    if verified and verified.differs_at:
        return Verdict.error(describe_difference(verified.differs_at))
    return Verdict.ok()


def of_drills(reading: Reading) -> Verdict:
    plan = reading.plan
    images = _images(reading)
    content = worst_of([(image.spec, of_content(reading, image)) for image in images])
    if not content.is_ok or not images:
        return content
    if plan.drilled_at is None:
        return Verdict.warning(f"No drill has compared the {count_images(len(images))} yet")
    limit = 2 * plan.drill_every if plan.drill_every else MAX_DRILL_AGE_SECONDS
    reason = f"The last drill was at {moment(plan.drilled_at)}. {coverage(reading)}"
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
    blocks = listed([f"{offset >> 20} MiB" for offset in offsets], 5)
    return f"The copy differs from the primary in the blocks of {BLOCK >> 20} MiB at {blocks}"
