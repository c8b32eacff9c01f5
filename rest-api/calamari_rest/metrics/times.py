"""Parses time ranges."""

from __future__ import annotations

import math
import re
import time
from datetime import UTC, datetime
from typing import Final, NamedTuple

from rest_framework import serializers
from rest_framework.exceptions import ValidationError

from calamari_rest.inputs import Parameter, WholeNumber

DEFAULT_SPAN: Final = 24 * 3600
LONGEST_SPAN: Final = 5 * 366 * 24 * 3600
DEFAULT_POINTS: Final = 1000
MAX_POINTS: Final = 10_000
LATEST: Final = 2**32 - 1
"""whisper keeps times in 32 bits."""

_SECONDS: Final = {
    "s": 1,
    "min": 60,
    "h": 3600,
    "d": 86400,
    "w": 7 * 86400,
    "mon": 30 * 86400,
    "y": 365 * 86400,
}
_RELATIVE = re.compile(r"-([0-9]{1,9})(s|min|h|d|w|mon|y)\Z", re.ASCII)
_EPOCH = re.compile(r"[0-9]{1,10}(\.[0-9]{1,6})?\Z", re.ASCII)
_text = serializers.CharField(max_length=40)
_FORMS = "`-24h` (s, min, h, d, w, mon, y), `now`, seconds since 1970, or ISO 8601"

RANGE_PARAMETERS: Final = (
    Parameter("from", _text, f"Start: {_FORMS}. 24 hours before `until` by default"),
    Parameter("until", _text, "End, in the same forms; now by default"),
    Parameter(
        "max_points",
        WholeNumber(min_value=1, max_value=MAX_POINTS),
        f"Maximum points per series; more are averaged. {DEFAULT_POINTS} by default",
    ),
)


class TimeRange(NamedTuple):
    """Times are seconds since 1970."""

    start: int
    until: int
    max_points: int
    now: float


def read_range(params: dict[str, str]) -> TimeRange:
    """Raises ValidationError with the parameter's name."""
    now = time.time()
    until = _moment(params["until"], "until", now) if "until" in params else now
    start = _moment(params["from"], "from", now) if "from" in params else until - DEFAULT_SPAN
    if start >= until:
        raise ValidationError({"from": ["Must be before `until`"]})
    if until - start > LONGEST_SPAN:
        raise ValidationError({"from": ["The range is longer than five years"]})
    max_points = int(params.get("max_points", DEFAULT_POINTS))
    return TimeRange(int(start), math.ceil(until), max_points, now)


def _moment(text: str, name: str, now: float) -> float:
    found = _seconds(text.strip(), now)
    if found is None:
        raise ValidationError({name: [f"Invalid time: {_FORMS}"]})
    if not 0 <= found <= LATEST:
        raise ValidationError({name: ["Out of range"]})
    return found


def _seconds(text: str, now: float) -> float | None:
    if text == "now":
        return now
    relative = _RELATIVE.match(text)
    if relative:
        return now - int(relative[1]) * _SECONDS[relative[2]]
    if _EPOCH.match(text):
        return float(text)
    try:
        # A `+` that was not encoded arrives as a space.
        moment = datetime.fromisoformat(re.sub(r" (\d\d:\d\d)\Z", r"+\1", text))
        return (moment if moment.tzinfo else moment.replace(tzinfo=UTC)).timestamp()
    except (ValueError, OverflowError):
        return None
