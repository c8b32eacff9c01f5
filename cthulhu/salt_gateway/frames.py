"""Frames: a 4-byte big-endian length and one msgpack value of at most 64 MiB."""

from __future__ import annotations

import asyncio
import struct
from typing import Any

import msgpack

MAX_FRAME = 64 * 1024 * 1024
_HEADER = struct.Struct(">I")


class FrameTooLarge(Exception):
    """After reading one, the rest of the stream cannot be parsed."""


class BadFrame(Exception):
    """The content is not msgpack. The stream is still in sync."""


def encode(value: Any) -> bytes:
    """Values that msgpack cannot encode (dates) become text."""
    body: bytes = msgpack.packb(
        value, use_bin_type=True, default=str, unicode_errors="surrogateescape"
    )
    if len(body) > MAX_FRAME:
        raise FrameTooLarge(f"{len(body)} bytes; the limit is {MAX_FRAME}")
    return _HEADER.pack(len(body)) + body


async def read(reader: asyncio.StreamReader) -> Any:
    """The next value. Raises FrameTooLarge, BadFrame, or asyncio.IncompleteReadError at the end."""
    (length,) = _HEADER.unpack(await reader.readexactly(_HEADER.size))
    if length > MAX_FRAME:
        raise FrameTooLarge(f"{length} bytes; the limit is {MAX_FRAME}")
    body = await reader.readexactly(length)
    try:
        return msgpack.unpackb(body, raw=False, strict_map_key=False)
    except (ValueError, RecursionError, msgpack.UnpackException) as error:
        raise BadFrame(f"not msgpack: {error}") from error
