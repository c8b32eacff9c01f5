"""JSON encoding of lists, in chunks when they are long."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from typing import Any

import msgspec

from ..base.yielding import BIG, Yielder


def encode(value: Any) -> bytes:
    """The JSON of a value; yields to other greenlets while it encodes a long list."""
    if not isinstance(value, list) or len(value) <= BIG:
        return msgspec.json.encode(value)
    return b"[" + b",".join(_chunks(value)) + b"]"


def etag_of(body: bytes) -> str:
    """A hash of the content: equal bodies have equal tags, also after a restart."""
    return f'"{hashlib.blake2b(body, digest_size=12).hexdigest()}"'


def _chunks(rows: Sequence[Any]) -> list[bytes]:
    pause = Yielder()
    chunks = []
    for start in range(0, len(rows), BIG):
        chunks.append(msgspec.json.encode(rows[start : start + BIG])[1:-1])
        pause()
    return chunks
