"""Decodes a big frame piece by piece. A reply about 10,000 OSDs would block cthulhu for 100 ms."""

from __future__ import annotations

from typing import Any

import msgpack

from ..base.yielding import Pause

BIG = 256 * 1024
"""Bytes."""
MANY, DEEPEST = 100, 10
"""The items of a container with more than that many, or below that depth, are decoded whole."""
_MAPS = frozenset([*range(0x80, 0x90), 0xDE, 0xDF])
_ARRAYS = frozenset([*range(0x90, 0xA0), 0xDC, 0xDD])


def unpack(data: bytes, pause: Pause) -> Any:
    """Raises ValueError, TypeError, msgpack.UnpackException."""
    if len(data) < BIG:
        return msgpack.unpackb(data, raw=False, strict_map_key=False)
    unpacker = msgpack.Unpacker(raw=False, strict_map_key=False, max_buffer_size=len(data))
    unpacker.feed(data)

    def value(depth: int) -> Any:
        pause()
        kind = data[unpacker.tell()] if depth < DEEPEST and unpacker.tell() < len(data) else None
        if kind in _ARRAYS:
            count = unpacker.read_array_header()
            return [value(DEEPEST if count > MANY else depth + 1) for _ in range(count)]
        if kind in _MAPS:
            count = unpacker.read_map_header()
            inner = DEEPEST if count > MANY else depth + 1
            return {unpacker.unpack(): value(inner) for _ in range(count)}
        return unpacker.unpack()

    return value(0)
