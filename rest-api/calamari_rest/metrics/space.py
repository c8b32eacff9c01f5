"""A cluster's capacity from the metrics store, for when the cluster is unreachable."""

from __future__ import annotations

import time
from contextlib import suppress
from pathlib import Path
from typing import Final

from django.conf import settings

from cthulhu.metrics.names import component
from cthulhu.metrics.readings import StoreUnavailable, read_points

SERIES: Final = {
    "used_bytes": "total_used_raw_bytes",
    "capacity_bytes": "total_bytes",
    "free_bytes": "total_avail_bytes",
}
SPANS: Final = (600, 3600, 86400, 7 * 86400)
"""Look-back spans in seconds, as in the original."""


def stored_space(fsid: str) -> tuple[dict[str, int], float] | None:
    """The newest values of all of SERIES, and the age in seconds of the oldest of them."""
    root = Path(settings.CALAMARI_WHISPER_PATH)
    prefix = f"ceph.cluster.{component(fsid)}.df"
    now = int(time.time())
    with suppress(StoreUnavailable):
        for span in SPANS:
            found = {
                name: read_points(root, f"{prefix}.{series}", span, now)
                for name, series in SERIES.items()
            }
            if all(found.values()):
                oldest = min(points[-1][0] for points in found.values())
                values = {name: int(points[-1][1]) for name, points in found.items()}
                return values, max(0.0, time.time() - oldest)
    return None
