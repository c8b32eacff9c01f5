"""What a forced promotion loses."""

from __future__ import annotations

import math
import time

from calamari_api.resources.rbd_image import RbdMirrorLoss

from ...base.clock import from_epoch
from . import mirror_copies
from .targets import Target


def loss_of(target: Target) -> RbdMirrorLoss:
    target.require_mirrored()
    copy = mirror_copies.current(target.view, target.pool.name, target.image)
    if copy is None or not copy.copy_time:
        unknown = "The age of the copy is not known: any number of writes may be lost"
        return RbdMirrorLoss(None, None, unknown)
    seconds = math.ceil(time.time() - copy.copy_time)
    since = f"{from_epoch(copy.copy_time):%Y-%m-%d %H:%M:%S} UTC"
    message = f"Writes since {since} may be lost (up to {_rounded_up(seconds)})"
    return RbdMirrorLoss(mirror_copies.iso(copy), seconds, message)


def _rounded_up(seconds: int) -> str:
    for unit, length in (("days", 86400), ("hours", 3600), ("minutes", 60)):
        if seconds >= 2 * length:
            return f"{math.ceil(seconds / length)} {unit}"
    return f"{seconds} seconds"
