"""JSON encoding of lists, in chunks when they are long."""

from __future__ import annotations

import hashlib
from typing import Any

import msgspec

from ..base.yielding import BIG, Yielder


def encode(value: Any) -> bytes:
    """The JSON of a value; yields to other greenlets while it encodes a long list."""
    if not isinstance(value, list) or len(value) <= BIG:
        return msgspec.json.encode(value)
    pause, chunks = Yielder(), []
    for start in range(0, len(value), BIG):
        chunks.append(msgspec.json.encode(value[start : start + BIG])[1:-1])
        pause()
    return b"[" + b",".join(chunks) + b"]"


def etag_of(body: bytes) -> str:
    """A hash of the content: equal bodies have equal tags, also after a restart."""
    return f'"{hashlib.blake2b(body, digest_size=12).hexdigest()}"'
