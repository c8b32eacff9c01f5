"""Quotas as the gateway has them, and as Calamari shows them: a limit, or None."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

_FIELDS = {"quota_bytes": "max_size", "quota_objects": "max_objects"}


def limits_of(quota: Mapping[str, Any], prefix: str = "") -> dict[str, int | None]:
    return {
        prefix + ours: quota[theirs] if quota["enabled"] and quota[theirs] >= 0 else None
        for ours, theirs in _FIELDS.items()
    }


def disabled_limits(quota: Mapping[str, Any], prefix: str = "") -> dict[str, int]:
    prepared = limits_of({**quota, "enabled": not quota["enabled"]}, prefix)
    return {name: value for name, value in prepared.items() if value is not None}


def changed(quota: Mapping[str, Any], limits: Mapping[str, int | None]) -> dict[str, Any]:
    """The limits of a disabled quota do not come back with it."""
    wanted = {**limits_of(quota), **limits}
    return {
        "enabled": any(value is not None for value in wanted.values()),
        "check_on_raw": quota.get("check_on_raw", False),
        **{_FIELDS[name]: -1 if value is None else value for name, value in wanted.items()},
    }
