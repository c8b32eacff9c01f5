"""What alert rules can watch: metrics, quotas, the orchestrator's waits, and mirrored images."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Final, NamedTuple

from ...metrics.measures import MEASURES, Measure

NEVER: Final = 3650.0
"""The days until a quota is full if the usage does not grow."""


@dataclass(frozen=True)
class QuotaMeasure:
    """Its values come from samples (`usage.quotas`, `orchestrator.waits`, `rbd.mirror_watch`,
    `movement.surveys`), not from the metrics store."""

    scope: str
    name: str
    unit: str
    title: str
    most: float | None


class Sampled(NamedTuple):
    """The values of a measure in one cluster."""

    objects: Sequence[str]
    """All that have the measure, or may have it."""
    values: Mapping[str, float]
    """Without those that are stale or unknown."""
    times: Mapping[str, datetime]
    """When each value was measured."""
    is_complete: bool = True
    """An object that is not among them is gone."""
    reasons: Mapping[str, str] = {}
    """What the event of an alert says about its object."""
    may_exist: Callable[[str], bool] = lambda _: False
    """Whether an object that is not among them is merely unknown."""
    gap: str | None = None
    """Why values or objects are missing, if the cause is known."""


QUOTA_NOUNS: Final = {
    "pool": "pool",
    "subvolume": "subvolume",
    "bucket": "bucket",
    "s3_user": "S3 user",
}
"""By scope."""
_OF_QUOTAS = (
    *(QuotaMeasure(it, "quota_fill", "ratio", "Quota used", 1.0) for it in QUOTA_NOUNS),
    *(QuotaMeasure(it, "days_until_full", "days", "Full in", NEVER) for it in QUOTA_NOUNS),
    QuotaMeasure("bucket", "objects_per_shard", "objects", "Each index shard has", None),
)
OF_POOL_QUOTAS: Final = tuple(it for it in _OF_QUOTAS if it.scope == "pool")
STALLED: Final = QuotaMeasure("wait", "stalled", "minutes", "No progress for", None)
MIRROR_OVERDUE: Final = QuotaMeasure("rbd_image", "mirror_overdue", "minutes", "Overdue by", None)
UNSAFE: Final = QuotaMeasure(
    "cluster", "days_until_unsafe", "days", "Safe capacity reached in", NEVER
)
WITHOUT_CONTACT: Final = QuotaMeasure("cluster", "without_contact", "minutes", "Lost for", None)
RESERVATION_OVERDUE: Final = QuotaMeasure(
    "cluster", "reservation_overdue", "minutes", "Overdue by", None
)
UNSAFE_GRANTS: Final = QuotaMeasure("cluster", "unsafe_grants", "hosts", "Not safe", None)
DIVERGED: Final = QuotaMeasure("cluster", "diverged_images", "images", "Diverged", None)
UNCOPIED: Final = QuotaMeasure("cluster", "uncopied_images", "images", "Not copied", None)
READINESS: Final = QuotaMeasure("recovery_plan", "readiness", "level", "Readiness", 3)
"""0 for ok, 1 for unknown, 2 for a warning and 3 for an error."""
EXPLAINED: Final = UNSAFE_GRANTS, DIVERGED, UNCOPIED, READINESS
"""Their values say little, so their alerts give the reason instead."""
FINDING: Final = QuotaMeasure("finding", "severity", "level", "Severity", 3)
"""1 for INFO, 2 for WARNING and 3 for ERROR."""
_OTHERS = (
    STALLED,
    MIRROR_OVERDUE,
    UNSAFE,
    WITHOUT_CONTACT,
    RESERVATION_OVERDUE,
    *EXPLAINED,
    FINDING,
)
MEASURE: Final[Mapping[tuple[str, str], Measure | QuotaMeasure]] = {
    **{(str(it.scope), it.name): it for it in MEASURES},
    **{(it.scope, it.name): it for it in (*_OF_QUOTAS, *_OTHERS)},
}
