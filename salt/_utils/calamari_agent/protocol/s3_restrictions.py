"""The message for an operation that a restriction of an S3 user or a bucket forbids."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

_REFUSALS = {
    "create": "cannot be created",
    "update": "cannot be changed",
    "delete": "cannot be deleted",
    "owner": "cannot be given to another owner",
    "quota": "cannot be given this quota",
    "add_bucket": "cannot be given a bucket",
}


def refusal(name: str, found: Iterable[Mapping[str, Any]], operation: str) -> str | None:
    reason = next((each["reason"] for each in found if operation in each["refuses"]), None)
    return f"{name} {_REFUSALS[operation]}. {reason}" if reason else None
