"""Incremental decoding of big maps: with 10,000 OSDs, one call would block all other greenlets for
100 ms."""

from __future__ import annotations

import functools
import typing
import zlib
from typing import Any, TypeVar, cast

import msgspec

from ..base.yielding import CHECK_EVERY, Pause

S = TypeVar("S", bound=msgspec.Struct)

Parts = dict[str, msgspec.Raw]
"""The fields of a JSON object, not decoded."""

PIECE_IN = 1 << 16
PIECE_OUT = 1 << 20
"""Compressed and uncompressed bytes between two pauses: 1 to 2 ms."""


def unpack(data: bytes, pause: Pause) -> bytes:
    """As `zlib.decompress`. Raises zlib.error, TypeError."""
    unpacker = zlib.decompressobj()
    pieces = []
    packed = memoryview(data)
    for start in range(0, len(packed), PIECE_IN):
        piece: bytes | memoryview = packed[start : start + PIECE_IN]
        while piece and not unpacker.eof:
            pieces.append(unpacker.decompress(piece, PIECE_OUT))
            piece = unpacker.unconsumed_tail
            pause()
    if not unpacker.eof:
        raise zlib.error("truncated data")
    return b"".join(pieces)


def spliced(old: bytes, change: dict[str, Any], pause: Pause) -> bytes:
    """`old` with an agent's delta applied (docs/dev/agent.md).

    Raises ValueError if the delta has another base; KeyError, TypeError, zlib.error.
    """
    inserted = unpack(change["data"], pause)
    pieces, end, used = [], 0, 0
    for start, length, size in change["splices"]:
        pieces += [old[end:start], inserted[used : used + size]]
        end, used = start + length, used + size
    new = b"".join([*pieces, old[end:]])
    pause()
    if zlib.crc32(new) != change["crc"]:
        raise ValueError("checksum mismatch after applying the delta")
    return new


def parts_of(raw: bytes | msgspec.Raw) -> Parts:
    """Raises msgspec.DecodeError, msgspec.ValidationError."""
    return cast(Parts, _decoder(Parts).decode(raw))


def assemble(parts: Parts, kind: type[S], pause: Pause, former: tuple[Parts, S] | None = None) -> S:
    """Decode `parts` piece by piece. Raises msgspec.DecodeError, msgspec.ValidationError.

    Parts whose bytes are unchanged are shared with `former`, so the objects must not be modified.
    """
    values: dict[str, Any] = {}
    for field in msgspec.structs.fields(kind):
        part = parts.get(field.encode_name)
        if part is None:
            continue
        known = former[0].get(field.encode_name) if former else None
        before = (known, getattr(former[1], field.name)) if former and known is not None else None
        if before and known == part:
            values[field.name] = before[1]
        else:
            values[field.name] = _value(part, field.type, field.name, pause, before)
        pause()
    try:
        return kind(**values)
    except TypeError as error:  # a required field is missing
        raise msgspec.ValidationError(str(error)) from error


def _value(
    part: msgspec.Raw,
    annotation: Any,
    name: str,
    pause: Pause,
    former: tuple[msgspec.Raw, Any] | None,
) -> Any:
    try:
        if _is_struct(annotation):
            known = (parts_of(former[0]), former[1]) if former else None
            return assemble(parts_of(part), annotation, pause, known)
        if typing.get_origin(annotation) is list and _is_struct(typing.get_args(annotation)[0]):
            return _list(part, typing.get_args(annotation)[0], pause, former)
        return _decoder(annotation).decode(part)
    except msgspec.ValidationError as error:
        raise msgspec.ValidationError(f"{error} (in {name})") from error


def _list(
    part: msgspec.Raw,
    kind: type[msgspec.Struct],
    pause: Pause,
    former: tuple[msgspec.Raw, list[msgspec.Struct]] | None,
) -> list[msgspec.Struct]:
    """Reuses the items that are unchanged at the same index, which most OSDs are."""
    decode = _decoder(kind).decode
    items = _items(part)
    pause()
    known = _items(former[0]) if former else []
    pause()
    found = []
    for number, item in enumerate(items):
        if former and number < len(known) and known[number] == item:
            found.append(former[1][number])
        else:
            found.append(decode(item))
        if number % CHECK_EVERY == 0:
            pause()
    return found


def _items(part: msgspec.Raw) -> list[msgspec.Raw]:
    return cast(list[msgspec.Raw], _decoder(list[msgspec.Raw]).decode(part))


def _is_struct(annotation: Any) -> bool:
    return isinstance(annotation, type) and issubclass(annotation, msgspec.Struct)


@functools.cache
def _decoder(kind: Any) -> msgspec.json.Decoder[Any]:
    return msgspec.json.Decoder(kind, strict=False)
