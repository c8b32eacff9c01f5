"""What the report says about the writes that a failover has given up."""

from __future__ import annotations

from calamari_api.resources.recovery_plan import Stage

from ..base.clock import from_epoch
from ..recovery.operation import Operation
from ..recovery.run import count_images


def loss_of(failover: Operation) -> str:
    """Return the loss as the failover has recorded it for its images."""
    # An image without a request was primary already
    promoted = [turn for turn in failover.turns if turn.lost_since or turn.request]
    times = [turn.lost_since for turn in promoted if turn.stage is not Stage.SKIPPED]
    known = [time for time in times if time]
    sentences = []
    if known:
        since = f"{from_epoch(min(known)):%Y-%m-%d %H:%M:%S} UTC"
        sentences.append(f"Writes since {since} may be lost in {count_images(len(known))}")
    # A missing time can mean a complete copy or an unknown loss, and the record does not say which
    if len(known) < len(times):
        sentences.append(f"The loss in {count_images(len(times) - len(known))} is not known")
    return ". ".join(sentences) or "No image was promoted"
