"""Refuses calls by the restrictions that the agent has found (`calamari_agent.s3.restrictions`)."""

from __future__ import annotations

import msgspec

from calamari_agent.protocol.s3_restrictions import refusal
from calamari_api.resources.s3_user import S3Restriction

from ...errors import Conflict


class Restricted(Conflict):
    code, title = "restricted", "Not possible for this object"


def require(
    name: str, found: list[S3Restriction], operation: str, field: str | None = None
) -> None:
    if message := refusal(name, msgspec.to_builtins(found), operation):
        raise Restricted(message, field=field)
