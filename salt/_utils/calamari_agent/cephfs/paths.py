"""Paths in a file system, for the agent and for the server."""

from __future__ import annotations

import posixpath


def normalized(path: str) -> str:
    """One leading slash, and no `.`, `..` or final slash."""
    return posixpath.normpath("/" + path.lstrip("/"))
