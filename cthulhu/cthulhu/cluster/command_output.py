"""Converts the JSON output of Ceph commands to typed structs."""

from __future__ import annotations

from typing import Any, TypeVar

import msgspec

from ..errors import AgentFailed

T = TypeVar("T")


def typed(answer: Any, kind: type[T]) -> T:
    """Accepts numbers in strings and ignores unknown fields. Raises AgentFailed."""
    try:
        return msgspec.convert(answer, kind, strict=False)
    except msgspec.ValidationError as error:
        raise AgentFailed(f"Unexpected format of the cluster's reply: {error}") from error
