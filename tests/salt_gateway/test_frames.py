from __future__ import annotations

import asyncio
import datetime
import struct
from typing import Any

import pytest

from salt_gateway import frames


def decoded(data: bytes) -> Any:
    async def read() -> Any:
        reader = asyncio.StreamReader()
        reader.feed_data(data)
        reader.feed_eof()
        return await frames.read(reader)

    return asyncio.run(read())


def test_what_was_encoded_is_read_again() -> None:
    value = [7, "ok", {"data": b"\x00\xff", "n": 1, "text": "ü", 3: None}]
    assert decoded(frames.encode(value)) == value


def test_a_date_travels_as_text() -> None:
    assert decoded(frames.encode(datetime.date(2026, 11, 21))) == "2026-11-21"


def test_a_length_beyond_the_limit_is_refused_before_it_is_read() -> None:
    with pytest.raises(frames.FrameTooLarge):
        decoded(struct.pack(">I", frames.MAX_FRAME + 1))


@pytest.mark.parametrize("body", [b"\xc1", b"\x92\x01", b"\xa5ab", b"\x81\x01", b"\x00\x00"])
def test_content_that_is_no_msgpack_is_a_bad_frame(body: bytes) -> None:
    with pytest.raises(frames.BadFrame):
        decoded(struct.pack(">I", len(body)) + body)


def test_a_stream_that_ends_within_a_frame_is_an_end() -> None:
    with pytest.raises(asyncio.IncompleteReadError):
        decoded(frames.encode([1, "master", {}])[:-1])
