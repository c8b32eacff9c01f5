"""Bounds the number of series of RBD images: images come and go, and each may once be busy."""

from __future__ import annotations

import shutil
from pathlib import Path

from calamari_agent.protocol.rbd_load import SERIES

from .archiver import newest_point

MAX_IMAGES = 300
"""The limit for each cluster. The web process can still draw a day of that many by itself."""


def prune(whisper: Path) -> None:
    """Delete the series of all but the images that were busy last. Raises OSError."""
    for cluster in whisper.joinpath(*SERIES.split(".")).glob("*/"):
        images = sorted(cluster.glob("*/"), key=newest_point, reverse=True)
        for image in images[MAX_IMAGES:]:
            shutil.rmtree(image)
