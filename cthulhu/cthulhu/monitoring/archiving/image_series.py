"""Bounds the number of series of RBD images: images come and go, and each may once be busy."""

from __future__ import annotations

import shutil
import time
from pathlib import Path

from calamari_agent.protocol.rbd_load import SERIES

from ...metrics.storage_classes import class_of, storage_classes
from ...metrics.whisper_files import remove_empty_parents
from .archiver import newest_point

MAX_IMAGES = 300
"""The limit for each cluster. The web process can still draw a day of that many by itself."""


def prune(whisper: Path, interval: int = 60) -> None:
    """Delete the series of all but the images that were busy last, and those whose points have all
    left the retention. `interval` is that of the metrics. Raises OSError."""
    step, points = class_of(storage_classes(interval), f"{SERIES}.").archives[-1]
    oldest_kept = time.time() - step * points
    for cluster in list(whisper.joinpath(*SERIES.split(".")).glob("*/")):
        written = {image: newest_point(image) for image in cluster.glob("*/")}
        newest_first = sorted(written, key=written.__getitem__, reverse=True)
        for place, image in enumerate(newest_first):
            # carbon creates the directory a moment before its first file
            last_change = written[image] or image.stat().st_mtime
            if place >= MAX_IMAGES or last_change < oldest_kept:
                shutil.rmtree(image)
                remove_empty_parents(whisper, image)
