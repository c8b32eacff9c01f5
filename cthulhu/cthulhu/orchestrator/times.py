"""Timestamps in the format of Ceph's orchestrators."""

from __future__ import annotations

from datetime import UTC, datetime


def to_text(moment: datetime) -> str:
    """`2026-06-10T10:20:25.691255Z`. Ceph requires the fraction."""
    return moment.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def aware(moment: datetime) -> datetime:
    """In UTC where no zone was given."""
    return moment if moment.tzinfo else moment.replace(tzinfo=UTC)
