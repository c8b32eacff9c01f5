"""Stores the digest of this host's latest report, which heartbeats send to the server."""

from __future__ import annotations

from .. import programs
from ..settings import Settings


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
