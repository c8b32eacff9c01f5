"""The S3 users that Calamari neither changes nor shows a key of, for the agent and the server."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

AGENT = "calamari-agent"
_HARMLESS_CAPS = ("usage", "info")
_REASONS = {
    "calamari": "Calamari's agent needs it",
    "system": "it is a system user, whose keys give access to all users and buckets",
    "admin": "it may administer the gateway",
}


def protection_of(uid: str, user: Mapping[str, Any]) -> str | None:
    """`user` is the gateway's reply. Ceph 16 has its flags as text."""
    if uid == AGENT:
        return "calamari"
    for flag in ("system", "admin"):
        if user.get(flag) in (True, "true"):
            return flag
    return "admin" if any(cap["type"] not in _HARMLESS_CAPS for cap in user["caps"]) else None


def refusal_of(uid: str, protection: str) -> str:
    return f"The S3 user {uid} is protected: {_REASONS[protection]}"
