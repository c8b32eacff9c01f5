"""The value of the header If-Match."""

from __future__ import annotations

from .errors import BadSettings


def quoted(tag: str) -> str:
    """With the quotes that a shell removes. An empty tag must not turn the condition off."""
    tag = tag.strip()
    if not (tag and tag.isascii() and tag.isprintable()):
        raise BadSettings("The ETag must be printable ASCII, and not empty", field="if_match")
    return tag if tag == "*" or '"' in tag else f'"{tag.removeprefix("W/")}"'
