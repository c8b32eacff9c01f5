"""Lists as JSON, piece by piece where they are long."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from typing import Any

import msgspec

from ..yielding import BIG, Yielder


def encode(value: Any) -> bytes:
    """The JSON of a value; while that of a long list is made, others have their turn."""
    if not isinstance(value, list) or len(value) <= BIG:
        return msgspec.json.encode(value)
    return b"[" + b",".join(_pieces(value)) + b"]"


def etag_of(body: bytes) -> str:
    """An entity tag made of the content: equal bodies have equal tags, also after a restart."""
    return f'"{hashlib.blake2b(body, digest_size=12).hexdigest()}"'


def _pieces(rows: Sequence[Any]) -> list[bytes]:
    pause = Yielder()
    pieces = []
    for start in range(0, len(rows), BIG):
        pieces.append(msgspec.json.encode(rows[start : start + BIG])[1:-1])
        pause()
    return pieces
