"""A hash of a host's report, so that the server knows whether its copy is current."""

from __future__ import annotations

import hashlib
import json
from typing import Any

from .. import programs
from ..settings import Settings

VOLATILE_FIELDS = frozenset(
    {"sent_at", "disks_at", "memory", "memory_free_kb", "memory_available_kb", "system_uptime"}
)
"""Fields that change constantly, and are left out."""


def of(report: dict[str, Any]) -> str:
    text = json.dumps(_stable(report), sort_keys=True)
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def _stable(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _stable(item) for key, item in value.items() if key not in VOLATILE_FIELDS}
    return [_stable(item) for item in value] if isinstance(value, list) else value


def keep(settings: Settings, digest: str) -> None:
    programs.replace(settings.make_state_dir() / "host_digest", digest)


def last(settings: Settings) -> str | None:
    """The hash of this host's latest report; None on an unmanaged host."""
    if not settings.manage:
        return None
    try:
        return (settings.state_dir / "host_digest").read_text()
    except FileNotFoundError:
        return None
