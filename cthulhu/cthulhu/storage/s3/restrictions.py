"""Refuses calls by the restrictions that the agent has found (`calamari_agent.s3.restrictions`)."""

from __future__ import annotations

import msgspec

from calamari_agent.s3.restrictions import refusal

from ...errors import Conflict


class S3Restriction(msgspec.Struct):
    """Something about an S3 user or a bucket that rules out some changes."""

    code: str
    """secondary_zone, other_zonegroup, replicated, account_user, account_bucket, indexless or
    versioned"""
    reason: str
    """In words"""
    refuses: list[str]
    """Some of create, update (every change), delete, owner, quota and add_bucket"""


class Restricted(Conflict):
    code, title = "restricted", "Not possible for this object"


def require(
    name: str, found: list[S3Restriction], operation: str, field: str | None = None
) -> None:
    if message := refusal(name, msgspec.to_builtins(found), operation):
        raise Restricted(message, field=field)
