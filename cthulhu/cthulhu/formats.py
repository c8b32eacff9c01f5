"""Annotations for the fields of rows. Types and field docstrings become the API reference."""

from __future__ import annotations

from typing import Annotated

import msgspec

Time = Annotated[str, msgspec.Meta(extra_json_schema={"format": "date-time"})]
"""ISO 8601, in UTC."""
Uuid = Annotated[str, msgspec.Meta(extra_json_schema={"format": "uuid"})]
SOMETIMES = msgspec.Meta(extra={"required": False})
"""`Annotated[int, SOMETIMES]`: the field is missing from some rows."""


def one_of(*choices: str) -> msgspec.Meta:
    """`Annotated[str, one_of("on", "off")]`: an enum."""
    return msgspec.Meta(extra_json_schema={"enum": choices})
