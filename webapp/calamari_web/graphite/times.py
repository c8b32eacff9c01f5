"""Times as graphite takes them: `-24h`, `now`, `1700000000`, `04:00_20261121`, `yesterday`."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime, tzinfo
from typing import NamedTuple

import pytz
from graphite.render.attime import parseATTime
from graphite.util import epoch

from .problems import invalid, too_much

MAX_TEXT = 100


class Range(NamedTuple):
    start: datetime
    end: datetime
    now: datetime


def zone_of(query: Mapping[str, str]) -> tzinfo:
    """UTC for an unknown zone, as in graphite-web."""
    try:
        zone: tzinfo = pytz.timezone(query.get("tz", "UTC"))
    except (pytz.UnknownTimeZoneError, ValueError):
        zone = pytz.utc
    return zone


def time_of(query: Mapping[str, str], name: str, default: datetime, now: datetime) -> datetime:
    """Raises Refused."""
    text = query.get(name)
    if text is None:
        return default
    try:
        if len(text) > MAX_TEXT:
            raise ValueError
        found: datetime = parseATTime(text, now.tzinfo, now)
        epoch(found)
    except Exception as error:  # the parser raises what it meets, down to bare Exception
        raise invalid(name, f"Invalid time: {text[:MAX_TEXT]}") from error
    return found


def range_of(query: Mapping[str, str], max_days: int) -> Range:
    """`from` (default: a day ago), `until` and `now`; in the right order. Raises Refused."""
    zone = zone_of(query)
    present = datetime.now(zone)
    now = time_of(query, "now", present, present)
    until = time_of(query, "until", now, now)
    start = time_of({"from": "-1d", **query}, "from", now, now)
    start, end = min(start, until), max(start, until)
    if start == end:
        raise invalid("from", "Must differ from `until`")
    if (end - start).days > max_days:
        raise too_much("from", f"The range may span at most {max_days} days")
    return Range(start, end, now)
