"""Timestamps, in UTC."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import overload


def now() -> datetime:
    return datetime.now(UTC)


def from_epoch(seconds: float) -> datetime:
    return datetime.fromtimestamp(seconds, UTC)


@overload
def iso(when: datetime) -> str: ...
@overload
def iso(when: None) -> None: ...
@overload
def iso(when: datetime | None) -> str | None: ...
def iso(when: datetime | None) -> str | None:
    """ISO 8601 with microseconds and zone: `2014-11-06T21:15:15.168126+00:00`."""
    return None if when is None else when.astimezone(UTC).isoformat()


def optional_iso(seconds: float | None) -> str | None:
    """Return `iso` of epoch seconds; None for None, and for 0, which stands for "never"."""
    return iso(from_epoch(seconds)) if seconds else None
