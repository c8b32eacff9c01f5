"""How long a movement of data takes, by the rate of the latest recovery that the store knows."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from itertools import pairwise
from pathlib import Path
from typing import Any, Final

from django.conf import settings

from cthulhu.metrics.names import component
from cthulhu.metrics.readings import Point, StoreUnavailable, check_store, read_points

from .computed import computed

SPANS: Final = (900, 6 * 3600, 7 * 86400, 90 * 86400)
"""How far back a recovery is looked for, the nearest first; seconds."""
MAX_EXTRAPOLATION: Final = 100
"""A recovery says something about movements of up to so many times its size: one of a few objects is
over before it has got up to speed."""


@dataclass(frozen=True)
class Recovery:
    """What was recovered in one of the spans: the bytes a second at which a mean byte was (the trickle
    at the end of a recovery says little), bytes in all, and when it was last seen (seconds since 1970)."""

    rate: float
    amount: float
    last: int


def estimate(fsid: str, size: int) -> dict[str, Any] | None:
    """What it takes to copy `size` bytes; None when that is not known."""
    root = Path(settings.CALAMARI_WHISPER_PATH)
    interval: int = settings.CALAMARI_METRICS_INTERVAL
    key = (str(root), fsid, "recovery")
    try:
        found = computed.get(key, interval, lambda: _recoveries(root, fsid, interval)).value
    except StoreUnavailable:
        return None
    basis = next((each for each in found if each.amount * MAX_EXTRAPOLATION >= size), None)
    if basis is None or size <= 0:
        return None
    return {
        "seconds": max(1, round(size / basis.rate)),
        "bytes_per_second": round(basis.rate),
        "measured_at": datetime.fromtimestamp(basis.last, UTC).isoformat(),
    }


def _recoveries(root: Path, fsid: str, interval: int) -> list[Recovery]:
    """One for each span in which there was any. Raises StoreUnavailable."""
    check_store(root)
    name = f"ceph.cluster.{component(fsid)}.recovery.bytes_sec"
    now = int(time.time())
    found = (recovered(read_points(root, name, now - span, now), interval) for span in SPANS)
    return [each for each in found if each is not None]


def recovered(points: Sequence[Point], interval: int) -> Recovery | None:
    """`interval`: seconds for which a point stands that is the only one."""
    busy = [(at, value) for at, value in points if value > 0]
    if not busy:
        return None
    apart = [later - at for (at, _), (later, _) in pairwise(points)]
    total = sum(value for _, value in busy)
    rate = sum(value * value for _, value in busy) / total
    return Recovery(rate, total * min(apart, default=interval), busy[-1][0])
