"""Estimates the duration of a data movement from the rate of the latest recovery."""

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
"""Look-back spans in seconds, shortest first."""
MAX_EXTRAPOLATION: Final = 100
"""A recovery predicts movements of up to this many times its size: a small one ends before it
reaches full speed."""


@dataclass(frozen=True)
class Recovery:
    """The recovery in one span: its byte-weighted mean rate (which discounts the slow tail), its
    total bytes, and when it was last seen (seconds since 1970)."""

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
    found = (recovered(read_points(root, name, span, now), interval) for span in SPANS)
    return [each for each in found if each is not None]


def recovered(points: Sequence[Point], interval: int) -> Recovery | None:
    """`interval` is the duration of a point if there is only one."""
    busy = [(at, value) for at, value in points if value > 0]
    if not busy:
        return None
    apart = [later - at for (at, _), (later, _) in pairwise(points)]
    total = sum(value for _, value in busy)
    rate = sum(value * value for _, value in busy) / total
    return Recovery(rate, total * min(apart, default=interval), busy[-1][0])
