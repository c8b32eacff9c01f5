"""A long list is encoded in chunks, to the same bytes."""

from __future__ import annotations

import gevent
import msgspec
import pytest

from cthulhu.base import yielding
from cthulhu.listing.encoding import encode, etag_of


class Row(msgspec.Struct):
    id: int
    name: str


@pytest.mark.parametrize("size", [0, 1, 999, 1000, 1001, 2000, 2001, 12_345])
def test_chunked_encoding_gives_the_same_bytes(size: int) -> None:
    rows = [Row(number, f'"{number}", [') for number in range(size)]
    assert encode(rows) == msgspec.json.encode(rows)


@pytest.mark.parametrize("value", [None, {"count": 1}, Row(1, "a"), "text", (1, 2)])
def test_other_values_are_encoded_whole(value: object) -> None:
    assert encode(value) == msgspec.json.encode(value)


def test_encoding_yields_to_other_greenlets(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(yielding, "BUDGET", 0.0)
    turns = 0

    def take_turns() -> None:
        nonlocal turns
        while True:
            gevent.sleep(0.0001)
            turns += 1

    other = gevent.spawn(take_turns)
    encode([Row(number, "a") for number in range(10_000)])
    other.kill()
    assert turns > 3


def test_the_etag_follows_the_content() -> None:
    assert etag_of(b"[1]") == etag_of(b"[1]") != etag_of(b"[2]")
