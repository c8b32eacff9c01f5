"""Reading a queue of garbage that has wrapped, which takes 128 MiB of entries on a real gateway."""

from __future__ import annotations

import errno
import struct
from contextlib import nullcontext
from types import SimpleNamespace
from typing import Any

import pytest

from calamari_agent import objects
from calamari_agent.containers.object_reader import Found, Read
from calamari_agent.s3 import garbage, own_user
from calamari_agent.s3.encoding import UnknownFormat

FIRST, CAPACITY = 4096, 400


def structure(body: bytes) -> bytes:
    return struct.pack("<BBI", 1, 1, len(body)) + body


def text(value: str) -> bytes:
    return struct.pack("<I", len(value)) + value.encode()


def entry(number: int) -> bytes:
    part = structure(text("data") + text(f"z.1.1__shadow_{number}"))
    info = structure(text("tag") + structure(b"\1\0\0\0" + part) + struct.pack("<II", number, 0))
    return struct.pack("<HQ", 0xBEEF, len(info)) + info


def queue(front: int, entries: bytes) -> bytes:
    laps = (divmod(at, CAPACITY) for at in (front, front + len(entries)))
    markers = b"".join(structure(struct.pack("<QQ", lap, FIRST + at)) for lap, at in laps)
    head = structure(struct.pack("<Q", FIRST) + markers + struct.pack("<Q", FIRST + CAPACITY))
    ring, cut = entries.ljust(CAPACITY, b"\0"), CAPACITY - front % CAPACITY
    return (
        (struct.pack("<HQ", 0xDEAD, len(head)) + head).ljust(FIRST, b"\0") + ring[cut:] + ring[:cut]
    )


@pytest.mark.parametrize("per_job", [1, 100, 10_000])
@pytest.mark.parametrize("front", [0, 395, 1100])
def test_each_part_is_counted_once_however_the_jobs_divide_the_queue(
    monkeypatch: pytest.MonkeyPatch, per_job: int, front: int
) -> None:
    stored = {f"gc.{n}": queue(front, b"".join(entry(4 * n + i) for i in range(4))) for n in (0, 1)}

    def found(read: Read) -> Found:
        if read.stat:
            return Found(0, size=1 << int(read.name.rpartition("_")[2]))
        data = stored.get(read.name, b"")[read.offset : read.offset + read.length]
        return Found(0 if data else errno.ENOENT, data=data)

    monkeypatch.setattr(garbage, "PER_JOB", per_job)
    monkeypatch.setattr(garbage, "answering", lambda _: None)
    monkeypatch.setattr(own_user, "places", lambda *_: {"gc_pool": "log:gc"})
    monkeypatch.setattr(objects, "reader_of", lambda _: nullcontext(lambda it: [*map(found, it)]))
    client: Any = SimpleNamespace(json=lambda *_, **__: [])
    replies = [garbage.read(client, {})]
    while replies[-1]["left"]:
        replies.append(garbage.read(client, {"after": replies[-1]["after"]}))
    assert sum(it["pools"]["data"]["buckets"]["z.1.1"] for it in replies) == 0b11111111
    assert replies[-1]["pools"]["data"]["due_at"] == 7


def test_a_queue_of_another_format_is_not_taken_for_an_empty_one() -> None:
    with pytest.raises(UnknownFormat):
        garbage.decode_head("gc.0", b"")
