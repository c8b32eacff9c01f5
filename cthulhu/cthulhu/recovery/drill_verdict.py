"""What drills have proved: the check `drill`, and the content of one image."""

from __future__ import annotations

import time

from calamari_api.verdict import Verdict

from ..storage.rbd.mirror_pairs import moment
from .drill import describe_difference
from .named_verdicts import worst_of
from .reading import PlanImage, Reading
from .run import count_images

MAX_DRILL_AGE_SECONDS = 90 * 86400
"""For a plan without a schedule of drills."""


def of_content(reading: Reading, image: PlanImage) -> Verdict:
    """Return an error if a drill has found that the image's copy differs."""
    verified = reading.verified(image)
    if verified and verified.differs_at:
        return Verdict.error(describe_difference(verified.differs_at))
    return Verdict.ok()


def of_drills(reading: Reading) -> Verdict:
    plan = reading.plan
    images = [image for image in reading.mirrored.values() if not image.left_out]
    content = worst_of([(image.spec, of_content(reading, image)) for image in images])
    if not content.is_ok or not images:
        return content
    if plan.drilled_at is None:
        return Verdict.warning(f"No drill has compared the {count_images(len(images))} yet")
    limit = 2 * plan.drill_every if plan.drill_every else MAX_DRILL_AGE_SECONDS
    last = f"The last drill was at {moment(plan.drilled_at)}"
    return Verdict.warning(last) if time.time() - plan.drilled_at > limit else Verdict.ok(last)
