"""What a forced promotion loses."""

from __future__ import annotations

import math
import time

from calamari_api.resources.rbd_image import RbdMirrorLoss

from ...base.clock import from_epoch
from .mirror_gate import pair_of
from .mirror_pairs import Pair
from .targets import Target


def loss_of(target: Target) -> RbdMirrorLoss:
    return loss_in(pair_of(target, expects_loss=True))


def loss_in(pair: Pair) -> RbdMirrorLoss:
    since = pair.complete_until
    if not since:
        return RbdMirrorLoss(None, None, pair.loss)
    return RbdMirrorLoss(from_epoch(since).isoformat(), math.ceil(time.time() - since), pair.loss)
