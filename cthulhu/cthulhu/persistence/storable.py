"""Makes program output safe for every database."""

from __future__ import annotations

from typing import Any


def storable(value: Any) -> Any:
    """Replaces NUL, which PostgreSQL rejects in text and in JSON."""
    if isinstance(value, str):
        return value.replace("\0", "\N{REPLACEMENT CHARACTER}")
    if isinstance(value, dict):
        return {storable(key): storable(item) for key, item in value.items()}
    return [storable(item) for item in value] if isinstance(value, list) else value
