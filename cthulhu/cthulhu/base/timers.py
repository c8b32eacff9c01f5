"""Lets tests shorten the intervals of periodic work.

Time-outs and grace periods must not be scaled, because Ceph and Salt do not become faster.
"""

from __future__ import annotations

import os

VARIABLE = "CALAMARI_TIMER_SCALE"


def scaled(seconds: float) -> float:
    """`seconds` times the environment's factor, 1 by default. ValueError if that is not valid."""
    text = os.environ.get(VARIABLE) or "1"
    message = f"{VARIABLE} must be a number from 0.01 to 1, not {text!r}"
    try:
        factor = float(text)
    except ValueError:
        raise ValueError(message) from None
    if not 0.01 <= factor <= 1:
        raise ValueError(message)
    return seconds * factor
